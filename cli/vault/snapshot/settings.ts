/** Reads the settings of the snapshot commands from flags and environment variables, and their secrets from files. */
import { isSwitchedOff } from "../../../provider/shared/settings/switched-off";
import { adviseOnFile, errorCode } from "../../../provider/shared/error-code";
import type { VaultTarget } from "../../../provider/vault/client/client";
import { isMountPath, isNamespacePath } from "../../../provider/vault/client/mount-path";
import { PLAIN_HTTP_VARIABLE } from "../../../provider/vault/client/plain-http";
import { assertUsableAddress } from "../../../provider/vault/client/usable-address";
import type { PlainHttpFlags } from "../../shared/plain-http-option";
import type { Login } from "../../../provider/vault/snapshot/login";
import type { SnapshotLocation } from "../../../provider/vault/snapshot/names";
import { invalidSettingError } from "../../../provider/vault/snapshot/errors";
import { readFileText } from "../../../provider/shared/input/file-text";
import { readSettingCertificates } from "../../../provider/pki/setting-certificates";
import { LIMITS, type Limit } from "../../../provider/shared/input/limits";

export interface BucketFlags {
    readonly bucket: string;
    readonly cluster: string;
    readonly prefix: string;
    readonly savedBy?: string;
    readonly region?: string;
    readonly s3Endpoint?: string;
    readonly json?: true;
}

/** Flags of the commands that report their success to a Pushgateway. */
export interface MetricsFlags extends BucketFlags {
    readonly pushMetrics?: string;
}

export interface PruneFlags extends BucketFlags {
    readonly keepLast: number;
    readonly dryRun?: true;
}

/** Flags that override the VAULT_* environment variables. */
export interface VaultFlags extends PlainHttpFlags {
    readonly vaultAddress?: string;
    readonly vaultCaFile?: string;
    readonly vaultServerName?: string;
}

/** `bucket` and `cluster` are required unless `file` is set. */
export interface RestoreFlags extends Omit<BucketFlags, "bucket" | "cluster">, VaultFlags {
    readonly bucket?: string;
    readonly cluster?: string;
    readonly file?: string;
    /** Allows restoring a Shamir-sealed snapshot to a server that has different unseal keys. */
    readonly forceShamir?: true;
    readonly tokenFile?: string;
    readonly confirm?: string;
}

export type SnapshotChoice =
    | { readonly file: string }
    | { readonly name: string; readonly bucket: string; readonly cluster: string };

export interface LoginFlags {
    readonly jwtRole?: string;
    readonly jwtFile?: string;
    readonly roleIdFile?: string;
    readonly secretIdFile?: string;
    readonly authMount?: string;
}

export interface SaveFlags extends MetricsFlags, VaultFlags, LoginFlags {
    readonly kubernetesRole?: string;
    readonly kubernetesTokenFile: string;
    /** The KV mount of the canary, a marker that is written just before the snapshot is taken. */
    readonly canaryMount: string;
    readonly kmsKeyId?: string;
}

/** A drill (test restore) has no Kubernetes login, because its temporary server cannot call the API server. */
export interface DrillFlags extends MetricsFlags, LoginFlags {
    /** The `vault` or `bao` program that runs the temporary server. */
    readonly server: string;
    readonly sealFile: string;
    readonly sealPlugin?: string;
    readonly sealPluginSha256?: string;
    readonly workDir?: string;
    /** The user's confirmation that this machine reaches only S3, STS and KMS: a restored server revokes leases. */
    readonly isolated?: true;
}

export type Environment = Readonly<Record<string, string | undefined>>;

export function toSnapshotLocation({ prefix, cluster, savedBy }: BucketFlags): SnapshotLocation {
    return { prefix, cluster, savedBy: savedBy === "" ? undefined : savedBy };
}

/** Reads Vault's address and TLS settings. @throws PortcullisError if they are unusable or disable verification */
export function readVaultTarget(flags: VaultFlags, environment: Environment): VaultTarget {
    const readVariable = (name: string): string | undefined =>
        [environment[`VAULT_${name}`], environment[`BAO_${name}`]].find((value) => (value ?? "") !== "");
    for (const name of ["VAULT_SKIP_VERIFY", "BAO_SKIP_VERIFY"]) {
        if (isSwitchedOff(environment[name])) continue;
        throw invalidSettingError(
            name,
            `${name} is set: a man-in-the-middle attacker could steal the token.`,
            "Unset it, and set VAULT_CACERT to the CA certificate's file. If the name in the server's certificate differs from the address, set VAULT_TLS_SERVER_NAME to the certificate's name.",
        );
    }
    const address = flags.vaultAddress ?? readVariable("ADDR");
    if (address === undefined) {
        throw invalidSettingError(
            "VAULT_ADDR",
            "No Vault address configured.",
            'Set VAULT_ADDR, for example to "https://vault.example.org:8200".',
        );
    }
    const allowPlainHttp =
        flags.allowPlainHttp === true ||
        readBooleanVariable(
            environment,
            PLAIN_HTTP_VARIABLE,
            "Set it to true only if you trust the network path to Vault.",
        );
    assertUsableAddress({ address, allowPlainHttp });
    const caFile = flags.vaultCaFile ?? readVariable("CACERT");
    return {
        address,
        ...(allowPlainHttp && { allowPlainHttp }),
        serverName: flags.vaultServerName ?? readVariable("TLS_SERVER_NAME"),
        ...(caFile !== undefined && {
            caCertificatePem: readSettingCertificates(
                "VAULT_CACERT",
                readFlagFile(caFile, "VAULT_CACERT", LIMITS.pem),
                "trusted",
            ),
        }),
    };
}

