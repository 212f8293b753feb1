/** Defines the contexts that a component passes to the functions that declare its children. */
import type * as pulumi from "@pulumi/pulumi";
import type { Guard } from "../pulumi/guard";
import type { DeploymentReader } from "../state/last-deployment";

export interface ComponentContext {
    /** The component's name, which prefixes the name of every child. */
    readonly name: string;
    readonly parent: pulumi.Resource;
    readonly tags: pulumi.Input<Record<string, pulumi.Input<string>>>;
    /**
     * The resource options for children whose deletion would lose data or cut off access. Indirectly needed children,
     * such as load balancer listeners, must be protected too: a `destroy` that fails on a protected resource still
     * deletes every resource that no protected resource depends on.
     */
    readonly protection: { readonly protect?: true };
}

/** A context whose tags are a plain object, so that they can be merged with other tags. */
export interface TaggedContext extends ComponentContext {
    readonly tags: Readonly<Record<string, pulumi.Input<string>>>;
}

/** The context in which a component compares its arguments with its last deployment. */
export interface DeployedContext extends Omit<DeploymentReader, "readRenamed" | "readOutputs"> {
    /** The component's class, such as "HsmCluster". */
    readonly kind: string;
    readonly name: string;
    readonly guard: Guard;
}

/** @internal */
export type Context<Tags = ComponentContext["tags"]> = DeployedContext &
    Pick<ComponentContext, "protection"> & {
        readonly parent: pulumi.ComponentResource;
        readonly tags: Tags | Record<string, never>;
    };
