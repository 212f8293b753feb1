/** Detects plain arguments (those without Pulumi outputs or promises), which a component can validate immediately. */
import * as pulumi from "@pulumi/pulumi";
import { isDeferred } from "./type-guards";
import { inspectOutput } from "../../../provider/engine/classes/internals";

/** Returns whether a value contains no output and no promise, at any depth. */
export function isPlain(value: unknown): boolean {
    if (typeof value !== "object" || value === null) return true;
    if (isDeferred(value)) return false;
    return Object.values(value).every(isPlain);
}

/** Resolves to an output's value, or to undefined if a preview does not know it. (`apply` would not call back.) */
export function valueIfKnown<T>(output: pulumi.OutputInstance<T>): Promise<T | undefined> {
    return inspectOutput(output).promise();
}

/** Marks a missing result as unknown. Lookups return nothing while a preview lacks the provider's configuration. */
export function orUnknown<T>(result: pulumi.OutputInstance<T | undefined>): pulumi.Output<T> {
    // Pulumi's marker for unknown values has no type of its own.
    return result.apply((value) => value ?? (pulumi.unknown as T));
}

/** Resolves a URN to a plain string. An Output's dependencies would make a component's children wait for each other. */
export function resolveUrn(urn: pulumi.Output<string>): Promise<string> {
    return new Promise((resolve) => void urn.apply(resolve));
}
