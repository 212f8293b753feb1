/** Locks with a file that names its holder, as Alpine or NFS may lack `flock`. A dead holder's lock is taken over. */
import { createHash, randomBytes } from "node:crypto";
import { readlinkSync } from "node:fs";
import { link, rm, stat, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import type { Context } from "../../engine/resource";
import { tryParseJson } from "../json";
import { errorCode } from "../error-code";
import { wrapFileError, fileNotWrittenError } from "./errors";
import { LIMITS } from "../input/limits";
import { readBytesIfExists } from "./location";

export type Clock = Pick<Context<unknown>, "now" | "sleep">;

/** An acquired lock. Another process may take it over, so check `isHeld` before committing a change. */
export interface Lock {
    readonly isHeld: () => Promise<boolean>;
    readonly release: () => Promise<void>;
}

/** The default time to wait for the lock. Most locks are held for a few milliseconds. */
const DEFAULT_TIMEOUT_MS = 30_000;
const POLL_MS = 50;
/** The age at which a lock is stale even if its process id is in use, because the id may have been reused. */
const STALE_MS = 10 * 60_000;
/** The age at which the marker file that `removeStaleLock` creates is itself stale. */
const MARKER_STALE_MS = 10_000;

/** The content of a lock file. */
interface Holder {
    readonly pid: number;
    readonly host: string;
    /** The PID namespace, on Linux only. Containers may share a host name but not their process ids. */
    readonly space?: string | undefined;
    /** The time at which the lock was acquired, ISO 8601. */
    readonly since: string;
}

/**
 * Acquires the lock for a file by creating `<path>.portcullis.lock`.
 * @throws PortcullisError `InvalidConfiguration`, naming the holder, if the lock is still held after `timeoutMs`
 */
export async function acquireLock(path: string, clock: Clock, timeoutMs = DEFAULT_TIMEOUT_MS): Promise<Lock> {
    const lockFile = `${path}.portcullis.lock`;
    const machine = { host: hostname(), space: getPidNamespace() };
    const holder: Holder = { pid: process.pid, ...machine, since: clock.now().toISOString() };
    const ownContent = JSON.stringify({ ...holder, token: randomBytes(12).toString("hex") });
    for (let waited = 0; !(await tryCreate(lockFile, ownContent)); waited += POLL_MS) {
        const holderContent = await readIfExists(lockFile);
        if (
            holderContent !== undefined &&
            (await isStale(lockFile, holderContent, clock)) &&
            (await removeStaleLock(lockFile, holderContent, clock))
        ) {
            continue;
        }
        if (waited >= timeoutMs) {
            throw fileNotWrittenError(
                `${describeHolder(holderContent)} has held the lock ${lockFile} for longer than ${timeoutMs / 1000} seconds`,
                "Run again once that process has finished. If that process is not a deployment, remove the lock file.",
            );
        }
        await clock.sleep(POLL_MS);
    }
    const isHeld = async (): Promise<boolean> => (await readIfExists(lockFile)) === ownContent;
    return {
        isHeld,
        release: async () => {
            if (await isHeld()) await rm(lockFile, { force: true });
        },
    };
}

/** Creates a file with its content atomically. Returns false if the file already exists. */
async function tryCreate(file: string, content: string): Promise<boolean> {
    const tempFile = `${file}.${randomBytes(6).toString("hex")}`;
    try {
        await writeFile(tempFile, content, { flag: "wx", mode: 0o600 });
        await link(tempFile, file);
        return true;
    } catch (error) {
        if (errorCode(error) === "EEXIST") return false;
        throw wrapFileError(file, "created", error);
    } finally {
        await rm(tempFile, { force: true });
    }
}

/**
 * Removes a stale lock whose content is `text`. Another process may be doing the same, or may already hold a new lock.
 * So this first creates a marker file that is unique to the stale lock, and then reads the lock again.
 * @returns whether the lock may be free now; false if another process is removing it
 */
async function removeStaleLock(file: string, text: string, { now }: Clock): Promise<boolean> {
    const marker = `${file}.${createHash("sha256").update(text).digest("hex").slice(0, 24)}`;
    if (!(await tryCreate(marker, ""))) {
        // Another process is removing the lock, which takes milliseconds. If the marker is old, that process died.
        if (await isOlderThan(marker, MARKER_STALE_MS, now())) await rm(marker, { force: true });
        return false;
    }
    try {
        if ((await readIfExists(file)) === text) await rm(file, { force: true });
        return true;
    } finally {
        await rm(marker, { force: true });
    }
}

async function isStale(file: string, text: string, { now }: Clock): Promise<boolean> {
    const { pid, host, space: pidNamespace = getPidNamespace() } = parseHolder(text) ?? {};
    const isSameMachine = host === hostname() && pidNamespace === getPidNamespace();
    if (pid !== undefined && isSameMachine && !isAlive(pid)) return true;
    return isOlderThan(file, STALE_MS, now());
}

async function isOlderThan(file: string, ageMs: number, now: Date): Promise<boolean> {
    const stats = await stat(file).catch(() => undefined);
    return stats !== undefined && now.getTime() - stats.mtimeMs > ageMs;
}

/** Returns this process's PID namespace, such as "pid:[4026531836]". */
function getPidNamespace(): string | undefined {
    try {
        return readlinkSync("/proc/self/ns/pid");
    } catch {
        return undefined;
    }
}

export function isAlive(pid: number): boolean {
    try {
        process.kill(pid, 0);
        return true;
    } catch (error) {
        return errorCode(error) === "EPERM";
    }
}

function parseHolder(text: string | undefined): Holder | undefined {
    const { pid, host, space, since } = (tryParseJson(text ?? "") ?? {}) as Record<string, unknown>;
    if (!Number.isInteger(pid) || typeof host !== "string" || typeof since !== "string") return undefined;
    return { pid: Number(pid), host, since, ...(typeof space === "string" && { space }) };
}

function describeHolder(text: string | undefined): string {
    const holder = parseHolder(text);
    if (holder === undefined) return "An unknown process";
    return `Process ${holder.pid.toString()} on ${holder.host} (since ${holder.since})`;
}

async function readIfExists(file: string): Promise<string | undefined> {
    // A crash can leave any bytes in it.
    return (await readBytesIfExists({ path: file, realPath: file }, LIMITS.settings))?.toString();
}
