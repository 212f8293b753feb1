/** Sends one OUTSCALE API call: signs it, parses the response, and retries when that is safe. */
import { classifyErrorCode, TransportFailure } from "../../shared/https/failure";
import { findProxy } from "../../shared/https/proxy";
import type { OutscaleSettings } from "../settings/settings";
import { parseResponse } from "./responses";
import { classifyCall, type CallName, type Calls } from "./calls";
import { AnswerLost, UnusableAnswer } from "./errors";
import type { ClientCertificate } from "./identity";
import { decideNextStep, type AttemptFailure, type RetryPolicy } from "./retry";
import { buildSignedHeaders } from "./signature";
import type { Transport, TransportResponse } from "./transport";
import { unreachableError, explainConnectionFailure } from "./unreachable";

export interface DeliveryOptions {
    readonly transport: Transport;
    readonly now: () => Date;
    readonly sleep: (ms: number) => Promise<void>;
    /** Returns a number in [0, 1), for jitter. */
    readonly random: () => number;
    readonly retry: RetryPolicy;
    /** Time limit of one attempt, from connecting to the last byte of the response. */
    readonly timeoutMs: number;
}

/**
 * Sends the call with the given client certificate, and returns the validated response.
 * @throws OutscaleError if the service refuses the call; AnswerLost if a write may or may not have happened;
 * EndpointUnreachable if nothing responds; UnusableAnswer if the response is malformed.
 */
export async function deliverCall<Name extends CallName>(
    call: Name,
    body: string,
    certificate: ClientCertificate | undefined,
    settings: OutscaleSettings,
    options: DeliveryOptions,
): Promise<Calls[Name]["response"]> {
    const callKind = classifyCall(call);
    const host = new URL(settings.endpoint).host;
    const request = { call, body, certificate };
    let mayHaveExecuted = false;
    for (let attempt = 0; ; attempt += 1) {
        const outcome: Outcome<Name> = await attemptCall(request, settings, options);
        if ("response" in outcome) return outcome.response;
        mayHaveExecuted ||= outcome.mayHaveExecuted;
        const decision = decideNextStep(callKind, outcome, attempt, options.retry, options.random());
        if (decision.step === "retry") {
            await options.sleep(decision.waitMs);
            continue;
        }
        // If the service responded, its error is thrown as it is, even after an earlier response was lost.
        const isUnconfirmedWrite = mayHaveExecuted && callKind !== "read" && !outcome.hasResponse;
        if (decision.step === "responseLost" || isUnconfirmedWrite) {
            const { why, error: cause } = outcome;
            throw new AnswerLost({ call, host, why, cause, sleep: options.sleep });
        }
        throw outcome.error;
    }
}

type Outcome<Name extends CallName> = { readonly response: Calls[Name]["response"] } | FailedAttempt;

interface FailedAttempt extends AttemptFailure {
    readonly error: Error;
    /** The cause, as a clause for an error message. */
    readonly why: string;
    readonly hasResponse: boolean;
}

async function attemptCall<Name extends CallName>(
    { call, body, certificate }: { call: Name; body: string; certificate: ClientCertificate | undefined },
    settings: OutscaleSettings,
    options: DeliveryOptions,
): Promise<Outcome<Name>> {
    const { endpoint, caPem } = settings;
    const { transport, timeoutMs } = options;
    const url = `${endpoint}/${call}`;
    const headers = buildSignedHeaders({ ...settings, url, body, date: options.now() });
    let response: TransportResponse;
    try {
        const tls = { ...(certificate && { certificate }), ...(caPem !== undefined && { caPem }) };
        response = await transport.send({ call, url, headers, body, timeoutMs }, tls);
    } catch (error) {
        if (!(error instanceof TransportFailure)) throw error;
        const [host, isPinned] = [new URL(endpoint).host, caPem !== undefined];
        const connection = { call, host, timeoutMs, certificate, now: options.now(), isPinned };
        return {
            error: unreachableError(error, connection),
            why: explainConnectionFailure(error, connection).why,
            hasResponse: false,
            mayHaveExecuted: error.mayHaveSent,
            isRetryable: isTransient(error),
        };
    }
    const proxy = findProxy(new URL(endpoint))?.name;
    const now = options.now();
    const parsed = parseResponse(call, response, { settings, certificate, now, proxy });
    if ("response" in parsed) return parsed;
    const details = parsed.error instanceof UnusableAnswer ? parsed.error.flaw : parsed.error.details;
    const why = `HTTP ${response.status}${details === undefined ? "" : `: ${details}`}`;
    return { ...parsed, why, hasResponse: true };
}

/** Checks whether a retry could succeed. EAI_AGAIN means that the name server did not respond. */
function isTransient({ reason, systemCode }: TransportFailure): boolean {
    const cause = reason === "proxyFailed" ? classifyErrorCode(systemCode) : reason;
    return cause === "reset" || cause === "timeout" || systemCode === "EAI_AGAIN";
}
