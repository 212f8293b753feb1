/** Signs an administrator in to Vault with a client certificate, and verifies the administrator's permissions. */
import { randomBytes } from "node:crypto";
import { z } from "zod";
import { PortcullisError } from "../../shared/errors";
import { authSchema, get, pollUntil, post, remove, type Session } from "./calls";
import { invalidSettingError } from "../snapshot/errors";
import { anySchema, type ClientIdentity, type VaultServer } from "./client";
import { matchAdministrator, getRoleName, type Administrator } from "../initialization/administrators";
import type { VaultAccess } from "./connect";
import { reportsInvalidCertificate, VaultRefusal } from "./errors";
import { findMissingPermissions, REQUIRED_PERMISSIONS, RECORD_MOUNT } from "../initialization/policies";
import { quoteArgument } from "../../shared/text/naming";

/** How long a write may take to reach the other nodes. */
export const REPLICATION_TIMEOUT_MS = 20_000;

/**
 * Returns the declared administrator that the configured client certificate matches, without calling the server.
 * @throws PortcullisError `InvalidConfiguration` if no certificate is configured, or it matches no administrator
 */
export function requireCurrentAdministrator(
    administrators: readonly Administrator[],
    identity: ClientIdentity | undefined,
    now: Date,
): Administrator {
    const configurationError = (problem: string, remedy: string): PortcullisError =>
        invalidSettingError(
            "VAULT_CLIENT_CERT",
            `${problem} Nothing was changed: the root token is only revoked after an administrator has signed in.`,
            remedy,
        );
    if (identity === undefined) {
        throw configurationError(
            "Missing administrator certificate.",
            `Set VAULT_CLIENT_CERT and VAULT_CLIENT_KEY (or \`portcullis:vaultClientCert\` and \`portcullis:vaultClientKey\` in the stack's configuration) to the files with the certificate and key of one of ${quoteArgument("administrators")}.`,
        );
    }
    const match = matchAdministrator(administrators, identity.certificatePem, now);
    if (!("refusal" in match)) return match;
    throw configurationError(
        `The configured certificate (\`portcullis:vaultClientCert\` or VAULT_CLIENT_CERT) cannot sign in as an administrator: ${match.refusal}.`,
        `Use a certificate declared in ${quoteArgument("administrators")}, or declare this one there.`,
    );
}

/** Returns the declared administrator that the configured client certificate matches, if any. */
export function findCurrentAdmin(
    { administrators }: { readonly administrators: readonly Administrator[] },
    { identity }: VaultAccess,
    now: Date,
): Administrator | undefined {
    const match = identity && matchAdministrator(administrators, identity.certificatePem, now);
    return match === undefined || "refusal" in match ? undefined : match;
}

/**
 * Signs in with the client certificate, trying each role in order. An undefined role lets the server choose.
 * @param retryWindowMs how long to retry a rejection, in case a new role has not reached the node yet
 */
export async function signIn(
    server: VaultServer,
    roles: readonly (string | undefined)[],
    retryWindowMs = 0,
): Promise<Session> {
    let firstRejection: unknown;
    for (const role of roles) {
        try {
            const { data } = await server.call("POST", "auth/cert/login", authSchema, {
                body: role === undefined ? {} : { name: role },
                ...(retryWindowMs > 0 ? { retryStatuses: [400, 403, 404], retryWindowMs } : {}),
            });
            return { server, token: data.auth.client_token };
        } catch (error) {
            if (!isLoginRejected(error)) throw error;
            firstRejection ??= error;
        }
    }
    throw firstRejection;
}

/** Checks whether the server rejected the certificate or the role. */
export function isLoginRejected(error: unknown): boolean {
    if (!(error instanceof VaultRefusal)) return false;
    return [400, 403, 404].includes(error.status) || reportsInvalidCertificate(error.serverMessages);
}

/** Lists the roles for `signIn` to try: those of the given administrators, then any role that the server matches. */
export function listLoginRoles(
    ...admins: readonly (Administrator | undefined)[]
): readonly (string | undefined)[] {
    const names = admins.filter((admin) => admin !== undefined).map(getRoleName);
    return [...new Set(names), undefined];
}

const capabilitiesSchema = z.object({ data: z.record(z.string(), z.unknown()) });

/**
 * Verifies that the administrator can replace the root token. The KV mount `RECORD_MOUNT` must already exist.
 * @throws PortcullisError `ProofFailed` if a permission is missing
 */
export async function verifyPermissions({ server, token }: Session): Promise<void> {
    const { data } = await server.call("POST", "sys/capabilities-self", capabilitiesSchema, {
        token,
        body: { paths: REQUIRED_PERMISSIONS.map(({ path }) => path) },
        retryStatuses: [403],
        retryWindowMs: REPLICATION_TIMEOUT_MS,
    });
    const granted = z.record(z.string(), z.array(z.string()).catch([])).parse(data.data);
    const missing = findMissingPermissions(granted);
    if (missing.length > 0) {
        const summary = missing.slice(0, 5).join(", ") + (missing.length > 5 ? " and more" : "");
        throw verificationError(`lacks permissions: ${summary}`);
    }
    await verifyReadWrite({ server, token });
}

const probeSchema = z.object({ data: z.object({ nonce: z.string() }).optional() });

async function verifyReadWrite(session: Session): Promise<void> {
    const [path, nonce] = [`${RECORD_MOUNT}/probe`, randomBytes(16).toString("hex")];
    await post(session, path, { nonce }, { retryStatuses: [404], retryWindowMs: REPLICATION_TIMEOUT_MS });
    const isReadable = async () =>
        (await get(session, path, probeSchema, { acceptStatuses: [404] })).data?.nonce === nonce;
    if (!(await pollUntil(isReadable, REPLICATION_TIMEOUT_MS)))
        throw verificationError("cannot read back what was written");
    await remove(session, path);
}

function verificationError(problem: string): PortcullisError {
    return new PortcullisError({
        code: "ProofFailed",
        property: "administrators",
        problem: `The administrator who signed in ${problem}. The root token was not revoked.`,
        remedy: "Correct the policy or the role of the administrators, and run again.",
    });
}

/** Revokes the session's token, which would otherwise expire within an hour. */
export async function signOut({ server, token }: Session): Promise<void> {
    await server.call("POST", "auth/token/revoke-self", anySchema, { token, acceptStatuses: [403] });
}
