/** Creates new files atomically, without ever overwriting an existing file. */
import { randomBytes } from "node:crypto";
import { link, open, rm } from "node:fs/promises";
import { errorCode } from "../error-code";

/**
 * Writes a new file atomically, even if the process is killed. Throws the system's error if writing fails.
 * @returns false, without writing, if the file already exists
 */
export async function writeNewFile(path: string, text: string, mode: number): Promise<boolean> {
    const tempFile = `${path}.${randomBytes(6).toString("hex")}.tmp`;
    try {
        await writeDurably(tempFile, text, mode);
        // Unlike a rename, a hard link fails if the target exists.
        await link(tempFile, path).catch((error: unknown) => {
            if (errorCode(error) === "EEXIST") throw error;
            // Some file systems have no hard links. A direct write may leave a truncated file, which readers reject.
            return writeDurably(path, text, mode);
        });
        return true;
    } catch (error) {
        if (errorCode(error) === "EEXIST") return false;
        throw error;
    } finally {
        await rm(tempFile, { force: true });
    }
}

/** Creates a file and flushes it to disk. Throws `EEXIST` if the file already exists. */
export async function writeDurably(path: string, content: string | Buffer, mode: number): Promise<void> {
    await using handle = await open(path, "wx", mode);
    await handle.writeFile(content);
    await handle.sync();
}
