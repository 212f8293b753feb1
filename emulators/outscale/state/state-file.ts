/** Reads and writes an emulated OUTSCALE account's state file, which holds secret keys and so has mode 0600. */
import { randomBytes } from "node:crypto";
import { closeSync, existsSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { readFileText } from "../../../provider/shared/input/file-text";
import { parseJson } from "../../../provider/shared/input/json";
import { LIMITS } from "../../../provider/shared/input/limits";
import { accountStateSchema, type AccountState } from "./state";

/** Returns the stored state, or undefined if the file does not exist. Throws if the file is invalid. */
export function readStateFile(path: string): AccountState | undefined {
    if (!existsSync(path)) return undefined;
    // `hideKeys` keeps the names of JSON properties out of error messages.
    const json = parseJson(readFileText(path, LIMITS.settings), `The file ${path}`, { hideKeys: true });
    try {
        return accountStateSchema.parse(json);
    } catch {
        // Omit the cause, which could quote secret keys from the file.
        throw new Error(`The file ${path} is not an OUTSCALE emulator state file. Remove it to start over.`);
    }
}

export function writeStateFile(path: string, state: AccountState): void {
    replaceFile(path, JSON.stringify(state));
}

/** Replaces the file atomically, so that a crash leaves either the old text or the new one. */
export function replaceFile(path: string, text: string): void {
    const temporaryPath = `${path}.${randomBytes(6).toString("hex")}.tmp`;
    const fd = openSync(temporaryPath, "wx", 0o600);
    try {
        try {
            writeFileSync(fd, text);
            fsyncSync(fd);
        } finally {
            closeSync(fd);
        }
        renameSync(temporaryPath, path);
    } catch (error) {
        rmSync(temporaryPath, { force: true });
        throw error;
    }
}
