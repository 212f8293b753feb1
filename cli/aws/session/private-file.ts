/** Reads and writes the files of the AWS session cache, and refuses any that other users could access. */
import {
    closeSync,
    constants,
    existsSync,
    fstatSync,
    fsyncSync,
    lstatSync,
    mkdirSync,
    openSync,
    readSync,
    renameSync,
    rmSync,
    writeFileSync,
    type Stats,
} from "node:fs";
import { dirname } from "node:path";
import { adviseOnFile, errorCode } from "../../../provider/shared/error-code";
import { SignInFailed } from "../sign-in/failure";

// Windows lacks these two flags. It also lacks Unix owners and modes, but its home folders are private by default.
const { O_NOFOLLOW = 0, O_NONBLOCK = 0 } = constants as Partial<typeof constants>;

const RENAME_TRIES = 40;
const RENAME_PAUSE_MS = 25;

/**
 * Returns the file's text, or undefined if the file does not exist.
 *
 * @throws SignInFailed if it is a link, belongs to another user, or is open to other users
 */
export function readPrivateFile(path: string): string | undefined {
    const descriptor = openPrivateFile(path, constants.O_RDONLY);
    if (descriptor === undefined) return undefined;
    try {
        // The project's shared file helpers are not used: they load slowly, and AWS tools may run this per request.
        const bytes = Buffer.alloc(fstatSync(descriptor).size);
        return bytes.toString("utf8", 0, readSync(descriptor, bytes));
    } finally {
        closeSync(descriptor);
    }
}

/** Writes the file atomically. Only one process may write it at a time. */
export function writePrivateFile(path: string, text: string): void {
    const tempPath = `${path}.draft`;
    // A process that was killed while writing may have left its temporary file.
    rmSync(tempPath, { force: true });
    const descriptor = openSync(tempPath, "wx", 0o600);
    try {
        writeFileSync(descriptor, text);
        fsyncSync(descriptor);
    } finally {
        closeSync(descriptor);
    }
    replaceFile(tempPath, path);
}

/** Renames with retries: Windows refuses to replace a file while another process or a virus scanner reads it. */
function replaceFile(tempPath: string, path: string): void {
    for (let tries = 1; ; tries += 1) {
        try {
            renameSync(tempPath, path);
            return;
        } catch (error) {
            if (tries >= RENAME_TRIES || !["EPERM", "EACCES", "EBUSY"].includes(errorCode(error)))
                throw error;
            // A synchronous sleep.
            Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RENAME_PAUSE_MS);
        }
    }
}

/** Opens a file that only this user can access, and refuses any other. Returns undefined if it does not exist. */
export function openPrivateFile(path: string, flags: number): number | undefined {
    let descriptor: number;
    try {
        // O_NONBLOCK prevents a hang if the path is a named pipe.
        descriptor = openSync(path, flags | O_NOFOLLOW | O_NONBLOCK, 0o600);
    } catch (error) {
        const code = errorCode(error);
        if (code === "ENOENT") return undefined;
        if (code === "ELOOP") refusePath(path, "is a link");
        return refusePath(path, `cannot be opened (${code})`, adviseOnFile(error));
    }
    try {
        const stats = fstatSync(descriptor);
        if (!stats.isFile()) refusePath(path, "is not a file");
        assertOwnerOnly(path, stats);
        return descriptor;
    } catch (error) {
        closeSync(descriptor);
        throw error;
    }
}

/** Creates the folder if it is missing. @throws SignInFailed if other users can access it */
export function createPrivateFolder(folder: string): void {
    try {
        createParents(dirname(folder));
        mkdirSync(folder, { mode: 0o700 });
    } catch (error) {
        if (errorCode(error) !== "EEXIST")
            refusePath(folder, `cannot be created (${errorCode(error)})`, adviseOnFile(error));
    }
    const stats = lstatSync(folder);
    if (!stats.isDirectory()) refusePath(folder, "is not a folder");
    assertOwnerOnly(folder, stats);
}

/** Creates missing folders one by one. Node's recursive `mkdir` hangs if the home folder is set to a path in /proc. */
function createParents(folder: string): void {
    if (existsSync(folder)) return;
    if (dirname(folder) !== folder) createParents(dirname(folder));
    mkdirSync(folder);
}

/** Detects a file system without Unix permissions, such as a Windows drive under WSL: all modes there are 777. */
export function lacksFileModes(folder: string): boolean {
    const hasMode777 = (path: string): boolean => {
        const stats = lstatSync(path, { throwIfNoEntry: false });
        return stats !== undefined && (stats.mode & 0o777) === 0o777;
    };
    return process.platform === "linux" && hasMode777(folder) && hasMode777(dirname(folder));
}

function assertOwnerOnly(path: string, { uid, mode }: Stats): void {
    const currentUid = process.geteuid?.();
    if (currentUid === undefined) return;
    if (uid !== currentUid) refusePath(path, `belongs to another user (uid ${uid})`);
    if ((mode & 0o077) !== 0) refusePath(path, "is accessible to other users");
}

function refusePath(path: string, problem: string, remedy = "Check who created it, and remove it."): never {
    throw new SignInFailed(
        "settings",
        `${path}, where sessions are kept, ${problem}.`,
        `${remedy} Or set PORTCULLIS_SESSIONS to a folder that only you can access.`,
        { property: path },
    );
}
