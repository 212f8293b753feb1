/**
 * Changes a config file atomically, one process at a time.
 * A lock file excludes other processes. However, a lock that looks stale can be taken over while its owner is still
 * running. To be safe against that, each change deletes all other drafts (temporary files), reads the file, writes its
 * own draft, checks that it still holds the lock, and renames the draft. A process that has lost the lock finds its
 * draft deleted, and retries.
 */
import { randomBytes } from "node:crypto";
import { lstat, mkdir, open, readdir, rename, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { readFileBytesAsync } from "../input/file-text";
import { decodeLines, encodeLike } from "../input/encoding";
import { LIMITS, type Limit } from "../input/limits";
import { errorCode } from "../error-code";
import { SerialQueue } from "../serial-queue";
import { acquireLock, type Clock, type Lock } from "./lock";
import { decodeProfiles, locateFile, readBytesIfExists, type FileLocation } from "./location";
import { writeDurably } from "./new-file";
import { wrapFileError, fileNotWrittenError } from "./errors";

/** A separate file that belongs to a profile in the config file, such as the profile's certificate. */
export interface CompanionFile {
    readonly path: string;
    /** The file's first line, without a line ending. It marks the file as written by this package. */
    readonly heading: string;
}

export type Companion = CompanionFile & { readonly content: string };

/** The edits to make, computed from the file's current text. */
export interface FileChange<T> {
    /** The text to write; null removes the file. */
    readonly text: string | null;
    /** The companions to write before the file. */
    readonly write: readonly Companion[];
    /** The companions to remove after the file is written. */
    readonly remove: readonly CompanionFile[];
    /** The value that `changeFile` returns. */
    readonly result: T;
}

/** Converts a kind of file to text and back. */
export interface FileFormat {
    /** The largest file that may be read. */
    readonly limit: Limit;
    readonly decode: (bytes: Buffer, path: string) => string;
    /** `before` is the file's previous content, whose encoding a format may keep. */
    readonly encode: (text: string, before: Buffer) => Buffer;
}

/** The format of files that hold named profiles of credentials, such as ~/.aws/config. */
const PROFILE_FORMAT: FileFormat = {
    limit: LIMITS.settings,
    decode: decodeProfiles,
    encode: (text) => Buffer.from(text),
};

/**
 * Returns a format for any supported encoding. The text to edit has LF line endings, but the file keeps its own
 * encoding and line endings.
 */
export function anyEncodingFormat(limit: Limit): FileFormat {
    return {
        limit,
        decode: (bytes, path) => decodeLines(bytes, `The file ${path}`),
        encode: encodeLike,
    };
}

/** The number of attempts at a change while other programs keep writing the file. */
const MAX_ATTEMPTS = 10;

/** One queue per file, so that resources in the same process do not poll for each other's lock. */
const queues = new Map<string, SerialQueue>();

/**
 * Passes the file's text (undefined if it is missing) to `computeChange`, and applies the result. The file gets mode
 * 0600, a missing directory is created with mode 0700, and a symlink is followed rather than replaced.
 */
export async function changeFile<T>(
    path: string,
    clock: Clock,
    computeChange: (
        text: string | undefined,
        location: FileLocation,
    ) => Promise<FileChange<T>> | FileChange<T>,
    format: FileFormat = PROFILE_FORMAT,
): Promise<T> {
    const { realPath } = await locateFile(path);
    const queue = queues.get(realPath) ?? new SerialQueue();
    queues.set(realPath, queue);
    return queue.run(async () => {
        await mkdir(dirname(realPath), { recursive: true, mode: 0o700 }).catch((error: unknown) => {
            throw wrapFileError(dirname(realPath), "made", error);
        });
        for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
            const location = await locateFile(path);
            const lock = await acquireLock(location.realPath, clock);
            try {
                await removeDrafts(location);
                const before = await readBytesIfExists(location, format.limit);
                const change = await computeChange(before && format.decode(before, location.path), location);
                if (await applyChange(change, before, location, lock, format)) return change.result;
            } finally {
                await lock.release();
            }
        }
        throw fileNotWrittenError(
            `Another process kept changing the file ${realPath}`,
            "Stop that process, and run again.",
        );
    });
}

