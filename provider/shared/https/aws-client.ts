/** Builds the network settings for AWS SDK clients, because the SDK itself reads neither proxies nor CA bundles. */
import http from "node:http";
import { findUtf16File, getSelectedProfile, readProfiles, resolveProfileChain } from "../aws-profiles";
import { expandHome } from "../files/location";
import { PortcullisError } from "../errors";
import { toShortLine } from "../text/one-line";
import { getSystemCode } from "../error-code";
import { PlainAgent, SecureAgent } from "./agent";
import { createProcessCredentials } from "./aws-credential-process";
import { explainFailure, type Explanation } from "./explain";
import { classifyErrorCode, TransportFailure } from "./failure";
import { readCaBundle, SYSTEM_STORE_HINT, describeSkippedBundles, type CaBundle } from "./trust";
import { USER_AGENT } from "./user-agent";

/** Timeouts in milliseconds, named as in the SDK. */
export interface AwsTimeouts {
    readonly connectionTimeout: number;
    readonly requestTimeout: number;
    readonly socketTimeout?: number;
}

/** The SDK's own defaults. */
const CONNECTION_POOL = { keepAlive: true, maxSockets: 50 };
const THROTTLING_CODE = /Throttl|TooManyRequests|RequestLimitExceeded|ThroughputExceeded|SlowDown/;
export const THROTTLING_REMEDY =
    "Run again in a minute. Other clients of the account count towards the same limit.";

/** Returns options to spread into an SDK client's constructor. */
export function awsClientSettings(timeouts: AwsTimeouts) {
    // Silence the SDK's warning that future versions need a newer Node.js. Users cannot act on it.
    process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= "true";
    bypassProxyForMetadata();
    const profileChain = resolveProfileChain(readProfiles(), getSelectedProfile());
    const bundle = readProfileBundle(profileChain[0]?.ca_bundle);
    const network = { caPem: bundle !== undefined && "pem" in bundle ? bundle.pem : undefined };
    const connection = {
        customUserAgent: USER_AGENT,
        requestHandler: {
            ...timeouts,
            // Without this flag, an exceeded `requestTimeout` only logs a warning.
            throwOnRequestTimeout: true,
            httpAgent: new PlainAgent(network, CONNECTION_POOL),
            httpsAgent: new SecureAgent(network, CONNECTION_POOL),
        },
    };
    const credentials = createProcessCredentials(profileChain, connection);
    // `clientConfig` is for the STS and SSO clients that the SDK creates to get credentials. Metadata clients ignore it.
    return { ...connection, clientConfig: connection, ...(credentials && { credentials }) };
}

/**
 * Keeps instance metadata requests away from the proxy. The SDK sends them with Node's global agent, which uses the
 * proxy if NODE_USE_ENV_PROXY is set. `PlainAgent` uses the same proxy, but never for metadata addresses.
 */
function bypassProxyForMetadata(): void {
    // Every agent has `options`, but Node's types omit it.
    const { options } = http.globalAgent as { options?: { proxyEnv?: object } };
    if (options?.proxyEnv !== undefined) http.globalAgent = new PlainAgent({});
}

function readProfileBundle(path: string | undefined): CaBundle | undefined {
    return path === undefined ? undefined : readCaBundle(expandHome(path));
}

/** Checks whether AWS refused a call, or the SDK's own call for credentials, because of the rate of calls. */
export function isThrottled(error: unknown): boolean {
    // The cast is safe, because every part is optional.
    const { $metadata } = (error ?? {}) as { $metadata?: { httpStatusCode?: number } };
    return $metadata?.httpStatusCode === 429 || THROTTLING_CODE.test(describeAwsError(error));
}

/** Checks whether a direct connection to the service failed. A failure of the proxy has its own explanation. */
export function isNetworkFailure(error: unknown): boolean {
    const reason = classifyErrorCode(getSystemCode(error));
    return (
        !(error instanceof TransportFailure) &&
        ["refused", "reset", "timeout", "unknownHost"].includes(reason)
    );
}

/** Explains an SDK error about throttling, the network, a CA bundle or a profile file. Undefined for others. */
export function explainAwsFailure(error: unknown): Explanation | undefined {
    if (isThrottled(error)) return { why: "the service is throttling calls", remedy: THROTTLING_REMEDY };
    if (error instanceof PortcullisError && error.code === "InvalidConfiguration")
        return { why: error.problem.replace(/^The /, "the ").replace(/\.$/, ""), remedy: error.remedy };
    if (error instanceof TransportFailure)
        return explainFailure(error, error.host ?? "AWS", () => ({
            why: error.message,
            remedy: "Try again.",
        }));
    const utf16File =
        error instanceof Error && error.name === "CredentialsProviderError" ? findUtf16File() : undefined;
    if (utf16File !== undefined)
        return {
            why: `no credentials were found, and ${utf16File} is UTF-16, which AWS's SDK cannot read`,
            remedy: "Save it as UTF-8.",
        };
    if (isNetworkFailure(error))
        return {
            why: describeAwsError(error),
            remedy: "Check that this machine can reach AWS, the region, and AWS_ENDPOINT_URL if it is set.",
        };
    const code = getSystemCode(error);
    if (code === undefined || classifyErrorCode(code) !== "untrustedServer") return undefined;
    const path = readProfiles().get(getSelectedProfile())?.ca_bundle;
    const bundle = readProfileBundle(path);
    const isUnusable = bundle !== undefined && "fault" in bundle;
    const bundleNote = isUnusable ? ` The file in ca_bundle (${path ?? ""}) ${bundle.fault}.` : "";
    return {
        why: `the server's TLS certificate could not be verified (${code})`,
        remedy: `If a private CA or a proxy signed it, set AWS_CA_BUNDLE to the file with that CA's certificate.${SYSTEM_STORE_HINT}${describeSkippedBundles()}${bundleNote}`,
    };
}

/** Returns an SDK error's name and its system code. For a ProviderError (no credentials), adds the message instead. */
export function describeAwsError(error: unknown): string {
    if (!(error instanceof Error)) return "unknown error";
    const detail = error.name.endsWith("ProviderError") ? toShortLine(error.message) : getSystemCode(error);
    return detail === undefined ? error.name : `${error.name}: ${detail}`;
}
