/** Declares the file operations that `portcullis ssh copy` needs on both sides: the local and the remote machine. */
import { constants } from "node:fs";

export interface CopySide {
    /** Returns a path's type, mode and size, following links. Returns undefined if the path does not exist. */
    readonly stat: (path: string) => Promise<FileInfo | undefined>;
    readonly list: (folder: string) => Promise<readonly string[]>;
    readonly makeFolder: (path: string, mode: number) => Promise<void>;
    /** Gives a new folder its final mode, once its files are written. */
    readonly finishFolder: (path: string, mode: number) => Promise<void>;
    readonly open: (path: string) => Promise<OpenFile>;
    /** Opens an existing file for writing, without truncating it. */
    readonly openInPlace: (path: string) => Promise<OpenFile>;
    /** Creates a file that must not exist yet. */
    readonly create: (path: string, mode: number) => Promise<OpenFile>;
    /** Renames `from` to `to` atomically. */
    readonly replace: (from: string, to: string) => Promise<void>;
    /**
     * Writes the content of `from` into `to` and removes `from`. The move completes even if the connection is lost.
     * @returns false if this side cannot move content that way, in which case nothing was changed
     */
    readonly moveContent?: (from: string, to: string) => Promise<boolean>;
    readonly remove: (path: string) => Promise<void>;
    /** Returns the real path, with all links resolved. */
    readonly resolve: (path: string) => Promise<string>;
    /** Returns a link's target, or undefined if the path is not a link. */
    readonly followLink: (path: string) => Promise<string | undefined>;
    readonly temporaryFolder: string;
    readonly join: (folder: string, name: string) => string;
    readonly dirname: (path: string) => string;
    readonly basename: (path: string) => string;
    /** Checks whether this side allows `name` as the name of a single file or folder. */
    readonly isValidName: (name: string) => boolean;
}

export interface FileInfo {
    readonly kind: "file" | "folder" | "other";
    /** The permission bits, and a folder's sticky bit. */
    readonly mode: number;
    readonly size: number;
}

export interface OpenFile {
    readonly size: number;
    /** Returns the number of bytes read, which is 0 at the end of the file. */
    readonly read: (buffer: Buffer, position: number) => Promise<number>;
    readonly write: (buffer: Buffer, position: number) => Promise<void>;
    readonly truncate: (size: number) => Promise<void>;
    /** Flushes the file to disk. */
    readonly sync: () => Promise<void>;
    readonly close: () => Promise<void>;
}

export function toFileInfo(mode: number, size: number): FileInfo {
    const type = mode & constants.S_IFMT;
    const kind = type === constants.S_IFREG ? "file" : type === constants.S_IFDIR ? "folder" : "other";
    return { kind, mode: mode & (kind === "folder" ? 0o1777 : 0o777), size };
}

/** A file operation has failed. `action` is a past participle, such as "read" or "created". */
export class FileFailed extends Error {
    constructor(
        public readonly path: string,
        action: string,
        public readonly why: string,
        public readonly remedy = "",
    ) {
        super(`${path} cannot be ${action} (${why}). ${remedy}`.trimEnd());
        this.name = "FileFailed";
    }
}

/** A copy has failed after it began to change an existing file. */
export class FileDamaged extends Error {
    public override readonly name = "FileDamaged";
}

/** Checks for U+FFFD, which Node.js and ssh2 substitute for non-UTF-8 bytes. Such a path cannot be opened. */
export function hasUndecodedBytes(path: string): boolean {
    return path.includes("\uFFFD");
}
