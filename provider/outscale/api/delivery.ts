/** Sends one OUTSCALE API call: signs it, parses the response, and retries when that is safe. */
import { classifyErrorCode, TransportFailure } from "../../shared/https/failure";
import { findProxy } from "../../shared/https/proxy";
import type { OutscaleSettings } from "../settings/settings";
import { parseResponse, type ResponseError } from "./responses";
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
    readonly random: () => number;
    readonly retry: RetryPolicy;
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
    let mayHaveExecuted = false;
    for (let attempt = 0; ; attempt += 1) {
        const outcome: Outcome<Name> = await attemptCall(
            call,
            body,
            certificate,
            settings,
            options,
            mayHaveExecuted,
        );
        if ("response" in outcome) return outcome.response;
        mayHaveExecuted ||= outcome.mayHaveExecuted;
        const decision = decideNextStep(callKind, outcome, attempt, options.retry, options.random());
        if (decision.step === "retry") {
            await options.sleep(decision.waitMs);
            continue;
        }
        // If the service responded, its error already mentions any earlier lost response and is thrown as is.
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
    call: Name,
    body: string,
    certificate: ClientCertificate | undefined,
    settings: OutscaleSettings,
    options: DeliveryOptions,
    afterLostAnswer: boolean,
): Promise<Outcome<Name>> {
    let response: TransportResponse;
    try {
        response = await signAndSend(call, body, certificate, settings, options);
    } catch (error) {
        if (!(error instanceof TransportFailure)) throw error;
        const host = new URL(settings.endpoint).host;
        const connection = {
            call,
            host,
            timeoutMs: options.timeoutMs,
            certificate,
            now: options.now(),
            isPinned: settings.caPem !== undefined,
        };
        return {
            error: unreachableError(error, connection),
            why: explainConnectionFailure(error, connection).why,
            hasResponse: false,
            mayHaveExecuted: error.mayHaveSent,
            isRetryable: isTransient(error),
            waitMs: 0,
        };
    }
    const proxy = findProxy(new URL(settings.endpoint))?.name;
    const now = options.now();
    const parsed = parseResponse(call, response, { settings, certificate, now, afterLostAnswer, proxy });
    if (parsed.kind === "done") return { response: parsed.response };
    return {
        error: parsed.error,
        why: describeErrorResponse(response.status, parsed.error),
        hasResponse: true,
        mayHaveExecuted: parsed.kind === "uncertain",
        isRetryable: parsed.kind === "throttled" || (parsed.kind === "uncertain" && parsed.canRetry),
        waitMs: parsed.kind === "throttled" ? parsed.waitMs : 0,
    };
}

/** Checks whether a retry could succeed. EAI_AGAIN means that the name server did not respond. */
function isTransient({ reason, systemCode }: TransportFailure): boolean {
    const cause = reason === "proxyFailed" ? classifyErrorCode(systemCode) : reason;
    return cause === "reset" || cause === "timeout" || systemCode === "EAI_AGAIN";
}

function describeErrorResponse(status: number, error: ResponseError): string {
    const details = error instanceof UnusableAnswer ? error.flaw : error.details;
    return details === undefined ? `HTTP ${status}` : `HTTP ${status}: ${details}`;
}

/** Sends one attempt, signed with the current time. */
function signAndSend(
    call: CallName,
    body: string,
    certificate: ClientCertificate | undefined,
    { endpoint, accessKey, secretKey, region, caPem }: OutscaleSettings,
    { transport, now, timeoutMs }: DeliveryOptions,
): Promise<TransportResponse> {
    const url = `${endpoint}/${call}`;
    const headers = buildSignedHeaders({ url, body, date: now(), accessKey, secretKey, region });
    return transport.send(
        { call, url, headers, body, timeoutMs },
        { ...(certificate && { certificate }), ...(caPem !== undefined && { caPem }) },
    );
}
