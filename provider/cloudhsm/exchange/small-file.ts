/** Reads small untrusted files, such as those from a pull request or a shared folder. */
import { constants } from "node:fs";
import { open } from "node:fs/promises";
import { readStream } from "../../shared/input/file-text";
import { decodeLines } from "../../shared/input/encoding";
import { LIMITS } from "../../shared/input/limits";

/** How many files are open at once. An attacker may leave thousands of files, to exhaust file descriptors. */
const BATCH_SIZE = 16;

/** Returns the text of a regular file; undefined if it is missing, a symbolic link, a pipe or too large. */
export async function readSmallFile(path: string): Promise<string | undefined> {
    const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
    try {
        await using handle = await open(path, flags);
        if (!(await handle.stat()).isFile()) return undefined;
        const stream = handle.createReadStream({ autoClose: false });
        return decodeLines(await readStream(stream, path, LIMITS.sharedFile), path);
    } catch {
        return undefined;
    }
}

/** Reads and parses files in batches. Skips a file if `read` or `parse` returns undefined. */
export async function parseSmallFiles<T>(
    read: (name: string) => Promise<string | undefined>,
    names: readonly string[],
    parse: (text: string, name: string) => T | undefined,
): Promise<readonly T[]> {
    const results: T[] = [];
    for (let start = 0; start < names.length; start += BATCH_SIZE) {
        const batch = await Promise.all(
            names.slice(start, start + BATCH_SIZE).map(async (name) => {
                const text = await read(name);
                return text === undefined ? undefined : parse(text, name);
            }),
        );
        results.push(...batch.filter((result) => result !== undefined));
    }
    return results;
}
