/** Requires client certificates for access to an OUTSCALE account. */
import { AccountMfa } from "pulumi-portcullis";

const account = new AccountMfa("account", {
    // Each client gets a certificate, and is protected from lock-out.
    clients: { operator: {}, pipeline: {} },
    // For emergencies: needs no certificate. Do not work from this address.
    backupIpRanges: ["192.0.2.10/32"],
});

/** Certificates and private keys, encrypted in state. */
export const certificates = account.certificates;
