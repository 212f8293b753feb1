/**
 * Decides whether to retry a failed OUTSCALE API call, and how long to wait first. That depends on whether a change may
 * have been sent, which no retry library knows.
 */
import type { CallKind } from "./calls";

/** The defaults follow OUTSCALE's guidance: 3 retries after 1, 2 and 4 s, each with up to 3 s of jitter. */
export interface RetryPolicy {
    /** Number of attempts after the first. Default: 3. */
    readonly retries: number;
    /** Delay before the first retry; it doubles with each further retry. Default: 1000. */
    readonly baseMs: number;
    /** Maximum random time added to each delay. Default: 3000. */
    readonly jitterMs: number;
    /** Maximum delay, even if the service requests a longer one. Default: 30000. */
    readonly maxMs: number;
}

export const DEFAULT_RETRY_POLICY: RetryPolicy = { retries: 3, baseMs: 1000, jitterMs: 3000, maxMs: 30_000 };

/** The properties of a failed attempt that determine whether to retry. */
export interface AttemptFailure {
    /** Whether the service may have executed the call despite the failure. */
    readonly mayHaveExecuted: boolean;
    /** Whether another attempt could succeed. */
    readonly isRetryable: boolean;
    /** Minimum delay that the service requested. Default: 0. */
    readonly waitMs?: number;
}

export type NextStep =
    | { readonly step: "retry"; readonly waitMs: number }
    /** Throw the attempt's error: the call was not executed, or is safe to repeat. */
    | { readonly step: "fail" }
    /** Throw the error `AnswerLost`: no usable response arrived, but the call may have created an object. */
    | { readonly step: "responseLost" };

/** Never retries a create that may have been executed. `attempt` counts from 0, and `random` is in [0, 1). */
export function decideNextStep(
    kind: CallKind,
    failure: AttemptFailure,
    attempt: number,
    policy: RetryPolicy,
    random: number,
): NextStep {
    if (kind === "create" && failure.mayHaveExecuted) return { step: "responseLost" };
    if (failure.isRetryable && attempt < policy.retries) {
        const backoff = policy.baseMs * 2 ** attempt + Math.floor(random * policy.jitterMs);
        return { step: "retry", waitMs: Math.min(Math.max(backoff, failure.waitMs ?? 0), policy.maxMs) };
    }
    return { step: "fail" };
}
