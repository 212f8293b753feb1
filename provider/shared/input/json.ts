/** Parses JSON that users wrote. jsonc-parser finds the faults, because `JSON.parse` quotes the text in its errors. */
import { printParseErrorCode, visit, type JSONPath } from "jsonc-parser";
import { tryParseJson, withoutByteOrderMark } from "../json";
import { duplicateKeyError, InputRefused, MAX_DEPTH, tooDeepError } from "./limits";
import { notUtf8Error } from "./encoding";

export interface JsonOptions {
    /** Omits keys from errors, for files in which even a key could be a misplaced secret. */
    readonly hideKeys?: boolean;
    /** The advice to show if the text is empty or does not begin like JSON. */
    readonly remedy?: string;
    /** Returns whether the key at this path may appear twice in its object. By default, no key may. */
    readonly mayRepeat?: (path: JSONPath) => boolean;
}

const REMEDIES: Readonly<Record<string, string>> = {
    InvalidCommentToken: "Remove the comment: JSON has none.",
    InvalidEscapeCharacter: "Write each backslash twice: \\\\.",
};

/**
 * `subject` names the input in errors, such as "The file a.json".
 * @throws InputRefused for a syntax error, a duplicate key, or too deep nesting
 */
export function parseJson(content: string, subject: string, options: JsonOptions = {}): unknown {
    const text = withoutByteOrderMark(content);
    const start = text.search(/[^ \t\r\n]/);
    if (start === -1) throw new InputRefused(subject, "is empty", options.remedy);
    // jsonc-parser is several times slower, so it only reads a text that may have a fault.
    const value = tryParseJson(text);
    if (value !== undefined && countKeys(value) === (text.match(KEY_END)?.length ?? 0)) return value;
    // The keys of each object or array that is still open.
    const open: Set<string>[] = [];
    const enter = (): void => {
        if (open.push(new Set()) > MAX_DEPTH) throw tooDeepError(subject);
    };
    const leave = (): void => void open.pop();
    let separator = { offset: 0, line: 0, column: 0 };
    const syntaxError = ({ line, column }: Omit<typeof separator, "offset">, remedy: string): InputRefused =>
        new InputRefused(
            subject,
            `is not valid JSON: syntax error at line ${line + 1}, column ${column + 1}`,
            remedy,
        );
    visit(
        text,
        {
            onObjectBegin: enter,
            onArrayBegin: enter,
            onObjectEnd: leave,
            onArrayEnd: leave,
            onObjectProperty: (key, _offset, _length, line, _column, getPath) => {
                if (open.at(-1)?.has(key) === true && options.mayRepeat?.([...getPath(), key]) !== true)
                    throw duplicateKeyError(subject, options.hideKeys ? undefined : key, line + 1);
                open.at(-1)?.add(key);
            },
            onSeparator: (_character, offset, _length, line, column) =>
                (separator = { offset, line, column }),
            onError: (code, offset, _length, line, column) => {
                const fault = printParseErrorCode(code);
                if (offset === start && fault !== "InvalidCommentToken")
                    throw new InputRefused(subject, "is not JSON", options.remedy);
                if (
                    /[}\]]/.test(text.charAt(offset)) &&
                    text.slice(separator.offset, offset).trimEnd() === ","
                )
                    throw syntaxError(separator, "Remove the comma after the last item.");
                throw syntaxError({ line, column }, REMEDIES[fault] ?? `Correct it there (${fault}).`);
            },
        },
        { disallowComments: true },
    );
    return value;
}

/** A quote before a colon, unless it is escaped. It matches each key, and also a string that begins with a colon. */
const KEY_END = /"(?=\s*:)(?<=(?<!\\)(?:\\\\)*")/g;

/** Counts a repeated key once. Returns NaN for a value that is nested too deeply. */
function countKeys(value: unknown, depth = 1): number {
    if (typeof value !== "object" || value === null) return 0;
    if (depth > MAX_DEPTH) return NaN;
    const parts: unknown[] = Object.values(value);
    const own = Array.isArray(value) ? 0 : parts.length;
    return parts.reduce<number>((sum, part) => sum + countKeys(part, depth + 1), own);
}

/** Checks JSON that a program has read with `readFileSync`, and that a service will parse. */
export function findJsonProblem(text: string, subject: string): string | undefined {
    // Read as UTF-8, UTF-16 has zeros, and Latin-1 has replacement characters.
    if (/[\0\uFFFD]/.test(text)) return notUtf8Error(subject).message;
    try {
        parseJson(text, subject, { mayRepeat: () => true });
        return undefined;
    } catch (error) {
        if (error instanceof InputRefused) return error.message;
        throw error;
    }
}
