/** Sets up the `openid-client` library with this project's proxy and CA settings, and translates its errors. */
import type * as library from "openid-client" with { "resolution-mode": "import" };
import type { NetworkOptions } from "../../../../provider/shared/https/agent";
import { getSystemCode } from "../../../../provider/shared/error-code";
import { toShortLine } from "../../../../provider/shared/text/one-line";
import { redactSecrets } from "../../../../provider/shared/text/redaction";
import { SignInFailed } from "../failure";
import { sendSignInRequest } from "../unreachable";

const TIMEOUT_MS = 30_000;

const SECRET_PARAMETERS = ["client_secret", "code", "code_verifier", "device_code", "refresh_token"];

export interface Client {
    /** The library is an ES module, so this CommonJS package loads it with `import()`. */
    readonly library: typeof library;
    readonly configuration: library.Configuration;
}

/** Discovers the provider's configuration. A client secret is sent with every token request, including refreshes. */
export async function discoverClient(
    issuer: URL,
    clientId: string,
    network: NetworkOptions,
    signal: AbortSignal,
    clientSecret?: string,
): Promise<Client> {
    const openidClient = await import("openid-client");
    const authentication =
        clientSecret === undefined ? openidClient.None() : openidClient.ClientSecretPost(clientSecret);
    const configuration = await openidClient
        .discovery(issuer, clientId, undefined, authentication, {
            [openidClient.customFetch]: createFetch(network, signal),
        })
        .catch((error: unknown) => {
            throw translateOidcError(error, issuer, signal);
        });
    return { library: openidClient, configuration };
}

function createFetch(network: NetworkOptions, signal: AbortSignal): library.CustomFetch {
    return async (url, { method, headers, body }) => {
        const response = await sendSignInRequest(new URL(url), network, {
            method,
            headers,
            signal,
            timeoutMs: TIMEOUT_MS,
            // The supported flows send either a form or no body.
            body: body instanceof URLSearchParams || typeof body === "string" ? body.toString() : "",
        });
        const contentType = response.headers["content-type"];
        const { status } = response;
        const text =
            status < 400 ? withStandardNames(response.body) : redactRequestSecrets(response.body, body);
        return new Response(text, {
            status,
            headers: contentType === undefined ? {} : { "content-type": contentType },
        });
    };
}

/** Renames `verification_url`, which Google sends, to the `verification_uri` of RFC 8628. */
function withStandardNames(responseBody: string): string {
    return responseBody.includes('"verification_uri"')
        ? responseBody
        : responseBody.replace('"verification_url"', '"verification_uri"');
}

/** Removes the request's secrets from an error response, which may quote them and is shown to the user. */
function redactRequestSecrets(responseBody: string, requestBody: unknown): string {
    if (!(requestBody instanceof URLSearchParams)) return responseBody;
    // Skip short values: replacing them could garble the error code.
    const secrets = SECRET_PARAMETERS.flatMap((name) => requestBody.getAll(name)).filter(
        ({ length }) => length >= 8,
    );
    return redactSecrets(responseBody, secrets, "…");
}

/** Converts a library error into a SignInFailed. The original is dropped, because it may contain tokens. */
export function translateOidcError(error: unknown, { host }: URL, signal: AbortSignal): unknown {
    if (signal.aborted) return signal.reason;
    for (let cause = error; cause instanceof Error; cause = cause.cause) {
        if (cause instanceof SignInFailed) return cause;
        // In the browser flow, the library notices this first. It has no error code for it.
        if (cause.message.includes('"id_token" property')) return missingIdTokenError(host);
    }
    const code = readErrorCode(error);
    const description = readErrorDescription(error);
    const providerMessage = description === "" ? "" : ` It says: "${description}"`;
    switch (code) {
        case "access_denied":
            return new SignInFailed(
                "answer",
                `${host} reports that the sign-in was denied.${providerMessage}`,
                "If you declined it, run again and approve it. Otherwise ask your administrator for access to the application.",
            );
        case "expired_token":
        case "OAUTH_TIMEOUT":
            return new SignInFailed("noTerminal", `Nobody signed in at ${host} in time.`, "Run again.");
        case undefined:
            return new SignInFailed(
                "answer",
                `${host} gave an invalid OpenID Connect answer: ${error instanceof Error ? toShortLine(error.message) : "unknown"}.`,
                "Check the issuer's address in --url: `/.well-known/openid-configuration` must exist below it.",
            );
        default:
            return new SignInFailed(
                "answer",
                `${host} refused the sign-in with "${code}".${providerMessage}`,
                code === "invalid_client" || /client.(?:secret|credentials)/i.test(description)
                    ? "Check the client ID. If the client has a secret, as Google's do, give the current one with `--client-secret-file` (CliProfile: `clientSecretFile`)."
                    : "Check that this flow is enabled for the client, and that http://127.0.0.1 is an allowed redirect address.",
            );
    }
}

export function missingIdTokenError(host: string): SignInFailed {
    return new SignInFailed(
        "answer",
        `${host} returned no ID token.`,
        "In the identity provider, allow the scope `openid` for this client.",
    );
}

/** Returns the provider's error code (RFC 6749, 5.2), or the library's code for a timeout. */
export function readErrorCode(error: unknown): string | undefined {
    if (!(error instanceof Error)) return undefined;
    if ("error" in error && typeof error.error === "string") return toShortLine(error.error);
    return getSystemCode(error) === "OAUTH_TIMEOUT" ? "OAUTH_TIMEOUT" : undefined;
}

function readErrorDescription(error: unknown): string {
    const description = error instanceof Error && "error_description" in error && error.error_description;
    return typeof description === "string" ? toShortLine(description) : "";
}
