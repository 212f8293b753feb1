/** Extends the options of a component. */
import type * as pulumi from "@pulumi/pulumi";

/** Adds a transformation that runs before the program's own, so that those can override it. */
export function withTransformation(
    opts: pulumi.ComponentResourceOptions | undefined,
    transformation: pulumi.ResourceTransformation,
): pulumi.ComponentResourceOptions {
    return { ...opts, transformations: [transformation, ...(opts?.transformations ?? [])] };
}
