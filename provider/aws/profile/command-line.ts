/**
 * Formats a `credential_process` command line that all AWS tools parse the same way. botocore splits the line itself,
 * while the JavaScript and Go SDKs pass it to a shell.
 */

/** Words that every tool reads literally without quotes. */
const SAFE_UNQUOTED = /^[A-Za-z0-9_@%+=:,./-]+$/;
/**
 * Words that every tool reads literally in double quotes. This excludes characters that a shell interprets inside
 * quotes, and those that start a comment in the config file.
 */
const SAFE_QUOTED = /^[\p{L}\p{M}\p{N} _@%+=:,./~&?*()'-]+$/u;
/**
 * Matches a backslash that would act as an escape. A backslash at the end of a word escapes the closing quote. Except
 * on Windows, a backslash also escapes a following backslash.
 */
const ESCAPING_BACKSLASH = { posix: /\\(?:\\|$)/, windows: /\\$/ };
/** Windows paths and `DOMAIN\user` names that need no quotes. The Go SDK garbles quotes on Windows. */
export const SAFE_UNQUOTED_ON_WINDOWS = /^[\w@+:./~\\-]+$/;
/** A percent sign that is not part of a URL escape. The Windows shell could read it as a `%VARIABLE%`. */
const BARE_PERCENT = /%(?![0-9A-Fa-f]{2})/;

/** A script for `sh -c`. It runs its other arguments with the folders in its first argument at the start of PATH. */
export const PREFER_FOLDERS = 'PATH=$0:$PATH exec "$@"';

/** Returns why a word cannot be used in the command line, or undefined if it can. */
export function findWordProblem(word: string, platform = process.platform): string | undefined {
    if (word === PREFER_FOLDERS) return undefined;
    if (ESCAPING_BACKSLASH[platform === "win32" ? "windows" : "posix"].test(word)) {
        return "Some tools would misread this value. Use single backslashes, and none at the end.";
    }
    if (platform === "win32" && word.includes("\\") && /\P{ASCII}/u.test(word)) {
        return "On Windows, the AWS CLI reads its config file in the system's code page. Use only ASCII: `dir /x` shows a folder's short name.";
    }
    // The remaining backslashes are harmless, so test them as if they were slashes.
    if (SAFE_QUOTED.test(word.replaceAll("\\", "/")) && !BARE_PERCENT.test(word)) return undefined;
    return "Some tools would misread this value, or run it as a command. Use only letters, digits, spaces and _ @ + = : , . / ~ & ? * ( ) ' - \\ and percent-encode anything else in a URL.";
}

/**
 * Joins words that have passed `findWordProblem`. The last word must not need quotes: if the whole line starts and ends
 * with a quote, the Go SDK strips those two quotes.
 */
export function formatCommandLine(words: readonly string[], platform = process.platform): string {
    const quote = (word: string) => (word === PREFER_FOLDERS ? `'${word}'` : `"${word}"`);
    return words.map((word, index) => (isSafeUnquoted(word, index, platform) ? word : quote(word))).join(" ");
}

/** Returns a warning if some tools will misread the command line. It continues a sentence about the profile. */
export function findQuotingProblem(line: string, platform = process.platform): string | undefined {
    if (platform !== "win32" || !line.includes('"')) return undefined;
    return "needs quotes, which Pulumi and Terraform misread on Windows. If you use those tools, choose paths and values without spaces or &.";
}

/** Checks whether a word needs no quotes. A shell would read an unquoted first word with `=` as an assignment. */
function isSafeUnquoted(word: string, index: number, platform: NodeJS.Platform): boolean {
    if (platform === "win32" && word.includes("\\")) return SAFE_UNQUOTED_ON_WINDOWS.test(word);
    return SAFE_UNQUOTED.test(word) && !(index === 0 && word.includes("="));
}
