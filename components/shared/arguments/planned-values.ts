/** Resolves a component's arguments part by part, so that one unknown or secret output does not hide the others. */
import * as pulumi from "@pulumi/pulumi";
import { UNKNOWN, type Planned } from "../../../provider/engine/resource";
import { mapValues } from "../../../provider/shared/group-by";
import { valueIfKnown } from "./plain-values";
import { isDeferred, isObject } from "./type-guards";

export interface PlannedValues<T> {
    /** The values, with `UNKNOWN` for each output that a preview does not know. */
    readonly all: Planned<T>;
    /** The same, with `UNKNOWN` for each secret too. */
    readonly nonSecret: Planned<T>;
    readonly hasSecrets: boolean;
}

export async function resolvePlanned<T>(input: T): Promise<PlannedValues<pulumi.Unwrap<T>>> {
    // The cast is safe: `resolve` keeps the input's shape, and replaces each output with its value or `UNKNOWN`.
    return (await resolve(input)) as PlannedValues<pulumi.Unwrap<T>>;
}

async function resolve(input: unknown): Promise<PlannedValues<unknown>> {
    if (pulumi.Output.isInstance<unknown>(input)) {
        const output: pulumi.OutputInstance<unknown> = input;
        // The wrapper tells an output whose value is undefined from one that is unknown.
        const wrapped = await valueIfKnown(output.apply((value) => ({ value })));
        const hasSecrets = await pulumi.isSecret(input);
        const all = wrapped === undefined ? UNKNOWN : wrapped.value;
        return { all, nonSecret: hasSecrets ? UNKNOWN : all, hasSecrets };
    }
    if (input instanceof Promise) return resolve(await input);
    if (typeof input !== "object" || input === null || pulumi.Resource.isInstance(input))
        return { all: input, nonSecret: input, hasSecrets: false };
    const parts = await Promise.all(
        Object.entries(input).map(async ([key, value]) => ({ key, resolved: await resolve(value) })),
    );
    const rebuild = (variant: "all" | "nonSecret"): unknown =>
        Array.isArray(input)
            ? parts.map(({ resolved }) => resolved[variant])
            : Object.fromEntries(parts.map(({ key, resolved }) => [key, resolved[variant]]));
    const hasSecrets = parts.some(({ resolved }) => resolved.hasSecrets);
    return { all: rebuild("all"), nonSecret: rebuild("nonSecret"), hasSecrets };
}

/** Returns a value as it is known while the constructor runs: with `UNKNOWN` for each output and promise. */
export function hideDeferred(value: unknown): unknown {
    if (isDeferred(value)) return UNKNOWN;
    if (Array.isArray(value)) return value.map(hideDeferred);
    if (!isObject(value) || pulumi.Resource.isInstance(value)) return value;
    return mapValues(value, hideDeferred);
}
