/** Signs in with OpenID Connect, using a browser on this machine or on another device. */
import type { TokenEndpointResponse, TokenEndpointResponseHelpers } from "openid-client" with {
    "resolution-mode": "import",
};
import type { NetworkOptions } from "../../../../provider/shared/https/agent";
import { SignInFailed } from "../failure";
import type { IdentityProvider, Prompter } from "../identity-provider";
import { discoverClient, missingIdTokenError, translateOidcError, type Client } from "./client";
import { listenForRedirect } from "./loopback";
import { openBrowser } from "./open-browser";
import { canReuseIdToken, buildOfflineParameters, readTokens, type Tokens } from "./tokens";

export interface OidcSettings {
    readonly issuer: URL;
    /** The client ID. It is also the token's audience, which the OIDC provider in IAM must list. */
    readonly clientId: string;
    readonly clientSecret?: string | undefined;
    readonly flow: "browser" | "device";
    /** The port on 127.0.0.1 that the browser is redirected to. Default: any free port. */
    readonly port?: number | undefined;
    /** Scopes to request in addition to `openid`. */
    readonly scopes?: readonly string[] | undefined;
    readonly username?: string | undefined;
}

type TokenResponse = TokenEndpointResponse & TokenEndpointResponseHelpers;
type AuthParameters = Readonly<Record<string, string>>;

/** @param openUrl opens a URL in a browser, and returns whether that worked */
export function createOidcProvider(
    settings: OidcSettings,
    network: NetworkOptions,
    openUrl: (address: URL) => Promise<boolean> = openBrowser,
): IdentityProvider {
    const { issuer, clientId, flow } = settings;
    return {
        signIn: async (prompter, signal, session) => {
            const saved = readTokens(session?.state, Date.now());
            if (saved !== undefined && session?.isRejected !== true && canReuseIdToken(saved, Date.now())) {
                return { kind: "oidc", idToken: saved.idToken, isReused: true };
            }
            // Another process may be refreshing, and reusing a refresh token revokes the session. So give up.
            if (session?.isReadOnly === true) throw cannotPromptError();
            const client = await discoverClient(issuer, clientId, network, signal, settings.clientSecret);
            const authorize = (parameters: AuthParameters): Promise<TokenResponse> =>
                flow === "device"
                    ? runDeviceFlow(client, parameters, prompter, signal)
                    : runBrowserFlow(client, settings.port ?? 0, parameters, prompter, signal, openUrl);
            try {
                const tokens =
                    (saved && (await refreshTokens(client, saved, issuer, signal))) ??
                    extractTokens(await authorizeOffline(client, settings, authorize), issuer);
                await session?.save(JSON.stringify(tokens));
                return { kind: "oidc", idToken: tokens.idToken };
            } catch (error) {
                throw translateOidcError(error, issuer, signal);
            }
        },
    };
}

/** Refreshes the tokens. Returns undefined if the provider rejects the refresh token or sends no ID token. */
async function refreshTokens(
    { library, configuration }: Client,
    saved: Tokens,
    issuer: URL,
    signal: AbortSignal,
): Promise<Tokens | undefined> {
    if (saved.refreshToken === undefined) return undefined;
    try {
        const response = await library.refreshTokenGrant(configuration, saved.refreshToken);
        const tokens = extractTokens(response, issuer);
        const refreshToken = tokens.refreshToken ?? saved.refreshToken;
        return { ...tokens, refreshToken, signedInAt: saved.signedInAt };
    } catch (error) {
        const failure = translateOidcError(error, issuer, signal);
        // The reason "answer" means that the provider responded, but not with usable tokens.
        if (failure instanceof SignInFailed && failure.reason === "answer") return undefined;
        throw failure;
    }
}

