import * as pulumi from "@pulumi/pulumi";
import { AccountMfa } from "pulumi-portcullis";

const backupAddress = new pulumi.Config().require("backupAddress");
const account = new AccountMfa("account", {
    clients: { operator: {}, pipeline: {} }, // each gets a certificate, and is protected from lock-out
    backupIpRanges: [backupAddress], // works without a certificate, for recovery
});
export const certificates = account.certificates;
