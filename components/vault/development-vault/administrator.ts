/** Creates DevelopmentVault's administrator, and the files with which the Vault provider and the CLI sign in. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { changeFile } from "../../../provider/shared/files/store";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { loadTls } from "../../pki/offline-authority/development";
import type { Guard } from "../../shared/guard";

export const ADMINISTRATOR = "developer";
/** As long as the root's: there are no recovery shares, so nobody could sign in after it expired. */
const VALIDITY_HOURS = 87_600;

export interface Administrator {
    readonly certificatePem: pulumi.Output<string>;
    readonly privateKeyPem: pulumi.Output<string>;
}

/** Absolute paths. */
export type SignInFiles = Readonly<Record<"caCertFile" | "certFile" | "keyFile", string>>;

export function createAdministrator(name: string, parent: pulumi.Resource): Administrator {
    const { PrivateKey, SelfSignedCert } = loadTls("DevelopmentVault");
    const keyArgs = { algorithm: "ECDSA", ecdsaCurve: "P256" };
    const { privateKeyPem } = new PrivateKey(`${name}-administrator-key`, keyArgs, { parent });
    const { certPem } = new SelfSignedCert(
        `${name}-administrator`,
        {
            privateKeyPem,
            subject: { commonName: ADMINISTRATOR },
            allowedUses: ["digital_signature", "client_auth"],
            validityPeriodHours: VALIDITY_HOURS,
        },
        { parent },
    );
    return { certificatePem: certPem, privateKeyPem };
}

/**
 * Writes the files in every run that knows their contents, so that a fresh clone has them before the provider needs
 * them. A resource would write them only once, on one machine. Under test mocks, nothing is written.
 */
export function writeSignInFiles(
    folder: string,
    rootPem: pulumi.Output<string>,
    { certificatePem, privateKeyPem }: Administrator,
    guard: Guard,
): pulumi.Output<SignInFiles> {
    const files = {
        caCertFile: join(folder, "root-ca.pem"),
        certFile: join(folder, "administrator.pem"),
        keyFile: join(folder, "administrator-key.pem"),
    };
    const hasEngine = pulumi.runtime.getEngine() !== undefined;
    const written = pulumi.all([rootPem, certificatePem, privateKeyPem]).apply(([root, certificate, key]) =>
        guard(async () => {
            if (!hasEngine) return files;
            await writeText(join(folder, ".gitignore"), "*\n");
            await writeText(files.caCertFile, root);
            await writeText(files.certFile, certificate);
            await writeText(files.keyFile, key);
            return files;
        }),
    );
    // The key is secret, but its path is not.
    return pulumi.unsecret(written);
}

/** Replaces the file atomically. Only its owner can read it. */
function writeText(path: string, text: string): Promise<void> {
    const clock = { now: () => new Date(), sleep: (ms: number) => sleep(ms) };
    return changeFile(path, clock, () => ({ text, write: [], remove: [], result: undefined }));
}

/** Formats the shell command that points `bao` and `vault` to the server and to the files. */
export function formatEnvironment(address: string, serverName: string, files: SignInFiles): string {
    const variables = Object.entries({
        VAULT_ADDR: address,
        ...(!address.startsWith(`https://${serverName}:`) && { VAULT_TLS_SERVER_NAME: serverName }),
        VAULT_CACERT: files.caCertFile,
        VAULT_CLIENT_CERT: files.certFile,
        VAULT_CLIENT_KEY: files.keyFile,
    });
    return `export ${variables.map(([variable, value]) => `${variable}=${shellQuote(value)}`).join(" ")}`;
}
