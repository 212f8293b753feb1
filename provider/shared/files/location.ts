/** Locates and reads a file that a deployment changes, following symlinks and checking who owns the file. */
import { isUtf8 } from "node:buffer";
import { lstat, realpath, stat } from "node:fs/promises";
import { homedir } from "node:os";
import { basename, dirname, join } from "node:path";
import { readFileBytesAsync } from "../input/file-text";
import { notUtf8Error } from "../input/encoding";
import { LIMITS, type Limit } from "../input/limits";
import { errorCode } from "../error-code";
import { wrapFileError, fileNotWrittenError } from "./errors";

export interface FileLocation {
    /** The configured path, with `~` expanded. */
    readonly path: string;
    /** The path with symlinks resolved. Dotfile managers often link these files. */
    readonly realPath: string;
    readonly exists: boolean;
    readonly isSymlink: boolean;
}

/** Replaces a leading `~/` with the current user's home directory. */
export function expandHome(path: string): string {
    return /^~[/\\]/.test(path) ? join(homedir(), path.slice(2)) : path;
}

/**
 * Resolves a file's path. The file does not have to exist.
 * @throws PortcullisError `InvalidConfiguration` for another user's file, a non-regular file, or a broken symlink
 */
export async function locateFile(configuredPath: string): Promise<FileLocation> {
    const path = expandHome(configuredPath);
    try {
        const realPath = await realpath(path);
        const stats = await stat(realPath);
        if (!stats.isFile()) {
            throw fileNotWrittenError(`${path} is not a file`, "Move it away, or use another path.");
        }
        const user = process.geteuid?.();
        if (user !== undefined && stats.uid !== user) {
            throw fileNotWrittenError(
                `The file ${realPath} belongs to another user (uid ${stats.uid})`,
                "Run as that user, or use another file.",
            );
        }
        return { path, realPath, exists: true, isSymlink: (await lstat(path)).isSymbolicLink() };
    } catch (error) {
        if (errorCode(error) !== "ENOENT") throw wrapFileError(path, "looked up", error);
    }
    // The file was missing, or the path is a broken symlink. A successful `lstat` alone does not prove a broken
    // symlink, because another process may just have created the file.
    const linkStats = await lstat(path).catch(() => undefined);
    if (linkStats?.isSymbolicLink() === true) {
        throw fileNotWrittenError(
            `${path} is a link to a file that does not exist`,
            "Create that file, or remove the link.",
        );
    }
    const folder = await realpath(dirname(path)).catch(() => dirname(path));
    return { path, realPath: join(folder, basename(path)), exists: false, isSymlink: false };
}

type FilePaths = Pick<FileLocation, "path" | "realPath">;

/** Returns the file's bytes, or undefined if it does not exist. @throws PortcullisError if it is unreadable */
export async function readBytesIfExists(file: FilePaths, limit: Limit): Promise<Buffer | undefined> {
    try {
        return await readFileBytesAsync(file.realPath, limit);
    } catch (error) {
        if (errorCode(error) === "ENOENT") return undefined;
        throw wrapFileError(file.path, "read", error);
    }
}

/** Returns the text of an AWS or OUTSCALE config file, or undefined if it is missing. Throws unless it is UTF-8. */
export async function readProfileFile(location: FilePaths): Promise<string | undefined> {
    const bytes = await readBytesIfExists(location, LIMITS.settings);
    return bytes && decodeProfiles(bytes, location.path);
}

/**
 * Decodes a profile file, keeping its byte order mark and its line endings.
 * @throws PortcullisError unless it is UTF-8, the only encoding that AWS's and OUTSCALE's clients read
 */
export function decodeProfiles(bytes: Buffer, path: string): string {
    if (isUtf8(bytes) && !bytes.includes(0)) return bytes.toString();
    const { reason, remedy } = notUtf8Error(path);
    throw fileNotWrittenError(`The file ${path} ${reason}`, remedy);
}
