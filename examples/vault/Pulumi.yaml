name: example-vault
description: A Vault cluster on spot instances, below a root that stays offline
runtime: nodejs
main: index.ts
config:
  folder:
    type: string
    default: .
    description: The folder with the certificates and keys
  enableSsm:
    type: boolean
    default: false
    description: Whether Session Manager may open a shell or a tunnel on the nodes
  aws:region:
    value: eu-west-3
