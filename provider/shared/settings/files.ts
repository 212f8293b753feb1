/** Reads the files that settings point to, with errors that name the setting. */
import { isAbsolute, join } from "node:path";
import { InputRefused, type Limit } from "../input/limits";
import { adviseOnFile, getSystemCode } from "../error-code";
import { rejectSetting } from "./reject";
import type { FileSources, NamedSetting } from "./sources";

/** Reads the file whose path is the setting's value. `~/` is the user's home directory. */
export function readSettingFile(setting: NamedSetting, sources: FileSources, limit?: Limit): string {
    const path = resolveSettingPath(setting, sources.home);
    try {
        return sources.readFile(path, limit);
    } catch (error) {
        const reason = isMissing(error) ? "does not exist" : describeFailure(error);
        const remedy = isMissing(error) ? `Correct ${setting.name}.` : adviseOnFile(error);
        return rejectSetting(setting.name, `The file ${path}, set in ${setting.name}, ${reason}.`, remedy);
    }
}

/** Reads a file at a default location. Returns undefined if it does not exist. */
export function readOptionalFile(path: string, sources: FileSources, limit?: Limit): string | undefined {
    try {
        return sources.readFile(path, limit);
    } catch (error) {
        if (isMissing(error)) return undefined;
        return rejectSetting(path, `The file ${path} ${describeFailure(error)}.`, adviseOnFile(error));
    }
}

/** Returns the setting's absolute path. Rejects a value that looks like a file's content (PEM or base64) instead. */
export function resolveSettingPath(setting: NamedSetting, home: string): string {
    // "LS0tLS1CRUdJTi" is the start of a PEM header in base64.
    if (/[\n\r\0]|-----BEGIN|LS0tLS1CRUdJTi|^[A-Za-z0-9+/=]{200,}$/.test(setting.value)) {
        rejectSetting(
            setting.name,
            `${setting.name} holds the content of a file instead of its path.`,
            `Save the content to a file that only you can read, and set ${setting.name} to its path.`,
        );
    }
    const path = /^~(?=$|[/\\])/.test(setting.value) ? join(home, setting.value.slice(1)) : setting.value;
    return isAbsolute(path) ? path : join(process.cwd(), path);
}

function isMissing(error: unknown): boolean {
    return getSystemCode(error) === "ENOENT" || getSystemCode(error) === "ENOTDIR";
}

/**
 * Describes why a file could not be read. For a system error, quotes only the code, because the message could contain
 * anything.
 */
function describeFailure(error: unknown): string {
    if (error instanceof InputRefused) return error.reason;
    const code = getSystemCode(error);
    return code === undefined ? "cannot be read" : `cannot be read (${code})`;
}
