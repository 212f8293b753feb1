/** Signs in with OpenID Connect, using a browser on this machine or on another device. */
import type { TokenEndpointResponse, TokenEndpointResponseHelpers } from "openid-client" with {
    "resolution-mode": "import",
};
import type { NetworkOptions } from "../../../../provider/shared/https/agent";
import { toShortLine } from "../../../../provider/shared/text/one-line";
import { adviseLogin, SignInFailed, signInExpiredError } from "../failure";
import type { IdentityProvider, Prompter } from "../identity-provider";
import {
    discoverClient,
    missingIdTokenError,
    readErrorCode,
    translateOidcError,
    type Client,
} from "./client";
import { listenForRedirect } from "./loopback";
import { openBrowser } from "./open-browser";
import {
    belongsTo,
    canReuseIdToken,
    buildOfflineParameters,
    listUserNames,
    readTokens,
    withLoginPrompt,
    type Tokens,
} from "./tokens";

export interface OidcSettings {
    readonly issuer: URL;
    /** The client ID. It is also the token's audience, which the OIDC provider in IAM must list. */
    readonly clientId: string;
    readonly clientSecret?: string | undefined;
    /** Default: the browser, or the device flow if none opens. */
    readonly flow?: "browser" | "device" | undefined;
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
    const { issuer, clientId, username } = settings;
    return {
        signIn: async (prompter, signal, session) => {
            const stored = readTokens(session?.state, Date.now());
            const saved = stored !== undefined && belongsTo(stored, username) ? stored : undefined;
            if (saved !== undefined && session?.isRejected !== true && canReuseIdToken(saved, Date.now())) {
                return { kind: "oidc", idToken: saved.idToken, isReused: true };
            }
            // Another process may be refreshing, and reusing a refresh token revokes the session. So give up.
            if (session?.isReadOnly === true) throw signInExpiredError();
            const client = await discoverClient(issuer, clientId, network, signal, settings.clientSecret);
            const authorize = (parameters: AuthParameters) =>
                runFlow(client, settings, parameters, prompter, signal, openUrl);
            const signInAnew = async (mustAsk: boolean): Promise<Tokens> => {
                if (session?.isSilent === true) throw signInExpiredError();
                const tokens = extractTokens(
                    await authorizeOffline(client, settings, mustAsk, authorize),
                    issuer,
                );
                if (belongsTo(tokens, username)) return tokens;
                if (mustAsk) throw otherUserError(tokens, settings);
                return signInAnew(true);
            };
            try {
                // With nothing saved, as after `forget`, the browser's account need not be the one that is wanted.
                const tokens =
                    (saved && (await refreshTokens(client, saved, issuer, signal))) ??
                    (await signInAnew(session?.state === undefined));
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

/** Authorizes, and requests a refresh token. If the provider rejects the scopes that this adds, retries without them. */
async function authorizeOffline(
    { configuration }: Client,
    { scopes = [], username }: OidcSettings,
    mustAsk: boolean,
    authorize: (parameters: AuthParameters) => Promise<TokenResponse>,
): Promise<TokenResponse> {
    const metadata = configuration.serverMetadata();
    const hint: AuthParameters = username === undefined ? {} : { login_hint: username };
    const request = (parameters: AuthParameters) =>
        authorize({ ...(mustAsk ? withLoginPrompt(metadata, parameters) : parameters), ...hint });
    // Without these scopes, many providers name the user only by a number.
    const nameScopes = ["email", "profile"].filter(
        (name) => username !== undefined && metadata.scopes_supported?.includes(name) === true,
    );
    const scope = formatScope(scopes);
    const offlineParameters = buildOfflineParameters(metadata, formatScope([...scopes, ...nameScopes]));
    try {
        return await request(offlineParameters);
    } catch (error) {
        if (readErrorCode(error) !== "invalid_scope" || offlineParameters.scope === scope) throw error;
        return request({ scope });
    }
}

/** Runs the authorization code flow with a loopback redirect, or else the device flow. */
async function runFlow(
    client: Client,
    { flow, port = 0 }: OidcSettings,
    parameters: AuthParameters,
    prompter: Prompter,
    signal: AbortSignal,
    openUrl: (address: URL) => Promise<boolean>,
): Promise<TokenResponse> {
    if (flow === "device") return (await startDeviceFlow(client, parameters, prompter, signal))();
    const { library, configuration } = client;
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
        if (!isOpened && flow === undefined) {
            // The provider may lack the device flow, or refuse it to this client.
            const finish = await startDeviceFlow(client, parameters, prompter, signal).catch(() => undefined);
            if (finish !== undefined) return await finish();
        }
        if (!prompter.show(`Sign in with your browser: ${address.href}`) && !isOpened)
            throw cannotPromptError(prompter);
        const { host, port: boundPort } = loopback.address;
        if (!isOpened) {
            prompter.show(
                `No browser opened. For one on another machine, first run \`ssh -L ${boundPort}:${host}\` from there to here.`,
            );
            prompter.show("Or use `--flow device`, once your administrator has allowed it for this client.");
        }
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

/** Starts the device flow (RFC 8628), and returns the function that waits for the user. */
async function startDeviceFlow(
    { library, configuration }: Client,
    parameters: AuthParameters,
    prompter: Prompter,
    signal: AbortSignal,
): Promise<() => Promise<TokenResponse>> {
    const verifier = library.randomPKCECodeVerifier();
    const device = await library.initiateDeviceAuthorization(configuration, {
        ...parameters,
        // If a client requires PKCE, Keycloak enforces it in the device flow too. Other providers ignore it.
        ...(await createPkceChallenge(library, verifier)),
    });
    const verificationUrl = device.verification_uri_complete ?? device.verification_uri;
    if (!prompter.show(`Sign in at ${verificationUrl} and compare the code: ${device.user_code}`))
        throw cannotPromptError(prompter);
    const codeExpired = AbortSignal.timeout(device.expires_in * 1000);
    const options = { signal: AbortSignal.any([signal, codeExpired]) };
    return () =>
        library.pollDeviceAuthorizationGrant(configuration, device, { code_verifier: verifier }, options);
}

/** Creates the PKCE challenge (RFC 7636), so that only the process that began a sign-in can finish it. */
async function createPkceChallenge(library: Client["library"], verifier: string) {
    return {
        code_challenge: await library.calculatePKCECodeChallenge(verifier),
        code_challenge_method: "S256",
    };
}

function formatScope(scopes: readonly string[]): string {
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

function otherUserError({ idToken }: Tokens, { issuer, username = "" }: OidcSettings): SignInFailed {
    return new SignInFailed(
        "answer",
        `${issuer.host} signed in "${toShortLine(listUserNames(idToken)[0] ?? "")}", not "${username}".`,
        "Sign out there in your browser, and run this again. If both are you, set `--user` (CliProfile: `username`) to the provider's name for you.",
    );
}

function cannotPromptError({ profile }: Prompter): SignInFailed {
    return new SignInFailed(
        "noTerminal",
        "Cannot show where to sign in: there is neither a terminal nor a browser.",
        adviseLogin(profile),
    );
}
