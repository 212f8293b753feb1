/** Looks up and revokes Vault tokens by their accessors, such as those of former administrators. */
import { z } from "zod";
import { anySchema } from "../client/client";
import type { Session } from "../client/session";

export const keyListSchema = z.object({
    data: z.object({ keys: z.array(z.string()).optional() }).optional(),
});
const lookupSelfSchema = z.object({ data: z.object({ accessor: z.string() }) });
const tokenSchema = z.object({
    path: z.string(),
    meta: z.record(z.string(), z.string()).nullish(),
    orphan: z.boolean(),
    /** In seconds. */
    creation_time: z.number(),
});
export type TokenFacts = z.output<typeof tokenSchema> & { readonly accessor: string };

/** The statuses for a token that has expired or been revoked. */
const TOKEN_GONE_STATUSES = [400, 403, 404];

/** Returns undefined if the token is gone. */
export async function lookUpToken(
    { server, token }: Session,
    accessor: string,
): Promise<TokenFacts | undefined> {
    const schema = z.object({ data: tokenSchema.optional() });
    const options = { token, body: { accessor }, acceptStatuses: TOKEN_GONE_STATUSES };
    const { data } = await server.call("POST", "auth/token/lookup-accessor", schema, options);
    return data.data && { ...data.data, accessor };
}

/** Vault lists only accessors, so this takes one lookup for every token of the root namespace. */
export async function* listTokens(session: Session): AsyncGenerator<TokenFacts> {
    const { data } = await session.server.call("GET", "auth/token/accessors?list=true", keyListSchema, {
        token: session.token,
        acceptStatuses: [404],
    });
    for (const accessor of data.data?.keys ?? []) {
        const found = await lookUpToken(session, accessor);
        if (found !== undefined) yield found;
    }
}

/** Revokes a token together with every token that was made under it. */
export async function revokeTokenTree({ server, token }: Session, accessor: string): Promise<void> {
    const options = { token, body: { accessor }, acceptStatuses: TOKEN_GONE_STATUSES };
    await server.call("POST", "auth/token/revoke-accessor", anySchema, options);
}

/**
 * Revokes every token issued under the given roles of the `cert` auth method, except the session's own token. Child
 * tokens are revoked too; they would otherwise stay valid for up to an hour. Orphan tokens (`no_parent`) stay valid,
 * because Vault does not record which token created them. Changes made with a revoked token are not undone.
 */
export async function revokeRoleTokens(session: Session, roles: readonly string[]): Promise<void> {
    if (roles.length === 0) return;
    const { server, token } = session;
    const own = (await server.call("GET", "auth/token/lookup-self", lookupSelfSchema, { token })).data.data;
    for await (const { accessor, path, meta } of listTokens(session))
        if (accessor !== own.accessor && path === "auth/cert/login" && roles.includes(meta?.cert_name ?? ""))
            await revokeTokenTree(session, accessor);
}
