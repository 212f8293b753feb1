/** Implements the file operations of `portcullis ssh copy` on a remote machine (a worker), over SFTP. */
import { setMaxListeners } from "node:events";
import { posix } from "node:path";
import type { OpenMode, SFTPWrapper } from "ssh2";
import { raceWithAbort } from "../../../provider/shared/abortable";
import { toShortLine } from "../../../provider/shared/text/one-line";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import type { Session } from "../../../workloads/ssh/login/login";
import { runScript } from "../workers/run-script";
import { FileFailed, hasUndecodedBytes, toFileInfo, type OpenFile, type CopySide } from "./side";

const NO_SUCH_FILE = "No such file";
/** Messages by SFTP status code. Code 4 is any failure that has no specific code. */
const STATUS_MESSAGES: Readonly<Record<number, string>> = {
    2: NO_SUCH_FILE,
    4: "no reason given: the disk may be full or read-only, or the file may be a running program",
};
/** The flag SSH_FXF_WRITE alone, which neither creates nor truncates the file. */
const WRITE_ONLY = 2;

/** The callback of an ssh2 call. */
type Callback<Value> = (error: Error | null | undefined, value: Value) => void;
/**
 * Runs an ssh2 call. On failure, it throws "<path> cannot be <action>", so `action` is a participle, such as "read".
 */
type SftpCall = <Args extends unknown[], Value = void>(
    path: string,
    action: string,
    method: (...args: [...Args, Callback<Value>]) => void,
    ...args: Args
) => Promise<Value>;

export interface RemoteFiles extends CopySide {
    /** Aborted, with the reason, when the connection or its SFTP server has ended. */
    readonly closed: AbortSignal;
}

export async function openRemoteFiles(session: Session): Promise<RemoteFiles> {
    const sftp = await session.sftp();
    const closed = watchClose(sftp, session.endSignal);
    const call = createSftpCall(closed);
    const realpath = (path: string) => call(path, "read", sftp.realpath.bind(sftp), toSftpPath(path));
    return {
        closed,
        stat: async (path) => {
            try {
                const { mode, size } = await call(path, "read", sftp.stat.bind(sftp), toSftpPath(path));
                return toFileInfo(mode, size);
            } catch (error) {
                if (error instanceof FileFailed && error.why === NO_SUCH_FILE) return undefined;
                throw error;
            }
        },
        list: async (folder) => {
            const entries = await call(folder, "listed", sftp.readdir.bind(sftp), toSftpPath(folder));
            return entries.map(({ filename }) => filename).filter((name) => name !== "." && name !== "..");
        },
        makeFolder: (path, mode) =>
            call(path, "created", (done: Callback<void>) => {
                sftp.mkdir(toSftpPath(path), { mode }, done);
            }),
        // Sets a new folder's final mode. As with scp, the worker's umask does not apply.
        finishFolder: (path, mode) => call(path, "changed", sftp.chmod.bind(sftp), toSftpPath(path), mode),
        open: (path) => openFile(sftp, call, { path, action: "read", flags: "r" }),
        openInPlace: (path) => openFile(sftp, call, { path, action: "written", flags: WRITE_ONLY }),
        create: (path, mode) => openFile(sftp, call, { path, action: "created", flags: "wx", mode }),
        replace: (from, to) =>
            call(to, "created", sftp.ext_openssh_rename.bind(sftp), toSftpPath(from), toSftpPath(to)),
        moveContent: async (from, to) => moveByShell(session, await realpath(from), await realpath(to)),
        remove: (path) => call(path, "removed", sftp.unlink.bind(sftp), toSftpPath(path)),
        resolve: realpath,
        followLink: async (path) => {
            const reading = call(path, "read", sftp.readlink.bind(sftp), toSftpPath(path));
            const target = await reading.catch(() => undefined);
            return target === undefined || target.startsWith("/")
                ? target
                : `${posix.dirname(path)}/${target}`;
        },
        // Not /tmp, which is often in memory and too small for large files.
        temporaryFolder: "/var/tmp",
        join: (folder, name) => {
            const path = posix.join(folder, name);
            // A file named `~` must not be mistaken for the home folder.
            return /^~(\/|$)/.test(path) && !folder.startsWith("~") ? `./${path}` : path;
        },
        dirname: (path) => posix.dirname(path),
        basename: (path) => posix.basename(path),
        isValidName: (name) => !name.includes("/"),
    };
}

