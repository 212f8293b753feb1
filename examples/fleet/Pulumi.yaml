name: accounts
description: OUTSCALE accounts that only open to client certificates, one stack each
runtime: nodejs
main: index.ts
config:
  backupIpRange:
    type: string
    description: For the day the certificates fail; not where you work from
