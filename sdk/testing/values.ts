/** Converts between plain values and the form in which Pulumi's SDK passes secrets and unknown values. */
import * as pulumi from "@pulumi/pulumi";
import { mapValues } from "../../provider/shared/group-by";

export type Properties = Readonly<Record<string, unknown>>;

/** Returns the properties with all secrets in plaintext. Resources and assets stay as they are. */
export function revealSecrets(properties: Properties): Record<string, unknown> {
    return mapValues(properties, reveal);
}

function reveal(value: unknown): unknown {
    const plain: unknown = pulumi.runtime.unwrapRpcSecret(value);
    if (Array.isArray(plain)) return plain.map(reveal);
    return isPlainObject(plain) ? revealSecrets(plain) : plain;
}

/** Marks the outputs that are secret inputs or are listed in `names`, as Pulumi's engine does. */
export function markSecrets(outputs: Properties, inputs: Properties, names: readonly string[]): Properties {
    const { isRpcSecret, specialSigKey, specialSecretSig } = pulumi.runtime;
    return mapValues(outputs, (value, name) => {
        const isSecret = names.includes(name) || isRpcSecret(inputs[name]);
        const needsMark = isSecret && value !== undefined && !isRpcSecret(value);
        return needsMark ? { [specialSigKey]: specialSecretSig, value } : value;
    });
}

/** Replaces each `pulumi.unknown` with the sentinel that providers get. */
export function encodeUnknowns(properties: Properties): Properties {
    return mapLeaves(properties, (leaf) => (pulumi.isUnknown(leaf) ? pulumi.runtime.unknownValue : leaf));
}

/** Replaces each sentinel with `pulumi.unknown`. */
export function decodeUnknowns(properties: Properties): Properties {
    return mapLeaves(properties, (leaf) => (leaf === pulumi.runtime.unknownValue ? pulumi.unknown : leaf));
}

/** Returns the properties as the engine gets them. The SDK awaits every single value, so plain data bypasses it. */
export async function serializeValues(properties: Properties): Promise<Properties> {
    return isJson(properties)
        ? properties
        : await pulumi.runtime.serializeProperties("properties", properties);
}

function isJson(value: unknown): boolean {
    if (Array.isArray(value)) return value.every(isJson);
    if (isPlainObject(value)) return Object.values(value).every(isJson);
    return value === null || ["string", "number", "boolean"].includes(typeof value);
}

function mapLeaves(properties: Properties, convert: (leaf: unknown) => unknown): Properties {
    const visit = (value: unknown): unknown => {
        if (Array.isArray(value)) return value.map(visit);
        return isPlainObject(value) ? mapValues(value, visit) : convert(value);
    };
    return mapValues(properties, visit);
}

/** Returns the value if it is a plain object, and an empty object otherwise. */
export function asProperties(value: unknown): Properties {
    return isPlainObject(value) ? value : {};
}

export function asText(value: unknown): string | undefined {
    return typeof value === "string" ? value : undefined;
}

export function asList(value: unknown): readonly unknown[] {
    return Array.isArray(value) ? value : [];
}

/** Does not compare with `Object.prototype`, of which jest's sandbox has its own. */
function isPlainObject(value: unknown): value is Properties {
    if (typeof value !== "object" || value === null) return false;
    const prototype: unknown = Object.getPrototypeOf(value);
    return prototype === null || Object.getPrototypeOf(prototype) === null;
}
