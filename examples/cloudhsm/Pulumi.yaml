name: hsm-quorum
description: Users of a CloudHSM cluster change once enough administrators have approved it in Git
runtime: nodejs
main: index.ts
config:
  cluster:
    type: string
    description: The cluster's identifier, as cluster-likphkxygsn
  requester:
    type: string
    default: admin
    description: The administrator of the HSMs who runs what was approved
  folder:
    type: string
    default: .
    description: Where quorum.json, operations/ and the ledger are
