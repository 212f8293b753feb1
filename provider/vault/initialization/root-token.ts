/** Looks up and revokes Vault root tokens, and confirms each revocation. Tokens made under one keep working. */
import { z } from "zod";
import { PortcullisError } from "../../shared/errors";
import { listKeys, pollUntil, post, type Session } from "../client/calls";
import type { VaultServer } from "../client/client";
import { RECOVERY_TOKEN_VARIABLE } from "../client/connect";
import { VaultRefusal } from "../client/errors";
import { REPLICATION_TIMEOUT_MS } from "../client/session";
import { listTokens, lookUpToken, revokeTokenTree, type TokenFacts } from "./role-tokens";

const lookupSchema = z.object({
    data: z.object({ accessor: z.string(), policies: z.array(z.string()) }),
});

export interface RootSession extends Session {
    /** The token's accessor, which identifies the token but cannot be used to authenticate. */
    readonly accessor: string;
}

/**
 * Opens a session with a root token. Returns undefined if the token is unknown or is not a root token.
 * @param retryWindowMs how long to retry a 403, in case a new token has not reached the node yet
 */
export async function openRootSession(
    server: VaultServer,
    token: string,
    retryWindowMs = 0,
): Promise<RootSession | undefined> {
    try {
        const { data } = await server.call("GET", "auth/token/lookup-self", lookupSchema, {
            token,
            ...(retryWindowMs > 0 ? { retryStatuses: [403], retryWindowMs } : {}),
        });
        const { policies, accessor } = data.data;
        return policies.includes("root") ? { server, token, accessor } : undefined;
    } catch (error) {
        if (error instanceof VaultRefusal && error.status === 403) return undefined;
        throw error;
    }
}

/**
 * Revokes the session's root token alone, and waits until the server rejects it. Its children become orphans, and keep
 * their leases. Vault has no way to keep the token's own leases, or the batch tokens that it is the parent of.
 */
export async function revokeRootToken({ server, token }: Session): Promise<void> {
    // A 403 means that an earlier attempt, whose response was lost, already revoked the token.
    await post({ server, token }, "auth/token/revoke-orphan", { token }, { acceptStatuses: [403] });
    await waitUntilRevoked(async () => (await openRootSession(server, token)) === undefined);
}

/**
 * Revokes the root token of an interrupted run, which leaves only the accessor. That would end its children too.
 * @throws PortcullisError `Lockout` if it may have any
 */
export async function revokeByAccessor(session: Session, accessor: string): Promise<void> {
    const root = await lookUpToken(session, accessor);
    if (root === undefined) return;
    if (await mayHaveChildren(session, root))
        throw new PortcullisError({
            code: "Lockout",
            property: RECOVERY_TOKEN_VARIABLE,
            problem:
                "The root token of an interrupted run still works, and may have child tokens. This run knows only its accessor, and revoking it by that would end its children too.",
            remedy: `Set ${RECOVERY_TOKEN_VARIABLE} to that root token, and run again. If it is lost, give new tokens to those who got theirs from it, run \`bao token revoke -accessor ${accessor}\` as an administrator, and run again.`,
        });
    await revokeTokenTree(session, accessor);
    await waitUntilRevoked(async () => (await lookUpToken(session, accessor)) === undefined);
}

/** A lookup does not name a token's parent. A child is no orphan and no older, and may be in any namespace. */
async function mayHaveChildren(session: Session, root: TokenFacts): Promise<boolean> {
    if ((await listKeys(session.server, "sys/namespaces", session.token)).length > 0) return true;
    for await (const { accessor, orphan, creation_time: time } of listTokens(session))
        if (!orphan && time >= root.creation_time && accessor !== root.accessor) return true;
    return false;
}

async function waitUntilRevoked(isRevoked: () => Promise<boolean>): Promise<void> {
    if (await pollUntil(isRevoked, REPLICATION_TIMEOUT_MS)) return;
    throw new PortcullisError({
        code: "ProofFailed",
        problem: "The root token still works after it was revoked.",
        remedy: "Run again. If that does not help, revoke it as an administrator with `bao token revoke -mode=orphan`, which keeps the tokens that were made under it.",
    });
}
