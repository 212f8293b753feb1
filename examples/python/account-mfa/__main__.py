"""Requires client certificates for access to an OUTSCALE account."""

import pulumi
import pulumi_portcullis as portcullis

account = portcullis.AccountMfa(
    "account",
    # Each client gets a certificate, and is protected from lock-out.
    clients={"operator": {}, "pipeline": {}},
    # Emergency access if certificates fail. Do not use the address that you work from.
    backup_ip_ranges=[pulumi.Config().require("backupAddress")],
)

# Certificates and private keys, encrypted in state.
pulumi.export("certificates", account.certificates)
