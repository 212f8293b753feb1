/** Reads files named by command-line flags. Errors name the flag, and never quote the file's content. */
import { stat } from "node:fs/promises";
import { PortcullisError } from "../../provider/shared/errors";
import { readFileTextAsync, readStandardInput } from "../../provider/shared/input/file-text";
import { InputRefused, LIMITS, type Limit } from "../../provider/shared/input/limits";
import { adviseOnFile, errorCode } from "../../provider/shared/error-code";

/** Standard input and pipes can be read only once, but a command may need their text again. */
const streamCache = new Map<string, { readonly flag: string; readonly text: Promise<string> }>();

/** Reads a file, a pipe or `-` (standard input). @throws PortcullisError if it is unreadable or too large */
export async function readText(path: string, flag: string, limit: Limit = LIMITS.settings): Promise<string> {
    try {
        const isStream = path === "-" || (await stat(path)).isFIFO();
        return await (isStream ? readStream(path, flag, limit) : readFileTextAsync(path, limit));
    } catch (error) {
        const subject = describeFile(path, flag);
        if (error instanceof InputRefused)
            throw invalidFlagError(flag, `${subject} ${error.reason}.`, error.remedy);
        const code = errorCode(error);
        if (code === "ENOENT")
            throw invalidFlagError(flag, `${subject} does not exist.`, "Correct the path.");
        throw invalidFlagError(flag, `${subject} cannot be read (${code}).`, adviseOnFile(error));
    }
}

/** Returns the start of an error message about a file, such as "The file a.pem, named by --key,". */
export function describeFile(path: string, flag: string): string {
    return `${path === "-" ? "Standard input" : `The file ${path}`}, named by ${flag},`;
}

function readStream(path: string, flag: string, limit: Limit): Promise<string> {
    const cached = streamCache.get(path) ?? {
        flag,
        text: path === "-" ? readStandardInput(limit) : readFileTextAsync(path, limit),
    };
    streamCache.set(path, cached);
    if (cached.flag === flag) return cached.text;
    throw new InputRefused(
        path,
        `was already read for ${cached.flag}`,
        "Use a file for one of the two flags.",
    );
}

/** Creates the error for a flag whose value is not acceptable. */
export function invalidFlagError(flag: string, problem: string, remedy: string): PortcullisError {
    return new PortcullisError({ code: "InvalidInput", property: flag, problem, remedy });
}
