/** Examines the outputs and promises inside a resource's inputs. */
import * as pulumi from "@pulumi/pulumi";
import { memoizeWeak } from "../../shared/memo";
import { isPlainObject } from "../../shared/text/mask-arguments";
import { HINTS_INPUT } from "../engine-names";
import { NO_VALUE_MARKER } from "../resource";

// Each function of an output is cached: Pulumi allocates dozens of promises for a derived output, and one output, such
// as a CA's certificate, can occur thousands of times in a program's inputs.

/** An input that fails counts as secret, and reports its own error. */
const isSecret = memoizeWeak((output: object) => pulumi.isSecret(pulumi.output(output)).catch(() => true));

const markIfMissing = memoizeWeak((output: object) =>
    pulumi.all([output]).apply(([result]: readonly unknown[]) => result ?? NO_VALUE_MARKER),
);

/** Lists what is below a value's arrays and plain objects, and may be or contain an output. */
function listNestedObjects(value: unknown, seen = new Set<unknown>()): readonly object[] {
    if (typeof value !== "object" || value === null || seen.has(value)) return [];
    seen.add(value);
    if (pulumi.Output.isInstance(value) || !(Array.isArray(value) || isPlainObject(value))) return [value];
    return Object.values(value).flatMap((part) => listNestedObjects(part, seen));
}

/** Resolves to the names of the inputs that contain a secret. */
export async function listSecretInputs(args: Readonly<Record<string, unknown>>): Promise<string[]> {
    const names = Object.keys(args).filter((name) => name !== HINTS_INPUT);
    const flags = await Promise.all(
        names.map((name) => Promise.all(listNestedObjects(args[name]).map(isSecret))),
    );
    return names.filter((_name, index) => flags[index]?.includes(true));
}

/** Makes each output and promise without a value resolve to a marker, which the provider's check refuses. */
export function markMissingOutputs(value: unknown): unknown {
    if (pulumi.Output.isInstance(value) || value instanceof Promise) return markIfMissing(value);
    if (Array.isArray(value)) return value.map(markMissingOutputs);
    if (!isPlainObject(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, markMissingOutputs(part)]));
}
