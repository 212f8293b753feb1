/** Renews an AWS session once for all concurrent processes: the lock holder signs in, and the others wait. */
import type { Cache } from "./cache";
import { isFresh, isUsable, type Credentials } from "./credentials";
import type { FailureRecord } from "./failure-record";
import { pollWithLock, type Lock } from "./lock";
import { SignInFailed, type FailureReason } from "../sign-in/failure";

export interface SessionDeps {
    /** The start time of this process. */
    readonly started: Date;
    /** Whether to replace a session that is still good, and report a failure to do so. */
    readonly isForced?: boolean;
    readonly now: () => Date;
    readonly sleep: (milliseconds: number) => Promise<void>;
    readonly cache: Cache;
    readonly failures: FailureRecord;
    readonly tryLock: () => Lock | undefined;
    /** Signs in and assumes the role. */
    readonly signIn: () => Promise<Credentials>;
}

/** The time limit of a sign-in. After this long, the identity provider's form has probably expired. */
export const SIGN_IN_LIMIT_MS = 10 * 60_000;
/** Only a suspended process holds the lock for longer than the sign-in limit. */
const WAIT_LIMIT_MS = SIGN_IN_LIMIT_MS + 60_000;
/** How long a process waits before it uses the old session. The AWS Go SDK kills the process after a minute. */
export const FALLBACK_AFTER_MS = 47_000;
/** The polling interval grows, so that many waiting processes leave enough CPU for the one that signs in. */
const PAUSES_MS = { first: 100, longest: 1_000 };

/** Failures that are not reported as long as the old session still works. */
const TRANSIENT_REASONS: readonly FailureReason[] = ["unreachable", "noTerminal", "busy"];

/** Returns fresh credentials, or the old ones if renewal fails temporarily. @throws SignInFailed */
export async function getSession(deps: SessionDeps): Promise<Credentials> {
    if (deps.isForced === true) return renewOrWait(deps);
    try {
        return await renewOrWait(deps);
    } catch (error) {
        const isTransient = error instanceof SignInFailed && TRANSIENT_REASONS.includes(error.reason);
        const cached = isTransient ? await deps.cache.read() : undefined;
        if (cached === undefined || !isUsable(cached, deps.now())) throw error;
        return cached;
    }
}

async function renewOrWait(deps: SessionDeps): Promise<Credentials> {
    const { started, now, sleep, cache, failures, tryLock } = deps;
    return pollWithLock({ tryLock, sleep, pausesMs: PAUSES_MS }, async (hasLock) => {
        // Read even with the lock: the previous holder may have just renewed the session.
        const cached = deps.isForced === true ? undefined : await cache.read();
        if (cached !== undefined && isFresh(cached, now())) return cached;
        // If another process's sign-in just failed, share its error: repeating a wrong password could lock the account.
        const failure = failures.readSince(started);
        if (failure !== undefined) throw failure;
        if (hasLock) return signInAndSave(deps);
        const waitedMs = now().getTime() - started.getTime();
        if (waitedMs > FALLBACK_AFTER_MS && cached !== undefined && isUsable(cached, now())) return cached;
        if (waitedMs > WAIT_LIMIT_MS) throw waitTimeoutError();
        return undefined;
    });
}

async function signInAndSave({ signIn, cache, failures, now }: SessionDeps): Promise<Credentials> {
    try {
        const credentials = await signIn();
        await cache.save(credentials);
        return credentials;
    } catch (error) {
        if (error instanceof SignInFailed) failures.write(error, now());
        throw error;
    }
}

function waitTimeoutError(): SignInFailed {
    const problem = "Another process has been signing in for more than ten minutes.";
    return new SignInFailed("busy", problem, "Finish or end that sign-in, and run this again.");
}
