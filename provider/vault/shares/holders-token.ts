/** Manages the token with which holders submit their shares, so that they need not be administrators. */
import { z } from "zod";
import { anySchema } from "../client/client";
import type { Session } from "../client/session";
import { formatPolicy } from "../initialization/policies";
import { ROTATION_PATHS, type RotationSession } from "./rotation-api";

const POLICY = "portcullis-share-holder";
const POLICY_PATH = `sys/policies/acl/${POLICY}`;
const LIFETIME = "168h";

const createdSchema = z.object({ auth: z.object({ client_token: z.string() }) });

/** Withholds verification at first, so that new shares cannot become live before an update has fetched them. */
export async function allowHoldersStep(
    { server, token, product }: RotationSession,
    step: "consent" | "verification",
): Promise<void> {
    const { base } = ROTATION_PATHS[product];
    const policy = formatPolicy([
        { path: `${base}/init`, capabilities: ["read"] },
        { path: `${base}/update`, capabilities: ["update"] },
        // The server's command reads this after the last consent.
        { path: `${base}/verify`, capabilities: step === "consent" ? ["read"] : ["read", "update"] },
    ]);
    await server.call("POST", POLICY_PATH, anySchema, { token, body: { policy } });
}

/** Returns the existing token if it is still valid, and otherwise a new one. */
export async function ensureHoldersToken(
    { server, token }: Session,
    existing: string | undefined,
): Promise<string> {
    if (existing !== undefined) {
        const options = { token, body: { token: existing }, acceptStatuses: [403] };
        if ((await server.call("POST", "auth/token/lookup", anySchema, options)).status === 200)
            return existing;
    }
    const body = {
        display_name: "share-holder",
        policies: [POLICY],
        no_default_policy: true,
        // A child would end with the administrator's session.
        no_parent: true,
        ttl: LIFETIME,
        renewable: false,
    };
    return (await server.call("POST", "auth/token/create", createdSchema, { token, body })).data.auth
        .client_token;
}

export async function revokeHoldersAccess(
    { server, token }: Session,
    holdersToken: string | undefined,
): Promise<void> {
    await server.call("DELETE", POLICY_PATH, anySchema, { token });
    if (holdersToken === undefined) return;
    await server.call("POST", "auth/token/revoke", anySchema, { token, body: { token: holdersToken } });
}
