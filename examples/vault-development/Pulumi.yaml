name: example-vault-development
description: A Vault that issues certificates, to try things out
runtime: nodejs
main: index.ts
config:
  aws:region:
    value: eu-west-3
