/** Renews an expiring or missing AWS session: signs in, or waits for another process that is signing in. */
import { join } from "node:path";
import { createSessionCache, createSessionFolder } from "../session/cache";
import type { Credentials } from "../session/credentials";
import { toSignInFailure, openFailureRecord, openTimeRecord } from "../session/failure-record";
import { tryLock } from "../session/lock";
import { toSessionKey } from "../session/request";
import { getSession, SIGN_IN_LIMIT_MS } from "../session/session";
import { SessionStore, type CacheMode } from "../session/store";
import { SignInFailed } from "../sign-in/failure";
import { raceWithAbort } from "../../../provider/shared/abortable";
import type { ParsedArgs, ParsedRequest } from "./flags";
import { warnNotSaved } from "./output";
import { createLockPause } from "./wait-notice";
import { isAlive } from "../../../provider/shared/files/lock";

/** The time limit of a renewal while the old credentials still work. */
const EARLY_LIMIT_MS = 5_000;
/** How often to check that the calling tool is still running. */
const PARENT_POLL_MS = 1_000;

/** With `isForced`, gets a new session even if the cached one is good. If that fails, the cached one is kept. */
export async function renewSession(
    args: ParsedArgs,
    request: ParsedRequest,
    cacheMode: CacheMode,
    { isForced = false } = {},
): Promise<Credentials> {
    const store = new SessionStore(createSessionFolder(), cacheMode);
    const sessionKey = toSessionKey(request);
    const cache = createSessionCache(store, sessionKey);
    const lockFile = join(store.folder, `${sessionKey.name}.lock`);
    // Earlier calls without `--cache keyring` may have saved the AWS session and the identity provider's sign-in as
    // plaintext. Encrypt both files, unless another process holds their locks.
    if (cacheMode === "keyring") {
        await store.requireKeyring("--cache keyring");
        const lock = tryLock(lockFile);
        if (lock !== undefined) await cache.encryptPlaintextFile().finally(lock.release);
        await (await import("./sign-in.js")).encryptSavedSignIn(store, request.provider);
    }
    const callerExited = watchCallerExit();
    return getSession({
        started: new Date(performance.timeOrigin),
        isForced,
        now: () => new Date(),
        sleep: createLockPause(callerExited),
        cache,
        failures: openFailureRecord(join(store.folder, `${sessionKey.name}.failure`)),
        earlyRenewals: openTimeRecord(join(store.folder, `${sessionKey.name}.renewal`)),
        tryLock: () => tryLock(lockFile),
        renew: async (isEarly) => {
            const { signInForCredentials } = await import("./sign-in.js");
            if (isEarly) store.avoidDialogs();
            const occasion = isForced ? "command" : isEarly ? "early" : "expiry";
            const renew = async (signal: AbortSignal) => {
                const credentials = await signInForCredentials({ args, request, store, signal, occasion });
                await cache.save(credentials).catch(warnNotSaved("session", "the next call signs in again"));
                return credentials;
            };
            const limitMs = isEarly ? EARLY_LIMIT_MS : SIGN_IN_LIMIT_MS;
            return withSignInTimeout(callerExited, renew, limitMs).catch((error: unknown) => {
                throw toSignInFailure(error) ?? error;
            });
        },
    });
}

/** Runs `work`, and rejects at the sign-in time limit or when the caller exits, even if `work` ignores its signal. */
export async function withSignInTimeout<Result>(
    callerExited: AbortSignal,
    work: (signal: AbortSignal) => Promise<Result>,
    limitMs = SIGN_IN_LIMIT_MS,
): Promise<Result> {
    const timeout = new AbortController();
    const timer = setTimeout(() => {
        const problem = "The sign-in was not finished within ten minutes.";
        timeout.abort(new SignInFailed("noTerminal", problem, "Run this again."));
    }, limitMs);
    const signal = AbortSignal.any([timeout.signal, callerExited]);
    return raceWithAbort(signal, work(signal)).finally(() => {
        clearTimeout(timer);
    });
}

/**
 * Returns a signal that aborts when the parent process exits. AWS tools start this process through a shell, and kill
 * only that shell when they time out. Without the signal, this process would keep prompting the user.
 */
export function watchCallerExit(): AbortSignal {
    const controller = new AbortController();
    const parentPid = process.ppid;
    setInterval(() => {
        // On Windows, a process keeps the ID of a parent that has exited.
        if (process.platform === "win32" ? isAlive(parentPid) : process.ppid === parentPid) return;
        const problem = "The program that requested the credentials has exited.";
        controller.abort(new SignInFailed("busy", problem, "Run it again."));
    }, PARENT_POLL_MS).unref();
    return controller.signal;
}
