/** Uses a shared folder for the files that `pulumi up` and CloudHSM approvers exchange. */
import { randomBytes } from "node:crypto";
import { mkdir, readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { PortcullisError } from "../../shared/errors";
import { writeNewFile } from "../../shared/files/new-file";
import { adviseOnFile, errorCode } from "../../shared/error-code";
import { MAX_PUT_ATTEMPTS, type SharedFiles } from "./shared-files";
import { readSmallFile } from "./small-file";

export function openSharedFolder(folder: string): SharedFiles {
    return {
        names: () => withFolderErrors(folder, () => listFolder(folder)),
        read: (name) => readSmallFile(join(folder, name)),
        put: (name, text) =>
            withFolderErrors(folder, async () => {
                await mkdir(folder, { recursive: true });
                await putFile(join(folder, name), text);
            }),
        remove: async (names) => {
            for (const name of names) await rm(join(folder, name), { force: true }).catch(() => undefined);
        },
    };
}

/** Writes a file, unless it already has this text. Anything else at the path is moved out of the way first. */
async function putFile(path: string, text: string): Promise<void> {
    for (let attempt = 1; attempt <= MAX_PUT_ATTEMPTS; attempt += 1) {
        if ((await readSmallFile(path)) === text) return;
        if (await writeNewFile(path, text, 0o644)) return;
        // The path is occupied, so move the occupant aside. `rm` then deletes a file, but leaves a directory intact.
        const tempPath = `${path}.${randomBytes(6).toString("hex")}.tmp`;
        await rename(path, tempPath).catch((error: unknown) => {
            if (errorCode(error) !== "ENOENT") throw error;
        });
        await rm(tempPath, { force: true }).catch(() => undefined);
    }
    throw new Error("another process keeps replacing the file");
}

async function listFolder(folder: string): Promise<readonly string[]> {
    return readdir(folder).catch((error: unknown) => {
        if (errorCode(error) === "ENOENT") return [];
        throw error;
    });
}

async function withFolderErrors<T>(folder: string, work: () => Promise<T>): Promise<T> {
    try {
        return await work();
    } catch (error) {
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: `The exchange folder ${folder} cannot be used (${errorCode(error)}).`,
            remedy: `${adviseOnFile(error)} Both \`pulumi up\` and the approvers need access to the folder.`,
            cause: error,
        });
    }
}
