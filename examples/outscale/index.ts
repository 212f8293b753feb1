/** Requires client certificates for access to an OUTSCALE account. */
import * as pulumi from "@pulumi/pulumi";
import { AccountMfa } from "pulumi-portcullis";

const backupAddress = new pulumi.Config().require("backupAddress");
const account = new AccountMfa("account", {
    // Each client gets a certificate, and is protected from lock-out.
    clients: { operator: {}, pipeline: {} },
    // For emergencies: needs no certificate. Do not work from this address.
    backupIpRanges: [backupAddress],
});

/** Certificates and private keys, encrypted in state. */
export const certificates = account.certificates;
