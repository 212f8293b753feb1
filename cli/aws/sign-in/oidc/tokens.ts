/** Reads OpenID Connect tokens, and decides how long they are reused and how they are requested. */
import { z } from "zod";
import { tryParseJson } from "../../../../provider/shared/json";

const tokensSchema = z.object({
    idToken: z.string(),
    refreshToken: z.string().optional(),
    /** When the ID token arrived. All times are in Unix milliseconds. */
    receivedAt: z.number(),
    /** When the ID token expires. */
    expiresAt: z.number(),
    /** When the user signed in. */
    signedInAt: z.number(),
});

export type Tokens = z.infer<typeof tokensSchema>;

const GOOGLE = "https://accounts.google.com";
/** Limits a sign-in to one day, because some providers' refresh tokens last for months. */
const MAX_SIGN_IN_MS = 24 * 3_600_000;
/** An ID token older than this is refreshed if possible, so that a newly disabled user cannot assume more roles. */
const MAX_REUSE_MS = 60_000;
/** How long the ID token must remain valid for the call to STS. */
const EXPIRY_MARGIN_MS = 30_000;

/** Parses the saved tokens. Returns undefined if they are damaged, or the sign-in is a day old. */
export function readTokens(savedJson: string | undefined, now: number): Tokens | undefined {
    const tokens = tokensSchema.safeParse(tryParseJson(savedJson ?? "")).data;
    return tokens !== undefined && now - tokens.signedInAt < MAX_SIGN_IN_MS ? tokens : undefined;
}

/** Checks whether the ID token can be used for another role without contacting the provider. */
export function canReuseIdToken({ refreshToken, receivedAt, expiresAt }: Tokens, now: number): boolean {
    const isValid = now < expiresAt - EXPIRY_MARGIN_MS;
    return isValid && (refreshToken === undefined || now - receivedAt < MAX_REUSE_MS);
}

export function parseClaims(token: string): ReadonlyMap<string, unknown> {
    const claims = tryParseJson(Buffer.from(token.split(".")[1] ?? "", "base64url").toString("utf8"));
    return new Map(Object.entries(typeof claims === "object" && claims !== null ? claims : {}));
}

/** Lists the names that an ID token gives its user, the most readable first. */
export function listUserNames(token: string): readonly string[] {
    const claims = parseClaims(token);
    const values = ["email", "preferred_username", "upn", "unique_name", "sub"].map((name) =>
        claims.get(name),
    );
    return values.filter((name) => typeof name === "string");
}

/** Checks whether the tokens are those of the user who was asked for. Without a name, anyone's will do. */
export function belongsTo({ idToken }: Tokens, username: string | undefined): boolean {
    return (
        username === undefined ||
        listUserNames(idToken).some((name) => name.toLowerCase() === username.toLowerCase())
    );
}

export interface ProviderMetadata {
    readonly issuer: string;
    readonly scopes_supported?: readonly string[];
    /** A field that identifies Microsoft Entra ID: no other provider has it. */
    readonly cloud_instance_name?: unknown;
}

/**
 * Returns the authorization parameters that request a refresh token (OpenID Connect Core, 11).
 *
 * Keycloak needs no `offline_access`: its default refresh token expires with the user's session, unlike an offline
 * token. Entra ID needs no `prompt`, which would make it ask for an administrator's consent each time.
 */
export function buildOfflineParameters(provider: ProviderMetadata, scope: string): Record<string, string> {
    // Google uses a parameter instead of the `offline_access` scope.
    if (provider.issuer === GOOGLE) return { scope, access_type: "offline" };
    const scopes = new Set(scope.split(" "));
    const isKeycloak = provider.issuer.includes("/realms/");
    if (!isKeycloak && provider.scopes_supported?.includes("offline_access") === true)
        scopes.add("offline_access");
    const needsPrompt =
        scopes.has("offline_access") && !isKeycloak && provider.cloud_instance_name === undefined;
    return { scope: [...scopes].join(" "), ...(needsPrompt && { prompt: "consent" }) };
}

/** Adds the `prompt` that makes the provider ask who signs in, whoever the browser is signed in as. */
export function withLoginPrompt(
    { issuer }: ProviderMetadata,
    parameters: Readonly<Record<string, string>>,
): Record<string, string> {
    // Google has no `login`.
    const prompt = issuer === GOOGLE ? "select_account" : "login";
    return { ...parameters, prompt: `${prompt} ${parameters.prompt ?? ""}`.trim() };
}
