/**
 * Configures how ProductionVault's Vault provider signs in. `refresh` and `destroy` use the settings that the last
 * update has stored, so these must work for every administrator, in every clone (docs/adr/0065).
 */
import * as pulumi from "@pulumi/pulumi";
import { toReadablePem, tryReadBundle } from "../../../provider/pki/x509/file-formats";
import { readFileBytes } from "../../../provider/shared/input/file-text";
import { rejectSetting } from "../../../provider/shared/settings/reject";
import { loadVaultAccess } from "../../../provider/vault/client/connect";
import { parseRoots } from "../../pki/offline-authority/trust/declared-trust";
import type { Guard } from "../../shared/pulumi/guard";
import { writeProviderFile, type ProviderSignIn } from "../initialized-vault";
import { locate, toPortablePath, type Folder } from "./folder";
import { LIMITS } from "../../../provider/shared/input/limits";

export function buildSignIn(folder: Folder, roots: pulumi.Output<string>, guard: Guard): ProviderSignIn {
    const caCertFile = findRootsFile(folder) ?? writeRootsFile(folder, roots, guard);
    const files = readConfiguredFiles();
    // Without files, the provider presents VAULT_CLIENT_CERT. Without a role, Vault finds the one that matches it.
    return { caCertFile, ...(files ? { authLoginCert: files } : { authLogin: { path: "auth/cert/login" } }) };
}

/** Refuses a run that cannot sign in, before it starts any node. */
export function assertCanSignIn(environment: Readonly<Record<string, string | undefined>>): void {
    const { VAULT_CLIENT_CERT = "", VAULT_CLIENT_KEY = "" } = environment;
    const { certFile, keyFile } = readConfiguredFiles() ?? {
        certFile: VAULT_CLIENT_CERT,
        keyFile: VAULT_CLIENT_KEY,
    };
    if ([certFile, keyFile].some((path) => path.trim() === "" || path.startsWith("~")))
        rejectSetting(
            "VAULT_CLIENT_CERT",
            "ProductionVault has no administrator's certificate to sign in with.",
            "Set VAULT_CLIENT_CERT and VAULT_CLIENT_KEY to the files with your certificate and its key. The Vault provider reads neither BAO_CLIENT_CERT nor a `~` in a path.",
        );
    // This refuses files that are missing, or do not belong together.
    loadVaultAccess((key) => pulumi.runtime.getConfig(key), environment);
    for (const path of [certFile, keyFile])
        if (!/^-----BEGIN /m.test(readFileBytes(path, LIMITS.pem).toString()))
            rejectSetting(
                path,
                `The Vault provider cannot read ${path}.`,
                "Save it as PEM, in UTF-8 without a byte order mark.",
            );
}

function readConfiguredFiles(): Record<"certFile" | "keyFile", string> | undefined {
    const config = new pulumi.Config("portcullis");
    const [certificate, key] = [config.get("vaultClientCert"), config.get("vaultClientKey")];
    if (!certificate && !key) return undefined;
    // As for VaultInitialization, each setting falls back to its variable.
    const certFile = certificate ?? process.env.VAULT_CLIENT_CERT;
    const keyFile = key ?? process.env.VAULT_CLIENT_KEY;
    return certFile && keyFile
        ? { certFile: toPortablePath(certFile), keyFile: toPortablePath(keyFile) }
        : undefined;
}

/** Returns the user's file that has all roots in a form that the provider reads, if there is one. */
function findRootsFile({ signed, trustedRoots }: Folder): string | undefined {
    const files = [signed.root, trustedRoots].filter(({ content }) => content !== undefined);
    const roots = files.flatMap(({ path, content = "" }) => parseRoots(content, path));
    return files.find(({ path }) => {
        const text = readFileBytes(path, LIMITS.pem).toString();
        return toReadablePem(text) === text && roots.every((root) => tryReadBundle(text).includes(root));
    })?.path;
}

function writeRootsFile(folder: Folder, roots: pulumi.Output<string>, guard: Guard): pulumi.Output<string> {
    const path = locate(folder.path, "provider-roots.pem");
    return roots.apply((pem) => guard(() => writeProviderFile(path, pem)).then(() => path));
}
