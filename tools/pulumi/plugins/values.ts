/** Handles values in Pulumi's plugin protocol: plain values, wrapped secrets, archives and unknowns. */

/** The property that marks a special object in Pulumi's wire format. Its value says which kind the object is. */
const SIGNATURE_KEY = "4dabf18193072939515e22adb298388d";
export const SECRET_SIGNATURE = "1b47061264138c4ac30d75fd1eb44270";
const ARCHIVE_SIGNATURE = "0def7320c3a5731c473e5ecbe6d01bc7";
/** The placeholder for a string that is not known during a preview. */
export const UNKNOWN = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** The engine's placeholders for an unknown string, boolean, number, list, object, asset and archive. */
const UNKNOWN_PLACEHOLDERS: readonly unknown[] = [
    UNKNOWN,
    "1c4a061d-8072-4f0a-a4cb-0ff528b18fe7",
    "3eeb2bf0-c639-47a8-9e75-3b44932eb421",
    "6a19a0b0-7e62-4c92-b797-7f8e31da9cc2",
    "dd056dcd-154b-4c76-9bd3-c8f88648b5ff",
    "030794c1-ac77-496b-92df-f27374a8bd58",
    "e48ece36-62e2-4504-bad9-02848725956a",
];

export function isUnknown(value: unknown): boolean {
    return UNKNOWN_PLACEHOLDERS.includes(value);
}

export type Properties = Readonly<Record<string, unknown>>;

export function asProperties(value: unknown): Properties {
    return isRecord(value) ? value : {};
}

/** Replaces every wrapped secret with its plain value, at any depth. */
export function unwrapSecrets(value: unknown): unknown {
    if (Array.isArray(value)) return value.map(unwrapSecrets);
    if (!isRecord(value)) return value;
    if (isSecret(value)) return unwrapSecrets(value.value);
    return mapValues(value, unwrapSecrets);
}

export function isSecret(value: unknown): value is Properties {
    return isRecord(value) && value[SIGNATURE_KEY] === SECRET_SIGNATURE;
}

export function isArchive(value: unknown): value is Properties {
    return isRecord(value) && value[SIGNATURE_KEY] === ARCHIVE_SIGNATURE;
}

/** Wraps a value as a secret, so that the engine encrypts it. */
export function wrapSecret(value: unknown): Properties {
    return { [SIGNATURE_KEY]: SECRET_SIGNATURE, value };
}

/** Compares two values deeply, ignoring secret wrappers and key order. An unknown value equals nothing. */
export function isSameValue(left: unknown, right: unknown): boolean {
    if (typeof left === "string" && typeof right === "string")
        return left === right && !left.includes(UNKNOWN);
    const [leftJson, rightJson] = [left, right].map((value) =>
        JSON.stringify([sortKeys(unwrapSecrets(value))]),
    );
    return leftJson === rightJson && leftJson?.includes(UNKNOWN) !== true;
}

function sortKeys(value: unknown): unknown {
    if (Array.isArray(value)) return value.map(sortKeys);
    if (!isRecord(value)) return value;
    const keys = Object.keys(value).sort();
    return Object.fromEntries(keys.map((key) => [key, sortKeys(value[key])]));
}

function isRecord(value: unknown): value is Record<string, unknown> {
    return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function mapValues<From, To>(
    record: Readonly<Record<string, From>>,
    transform: (value: From, key: string) => To,
): Record<string, To> {
    return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, transform(value, key)]));
}
