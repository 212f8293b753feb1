/**
 * Writes the output of `portcullis approve` and `propose` to new, world-readable files, and never overwrites a file.
 */
import { existsSync } from "node:fs";
import { writeNewFile } from "../../../provider/shared/files/new-file";
import { adviseOnFile, errorCode } from "../../../provider/shared/error-code";
import { invalidFlagError } from "../../shared/files";

/** Throws `InvalidInput` for --out if the file exists. Call it before prompting the user. */
export function refuseExistingOutput(path: string | undefined): void {
    if (path !== undefined && existsSync(path)) throw fileExistsError(path);
}

/** @throws PortcullisError `InvalidInput` for --out if the file exists or cannot be written */
export async function writeOutputFile(path: string, text: string): Promise<void> {
    const written = await writeNewFile(path, text, 0o644).catch((error: unknown) => {
        const problem = `The file ${path} cannot be written (${errorCode(error)}).`;
        throw invalidFlagError("--out", problem, adviseOnFile(error));
    });
    if (!written) throw fileExistsError(path);
}

function fileExistsError(path: string): Error {
    return invalidFlagError(
        "--out",
        `The file ${path} already exists, and is not overwritten; nothing was signed.`,
        "Choose another file, or remove this one if it is no longer needed. If it is a manifest, remove its approvals too.",
    );
}
