/** Replaces the values of secret arguments with `[secret]` in tables, refusals and errors. */
import { isDeepStrictEqual } from "node:util";
import { getNetworkAddress, isRange } from "../ranges";
import { listSecretForms } from "./redaction";

/** Longer values are keys and documents, which no message quotes. */
const MAX_LENGTH = 1_000;
/** A table's first column with its padding, which keeps its width. */
const FIRST_COLUMN = /^.*?\S {2,}/gm;

/** Masks whole words only: replacing the start of a longer, public word would show what the secret is. */
export function maskArguments(text: string, secrets: Iterable<string>): string {
    const patterns = [...secrets]
        .map((secret) => secret.trim())
        .filter((secret) => secret !== "" && secret.length <= MAX_LENGTH)
        .flatMap((secret) => listPatterns(secret, text))
        .sort((a, b) => b.length - a.length);
    if (patterns.length === 0) return text;
    // The mask matches itself, so that a text can be masked twice.
    const pattern = new RegExp([...patterns, "\\[secret\\]"].join("|"), "g");
    const mask = (part: string): string => part.replace(pattern, "[secret]");
    return mask(text.replace(FIRST_COLUMN, (cell) => `${mask(cell.trimEnd()).padEnd(cell.length - 1)} `));
}

/** Masks every string in a value, at any depth. */
export function maskStrings(value: unknown, secrets: Iterable<string>): unknown {
    if (typeof value === "string") return maskArguments(value, secrets);
    if (Array.isArray(value)) return value.map((item) => maskStrings(item, secrets));
    if (!isPlainObject(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, maskStrings(item, secrets)]));
}

export function listStrings(value: unknown): readonly string[] {
    if (typeof value === "string") return [value];
    return typeof value === "object" && value !== null ? Object.values(value).flatMap(listStrings) : [];
}

/** Masks an error in place, so that it keeps its class. */
export function maskError(error: unknown, secrets: Iterable<string>): unknown {
    if (!(error instanceof Error)) return error;
    for (const key of ["stack", "message", "problem", "remedy", "reasons", "failures"]) {
        const original: unknown = Reflect.get(error, key);
        const masked = maskStrings(original, secrets);
        // A PortcullisError ignores assignments to its message, and must go on doing so.
        if (!isDeepStrictEqual(masked, original))
            Object.defineProperty(error, key, {
                get: () => masked,
                set: () => undefined,
                configurable: true,
            });
    }
    maskError(error.cause, secrets);
    return error;
}

export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
    return typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

/** Messages also write a range as its network, or with another prefix length, and a URL as its host. */
function listPatterns(secret: string, text: string): readonly string[] {
    // With hundreds of secrets, parsing each as a range and compiling all patterns would be slow.
    const mayOccur = (form: string): boolean => text.includes(form.replace(/\s[^]*/, ""));
    const hosts = /^https?:\/\//i.test(secret) && URL.canParse(secret) ? [new URL(secret).hostname] : [];
    if (!/^[\da-f:./]+$/i.test(secret) || !isRange(secret))
        return [...listSecretForms(secret), ...hosts].filter(mayOccur).map(toPattern);
    const [address = secret, prefix = secret.includes(":") ? "128" : "32"] = secret.split("/");
    return [address, getNetworkAddress(`${address}/${prefix}`)]
        .filter(mayOccur)
        .map((form) => `${toPattern(form)}(?:/\\d+)?`);
}

/** Any white space matches a space, because a message may be wrapped there. */
function toPattern(text: string): string {
    const escaped = text.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&").replaceAll(/\s+/g, "\\s+");
    return `${/^\w/.test(text) ? "(?<!\\w)" : ""}${escaped}${/\w$/.test(text) ? "(?!\\w)" : ""}`;
}
