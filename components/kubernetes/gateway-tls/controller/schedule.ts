/** Decides when to read an object's status again, and which of its problems fail the update. */
import type { Problem } from "./conditions";

/** How long a controller gets for its first report, and for withdrawing a refusal. */
export const GRACE_MS = 10_000;
const FIRST_READ_MS = GRACE_MS / 4;

export interface WaitPolicy {
    /** Whether nothing may be left for later, because listeners are about to leave a Gateway that may serve them. */
    readonly isStrict: boolean;
    /** Whether a controller that exists gets the whole timeout for a change: `waitForReady: true`. */
    readonly isPatient?: boolean;
    /** Whether this update changed the object, so that its controller needs time. */
    readonly isChanged: boolean;
    readonly timeoutMs: number;
}

export function isFatal({ kind }: Problem, { isStrict }: WaitPolicy): boolean {
    return isStrict ? kind !== "held" : kind === "refused" || kind === "pending";
}

export function getFirstDelay({ isChanged, timeoutMs }: WaitPolicy): number {
    return isChanged ? Math.min(FIRST_READ_MS, timeoutMs) : 0;
}

/** Returns the delay before the next read, or 0 if the result stands. Each read stays in the state, so delays double. */
export function getNextDelay(problems: readonly Problem[], waitedMs: number, policy: WaitPolicy): number {
    const limitMs = Math.min(getPatience(problems, policy), policy.timeoutMs);
    return Math.max(0, Math.min(Math.max(waitedMs, FIRST_READ_MS), limitMs - waitedMs));
}

function getPatience(problems: readonly Problem[], policy: WaitPolicy): number {
    if (problems.some(({ kind }) => kind === "refused")) return GRACE_MS;
    if (problems.some((problem) => isFatal(problem, policy))) return policy.timeoutMs;
    if (problems.length === 0 || !policy.isChanged) return 0;
    return policy.isPatient === true && problems.some(({ kind }) => kind === "deferred")
        ? policy.timeoutMs
        : GRACE_MS;
}
