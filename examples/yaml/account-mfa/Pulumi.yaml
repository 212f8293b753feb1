# Requires client certificates for access to an OUTSCALE account.
name: gates
runtime: yaml
config:
  backupAddress:
    type: string
resources:
  account:
    type: portcullis:AccountMfa
    properties:
      # Each client gets a certificate, and is protected from lock-out.
      clients:
        operator: {}
        pipeline: {}
      # Emergency access if certificates fail. Do not use the address that you work from.
      backupIpRanges: ["${backupAddress}"]
outputs:
  # Certificates and private keys, encrypted in state.
  certificates: ${account.certificates}
