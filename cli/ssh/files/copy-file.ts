/**
 * Copies one file. Like scp, it overwrites an existing file in place, to preserve the owner, group, mode, ACL and
 * links. New content is first staged in memory or in a draft (a temporary file), so a failed transfer does no harm.
 */
import { randomBytes } from "node:crypto";
import { awaitAll } from "../../../workloads/ssh/lambda/concurrency";
import { ignoreIf, PortcullisError } from "../../../provider/shared/errors";
import type { FailureOptions } from "./failures";
import { FileDamaged, FileFailed, type OpenFile, type CopySide } from "./side";
import { CHUNK_BYTES, transferBytes, type TransferOptions } from "./transfer";

export interface CopyProgress {
    /** The total size of the source files listed so far. Both `found` and `copied` are in bytes. */
    readonly found: number;
    readonly copied: number;
    /** The number of files copied completely. */
    readonly files: number;
}

export interface CopyOptions extends FailureOptions {
    readonly from: CopySide;
    readonly to: CopySide;
    /** Called with the increments, not the totals. */
    readonly onProgress: (progress: Partial<CopyProgress>) => void;
}

export interface FileToCopy {
    readonly source: string;
    readonly target: string;
    readonly mode: number;
}

/** Files up to this size are staged in memory instead of a draft, and their chunks are written concurrently. */
const MAX_MEMORY_BYTES = 8 * CHUNK_BYTES;
/** Linux's limit for a chain of symbolic links. */
const MAX_LINKS = 40;

/** The copy of one file, with its source already open. */
interface CopyJob {
    readonly input: OpenFile;
    readonly to: CopySide;
    readonly target: string;
    readonly options: TransferOptions;
}

export async function copyFile({ source, target, mode }: FileToCopy, options: CopyOptions): Promise<void> {
    const { from, to, signal, onProgress } = options;
    signal.throwIfAborted();
    const existing = await to.stat(target);
    if (existing !== undefined && existing.kind !== "file")
        throw invalidPathError(
            `${target} exists, and is not a file.`,
            "Move it away, or choose another target.",
        );
    const onCopied = (copied: number): void => {
        onProgress({ copied });
    };
    await withFile(await from.open(source), async (input) => {
        const job = { input, to, target, options: { source, signal, onCopied } };
        if (existing === undefined) return createFile(job, mode);
        // Opening the target first detects a read-only file before anything is sent.
        return withFile(await to.openInPlace(target), (output) =>
            input.size <= MAX_MEMORY_BYTES
                ? overwriteFromMemory(job, output)
                : overwriteFromDraft(job, output),
        );
    });
    onProgress({ files: 1 });
}

export function invalidPathError(problem: string, remedy = "Correct the path."): PortcullisError {
    return new PortcullisError({ code: "InvalidInput", problem, remedy });
}

/** Creates a new file by writing a draft and renaming it, so that an incomplete file never has the target's name. */
async function createFile(job: CopyJob, mode: number): Promise<void> {
    const { to, target } = job;
    let finalPath = target;
    // If the target is a dangling link, create the file that it points to, and keep the link.
    for (let linksFollowed = 0; linksFollowed < MAX_LINKS; linksFollowed += 1) {
        const next = await to.followLink(finalPath);
        if (next === undefined) break;
        finalPath = next;
    }
    const draft = randomDraftPath(to, to.dirname(finalPath));
    try {
        await fillDraft(job, await to.create(draft, mode));
        await to.replace(draft, finalPath);
    } catch (error) {
        await to.remove(draft).catch(() => undefined);
        throw replaceDraftPathInError(error, draft, target);
    }
}

