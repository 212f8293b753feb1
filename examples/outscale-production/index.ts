/** Requires client certificates for an OUTSCALE account, and keeps every private key out of the state. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import { AccountMfa } from "pulumi-portcullis";

const config = new pulumi.Config();
const runnerIpRange = config.require("runnerIpRange");
const people = readRequests("people");
const runners = readRequests("runners");
for (const name of Object.keys(runners))
    if (name in people)
        throw new pulumi.RunError(`"${name}" is in people/ and in runners/. Rename one of them.`);

const account = new AccountMfa("account", {
    authority: {
        // Only an update that issues a certificate needs the file and its passphrase.
        privateKeyFile: {
            path: "authority/key-{generation}.pem",
            passphraseVariable: "AUTHORITY_PASSPHRASE",
        },
        generation: config.getNumber("generation") ?? 1,
        keepPrevious: config.getBoolean("keepPrevious") ?? true,
    },
    clients: { ...people, ...runners },
    rules: {
        people: { cns: Object.keys(people) },
        // Pulumi's key is a file and can be copied, so it only works from the runner.
        runners: { cns: Object.keys(runners), ipRanges: [runnerIpRange] },
    },
    protect: [
        ...Object.keys(people).map((client) => ({ client })),
        ...Object.keys(runners).map((client) => ({ client, sourceIp: runnerIpRange })),
    ],
    // For recovery if the CI runner is lost. An access key alone works from there.
    backupIpRanges: [config.require("backupIpRange")],
    keepDefaultRule: config.getBoolean("keepDefaultRule") ?? false,
    inUse: config.get("inUse")?.split(",") ?? [],
});

/** Marked as a secret, although here it has only certificates. */
export const certificates = account.certificates;

/** Makes a client of each `<name>.csr` in the folder. */
function readRequests(folder: string) {
    const files = existsSync(folder) ? readdirSync(folder).filter((file) => file.endsWith(".csr")) : [];
    // A rule without names would admit every certificate from the CA.
    if (files.length === 0) throw new pulumi.RunError(`Add a CSR as ${folder}/<name>.csr.`);
    return Object.fromEntries(
        files.map((file) => [
            file.replace(/\.csr$/, ""),
            {
                csrPem: readFileSync(`${folder}/${file}`, "utf8"),
                renewBefore: config.get("renewBefore") ?? "60d",
            },
        ]),
    );
}
