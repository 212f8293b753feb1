/** Manages the token with which holders submit their shares, so that they need not be administrators. */
import { authSchema, post, remove, type Session } from "../client/calls";
import { formatPolicy } from "../initialization/policies";
import { ROTATION_PATHS, type RotationSession } from "./rotation-api";

const POLICY = "portcullis-share-holder";
const POLICY_PATH = `sys/policies/acl/${POLICY}`;
const LIFETIME = "168h";

/** Withholds verification at first, so that new shares cannot become live before an update has fetched them. */
export async function allowHoldersStep(
    session: RotationSession,
    step: "consent" | "verification",
): Promise<void> {
    const { base } = ROTATION_PATHS[session.product];
    const policy = formatPolicy([
        { path: `${base}/init`, capabilities: ["read"] },
        { path: `${base}/update`, capabilities: ["update"] },
        // The server's command reads this after the last consent.
        { path: `${base}/verify`, capabilities: step === "consent" ? ["read"] : ["read", "update"] },
    ]);
    await post(session, POLICY_PATH, { policy });
}

/** Returns the existing token if it is still valid, and otherwise a new one. */
export async function ensureHoldersToken(session: Session, existing: string | undefined): Promise<string> {
    if (existing !== undefined) {
        const status = await post(
            session,
            "auth/token/lookup",
            { token: existing },
            { acceptStatuses: [403] },
        );
        if (status === 200) return existing;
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
    const { server, token } = session;
    return (await server.call("POST", "auth/token/create", authSchema, { token, body })).data.auth
        .client_token;
}

export async function revokeHoldersAccess(session: Session, holdersToken: string | undefined): Promise<void> {
    await remove(session, POLICY_PATH);
    if (holdersToken !== undefined) await post(session, "auth/token/revoke", { token: holdersToken });
}
