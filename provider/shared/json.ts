/** Parses JSON where the reason for a failure does not matter. For errors that users can act on, see input/json.ts. */

/** Returns undefined for invalid JSON. The parse error is dropped: it quotes the text, which may be secret. */
export function tryParseJson(text: string): unknown {
    try {
        return JSON.parse(withoutByteOrderMark(text));
    } catch {
        return undefined;
    }
}

/** `readFileSync` keeps a file's mark. There can be two: PowerShell adds its own to a piped file that has one. */
export function withoutByteOrderMark(text: string): string {
    return text.replace(/^\uFEFF+/, "");
}
