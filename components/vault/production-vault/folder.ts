/** Reads the public files of a ProductionVault: certificates, revocation lists and PGP keys. */
import { lstatSync, readdirSync } from "node:fs";
import { extname, isAbsolute, posix, relative, sep } from "node:path";
import { isInlineProgram } from "../../../provider/engine/classes/engine";
import type { CheckFailure } from "../../../provider/engine/resource";
import { adviseOnFile, errorCode } from "../../../provider/shared/error-code";
import { expandHome } from "../../../provider/shared/files/location";
import { decodeLeniently } from "../../../provider/shared/input/encoding";
import { readFileBytes } from "../../../provider/shared/input/file-text";
import { InputRefused, LIMITS } from "../../../provider/shared/input/limits";
import { invalidArgsError, throwIfFailures } from "../../../provider/shared/invalid-args";
import { NEXT_SUFFIX } from "../../../provider/vault/initialization/administrators";
import { locatePage } from "../../../provider/shared/manual";
import type { ProductionAdministratorArgs, ProductionSettings } from "./args";

export const INTERMEDIATE_KEY_FILE = "intermediate-ca-key.pem";

export interface PublicFile {
    readonly path: string;
    /** The text, or the base64 of a binary file. Undefined if the file does not exist. */
    readonly content: string | undefined;
}

export interface Folder {
    readonly path: string;
    /** Whether the program names no folder, so that all its stacks have this one. */
    readonly isDefault: boolean;
    readonly signed: Readonly<Record<"root" | "intermediate" | "server" | "issuer", PublicFile>>;
    /** Whether the certificates that the nodes need are there. */
    readonly isServerSigned: boolean;
    readonly trustedRoots: PublicFile;
    /** The revocation lists by file name. */
    readonly lists: Readonly<Record<string, string>>;
    /** The file of each declared administrator who has one, at the same index. */
    readonly administrators: readonly (PublicFile | undefined)[];
    /** The next certificates of administrators, during a renewal. */
    readonly successors: readonly (PublicFile & Readonly<Record<"name" | "currentPath", string>>)[];
    readonly shareHolders: readonly PublicFile[] | undefined;
}

/** @throws PortcullisError `InvalidInput` that lists each file that is empty, unreadable, or missing although needed */
export function readFolder(name: string, args: ProductionSettings): Folder {
    const path = toPortablePath(args.folder ?? ".");
    const listNames = listFiles(name, path).filter((file) => /^[^.].*\.crl$/i.test(file));
    const failures: CheckFailure[] = [];
    const read = (file: string): PublicFile => readPublicFile(locate(path, file), failures);
    const signed = {
        root: read("root-ca.pem"),
        intermediate: read("intermediate-ca.pem"),
        server: read("vault.pem"),
        issuer: read("issuer.pem"),
    };
    const folder: Folder = {
        path,
        isDefault: args.folder === undefined,
        signed,
        isServerSigned: [signed.root, signed.intermediate, signed.server].every(exists),
        trustedRoots: read("trusted-roots.pem"),
        lists: Object.fromEntries(listNames.map((file) => [file, read(file).content ?? ""])),
        administrators: args.administrators.map(({ certificateFile: file }) =>
            file === undefined ? undefined : read(file),
        ),
        successors: listSuccessors(args.administrators)
            .map((next) => ({ name: next.name, currentPath: locate(path, next.current), ...read(next.file) }))
            .filter(exists),
        shareHolders: args.shareHolders?.map(read),
    };
    if (folder.isServerSigned)
        for (const [file, what] of listAwaitedFiles(folder))
            failures.push({
                property: file,
                reason: `The file is missing. It must have ${what}. Restore it, or see "6. Deploy the cluster" in ${locatePage("docs/start/vault.md")}.`,
            });
    throwIfFailures("ProductionVault", name, failures);
    return folder;
}

/** Lists the missing files of administrators and share holders. The first run does without them. */
export function listAwaitedFiles(folder: Folder): readonly (readonly [path: string, what: string])[] {
    const listMissing = (files: Folder["administrators"], what: string) =>
        files.flatMap((file) => (file === undefined || exists(file) ? [] : [[file.path, what] as const]));
    return [
        ...listMissing(folder.administrators, "an administrator's certificate"),
        ...listMissing(folder.shareHolders ?? [], "a share holder's PGP public key"),
    ];
}

/** Returns a file's path, with the same separator on every system, because some paths are stored in the state. */
export function locate(folder: string, file: string): string {
    const path = expandHome(file);
    return isAbsolute(path) ? path : posix.join(folder, path);
}

/** Makes a path within the project relative, so that it is the same in every clone. */
export function toPortablePath(given: string): string {
    const path = expandHome(given);
    const fromProgram = relative(".", path) || ".";
    return (!isInlineProgram() && !fromProgram.startsWith("..") ? fromProgram : path).replaceAll(sep, "/");
}

function exists({ content }: PublicFile): boolean {
    return content !== undefined;
}

/** Leaves out those that the program declares itself. */
function listSuccessors(
    administrators: readonly ProductionAdministratorArgs[],
): readonly Record<"name" | "file" | "current", string>[] {
    return administrators
        .flatMap(({ name, certificateFile: file }) => {
            if (file === undefined) return [];
            const stem = file.slice(0, file.length - extname(file).length);
            return { name: name + NEXT_SUFFIX, file: stem + NEXT_SUFFIX + extname(file), current: file };
        })
        .filter(
            ({ name, file }) =>
                !administrators.some((other) => other.name === name || other.certificateFile === file),
        );
}

function listFiles(name: string, folder: string): readonly string[] {
    try {
        return readdirSync(folder).sort();
    } catch (error) {
        const remedy =
            errorCode(error) === "ENOENT"
                ? "Correct the path or, for a new Vault, create the folder."
                : adviseOnFile(error);
        const reason = `Cannot read the folder ${folder} (${errorCode(error)}). ${remedy}`;
        throw invalidArgsError("ProductionVault", name, [{ property: "folder", reason }]);
    }
}

/** Only a file that is not there counts as "not signed yet": an empty file or a broken link is a failure. */
function readPublicFile(path: string, failures: CheckFailure[]): PublicFile {
    const refuse = (reason: string): PublicFile => {
        failures.push({ property: path, reason });
        return { path, content: "" };
    };
    try {
        if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return { path, content: undefined };
        const bytes = readFileBytes(path, LIMITS.pem);
        const text = decodeLeniently(bytes);
        if (text.trim() === "") return refuse("The file is empty. Restore it, or make it again.");
        const isBinary = !text.includes("-----BEGIN") && /[^\s -~]/.test(text);
        // `cat` leaves the byte order mark of each further file in the middle.
        return { path, content: isBinary ? bytes.toString("base64") : text.replaceAll("\uFEFF", "") };
    } catch (error) {
        if (error instanceof InputRefused) return refuse(`The file ${error.reason}. ${error.remedy}`);
        return refuse(`The file cannot be read (${errorCode(error)}). ${adviseOnFile(error)}`);
    }
}