/** Authorizes, and requests a refresh token. If the provider rejects the `offline_access` scope, retries without it. */
async function authorizeOffline(
    { configuration }: Client,
    settings: OidcSettings,
    authorize: (parameters: AuthParameters) => Promise<TokenResponse>,
): Promise<TokenResponse> {
    const scope = formatScope(settings);
    const hint: AuthParameters = settings.username === undefined ? {} : { login_hint: settings.username };
    const offlineParameters = buildOfflineParameters(configuration.serverMetadata(), scope);
    try {
        return await authorize({ ...offlineParameters, ...hint });
    } catch (error) {
        const isScopeRefused = error instanceof Error && "error" in error && error.error === "invalid_scope";
        if (!isScopeRefused || offlineParameters.scope === scope) throw error;
        return authorize({ scope, ...hint });
    }
}

/** Runs the authorization code flow with a loopback redirect. */
async function runBrowserFlow(
    { library, configuration }: Client,
    port: number,
    parameters: AuthParameters,
    prompter: Prompter,
    signal: AbortSignal,
    openUrl: (address: URL) => Promise<boolean>,
): Promise<TokenResponse> {
    const state = library.randomState();
    const nonce = library.randomNonce();
    const verifier = library.randomPKCECodeVerifier();
    const loopback = await listenForRedirect(port, state);
    try {
        const address = library.buildAuthorizationUrl(configuration, {
            redirect_uri: loopback.address.href,
            ...parameters,
            state,
            nonce,
            ...(await createPkceChallenge(library, verifier)),
        });
        const isOpened = await openUrl(address);
        if (!prompter.show(`Sign in with your browser: ${address.href}`) && !isOpened)
            throw cannotPromptError();
        return await library.authorizationCodeGrant(configuration, await loopback.waitForRedirect(signal), {
            pkceCodeVerifier: verifier,
            expectedState: state,
            expectedNonce: nonce,
            idTokenExpected: true,
        });
    } finally {
        loopback.close();
    }
}

/** Runs the device flow (RFC 8628). The library polls at the interval that the provider allows. */
async function runDeviceFlow(
    { library, configuration }: Client,
    parameters: AuthParameters,
    prompter: Prompter,
    signal: AbortSignal,
): Promise<TokenResponse> {
    const verifier = library.randomPKCECodeVerifier();
    const device = await library.initiateDeviceAuthorization(configuration, {
        ...parameters,
        // If a client requires PKCE, Keycloak enforces it in the device flow too. Other providers ignore it.
        ...(await createPkceChallenge(library, verifier)),
    });
    const verificationUrl = device.verification_uri_complete ?? device.verification_uri;
    if (!prompter.show(`Sign in at ${verificationUrl} and compare the code: ${device.user_code}`))
        throw cannotPromptError();
    const codeExpired = AbortSignal.timeout(device.expires_in * 1000);
    const options = { signal: AbortSignal.any([signal, codeExpired]) };
    return library.pollDeviceAuthorizationGrant(configuration, device, { code_verifier: verifier }, options);
}

/** Creates the PKCE challenge (RFC 7636), so that only the process that began a sign-in can finish it. */
async function createPkceChallenge(library: Client["library"], verifier: string) {
    return {
        code_challenge: await library.calculatePKCECodeChallenge(verifier),
        code_challenge_method: "S256",
    };
}

function formatScope({ scopes = [] }: OidcSettings): string {
    return [...new Set(["openid", ...scopes])].join(" ");
}

function extractTokens(response: TokenResponse, issuer: URL): Tokens {
    const { id_token: idToken, refresh_token: refreshToken } = response;
    const claims = response.claims();
    if (idToken !== undefined && claims !== undefined) {
        const now = Date.now();
        return { idToken, refreshToken, receivedAt: now, expiresAt: claims.exp * 1000, signedInAt: now };
    }
    throw missingIdTokenError(issuer.host);
}

function cannotPromptError(): SignInFailed {
    return new SignInFailed(
        "noTerminal",
        "Cannot show where to sign in: there is neither a terminal nor a browser.",
        "Run this once in a terminal; the session is then cached.",
    );
}
