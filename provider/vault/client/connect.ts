/** Loads this machine's Vault credentials and CA certificates from the stack's configuration or the environment. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { homedir } from "node:os";
import { readFileText } from "../../shared/input/file-text";
import { isSwitchedOff } from "../../shared/settings/switched-off";
import { readAdoptedClusterId } from "../../shared/settings/adopted-cluster";
import { readSettingFile } from "../../shared/settings/files";
import { rejectSetting } from "../../shared/settings/reject";
import type { FileSources, NamedSetting } from "../../shared/settings/sources";
import type { ReadConfig } from "../../engine/serve";
import {
    createVaultClient,
    type ClientIdentity,
    type VaultClientOptions,
    type VaultServer,
    type VaultTarget,
} from "./client";
import { readSettingCertificates } from "../../pki/setting-certificates";
import { LIMITS } from "../../shared/input/limits";

/** The credentials and the client factory that resources use to reach a cluster. */
export interface VaultAccess {
    /** The administrator's client certificate and key, if configured. */
    readonly identity?: ClientIdentity | undefined;
    /** The CA certificates in VAULT_CACERT, if configured. */
    readonly caCertificatePem?: string | undefined;
    /** A root token generated from the recovery shares, used to restore the administrators' access. */
    readonly recoveryToken?: string | undefined;
    /** The value of PORTCULLIS_ADOPT_CLUSTER: a cluster id to accept even if the state records another id. */
    readonly adoptedClusterId?: string | undefined;
    /** The value of PORTCULLIS_SKIP_SNAPSHOT: the name of a cluster to upgrade without a snapshot. */
    readonly skippedSnapshot?: string | undefined;
    /** Whether this machine runs a pipeline's job. */
    readonly isPipeline?: boolean | undefined;
    /**
     * Creates a client that connects on its first call. Trusts VAULT_CACERT if `target` has no CA certificate.
     * @param identity the certificate to present instead of the configured one
     */
    open(target: VaultTarget, options?: VaultClientOptions, identity?: ClientIdentity): VaultServer;
}

/** Each setting's sources, in order of precedence: a Pulumi configuration key, then environment variables. */
const SETTING_NAMES = {
    certificate: ["portcullis:vaultClientCert", "VAULT_CLIENT_CERT", "BAO_CLIENT_CERT"],
    privateKey: ["portcullis:vaultClientKey", "VAULT_CLIENT_KEY", "BAO_CLIENT_KEY"],
    authorities: ["portcullis:vaultCaCert", "VAULT_CACERT", "BAO_CACERT"],
} as const;

/** The environment variable that holds a root token for use when no administrator can sign in. */
export const RECOVERY_TOKEN_VARIABLE = "PORTCULLIS_VAULT_RECOVERY_TOKEN";
export const SKIP_SNAPSHOT_VARIABLE = "PORTCULLIS_SKIP_SNAPSHOT";

/** Most CI systems set the first. The last is in every pod, such as those of Pulumi's operator. */
const PIPELINE_VARIABLES = [
    "CI",
    "TF_BUILD",
    "CODEBUILD_BUILD_ID",
    "TEAMCITY_VERSION",
    "PULUMI_CI_SYSTEM",
    "KUBERNETES_SERVICE_HOST",
];

/**
 * Reads the files that the settings point to. No setting disables verification of the server's certificate.
 * @throws PortcullisError `InvalidConfiguration`, which names the setting and never quotes a key
 */
export function loadVaultAccess(
    config: ReadConfig,
    environment: Readonly<Record<string, string | undefined>> = process.env,
): VaultAccess {
    const findSetting = (names: readonly string[]): NamedSetting | undefined =>
        names
            .map((name) => ({ name, value: (name.includes(":") ? config(name) : environment[name]) ?? "" }))
            .find(({ value }) => value.trim() !== "");
    const sources: FileSources = { home: homedir(), readFile: readFileText };
    const certificateSetting = findSetting(SETTING_NAMES.certificate);
    const identity = loadIdentity(certificateSetting, findSetting(SETTING_NAMES.privateKey), sources);
    const caSetting = findSetting(SETTING_NAMES.authorities);
    const caCertificatePem = caSetting && loadCertificates(caSetting, "trusted", sources);
    const recoveryToken = environment[RECOVERY_TOKEN_VARIABLE]?.trim();
    return {
        identity,
        caCertificatePem,
        ...(!isSwitchedOff(recoveryToken) && { recoveryToken }),
        adoptedClusterId: readAdoptedClusterId(environment),
        skippedSnapshot: environment[SKIP_SNAPSHOT_VARIABLE]?.trim(),
        isPipeline: PIPELINE_VARIABLES.some((name) => !isSwitchedOff(environment[name])),
        open: (target, options, presented = identity) =>
            createVaultClient(
                { ...target, caCertificatePem: target.caCertificatePem ?? caCertificatePem },
                presented,
                options,
            ),
    };
}

function loadIdentity(
    certificate: NamedSetting | undefined,
    privateKey: NamedSetting | undefined,
    sources: FileSources,
): ClientIdentity | undefined {
    if (certificate === undefined && privateKey === undefined) return undefined;
    if (certificate === undefined || privateKey === undefined) {
        const configuredName = (certificate ?? privateKey)?.name ?? "";
        const missingName =
            certificate === undefined ? SETTING_NAMES.certificate[1] : SETTING_NAMES.privateKey[1];
        const problem = `${configuredName} is set, but ${missingName} is not.`;
        return rejectSetting(missingName, problem, "Set both, or neither.");
    }
    const certificatePem = loadCertificates(certificate, "client", sources);
    const privateKeyPem = readSettingFile(privateKey, sources, LIMITS.pem);
    try {
        if (new X509Certificate(certificatePem).checkPrivateKey(createPrivateKey(privateKeyPem)))
            return { certificatePem, privateKeyPem };
    } catch {
        // Node's error is dropped, so that no part of the key can reach a log.
        return rejectSetting(
            privateKey.name,
            `Cannot read a private key from the file in ${privateKey.name}.`,
            "Use an unencrypted PEM key, in a file that only you can read.",
        );
    }
    return rejectSetting(
        privateKey.name,
        `The private key in ${privateKey.name} does not match the certificate in ${certificate.name}.`,
        "Use the key that the certificate was requested with. If the file contains a chain, put the client's certificate first.",
    );
}

function loadCertificates(setting: NamedSetting, kind: "client" | "trusted", sources: FileSources): string {
    return readSettingCertificates(setting.name, readSettingFile(setting, sources, LIMITS.pem), kind);
}
