/** Creates DevelopmentVault's administrator, and the files with which the Vault provider and the CLI sign in. */
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { loadTls } from "../../pki/offline-authority/development";
import type { Guard } from "../../shared/pulumi/guard";
import { writeProviderFile } from "../initialized-vault";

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
    const written = pulumi.all([rootPem, certificatePem, privateKeyPem]).apply(([root, certificate, key]) =>
        guard(async () => {
            await writeProviderFile(join(folder, ".gitignore"), "*\n");
            await writeProviderFile(files.caCertFile, root);
            await writeProviderFile(files.certFile, certificate);
            await writeProviderFile(files.keyFile, key);
            return files;
        }),
    );
    // The key is secret, but its path is not.
    return pulumi.unsecret(written);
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
