/**
 * Generates a temporary SSH key, and has Vault certify it with every certificate authority (CA) that the workers (the
 * machines to log in to) may trust. A DynamoDB table records these authorities.
 */
import { homedir } from "node:os";
import { join } from "node:path";
import { readFileText } from "../../../provider/shared/input/file-text";
import { PortcullisError } from "../../../provider/shared/errors";
import { prefixNamespace } from "../../../provider/vault/snapshot/login";
import { AUTHORITY_NAME_PATTERN, getAuthorityName } from "../../../workloads/ssh/certificates/authority-name";
import {
    signWithVault,
    buildSignPath,
    type VaultSigner,
} from "../../../workloads/ssh/certificates/vault-signer";
import { createCertifiedKey } from "../../../workloads/ssh/certificates/certified-key";
import type { KeyRecord } from "../../../workloads/ssh/workers/records";
import { createVaultClient } from "../../../provider/vault/client/client";
import { VaultRefusal } from "../../../provider/vault/client/errors";
import type { PlainHttpFlags } from "../../shared/plain-http-option";
import { readVaultTarget, type Environment, readVaultNamespace } from "../../vault/snapshot/settings";
import { readWorkerRecords } from "../workers/worker-records";
import type { LoginKey, KeySource } from "./secret";

/** The longest time that distributing a new authority to the workers can take. */
const MAX_ROLLOUT_MS = 15 * 60_000;

/** Returns a source that creates a new key and certificates on every read. It has no rotation schedule. */
export function openVaultSigner(
    { mounts, tableArn }: VaultSigner,
    environment: Environment = process.env,
    flags: PlainHttpFlags = {},
): KeySource {
    // The format is arn:partition:service:region:account:resource.
    const [, , , region, , resource = ""] = tableArn.split(":");
    const tableName = resource.slice("table/".length);
    return {
        region,
        readRotation: () => Promise.resolve(undefined),
        read: async (): Promise<LoginKey> => {
            const target = readVaultTarget(flags, environment);
            const token = readVaultToken(environment);
            const { names, newest } = listAuthorities((await readWorkerRecords(tableName, region)).keys);
            const vault = createVaultClient(target, undefined);
            const { newestRefusal, ...key } = await createCertifiedKey(async (publicKey) => {
                const certificates: string[] = [];
                const refusals = new Map<string, PortcullisError>();
                for (const name of names) {
                    const path = prefixNamespace(
                        readVaultNamespace(environment),
                        buildSignPath(mounts, name),
                    );
                    try {
                        certificates.push(await signWithVault({ server: vault, token }, path, { publicKey }));
                    } catch (error) {
                        // A removed authority stays in the table without a Vault mount, so try the others.
                        if (!(error instanceof VaultRefusal)) throw error;
                        refusals.set(name, signingError(path, error));
                    }
                }
                const refusal = refusals.get(getAuthorityName(newest));
                if (refusal !== undefined && certificates.length === 0) throw refusal;
                return { certificates, newestRefusal: refusal };
            }).finally(() => {
                vault.close();
            });
            // If only the newest authority refused, the older certificates still work, so just warn. Skip the warning
            // while that authority is new: `pulumi up` records an authority before Vault can sign with it.
            if (newestRefusal !== undefined && Date.now() - Date.parse(newest.since) > MAX_ROLLOUT_MS)
                process.stderr.write(`${newestRefusal.message}\n`);
            return { ...key, publicKey: newest.publicKey, workers: tableName };
        },
    };
}

/**
 * Returns the names of all recorded authorities, oldest first, and the newest authority that is not superseded.
 * @throws PortcullisError if no authority is recorded yet
 */
export function listAuthorities(keys: readonly KeyRecord[]): { names: string[]; newest: KeyRecord } {
    const since = ({ currentSince = "" }: KeyRecord): string => currentSince;
    const sorted = [...keys]
        // The names become parts of Vault paths, so they must be validated.
        .filter((key) => AUTHORITY_NAME_PATTERN.test(getAuthorityName(key)))
        .sort((left, right) => (since(left) < since(right) ? -1 : Number(since(left) > since(right))));
    const newest = sorted.findLast(({ supersededAt }) => supersededAt === undefined);
    if (newest !== undefined) return { names: [...new Set(sorted.map(getAuthorityName))], newest };
    throw new PortcullisError({
        code: "ServiceError",
        problem: "None of this signer's CAs has been sent to the workers yet.",
        remedy: "Run `pulumi up` on the stack of SshCertificates, and use its output `signer`.",
    });
}

/** Returns the token from the environment, or else from the file that `vault login` and `bao login` write. */
export function readVaultToken({ VAULT_TOKEN, BAO_TOKEN, HOME }: Environment): string {
    const readTokenFile = (): string => {
        try {
            return readFileText(join(HOME ?? homedir(), ".vault-token"));
        } catch {
            return "";
        }
    };
    const token = [VAULT_TOKEN, BAO_TOKEN, readTokenFile()]
        .map((candidate) => candidate?.trim() ?? "")
        .find((candidate) => candidate !== "");
    // The token is sent in an HTTP header, so it must be printable ASCII.
    if (token !== undefined && /^[\x21-\x7e]+$/.test(token)) return token;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        property: "VAULT_TOKEN",
        problem: "No Vault token found.",
        remedy: "Sign in with `vault login` or `bao login`, or set VAULT_TOKEN.",
    });
}

function signingError(path: string, error: VaultRefusal): PortcullisError {
    const details = error.serverMessages.join(" ").replaceAll(/\s+/g, " ").trim();
    return new PortcullisError({
        code: "ServiceError",
        problem: `Vault did not issue a certificate at ${path}: HTTP ${error.status}${details === "" ? "" : ` (${details})`}.`,
        remedy:
            error.status === 403
                ? "Sign in to Vault again, as the token may have expired. The token also needs the Vault policy in the output `vault.policy` of SshCertificates."
                : "Run `pulumi up --refresh` on the stack of SshCertificates: it repairs the mount and its role, and creates a new key if the old one is gone.",
        cause: error,
    });
}
