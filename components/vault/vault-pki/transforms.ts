/** Builds Pulumi transforms for VaultPki's children. Each runs once the child's dependencies have been created. */
import { AsyncResource } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import { logError } from "../../shared/pulumi/warn";
import { replaceOptions } from "../../../provider/engine/classes/internals";
import { toError } from "../ownership/claims";

export type TransformOptions = Pick<pulumi.CustomResourceOptions, "transforms">;

/**
 * Returns resource options that apply the transform. A transform that throws would hang an Automation API inline
 * program. So the error is logged instead, and the child's inputs are removed. The provider's check then reports the
 * missing inputs, which stops the run.
 * @param component whose secrets to mask. Omit it only if every error comes from a guard, which has masked it.
 */
export function withTransform(
    transform: pulumi.ResourceTransform,
    component?: pulumi.Resource,
): TransformOptions {
    // Pulumi's mocks have no engine, and throw if a resource has a transform.
    if (pulumi.runtime.getEngine() === undefined) return {};
    const safeTransform: pulumi.ResourceTransform = async (args) => {
        try {
            return await transform(args);
        } catch (error) {
            const consequence = `The errors about missing inputs of "${args.name}" are caused by this error.`;
            await logError(`${toError(error).message}\n${consequence}`, component);
            return { props: {}, opts: args.opts };
        }
    };
    // An inline program keeps its engine connection in an async context. The engine calls transforms outside that
    // context, so bind the transform to it.
    return { transforms: [AsyncResource.bind(safeTransform)] };
}

export interface TakeoverPlan {
    /** The ids of the objects to import, by a key of the component's choice. */
    readonly importIds: ReadonlyMap<string, string | undefined>;
    /** The keys of the mounts that a `destroy` must leave in Vault, because others use them. */
    readonly retained: ReadonlySet<string>;
}

/** Returns the options that import or retain a child. Importing a resource that is in the state does nothing. */
export function applyTakeover(plan: Promise<TakeoverPlan>, key: string): TransformOptions {
    return withTransform(async (child) => {
        const { importIds, retained } = await plan;
        const id = importIds.get(key);
        if (id === undefined && !retained.has(key)) return undefined;
        const adoption = id !== undefined && { import: id };
        const retention = retained.has(key) && { retainOnDelete: true };
        return replaceOptions(child, { ...child.opts, ...adoption, ...retention });
    });
}

/** Fails a child resource whose inputs could not be looked up. Pass `options` to the child; call `fail` on an error. */
export class LookupGuard {
    #failure: Error | undefined;
    readonly options: TransformOptions;

    constructor(component: pulumi.Resource) {
        this.options = withTransform(() => {
            if (this.#failure !== undefined) throw this.#failure;
            return undefined;
        }, component);
    }

    fail(error: unknown): void {
        this.#failure = toError(error);
    }
}
