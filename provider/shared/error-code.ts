/** Extracts the codes of Node's file system and network errors, and says what to do about a file's error. */
import { InputRefused } from "./input/limits";

/** Returns an error's code, such as "ENOENT", or undefined if it has none. */
export function getSystemCode(error: unknown): string | undefined {
    const code = typeof error === "object" && error !== null && "code" in error ? error.code : undefined;
    return typeof code === "string" ? code : undefined;
}

/** Describes an error briefly for a message: its code, or for rejected input a clause such as "it is a folder". */
export function errorCode(error: unknown): string {
    if (error instanceof InputRefused) return `it ${error.reason}`;
    return getSystemCode(error) ?? "unknown error";
}

const FILE_REMEDIES: readonly (readonly [codes: RegExp, remedy: string])[] = [
    [/^(EACCES|EPERM)$/, "Correct its permissions, or those of its folder."],
    [/^ENOENT$/, "Correct the path, or create the file or folder that is missing."],
    [/^(ENOTDIR|EEXIST)$/, "Correct the path, which has a file where a folder must be."],
    [/^EISDIR$/, "Give the path of a file, not of a folder."],
    [/^(ENOSPC|EDQUOT)$/, "Free some space on that disk."],
    [/^EROFS$/, "Use a path outside that read-only file system, or mount it for writing."],
    [/^ELOOP$/, "Correct the symbolic links in the path, which form a loop."],
    [/^ENAMETOOLONG$/, "Use a shorter path."],
    [/^(EMFILE|ENFILE)$/, "Raise the limit on open files (`ulimit -n`)."],
    [/^(EBUSY|ETXTBSY)$/, "Close the program that is using it."],
];

/** Returns the remedy that fits the reason why a file or a folder could not be read or written. */
export function adviseOnFile(error: unknown): string {
    if (error instanceof InputRefused) return error.remedy;
    const [, remedy] = FILE_REMEDIES.find(([codes]) => codes.test(errorCode(error))) ?? [];
    return remedy ?? "Check the path, and the disk that it is on.";
}

/** Returns what to add to the message of an error that nothing has explained: its remedy, if it is about a file. */
export function adviseIfFileError(error: unknown): string {
    const { syscall = "", path }: { syscall?: string; path?: string } = error ?? {};
    const isFileError =
        path === undefined ? /^(ENOSPC|EDQUOT)$/.test(errorCode(error)) : !syscall.startsWith("spawn");
    return syscall !== "" && isFileError ? ` ${adviseOnFile(error)}` : "";
}
