/** The arguments of a ProductionVault, and the files that people put into its folder. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ProductionVaultArgs } from "../../../sdk/vault";
import { currentAuthority, DAY } from "../pki/certificates";
import { HOLDER_A, HOLDER_B, HOLDER_C } from "../pki/pgp-keys";

export const PRODUCTION_ARGS = {
    organization: "Example",
    country: "FR",
    serverName: "vault.example.org",
    domains: ["apps.example.org"],
    subnetIds: ["subnet-0a1b2c3d4e5f60711", "subnet-0a1b2c3d4e5f60712", "subnet-0a1b2c3d4e5f60713"],
    clients: { cidrs: ["10.0.0.0/16"] },
    binary: { url: "s3://example-artifacts/bao.tar.gz", sha256: "a1".repeat(32) },
    administrators: ["ada", "ben"].map((name) => ({ name, certificateFile: `${name}.pem` })),
    shareHolders: ["alice.asc", "bob.asc", "carol.asc"],
    cluster: { nodes: 3 },
} satisfies ProductionVaultArgs;

export const HOLDER_FILES = {
    "alice.asc": HOLDER_A.armored,
    "bob.asc": HOLDER_B.armored,
    "carol.asc": HOLDER_C.armored,
};

export async function createAdministrator(name: string) {
    return (await currentAuthority()).issue(name, { notAfter: new Date(Date.now() + 90 * DAY) });
}

export function writeFiles(folder: string, files: Readonly<Record<string, string | Buffer>>): void {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
}
