/** The least that VaultPki can be given, and what Vault would have answered. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AppRoleArgs, VaultPkiArgs } from "../../../../../components/vault/vault-pki/args";
import { offlineTiers, type OfflineTiers } from "../../../../support/pki/openssl-tiers";

export const DOMAIN = "priv.example.org";

export const LEAST: VaultPkiArgs & { certManager: AppRoleArgs } = {
    address: "https://vault.example.org:8200/",
    commonName: "Example Vault Issuer",
    organization: "Example",
    country: "FR",
    domains: [DOMAIN],
    certManager: { boundCidrs: ["10.0.0.0/16"] },
};

export interface Material {
    readonly tiers: OfflineTiers;
    readonly csr: string;
    readonly otherCsr: string;
    /** A private key, PEM. */
    readonly key: string;
}

/** The tiers sign in them for as long as a file's tests run. */
const folders: string[] = [];

/** For `afterAll` of each file that has material made. */
export function removeMaterial(): void {
    for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
}

/** Two requests, as Vault would make them, and the tiers above. */
export function material(): Material {
    const folder = mkdtempSync(join(tmpdir(), "portcullis-vault-pki-"));
    folders.push(folder);
    const request = (name: string): string => {
        execFileSync(
            "openssl",
            [
                ...["req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-384", "-nodes"],
                ...["-sha384", "-subj", `/C=FR/O=Example/CN=Example Vault Issuer ${name}`],
                ...["-keyout", `${name}.key`, "-out", `${name}.csr`],
            ],
            { cwd: folder, stdio: ["ignore", "ignore", "pipe"] },
        );
        return readFileSync(join(folder, `${name}.csr`), "utf8");
    };
    return {
        tiers: offlineTiers(join(folder, "tiers"), DOMAIN),
        csr: request("one"),
        otherCsr: request("other"),
        key: readFileSync(join(folder, "one.key"), "utf8"),
    };
}
