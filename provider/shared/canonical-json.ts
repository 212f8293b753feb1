/** Serialises JSON so that equal values produce identical text. */
import { createHash } from "node:crypto";

/**
 * Returns JSON with sorted keys, no white space and no undefined properties. The format is that of RFC 8785, so other
 * tools can compute the same digests. Returns an empty string for undefined.
 */
export function canonicalJson(value: unknown): string {
    const text = JSON.stringify(value) as string | undefined;
    // Only an object has keys to sort.
    return text?.includes("{") ? serialize(JSON.parse(text)) : (text ?? "");
}

/** Returns the SHA-256 of the canonical JSON, in hex. */
export function digestValue(value: unknown): string {
    return createHash("sha256").update(canonicalJson(value)).digest("hex");
}

function serialize(value: unknown): string {
    if (typeof value !== "object" || value === null) return JSON.stringify(value);
    if (Array.isArray(value)) return `[${value.map(serialize).join(",")}]`;
    // Sort the entries instead of building a sorted object, which would put integer keys such as "10" first.
    const parts = Object.entries(value)
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([key, part]) => `${JSON.stringify(key)}:${serialize(part)}`);
    return `{${parts.join(",")}}`;
}
