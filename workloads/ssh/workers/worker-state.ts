/**
 * Decides which workers (the machines that accept the rotated SSH key) need a sync, and builds each worker's stored
 * record. A sync installs the keys on the worker, then verifies a key with a test login over SSH. A record's `seen`
 * maps each key's id to the time of the last successful test login with that key.
 */
import type { KeyRecord, WorkerLogin, WorkerRecord } from "./records";
import type { RotationSettings } from "../rotation/settings";
import type { Machine } from "../rotation/dependencies";

/** The user to log in as, and the SSM document that installs the keys for that user. */
type LoginTarget = Pick<RotationSettings, "document" | "user">;

export interface SyncResult {
    /** Why the sync failed, or undefined if the test login succeeded. */
    readonly reason: string | undefined;
    /** What the script on the worker reported. Absent if there was no usable report. */
    readonly reported?: { readonly login: WorkerLogin; readonly keys: readonly string[] };
}

/** Returns the time of the last login with the key, or undefined if there was none since the key came into use. */
export function findLastLogin(worker: WorkerRecord | undefined, key: KeyRecord): string | undefined {
    const loginTime = worker?.seen[key.id];
    return loginTime !== undefined && loginTime >= key.since ? loginTime : undefined;
}

/** Checks whether a test login with any key has succeeded on the worker since the given time. */
export function hasLoginSince({ seen }: WorkerRecord, time: Date): boolean {
    return Object.values(seen).some((loginTime) => Date.parse(loginTime) >= time.getTime());
}

/** Checks that the worker's recorded logins used this SSM document, this user and the machine's current address. */
function matchesLoginTarget(
    worker: WorkerRecord | undefined,
    machine: Machine,
    { document, user }: LoginTarget,
): boolean {
    const login = worker?.login;
    const isSameUser = user === undefined || login?.user === user;
    return worker?.document === document && isSameUser && login?.address === machine.address;
}

/** Checks whether a test login with the key has succeeded on the worker, as this user and at this address. */
export function hasVerifiedKey(
    worker: WorkerRecord | undefined,
    machine: Machine,
    key: KeyRecord,
    target: LoginTarget,
): boolean {
    return findLastLogin(worker, key) !== undefined && matchesLoginTarget(worker, machine, target);
}

/** How long a test login counts as recent. Logins are repeated, because `authorized_keys` and host keys can change. */
const RECENT_LOGIN_MS = 3600_000;

/**
 * Checks whether the scheduled reconciliation must sync a worker. A sync is needed if the last sync failed, if the
 * current key was not verified within the last hour, or if the worker still has stale keys.
 */
export function needsSync(
    worker: WorkerRecord | undefined,
    machine: Machine,
    key: KeyRecord,
    { target, inUse, now }: { target: LoginTarget; inUse: readonly string[]; now: Date },
): boolean {
    if (worker?.status !== "ready" || !hasVerifiedKey(worker, machine, key, target)) return true;
    const isRecent = now.getTime() - Date.parse(findLastLogin(worker, key) ?? "") < RECENT_LOGIN_MS;
    return !isRecent || findStaleKeys(worker.keys, inUse).length > 0;
}

/**
 * Returns, sorted, the keys that were installed on a worker but are no longer in use. A stale key may no longer have a
 * KeyRecord.
 */
export function findStaleKeys(keys: readonly string[] | undefined, keysInUse: readonly string[]): string[] {
    return [...(keys ?? [])].filter((key) => !keysInUse.includes(key)).sort();
}

/** Returns when a key ends or has ended. A key without a record ended long ago. Undefined if it was not replaced. */
export function findKeyEnd(publicKey: string, keyRecords: readonly KeyRecord[]): Date | undefined {
    const record = keyRecords.find((key) => key.publicKey === publicKey);
    if (record === undefined) return new Date(0);
    return record.opensUntil === undefined ? undefined : new Date(record.opensUntil);
}

/** Checks whether the worker now reports a different user than in its recorded logins, with the same SSM document. */
function isDifferentUser(previous: WorkerRecord | undefined, user: string, document: string): boolean {
    const hasLogins = previous?.document === document && Object.keys(previous.seen).length > 0;
    return hasLogins && previous.login !== undefined && previous.login.user !== user;
}

/** Builds a worker's record after a sync with `key`. Logins with keys that are not in `keyRecords` are dropped. */
export function buildWorkerRecord(
    previous: WorkerRecord | undefined,
    id: string,
    result: SyncResult,
    sync: { key: KeyRecord; keyRecords: readonly KeyRecord[]; document: string; now: Date },
): WorkerRecord {
    const { key, keyRecords, document, now } = sync;
    const timestamp = now.toISOString();
    const hasUserChanged =
        result.reported !== undefined && isDifferentUser(previous, result.reported.login.user, document);
    // If the login fails as a new user, keep the details of the previous user, who can still log in.
    const reported = result.reason !== undefined && hasUserChanged ? undefined : result.reported;
    const status = result.reason === undefined ? "ready" : "quarantined";
    // Earlier logins still count only if the record keeps the same document and the same user.
    const previousLogins =
        previous?.document === document && (reported === undefined || !hasUserChanged) ? previous.seen : {};
    // If the worker sent its report but the test login failed, earlier logins with this key no longer count.
    const isKeyRejected = result.reason !== undefined && reported !== undefined;
    const validLogins = Object.entries(previousLogins).filter(
        ([keyId]) => keyRecords.some((record) => record.id === keyId) && !(isKeyRejected && keyId === key.id),
    );
    const seen: Record<string, string> = Object.fromEntries(validLogins);
    if (result.reason === undefined) seen[key.id] = timestamp;
    const details = reported === undefined ? previous : { ...reported, document };
    const hasEndedKey = details?.keys?.some((each) => (findKeyEnd(each, keyRecords) ?? Infinity) <= now);
    const removalFailure = hasEndedKey === true ? previous?.removalFailure : undefined;
    return {
        id,
        status,
        since: previous?.status === status ? previous.since : timestamp,
        ...(result.reason !== undefined && { reason: result.reason }),
        ...(details?.login !== undefined && { login: details.login }),
        seen,
        ...(details?.keys !== undefined && { keys: details.keys }),
        ...(removalFailure !== undefined && { removalFailure }),
        ...(details?.document !== undefined && { document: details.document }),
    };
}
