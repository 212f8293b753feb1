/** Looks up and revokes Vault tokens by their accessors, such as those of former administrators. */
import { z } from "zod";
import { get, listKeys, post, type Session } from "../client/calls";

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
    for (const accessor of await listKeys(session.server, "auth/token/accessors", session.token)) {
        const found = await lookUpToken(session, accessor);
        if (found !== undefined) yield found;
    }
}

/** Revokes a token together with every token that was made under it. */
export async function revokeTokenTree(session: Session, accessor: string): Promise<void> {
    await post(session, "auth/token/revoke-accessor", { accessor }, { acceptStatuses: TOKEN_GONE_STATUSES });
}

/**
 * Revokes every token issued under the given roles of the `cert` auth method, except the session's own token. Child
 * tokens are revoked too; they would otherwise stay valid for up to an hour. Orphan tokens (`no_parent`) stay valid,
 * because Vault does not record which token created them. Changes made with a revoked token are not undone.
 */
export async function revokeRoleTokens(session: Session, roles: readonly string[]): Promise<void> {
    if (roles.length === 0) return;
    const own = (await get(session, "auth/token/lookup-self", lookupSelfSchema)).data;
    for await (const { accessor, path, meta } of listTokens(session))
        if (accessor !== own.accessor && path === "auth/cert/login" && roles.includes(meta?.cert_name ?? ""))
            await revokeTokenTree(session, accessor);
}
