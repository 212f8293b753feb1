/** Converts properties to and from Pulumi's wire format, which wraps secrets, outputs and resources in envelopes. */
import { UNKNOWN_STRING } from "../../provider/engine/unknown-sentinels";
import { mapValues } from "../../provider/shared/group-by";

export type PropertyMap = Readonly<Record<string, unknown>>;

/**
 * An envelope is an object with this key. The key's value is one of the three constants below, and gives the envelope's
 * kind. Source: Pulumi's sdk/go/common/resource.
 */
const ENVELOPE_KEY = "4dabf18193072939515e22adb298388d";
const SECRET = "1b47061264138c4ac30d75fd1eb44270";
const OUTPUT = "d0e6a833031e9bbcd3f4e8bde6ca49a4";
const RESOURCE = "5cf8f73096256a8f31e491e813e4eb8e";

export interface UnwrappedProperties {
    readonly values: PropertyMap;
    /** The names of the properties that contained a secret. */
    readonly secrets: ReadonlySet<string>;
}

export function unwrapProperties(properties: PropertyMap): UnwrappedProperties {
    const secrets = new Set<string>();
    const values = mapValues(properties, (value, name) => unwrapValue(value, () => secrets.add(name)));
    return { values, secrets };
}

/**
 * Replaces each envelope with its content: a resource reference becomes its id, and a value that is not known yet
 * becomes `UNKNOWN_STRING`. Calls `onSecret` for each secret.
 */
function unwrapValue(value: unknown, onSecret: () => void): unknown {
    if (Array.isArray(value)) return value.map((item) => unwrapValue(item, onSecret));
    if (typeof value !== "object" || value === null) return value;
    const fields: PropertyMap = { ...value };
    switch (fields[ENVELOPE_KEY]) {
        case SECRET:
            onSecret();
            return unwrapValue(fields.value, onSecret);
        case OUTPUT:
            if (fields.secret === true) onSecret();
            return "value" in fields ? unwrapValue(fields.value, onSecret) : UNKNOWN_STRING;
        case RESOURCE:
            return fields.id === undefined || fields.id === "" ? UNKNOWN_STRING : fields.id;
        default:
            return mapValues(fields, (field) => unwrapValue(field, onSecret));
    }
}

export function containsOutput(value: unknown): boolean {
    if (typeof value !== "object" || value === null) return false;
    return Reflect.get(value, ENVELOPE_KEY) === OUTPUT || Object.values(value).some(containsOutput);
}

/** Wraps the properties named in `secrets` as secrets, which the engine encrypts, and omits undefined properties. */
export function wrapSecrets(values: PropertyMap, secrets: Iterable<string>): Record<string, never> {
    const secretNames = new Set(secrets);
    const definedValues = Object.fromEntries(
        Object.entries(values).filter(([, value]) => value !== undefined),
    );
    const wrap = (value: unknown, name: string) =>
        secretNames.has(name) ? { [ENVELOPE_KEY]: SECRET, value } : value;
    // Callers pass the result to protobuf's `Struct.fromJavaScript`, which accepts any JSON value. The cast only
    // satisfies that function's parameter type.
    return mapValues(definedValues, wrap) as Record<string, never>;
}