/** An unset variable is false. @throws PortcullisError `InvalidConfiguration` if it is neither "true" nor "false" */
export function readBooleanVariable(environment: Environment, name: string, remedy: string): boolean {
    const value = environment[name] ?? "";
    if (["", "true", "false"].includes(value)) return value === "true";
    throw invalidSettingError(name, `${name} is neither true nor false.`, remedy);
}

/** Reads Vault's namespace, without outer slashes. @throws PortcullisError `InvalidConfiguration` */
export function readVaultNamespace({ VAULT_NAMESPACE, BAO_NAMESPACE }: Environment): string | undefined {
    const rawValue = [VAULT_NAMESPACE, BAO_NAMESPACE].find((value) => (value ?? "").trim() !== "") ?? "";
    const namespace = rawValue.trim().replace(/^\/+|\/+$/g, "");
    if (namespace === "" || namespace === "root") return undefined;
    if (isNamespacePath(namespace)) return namespace;
    throw invalidSettingError(
        "VAULT_NAMESPACE",
        `VAULT_NAMESPACE is ${JSON.stringify(rawValue.slice(0, 80))}, which is not the path of a namespace.`,
        'Use a path such as "team" or "team/project", or unset it.',
    );
}

/** Reads the token from `--token-file`, or else the environment. @throws PortcullisError `InvalidConfiguration` */
export function readVaultToken({ tokenFile }: RestoreFlags, { VAULT_TOKEN, BAO_TOKEN }: Environment): string {
    if (tokenFile !== undefined)
        return requireValidToken(readSecretFile(tokenFile, "--token-file"), "--token-file");
    const token = [VAULT_TOKEN, BAO_TOKEN].find((value) => (value ?? "").trim() !== "");
    if (token !== undefined) return requireValidToken(token.trim(), "VAULT_TOKEN");
    throw invalidSettingError(
        "VAULT_TOKEN",
        "No Vault token configured.",
        "Set VAULT_TOKEN, or set the token's file with --token-file.",
    );
}

/** Returns the token if it is safe to send in an HTTP header. */
function requireValidToken(token: string, property: string): string {
    if (/^[\x21-\x7e]+$/.test(token)) return token;
    throw invalidSettingError(
        property,
        `Invalid token in ${property}.`,
        "Use only the token, on a single line.",
    );
}

/** Reads the credentials for Vault. @throws PortcullisError `InvalidConfiguration`, which never quotes a secret */
export function readVaultLogin(flags: SaveFlags | DrillFlags): Login {
    const { jwtRole, jwtFile, roleIdFile, secretIdFile } = flags;
    const kubernetes = "kubernetesTokenFile" in flags ? flags : undefined;
    const methods = [jwtRole ?? jwtFile, roleIdFile ?? secretIdFile, kubernetes?.kubernetesRole];
    const isAmbiguous = methods.filter((flag) => flag !== undefined).length > 1;
    const readTokenLogin = (by: "jwt" | "kubernetes", role: string, file: string, flag: string): Login => {
        const readJwt = (): string => readSecretFile(file, flag);
        // Fail now if the file is unusable, and not after a long restore.
        readJwt();
        return { by, mount: requireAuthMount(flags.authMount ?? by), role, readJwt };
    };
    if (!isAmbiguous) {
        if (jwtRole !== undefined && jwtFile !== undefined)
            return readTokenLogin("jwt", jwtRole, jwtFile, "--jwt-file");
        const { kubernetesRole: role, kubernetesTokenFile: file = "" } = kubernetes ?? {};
        if (role !== undefined) return readTokenLogin("kubernetes", role, file, "--kubernetes-token-file");
        if (roleIdFile !== undefined && secretIdFile !== undefined) {
            return {
                by: "approle",
                mount: requireAuthMount(flags.authMount ?? "approle"),
                roleId: readSecretFile(roleIdFile, "--role-id-file"),
                secretId: readSecretFile(secretIdFile, "--secret-id-file"),
            };
        }
    }
    throw invalidSettingError(
        "--role-id-file",
        isAmbiguous
            ? "More than one Vault auth method is configured."
            : `No authentication to Vault configured${methods.some(Boolean) ? ": one flag of a pair is missing" : ""}.`,
        `Give exactly one of these: --jwt-role and --jwt-file for JWT; --role-id-file and --secret-id-file for AppRole${kubernetes ? "; --kubernetes-role for Kubernetes" : ""}.`,
    );
}

function requireAuthMount(mount: string): string {
    if (isMountPath(mount)) return mount;
    throw invalidSettingError(
        "--auth-mount",
        `${JSON.stringify(mount.slice(0, 80))} is not the mount of an auth method.`,
        'Write it without "auth/" and outer slashes, for example "approle".',
    );
}

function readSecretFile(path: string, flag: string): string {
    const text = readFlagFile(path, flag).trim();
    if (text !== "") return text;
    throw invalidSettingError(
        flag,
        `The file ${path}, named by ${flag}, is empty.`,
        "Check the process that writes the file.",
    );
}

/** Reads the file that a flag names. @throws PortcullisError `InvalidConfiguration` */
export function readFlagFile(path: string, flag: string, limit?: Limit): string {
    try {
        return readFileText(path, limit);
    } catch (error) {
        throw invalidSettingError(
            flag,
            `The file ${path}, named by ${flag}, cannot be read (${errorCode(error)}).`,
            adviseOnFile(error),
        );
    }
}
