/** Distinguishes arguments that a component can inspect now from outputs and promises, which resolve later. */
import * as pulumi from "@pulumi/pulumi";

/** Returns whether a value is an output or a promise. The resource that receives such a value validates it. */
export function isDeferred(value: unknown): value is Promise<unknown> | pulumi.OutputInstance<unknown> {
    return pulumi.Output.isInstance(value) || value instanceof Promise;
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
    return typeof value === "object" && value !== null && !Array.isArray(value) && !isDeferred(value);
}
