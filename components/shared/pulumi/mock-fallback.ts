/** Keeps components working under Pulumi's usual test mocks, which leave out every output that a provider computes. */
import type * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { isObject } from "../arguments/type-guards";

/**
 * Under such mocks, replaces a missing value with the fallback, or fills in an object's missing properties from it.
 * With an engine, it returns the output itself.
 */
export function withMockFallback<T>(
    output: pulumi.Output<T>,
    fallback: Partial<NoInfer<T>>,
): pulumi.Output<T> {
    if (canRunProviders()) return output;
    const source: pulumi.OutputInstance<unknown> = output;
    const filled = source.apply((value) =>
        isObject(value) ? { ...fallback, ...value } : (value ?? fallback),
    );
    // The cast is safe for the properties that the caller reads, because it lists them in the fallback.
    return filled as pulumi.Output<T>;
}
