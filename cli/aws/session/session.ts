/** Renews an AWS session once for all concurrent processes: the lock holder signs in, and the others wait. */
import type { SessionCache } from "./cache";
import { isFresh, isUsable, type Credentials } from "./credentials";
import type { FailureRecord, TimeRecord } from "./failure-record";
import { pollWithLock, type Lock } from "./lock";
import { SignInFailed } from "../sign-in/failure";

export interface SessionDeps {
    /** The start time of this process. */
    readonly started: Date;
    /** Whether to replace a session that is still good, and report a failure to do so. */
    readonly isForced?: boolean;
    readonly now: () => Date;
    readonly sleep: (milliseconds: number) => Promise<void>;
    readonly cache: Pick<SessionCache, "read">;
    readonly failures: FailureRecord;
    /** When an early renewal was last tried. */
    readonly earlyRenewals: TimeRecord;
    readonly tryLock: () => Lock | undefined;
    /** Signs in, assumes the role, and caches the session. An early renewal is brief, and never involves the user. */
    readonly renew: (isEarly: boolean) => Promise<Credentials>;
}

/** The time limit of a sign-in. After this long, the identity provider's form has probably expired. */
export const SIGN_IN_LIMIT_MS = 10 * 60_000;
/** Only a suspended process holds the lock for longer than the sign-in limit. */
const WAIT_LIMIT_MS = SIGN_IN_LIMIT_MS + 60_000;
/** The time between early renewals. In a session's last 15 minutes, botocore calls again for every request. */
const EARLY_INTERVAL_MS = 5 * 60_000;
/** The polling interval grows, so that many waiting processes leave enough CPU for the one that signs in. */
const PAUSES_MS = { first: 100, longest: 1_000 };

/** Returns new credentials, or the old ones as long as they work. @throws SignInFailed */
export async function getSession(deps: SessionDeps): Promise<Credentials> {
    const cached = deps.isForced === true ? undefined : await deps.cache.read();
    if (cached !== undefined && isUsable(cached, deps.now()))
        return (await renewEarly(deps, cached).catch(() => undefined)) ?? cached;
    return renewOrWait(deps).catch((error: unknown) => {
        // In their last minute, the old credentials are still better than none.
        if (cached !== undefined && cached.expiration > deps.now()) return cached;
        throw error;
    });
}

/** Returns undefined if no renewal is due, or another process is at it. A failure is not shared with other callers. */
async function renewEarly(deps: SessionDeps, cached: Credentials): Promise<Credentials | undefined> {
    const lock = isFresh(cached, deps.now()) ? undefined : deps.tryLock();
    if (lock === undefined) return undefined;
    try {
        if (deps.earlyRenewals.isWithin(EARLY_INTERVAL_MS, deps.now())) return undefined;
        deps.earlyRenewals.write(deps.now());
        return await deps.renew(true);
    } finally {
        lock.release();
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
        if (hasLock) return renewOrRecordFailure(deps);
        if (now().getTime() - started.getTime() > WAIT_LIMIT_MS) throw waitTimeoutError();
        return undefined;
    });
}

async function renewOrRecordFailure({ renew, failures, now }: SessionDeps): Promise<Credentials> {
    try {
        return await renew(false);
    } catch (error) {
        if (error instanceof SignInFailed) failures.write(error, now());
        throw error;
    }
}

function waitTimeoutError(): SignInFailed {
    const problem = "Another process has been signing in for more than ten minutes.";
    return new SignInFailed("busy", problem, "Finish or end that sign-in, and run this again.");
}