function watchClose(sftp: SFTPWrapper, sessionEnded: AbortSignal): AbortSignal {
    const closed = new AbortController();
    setMaxListeners(0, closed.signal);
    const close = (): void => {
        closed.abort(sessionEnded.reason ?? new Error("The worker's SFTP server has ended."));
    };
    sessionEnded.addEventListener("abort", close);
    sftp.once("end", close).once("close", close).on("error", close);
    return closed.signal;
}

/** Promisifies ssh2 calls. A call rejects once the channel has closed, because ssh2 would never call back. */
function createSftpCall(closed: AbortSignal): SftpCall {
    return async <Args extends unknown[], Value>(
        path: string,
        action: string,
        method: (...args: [...Args, Callback<Value>]) => void,
        ...args: Args
    ) => {
        closed.throwIfAborted();
        const response = new Promise<Value>((resolve, reject) => {
            method(...args, (error: Error | null | undefined, value: Value) => {
                if (error instanceof Error) reject(new FileFailed(path, action, describeCause(error)));
                else resolve(value);
            });
        });
        return raceWithAbort(closed, response);
    };
}

function describeCause(error: Error): string {
    return ("code" in error ? STATUS_MESSAGES[Number(error.code)] : undefined) ?? toShortLine(error.message);
}

async function openFile(
    sftp: SFTPWrapper,
    call: SftpCall,
    { path, action, flags, mode }: { path: string; action: string; flags: OpenMode | number; mode?: number },
): Promise<OpenFile> {
    const handle = await call(path, action, (done: Callback<Buffer>) => {
        sftp.open(toSftpPath(path), flags, mode === undefined ? {} : { mode }, done);
    });
    const { size } = await call(path, action, sftp.fstat.bind(sftp), handle);
    return {
        size,
        read: (buffer, position) =>
            call(path, "read", sftp.read.bind(sftp), handle, buffer, 0, buffer.length, position),
        write: (buffer, position) =>
            call(path, "written", sftp.write.bind(sftp), handle, buffer, 0, buffer.length, position),
        truncate: (length) => call(path, "written", sftp.fsetstat.bind(sftp), handle, { size: length }),
        sync: () => call(path, "written", sftp.ext_openssh_fsync.bind(sftp), handle),
        close: () => call(path, "closed", sftp.close.bind(sftp), handle),
    };
}

/**
 * Copies the content of `from` into `to`, then removes `from`. The move completes even if the connection is lost.
 * Returns false if the move could not start, for example because the worker offers no shell.
 */
async function moveByShell(session: Session, from: string, to: string): Promise<boolean> {
    if (hasUndecodedBytes(from) || hasUndecodedBytes(to)) return false;
    const [source, target] = [shellQuote(from), shellQuote(to)];
    // The trap lets the script outlive the connection. The output "started" proves that a shell ran the script.
    const script = `trap '' HUP PIPE; [ -f ${source} ] || exit; echo started; cat ${source} >${target} && rm -f ${source}`;
    const result = await runScript(session, script).catch(() => {
        session.endSignal.throwIfAborted();
    });
    if (result === undefined || !result.stdout.endsWith("started\n")) return false;
    if (result.code !== 0) throw new FileFailed(to, "written", toShortLine(result.stderr));
    return true;
}

/** Removes a leading `~`, because relative SFTP paths already start at the user's home folder. */
function toSftpPath(path: string): string {
    return path.replace(/^~(\/+|$)/, "") || ".";
}
