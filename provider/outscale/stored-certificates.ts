/**
 * Stores each certificate only once in a resource's state: `pack` replaces PEMs with fingerprints and adds a lookup
 * table, and `unpack` reverses that. This keeps states small, and a preview shows a changed certificate in one line.
 */
import { tryOrUndefined } from "../shared/errors";
import { hasUnknown } from "../engine/inputs";
import { UNKNOWN, type StorageCodec } from "../engine/resource";
import { fingerprintSha1 } from "../pki/x509/pem";
import { mapValues } from "../shared/group-by";

type Properties = Readonly<Record<string, unknown>>;

/** The property that maps fingerprints to PEMs. No resource has an input of this name. */
const TABLE_KEY = "certificates";
const PEM_KEY = "certificatePem";
const PEM_LIST_KEY = "authorityPems";
/**
 * The list inputs whose certificates are packed: the protected identities and the access rules. In other inputs, each
 * certificate is stored with its private key and is left as a PEM.
 */
const PACKED_LISTS = ["protect", "rules"];

/**
 * Returns undefined if the text is not a valid certificate. That can happen, because `pack` also runs on inputs that
 * failed validation.
 */
function tryFingerprint(value: string): string | undefined {
    if (!value.startsWith("-----BEGIN CERTIFICATE-----")) return undefined;
    return tryOrUndefined(() => fingerprintSha1(value));
}

/**
 * PEMs by fingerprint. In a preview, `pack` may have to mark the lookup table as unknown. It then saves the PEMs here,
 * so that `unpack` can still find them.
 */
const previewPems = new Map<unknown, unknown>();

export const storedCertificates: StorageCodec = { pack, unpack };

function pack(properties: Properties): Properties {
    const table: Record<string, unknown> = {};
    const replaceWithFingerprint = (value: unknown): unknown => {
        const fingerprint = typeof value === "string" ? tryFingerprint(value) : undefined;
        if (fingerprint !== undefined) table[fingerprint] = value;
        return fingerprint ?? value;
    };
    const result = mapCertificates(properties, replaceWithFingerprint);
    if (PACKED_LISTS.some((key) => hasUnknown(properties[key]))) {
        // Some certificates are not known yet, so the deployment may add entries to the table. `pulumi up --plan`
        // allows that only if the preview marked the whole table as unknown.
        for (const [fingerprint, pem] of Object.entries(table)) previewPems.set(fingerprint, pem);
        return { ...result, [TABLE_KEY]: UNKNOWN };
    }
    return Object.keys(table).length === 0 ? properties : { ...result, [TABLE_KEY]: table };
}

function unpack(properties: Properties): Properties {
    const { [TABLE_KEY]: table, ...rest } = properties;
    if (table === UNKNOWN) return mapCertificates(rest, (value) => previewPems.get(value) ?? value);
    if (typeof table !== "object" || table === null) return properties;
    const pems = new Map<unknown, unknown>(Object.entries(table));
    return mapCertificates(rest, (value) => pems.get(value) ?? value);
}

/** Applies `convert` to every certificate in the entries of the packed lists. */
function mapCertificates(properties: Properties, convert: (value: unknown) => unknown): Properties {
    const convertEntry = (entry: unknown): unknown => {
        if (typeof entry !== "object" || entry === null || Array.isArray(entry)) return entry;
        return mapValues({ ...entry }, (value: unknown, key) => {
            if (key === PEM_KEY) return convert(value);
            return key === PEM_LIST_KEY && Array.isArray(value) ? value.map(convert) : value;
        });
    };
    return mapValues(properties, (value, key) =>
        PACKED_LISTS.includes(key) && Array.isArray(value) ? value.map(convertEntry) : value,
    );
}
