/**
 * Reads users' files and streams up to a size limit, so that even an endless pipe or device is safe to read. The
 * functions throw `InputRefused` for a folder, oversized input or a wrong encoding, and otherwise the system's error.
 */
import { closeSync, fstatSync, openSync, readSync, type Stats } from "node:fs";
import { open } from "node:fs/promises";
import { decodeLeniently, decodeLines } from "./encoding";
import { InputRefused, LIMITS, readAtMost, tooLargeError, type Limit } from "./limits";

const CHUNK_BYTES = 256 * 1024;

/** Returns a file's text, with LF line endings. */
export function readFileText(path: string, limit: Limit = LIMITS.settings): string {
    return decode(readFileBytes(path, limit), `The file ${path}`, limit);
}

/** Does the same as `readFileText`, but does not block while a pipe is empty. */
export async function readFileTextAsync(path: string, limit: Limit = LIMITS.settings): Promise<string> {
    return decode(await readFileBytesAsync(path, limit), `The file ${path}`, limit);
}

/** Returns the text of standard input, decoded like a file. */
export async function readStandardInput(limit: Limit): Promise<string> {
    const subject = "Standard input";
    checkStats(fstatSync(0), subject, limit);
    return decode(await readStream(process.stdin, subject, limit), subject, limit);
}

export function readFileBytes(path: string, limit: Limit): Buffer {
    const subject = `The file ${path}`;
    const file = openSync(path, "r");
    try {
        checkStats(fstatSync(file), subject, limit);
        const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
        const chunks: Buffer[] = [];
        for (let total = 0; total <= limit.bytes;) {
            const length = readSync(file, chunk);
            if (length === 0) return Buffer.concat(chunks);
            // Copy the bytes, because the next read overwrites `chunk`.
            chunks.push(Buffer.from(chunk.subarray(0, length)));
            total += length;
        }
        throw tooLargeError(subject, limit);
    } finally {
        closeSync(file);
    }
}

export async function readFileBytesAsync(path: string, limit: Limit): Promise<Buffer> {
    const subject = `The file ${path}`;
    await using handle = await open(path, "r");
    checkStats(await handle.stat(), subject, limit);
    const stream = handle.createReadStream({ autoClose: false, highWaterMark: CHUNK_BYTES });
    return await readStream(stream, subject, limit);
}

function decode(bytes: Buffer, subject: string, limit: Limit): string {
    return limit.isLenient === true ? decodeLeniently(bytes) : decodeLines(bytes, subject);
}

export function readStream(stream: AsyncIterable<Buffer>, subject: string, limit: Limit): Promise<Buffer> {
    return readAtMost(stream, limit, () => tooLargeError(subject, limit));
}

function checkStats(stats: Stats, subject: string, limit: Limit): void {
    if (stats.isDirectory()) throw new InputRefused(subject, "is a folder", "Give the path of a file.");
    if (stats.size > limit.bytes) throw tooLargeError(subject, limit);
}
