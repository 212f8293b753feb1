name: gates
runtime: java
