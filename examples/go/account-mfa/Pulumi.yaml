name: gates
runtime: go
