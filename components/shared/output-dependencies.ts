/** Separates Pulumi outputs from their dependencies. */
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "./arguments/plain-values";
import { inspectOutput } from "../../provider/engine/classes/internals";

/** The value or input that an output or promise stands for, for a check that cannot wait for it. */
export const foreseenValues = new WeakMap<object, unknown>();

/**
 * Copies an output without its dependencies, and keeps it unknown or secret. To keep the order of creation, pass
 * the result of `findDependencies` to `dependsOn`.
 */
export function withoutDependencies<T>(output: pulumi.OutputInstance<T>): pulumi.Output<T> {
    const parts = [
        inspectOutput(output).isKnown,
        valueIfKnown(output),
        pulumi.isSecret(pulumi.output(output)),
    ] as const;
    const detached = Promise.all(parts).then(([isKnown, knownValue, isSecret]) => {
        const value = isKnown ? knownValue : pulumi.unknown;
        // Do not mark `undefined` as secret: Pulumi would send it as null.
        return isSecret && value !== undefined ? pulumi.secret(value) : value;
    });
    // The cast is safe: the promise resolves to the original value, or to the SDK's marker for an unknown value.
    const copy = pulumi.output(detached) as pulumi.Output<T>;
    foreseenValues.set(copy, output);
    return copy;
}

/** Returns the resources that the outputs inside a value depend on. */
export async function findDependencies(value: unknown): Promise<pulumi.Resource[]> {
    return [...(await inspectOutput(pulumi.output(value)).allResources())];
}