async function overwriteFromMemory({ input, target, options }: CopyJob, output: OpenFile): Promise<void> {
    const overwrites: { readonly bytes: Buffer; readonly position: number }[] = [];
    const appends: typeof overwrites = [];
    const collect = (buffer: Buffer, position: number): Promise<void> => {
        // Split the chunk at the old end of the file, so that the appended part can be written first.
        const splitAt = Math.max(0, output.size - position);
        overwrites.push({ bytes: Buffer.from(buffer.subarray(0, splitAt)), position });
        appends.push({ bytes: Buffer.from(buffer.subarray(splitAt)), position: position + splitAt });
        return Promise.resolve();
    };
    const size = await transferBytes(input, { write: collect }, options);
    options.signal?.throwIfAborted();
    const writeChunks = (chunks: typeof overwrites): Promise<void>[] =>
        chunks
            .filter(({ bytes }) => bytes.length > 0)
            .map(({ bytes, position }) => output.write(bytes, position));
    // Append first: if the disk is full, truncating restores the original file.
    await awaitAll(writeChunks(appends)).catch(async (error: unknown) => {
        await output.truncate(output.size).catch(() => {
            throw damagedFileError(error, target);
        });
        throw error;
    });
    try {
        await awaitAll([...writeChunks(overwrites), ...(size < output.size ? [output.truncate(size)] : [])]);
        await output.sync();
    } catch (error) {
        throw damagedFileError(error, target);
    }
}

async function overwriteFromDraft(job: CopyJob, output: OpenFile): Promise<void> {
    const { input, to, target, options } = job;
    const draft = await createDraft(to, [to.dirname(await to.resolve(target)), to.temporaryFolder]);
    if (draft === undefined) {
        // No folder is writable, so the content cannot be staged. Write directly into the target.
        await overwrite(input, output, options).catch((error: unknown) => {
            throw damagedFileError(error, target);
        });
        return;
    }
    try {
        await fillDraft(job, draft.file);
        options.signal?.throwIfAborted();
    } catch (error) {
        await to.remove(draft.path).catch(() => undefined);
        throw replaceDraftPathInError(error, draft.path, target);
    }
    // From here on, interruptions are ignored, because stopping would leave the target incomplete.
    try {
        // Prefer `moveContent`, where the destination supports it: it completes even if the connection is lost.
        if ((await to.moveContent?.(draft.path, target)) === true) {
            await output.sync();
            return;
        }
        await withFile(await to.open(draft.path), (draftFile) =>
            overwrite(draftFile, output, { source: draft.path }),
        );
    } catch (error) {
        throw damagedFileError(error, target, `If so, the new content is in ${draft.path}.`);
    }
    await to.remove(draft.path);
}

async function overwrite(input: OpenFile, output: OpenFile, options: TransferOptions): Promise<void> {
    await output.truncate(await transferBytes(input, output, options));
    await output.sync();
}

/** Creates a draft in the first writable folder. Returns undefined if none is writable. */
async function createDraft(
    to: CopySide,
    folders: readonly string[],
): Promise<{ readonly path: string; readonly file: OpenFile } | undefined> {
    for (const path of folders.map((folder) => randomDraftPath(to, folder))) {
        const file = await to.create(path, 0o600).catch(ignoreIf((error) => error instanceof FileFailed));
        if (file !== undefined) return { path, file };
    }
    return undefined;
}

function randomDraftPath(to: CopySide, folder: string): string {
    return to.join(folder, `.portcullis-${randomBytes(8).toString("hex")}`);
}

function fillDraft({ input, options }: CopyJob, draft: OpenFile): Promise<void> {
    return withFile(draft, async () => {
        await transferBytes(input, draft, options);
        await draft.sync();
    });
}

/** Calls `use`, then closes the file. A failure to close does not hide an earlier error. */
async function withFile(file: OpenFile, use: (file: OpenFile) => Promise<void>): Promise<void> {
    try {
        await use(file);
    } catch (error) {
        await file.close().catch(() => undefined);
        throw error;
    }
    await file.close();
}

/** Replaces the draft's path in an error with the target's path, because the user has never seen the draft. */
function replaceDraftPathInError(error: unknown, draft: string, target: string): unknown {
    return error instanceof FileFailed && error.path === draft
        ? new FileFailed(target, "written", error.why, error.remedy)
        : error;
}

function damagedFileError(error: unknown, target: string, advice = "Copy it again."): Error {
    const cause =
        error instanceof PortcullisError ? error.problem : error instanceof Error ? error.message : "";
    return new FileDamaged(`${cause.replace(/\.$/, "")}. ${target} may be incomplete. ${advice}`, {
        cause: error,
    });
}
