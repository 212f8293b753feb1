/**
 * Decides whether and when to retry a failed call to a Vault server. That depends on whether a change may have been
 * sent, which no retry library knows.
 */
import { isPermanentFailure, type TransportFailure } from "../../shared/https/failure";
import { reportsInvalidCertificate } from "./errors";

/** A failed attempt of a call: an HTTP error status, or no complete response. */
export type FailedAttempt =
    | { readonly kind: "httpError"; readonly status: number; readonly serverMessages: readonly string[] }
    | { readonly kind: "noResponse"; readonly failure: TransportFailure };

export interface RetryOptions {
    /** Whether the call must not be executed twice, like `sys/init`. It also gets a longer timeout. */
    readonly atMostOnce?: boolean;
    /** Extra statuses to retry, such as 403 for a new token that has not been replicated to the node yet. */
    readonly retryStatuses?: readonly number[];
}

/** Redirect from a standby (307), replication states (412, 472, 473) and rate limit (429). 5xx is handled below. */
const TRANSIENT_STATUSES: readonly number[] = [307, 412, 429, 472, 473];

export function canRetry(attempt: FailedAttempt, { atMostOnce, retryStatuses }: RetryOptions): boolean {
    if (attempt.kind === "noResponse") {
        if (isPermanentFailure(attempt.failure.reason)) return false;
        return !(atMostOnce && attempt.failure.mayHaveSent);
    }
    const { status, serverMessages } = attempt;
    if (reportsInvalidCertificate(serverMessages)) return false;
    if (retryStatuses?.includes(status) === true) return true;
    // A 5xx does not reveal whether the server executed the call, so retry only calls that are safe to repeat.
    if (status >= 500) return !atMostOnce;
    return TRANSIENT_STATUSES.includes(status);
}

/** Returns the delay before a retry (numbered from 1): 250 ms, doubling each time up to 2 seconds. */
export function getRetryDelayMs(retryNumber: number): number {
    return Math.min(250 * 2 ** Math.min(retryNumber - 1, 10), 2_000);
}
