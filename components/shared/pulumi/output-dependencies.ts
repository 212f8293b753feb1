/** Separates Pulumi outputs from their dependencies. */
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../arguments/plain-values";
import { isDeferred } from "../arguments/type-guards";
import { inspectOutput } from "../../../provider/engine/classes/internals";

/** The value or input that an output or promise stands for, for a check that cannot wait for it. */
export const foreseenValues = new WeakMap<object, unknown>();

/** Each child as its component has declared it. */
export const declaredInputs = new WeakMap<pulumi.Resource, pulumi.ResourceTransformationArgs>();

/**
 * Returns what an input will resolve to, if it only delays a value or repeats a child's input.
 * @param readOutput stands in for any other output of a child. Default: nothing does.
 */
export function foresee(
    input: unknown,
    readOutput?: (child: pulumi.ResourceTransformationArgs, output: string) => unknown,
): unknown {
    if (!isDeferred(input)) return input;
    if (foreseenValues.has(input)) return foresee(foreseenValues.get(input), readOutput);
    const [source] = pulumi.Output.isInstance(input) ? inspectOutput(input).resources() : [];
    const child = source && declaredInputs.get(source);
    const output = child && Object.entries(child.resource).find(([, value]) => value === input)?.[0];
    if (child === undefined || output === undefined) return input;
    const given: unknown = child.props[output] ?? readOutput?.(child, output);
    return given === undefined ? input : foresee(given, readOutput);
}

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
