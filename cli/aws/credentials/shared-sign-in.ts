/**
 * Shares one sign-in among the processes of all AWS profiles that use the same identity provider. The lock holder
 * prompts the user, and the other processes wait and reuse the saved session. If the holder fails, they fail too,
 * because retrying a wrong password in each process would lock the account (ADR 35).
 */
import { join } from "node:path";
import { toSignInFailure, openFailureRecord, openTimeRecord } from "../session/failure-record";
import { pollWithLock, tryLock } from "../session/lock";
import { toSessionKey } from "../session/request";
import { SignInFile } from "../session/saved-sign-in";
import type { SessionStore } from "../session/store";
import { PromptCancelled, SignInFailed, signInExpiredError } from "../sign-in/failure";
import type { IdentityProvider, Prompter, IdentityProof } from "../sign-in/identity-provider";
import type { ParsedRequest } from "./flags";
import { warnNotSaved } from "./output";
import { createLockPause } from "./wait-notice";

const PAUSES_MS = { first: 50, longest: 500 };
/** A session saved this recently is assumed to be valid, and is tried without waiting for the lock. */
const RECENT_SESSION_MS = 60_000;
/** How long a cancelled dialog stays away. AWS tools call again for each request that fails. */
const CANCEL_MS = 30_000;

/** The prompter of attempts that must not involve the user. */
const SILENT: Prompter = { ask: () => Promise.reject(signInExpiredError()), show: () => false };

/** Why a sign-in is wanted: a session ends soon, a tool has no session, or the user has asked for it. */
export type Occasion = "early" | "expiry" | "command";

interface SharedSignInOptions {
    readonly store: SessionStore;
    readonly identity: ParsedRequest["provider"];
    readonly occasion: Occasion;
}

/** Returns the path prefix of the lock and failure files. Like a password, they belong to one user at one host. */
export function accountPathPrefix(folder: string, { url, user }: ParsedRequest["provider"]): string {
    return join(folder, toSessionKey({ provider: { host: new URL(url).host, user } }).name);
}

/** Returns a SAML response or ID token. If AWS rejected the last result, set `isRejected` to get a new one. */
export async function signInOnce(
    provider: IdentityProvider,
    { store, identity, occasion }: SharedSignInOptions,
    prompter: Prompter,
    signal: AbortSignal,
    isRejected = false,
): Promise<IdentityProof> {
    const processStart = new Date(performance.timeOrigin);
    const key = toSessionKey({ provider: identity });
    const signInFile = new SignInFile(store, key);
    const accountPrefix = accountPathPrefix(store.folder, identity);
    const wrongPasswords = openFailureRecord(`${accountPrefix}.failure`);
    const otherFailures = openFailureRecord(join(store.folder, `${key.name}.sign-in-failure`));
    const cancellations = openTimeRecord(`${accountPrefix}.cancelled`);

    const signInWithLock = async (): Promise<IdentityProof> => {
        const saved = await signInFile.read();
        const warn = warnNotSaved("sign-in", "the next role will prompt again");
        const save = (state: string) => signInFile.write(state, saved).catch(warn);
        const session = { state: saved?.state, save, isReadOnly: false, isRejected };
        const signInSilently = () => provider.signIn(SILENT, signal, { ...session, isSilent: true });
        if (occasion === "early") return signInSilently();
        if (occasion === "expiry" && cancellations.isWithin(CANCEL_MS, new Date()))
            return signInSilently().catch(() => Promise.reject(justCancelledError()));
        try {
            return await provider.signIn(prompter, signal, session);
        } catch (error) {
            if (error instanceof PromptCancelled && error.isDialog) cancellations.write(new Date());
            const failure = toSignInFailure(error);
            if (failure !== undefined && failure.reason !== "settings") {
                const record = failure.reason === "wrongPassword" ? wrongPasswords : otherFailures;
                record.write(failure, new Date());
            }
            throw error;
        }
    };
    // Ignores errors, because the later attempt with the lock reports them.
    const reuseWithoutLock = async (): Promise<IdentityProof | undefined> => {
        const state = (await signInFile.read())?.state;
        if (state === undefined) return undefined;
        const session = { state, save: () => Promise.resolve(), isReadOnly: true, isSilent: true };
        return provider.signIn(SILENT, signal, session).catch(() => undefined);
    };

    let hasTriedReuse = false;
    // If standard error is a terminal, it already shows the progress.
    const sleep = createLockPause(signal, occasion === "early" || process.stderr.isTTY);
    const polling = { tryLock: () => tryLock(`${accountPrefix}.lock`), sleep, pausesMs: PAUSES_MS };
    return pollWithLock(polling, async (hasLock) => {
        const failure = wrongPasswords.readSince(processStart) ?? otherFailures.readSince(processStart);
        if (failure !== undefined) throw failure;
        if (hasLock) return signInWithLock();
        if (hasTriedReuse || isRejected || Date.now() - signInFile.savedAt() >= RECENT_SESSION_MS)
            return undefined;
        hasTriedReuse = true;
        return reuseWithoutLock();
    });
}

/** Encrypts a plaintext sign-in file left by an earlier call, for `--cache keyring`. */
export async function encryptSavedSignIn(
    store: SessionStore,
    identity: ParsedRequest["provider"],
): Promise<void> {
    const lock = tryLock(`${accountPathPrefix(store.folder, identity)}.lock`);
    if (lock === undefined) return;
    try {
        const file = new SignInFile(store, toSessionKey({ provider: identity }));
        const saved = await file.read();
        if (saved?.isEncrypted === false) await file.write(saved.state, saved);
    } finally {
        lock.release();
    }
}

function justCancelledError(): SignInFailed {
    return new SignInFailed(
        "noTerminal",
        "The sign-in was cancelled.",
        "To be asked again, wait half a minute.",
    );
}