/** Returns a companion's content, or undefined if the file is missing or does not begin with the heading. */
export async function readCompanion({ path, heading }: CompanionFile): Promise<string | undefined> {
    try {
        const text = (await lstat(path)).isFile()
            ? (await readFileBytesAsync(path, LIMITS.pem)).toString("utf8")
            : "";
        return text.startsWith(`${heading}\n`) ? text.slice(heading.length + 1) : undefined;
    } catch (error) {
        if (errorCode(error) === "ENOENT") return undefined;
        throw wrapFileError(path, "read", error);
    }
}

/** Removes a companion, but only if it begins with the heading. */
export async function removeCompanion(companion: CompanionFile): Promise<void> {
    if ((await readCompanion(companion)) !== undefined) await rm(companion.path, { force: true });
}

/**
 * Writes the change and returns true. Returns false, leaving the file unchanged, if another process has written the
 * file or taken over the lock.
 */
async function applyChange<T>(
    change: FileChange<T>,
    before: Buffer | undefined,
    location: FileLocation,
    lock: Lock,
    { limit, encode }: FileFormat,
): Promise<boolean> {
    await Promise.all(change.write.map(assertCanOverwrite));
    const isUnchanged = async (): Promise<boolean> =>
        (await lock.isHeld()) && isDeepStrictEqual(await readBytesIfExists(location, limit), before);
    for (const { path, heading, content } of change.write) {
        if (!(await replaceAtomically(path, `${heading}\n${content}`, location, isUnchanged))) return false;
    }
    if (change.text === null) {
        if (!(await isUnchanged())) return false;
        await rm(location.realPath, { force: true });
    } else {
        const bytes = encode(change.text, before ?? Buffer.alloc(0));
        if (!(await replaceAtomically(location.realPath, bytes, location, isUnchanged))) return false;
    }
    await Promise.all(change.remove.map(removeCompanion));
    return true;
}

async function assertCanOverwrite(companion: Companion): Promise<void> {
    const stats = await lstat(companion.path).catch(() => undefined);
    if (stats === undefined || (await readCompanion(companion)) !== undefined) return;
    throw fileNotWrittenError(
        `${companion.path}, which this profile needs, already exists and was created by something else`,
        "Move it away, or give the profile another name.",
    );
}

async function replaceAtomically(
    path: string,
    content: string | Buffer,
    location: FileLocation,
    isUnchanged: () => Promise<boolean>,
): Promise<boolean> {
    const draft = join(dirname(path), `${draftPrefix(location)}${randomBytes(6).toString("hex")}.tmp`);
    try {
        await writeDurably(draft, content, 0o600);
        if (!(await isUnchanged())) return false;
        await rename(draft, path);
        await syncFolder(dirname(path));
        return true;
    } catch (error) {
        // Another process has taken over the lock and removed the draft.
        if (errorCode(error) === "ENOENT") return false;
        throw wrapFileError(path, "written", error);
    } finally {
        await rm(draft, { force: true });
    }
}

/** Removes the drafts of processes that were killed or have lost the lock. */
async function removeDrafts(location: FileLocation): Promise<void> {
    const prefix = draftPrefix(location);
    for (const folder of new Set([dirname(location.realPath), dirname(location.path)])) {
        for (const name of await readdir(folder).catch(() => [])) {
            if (name.startsWith(prefix) && name.endsWith(".tmp"))
                await rm(join(folder, name), { force: true });
        }
    }
}

function draftPrefix({ realPath }: FileLocation): string {
    return `.${basename(realPath)}.portcullis-`;
}

/** Makes a rename survive a power loss, if the platform supports it. */
async function syncFolder(folder: string): Promise<void> {
    const handle = await open(folder, "r").catch(() => undefined);
    await handle?.sync().catch(() => undefined);
    await handle?.close();
}
