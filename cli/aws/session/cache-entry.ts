/** Serializes and parses the file in which an AWS session is cached. */
import { tryParseJson } from "../../../provider/shared/json";
import type { Encrypted } from "./cipher";
import type { Credentials } from "./credentials";

/** A cache file's contents. `place` says how the credentials are stored; "here" is plaintext in the file. */
export type CacheEntry =
    | { readonly place: "here"; readonly credentials: Credentials }
    | ({ readonly place: "encrypted"; readonly version: 1; readonly expiration: Date } & Encrypted)
    /** Earlier Portcullis versions stored the credentials in the system's keyring instead of the file. */
    | { readonly place: "keyring"; readonly expiration: Date };

/** `requestKey` identifies the request for credentials that the session answers. It is stored as `for`. */
export function serializeCacheEntry(requestKey: string, entry: CacheEntry): string {
    const { expiration, ...otherFields } = entry.place === "here" ? entry.credentials : entry;
    return JSON.stringify({ for: requestKey, expiration: expiration.toISOString(), ...otherFields });
}

/** Returns undefined if the text is damaged or belongs to another request. */
export function parseCacheEntry(requestKey: string, text: string): CacheEntry | undefined {
    const json = tryParseJson(text);
    if (typeof json !== "object" || json === null) return undefined;
    const fields = json as Readonly<Record<string, unknown>>;
    if (fields.for !== requestKey || typeof fields.expiration !== "string") return undefined;
    const expiration = new Date(fields.expiration);
    if (Number.isNaN(expiration.getTime())) return undefined;
    const { place, version, key: encryptionKeyId, data, accessKeyId, secretAccessKey, sessionToken } = fields;
    if (place === "keyring") return { place, expiration };
    if (place === "encrypted") {
        if (version !== 1 || !hasText(encryptionKeyId) || !hasText(data)) return undefined;
        return { place, version, expiration, key: encryptionKeyId, data };
    }
    if (!hasText(accessKeyId) || !hasText(secretAccessKey) || !hasText(sessionToken)) return undefined;
    const credentials = { accessKeyId, secretAccessKey, sessionToken, expiration };
    return {
        place: "here",
        credentials: hasText(fields.arn) ? { ...credentials, arn: fields.arn } : credentials,
    };
}

function hasText(value: unknown): value is string {
    return typeof value === "string" && value !== "";
}
