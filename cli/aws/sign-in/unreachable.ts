/** Sends the requests of an AWS sign-in, and turns their network failures into errors with a remedy. */
import { createAgent, type NetworkOptions } from "../../../provider/shared/https/agent";
import { explainFailure, type Explanation, type ClientReason } from "../../../provider/shared/https/explain";
import { TransportFailure } from "../../../provider/shared/https/failure";
import {
    sendHttpRequest,
    type HttpRequest,
    type HttpResponse,
} from "../../../provider/shared/https/send-request";
import { SignInFailed } from "./failure";

const RETRY_REMEDY = "Check the address and this machine's network, and run again.";

/** Returns the error for a request that got no complete response, or that a proxy blocked. */
export function unreachableError(failure: TransportFailure, { host }: URL): SignInFailed {
    const { why, remedy } = explainFailure(failure, host, (reason) => explain(reason, failure.systemCode));
    // An oversized response means that the host was reached. The reason "answer" stands for an unexpected response.
    if (failure.reason === "tooLarge") return new SignInFailed("answer", `Cannot sign in: ${why}.`, remedy);
    return new SignInFailed("unreachable", `${host} cannot be reached: ${why}.`, remedy, { cause: failure });
}

/** The statuses that a load balancer or proxy returns for a service that is down. */
const OUTAGE_STATUSES = [502, 503, 504];

/** @throws SignInFailed if the HTTP status indicates an outage or throttling */
export function throwIfOutage({ status, body }: Pick<HttpResponse, "status" | "body">, { host }: URL): void {
    // Some providers send the device flow's `slow_down` with this status. The flow then waits longer, and goes on.
    if (status === 429 && !body.includes('"slow_down"')) {
        const problem = `${host} is refusing requests because it has received too many.`;
        throw new SignInFailed("unreachable", problem, "Run again in a minute.");
    }
    if (!OUTAGE_STATUSES.includes(status)) return;
    throw new SignInFailed("unreachable", `${host} is down (status ${status}).`, "Run again in a minute.");
}

/** Explains the failures whose wording is specific to a sign-in. `explainFailure` explains all others itself. */
function explain(reason: ClientReason, systemCode = "unknown"): Explanation {
    switch (reason) {
        case "reset":
            return { why: "the connection broke", remedy: RETRY_REMEDY };
        case "timeout":
            return { why: "the request timed out", remedy: RETRY_REMEDY };
        case "refused":
            return { why: "connection refused", remedy: RETRY_REMEDY };
        case "unknownHost":
            return { why: "unknown host", remedy: RETRY_REMEDY };
        case "untrustedServer":
            return {
                why: `its TLS certificate is not trusted (${systemCode})`,
                remedy: "If a private CA issued the certificate, set `--ca` or AWS_CA_BUNDLE to that CA's certificate file. The check cannot be disabled.",
            };
        case "clientCertificateRefused":
            return {
                why: "it requires a client certificate",
                remedy: "Sign in at an address that accepts user names and passwords.",
            };
        case "other":
            return { why: `the connection failed (${systemCode})`, remedy: RETRY_REMEDY };
    }
}

/** Sends a request to an identity provider or to AWS's console. A failure or an outage is thrown as `SignInFailed`. */
export async function sendSignInRequest(
    url: URL,
    network: NetworkOptions,
    request: Omit<HttpRequest, "url" | "agent">,
): Promise<HttpResponse> {
    const response = await sendHttpRequest({ ...request, url, agent: createAgent(url, network) }).catch(
        (error: unknown) => {
            request.signal?.throwIfAborted();
            throw error instanceof TransportFailure ? unreachableError(error, url) : error;
        },
    );
    throwIfOutage(response, url);
    return response;
}
