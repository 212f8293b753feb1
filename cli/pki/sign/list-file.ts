/** Reads and replaces the file of a revocation list. It uses no hard links, which the FAT of a USB stick lacks. */
import { existsSync } from "node:fs";
import { lstat, realpath, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { encodePem } from "../../../provider/pki/x509/pem";
import { LIST_LABEL, type RevocationList } from "../../../provider/pki/x509/revocation-list";
import { writeDurably } from "../../../provider/shared/files/new-file";
import { adviseOnFile, errorCode } from "../../../provider/shared/error-code";
import { invalidFlagError, readText } from "../../shared/files";
import { LIMITS } from "../../../provider/shared/input/limits";

/** Returns undefined if the file does not exist. */
export async function readListFile(path: string): Promise<string | undefined> {
    if (path === "-")
        throw invalidFlagError(
            "--out",
            "--out must be a file, because the next CRL takes its revocations from that file.",
            "Give the path of a file, such as root.crl.",
        );
    if (existsSync(path)) return readText(path, "--out", LIMITS.pem);
    const isBrokenLink = (await lstat(path).catch(() => undefined)) !== undefined;
    if (!isBrokenLink && existsSync(dirname(path))) return undefined;
    const problem = isBrokenLink
        ? `${path} links to a file that does not exist.`
        : `The folder of ${path} does not exist.`;
    throw invalidFlagError("--out", problem, "Mount its disk, or correct the path.");
}

/** Writes a copy of a list beside its file, and returns the copy's path. */
export async function copyListFile(path: string, { der, thisUpdate }: RevocationList): Promise<string> {
    const copy = `${path}.${thisUpdate.toISOString().replaceAll(/[-:]|\.\d+/g, "")}`;
    if (!existsSync(copy)) await replaceListFile(copy, undefined, encodePem(LIST_LABEL, der));
    return copy;
}

/** Replaces the file atomically, unless another command has changed it since `readListFile` returned `before`. */
export async function replaceListFile(
    path: string,
    before: string | undefined,
    content: string | Buffer,
): Promise<void> {
    const target = existsSync(path) ? await realpath(path) : path;
    // Only one command can create this file, so it is also a lock.
    const draft = `${target}.portcullis.lock`;
    const discardDraft = async (error: unknown): Promise<never> => {
        if (errorCode(error) === "EEXIST")
            throw invalidFlagError(
                "--out",
                `Another command is writing ${path}; nothing was written.`,
                `Run this command again. If no other is running, first delete ${draft}.`,
            );
        await rm(draft, { force: true }).catch(() => undefined);
        throw invalidFlagError(
            "--out",
            `The file ${path} cannot be written (${errorCode(error)}).`,
            adviseOnFile(error),
        );
    };
    await writeDurably(draft, content, 0o644).catch(discardDraft);
    if ((await readListFile(path).catch(discardDraft)) !== before) {
        await rm(draft);
        throw invalidFlagError(
            "--out",
            `Another command has changed ${path}; nothing was written.`,
            "Run this command again.",
        );
    }
    await rename(draft, target).catch(discardDraft);
}
