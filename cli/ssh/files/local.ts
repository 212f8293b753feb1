/** Implements the file operations of `portcullis ssh copy` on the local machine. */
import {
    chmod,
    constants,
    mkdir,
    open,
    readdir,
    readlink,
    realpath,
    rename,
    rm,
    stat,
} from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, isAbsolute, join, resolve, sep } from "node:path";
import { adviseOnFile, errorCode, getSystemCode } from "../../../provider/shared/error-code";
import { FileFailed, toFileInfo, type OpenFile, type CopySide } from "./side";

const IS_WINDOWS = process.platform === "win32";

export const LOCAL_FILES: CopySide = {
    stat: async (path) => {
        try {
            const { mode, size } = await stat(path);
            return toFileInfo(IS_WINDOWS ? modeFromWindows(mode) : mode, size);
        } catch (error) {
            if (getSystemCode(error) === "ENOENT") return undefined;
            throw new FileFailed(path, "read", errorCode(error), adviseOnFile(error));
        }
    },
    list: (folder) => withFileError(folder, "listed", readdir(folder)),
    makeFolder: (path, mode) => withFileError(path, "created", mkdir(path, { mode })),
    finishFolder: async (path, mode) => {
        // As scp does, keep the mode that mkdir and the umask gave the folder. Call chmod only if the final mode denies
        // the owner read, write or search access.
        if ((mode & 0o700) !== 0o700) await withFileError(path, "changed", chmod(path, mode));
    },
    open: (path) => openFile(path, "read", "r"),
    openInPlace: (path) => openFile(path, "written", constants.O_WRONLY),
    // As with scp, the file is writable by its owner, so that the next copy can overwrite it.
    create: (path, mode) => openFile(path, "created", "wx", mode | 0o200),
    replace: (from, to) => withFileError(to, "created", rename(from, to)),
    remove: (path) => withFileError(path, "removed", rm(path, { force: true })),
    resolve: (path) => withFileError(path, "read", realpath(path)),
    followLink: async (path) => {
        const target = await readlink(path).catch(() => undefined);
        return target === undefined || isAbsolute(target) ? target : `${dirname(path)}${sep}${target}`;
    },
    temporaryFolder: tmpdir(),
    join,
    dirname,
    // Resolving first gives `.` and `..` their real folder names.
    basename: (path) => basename(resolve(path)),
    isValidName: (name) => (IS_WINDOWS ? isWindowsName(name) : !name.includes("/")),
};

/** Corrects a mode from Windows, which reports everything as world-writable, and reports folders as not searchable. */
export function modeFromWindows(mode: number): number {
    // 0o170_000 masks the file type, and 0o040_000 is a folder.
    return (mode & 0o170_000) === 0o040_000 ? 0o040_755 : mode & ~0o022;
}

/** Checks whether Windows allows a file name: `a:b` would be a hidden stream of `a`, and `nul` a device. */
export function isWindowsName(name: string): boolean {
    return !/[\\/:*?"<>|\p{Cc}]|[. ]$|^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/iu.test(name);
}

function withFileError<Value>(path: string, failedVerb: string, work: Promise<Value>): Promise<Value> {
    return work.catch((error: unknown) => {
        throw new FileFailed(path, failedVerb, errorCode(error), adviseOnFile(error));
    });
}

async function openFile(
    path: string,
    failedVerb: string,
    flags: string | number,
    mode?: number,
): Promise<OpenFile> {
    const file = await withFileError(path, failedVerb, open(path, flags, mode));
    return {
        size: (await file.stat()).size,
        read: async (buffer, position) =>
            (await withFileError(path, "read", file.read(buffer, 0, buffer.length, position))).bytesRead,
        write: async (buffer, position) => {
            for (let sent = 0; sent < buffer.length;) {
                const writing = file.write(buffer, sent, buffer.length - sent, position + sent);
                sent += (await withFileError(path, "written", writing)).bytesWritten;
            }
        },
        truncate: (size) => withFileError(path, "written", file.truncate(size)),
        sync: () => withFileError(path, "written", file.sync()),
        close: () => withFileError(path, "closed", file.close()),
    };
}
