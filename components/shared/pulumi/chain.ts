/** Declares resources so that Pulumi creates them one at a time. */
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../arguments/plain-values";

/**
 * Makes each resource depend on the previous one, because concurrent configuration writes can deadlock OpenBao 2.6.
 * This costs little, as each write takes only milliseconds. Children do not inherit a component's `dependsOn`, so the
 * first resource gets that option explicitly.
 *
 * Pass the outputs of earlier links through `withoutDependencies`. `pulumi destroy` walks every path through the
 * dependencies of a protected resource (3.256 does, 3.281 no longer), so each redundant one multiplies its time.
 */
export class ResourceChain {
    private last: pulumi.CustomResourceOptions["dependsOn"];

    constructor(
        private readonly parent: pulumi.ComponentResource,
        dependsOn: pulumi.ComponentResourceOptions["dependsOn"],
    ) {
        this.last = dependsOn;
    }

    /** Declares the next resource, adding the parent and the dependency to `opts`. */
    add<T extends pulumi.Resource>(
        declare: (opts: pulumi.CustomResourceOptions) => T,
        opts: pulumi.CustomResourceOptions = {},
    ): T {
        const dependency = this.last !== undefined && { dependsOn: this.last };
        const resource = declare({ ...opts, parent: this.parent, ...dependency });
        this.last = resource;
        return resource;
    }

    /** Declares the next resource from its class. */
    create<Args, T extends pulumi.Resource>(
        Class: new (name: string, args: Args, opts: pulumi.CustomResourceOptions) => T,
        name: string,
        args: NoInfer<Args>,
        opts?: pulumi.CustomResourceOptions,
    ): T {
        return this.add((chained) => new Class(name, args, chained), opts);
    }

    /** Declares a record as the last link, so that it is only written once every other one has succeeded. */
    finish<Rest, T extends pulumi.Resource>(record: (args: Rest & { after: Children }) => T, rest: Rest): T {
        const after = pulumi.Resource.isInstance(this.last) ? [this.last] : [];
        return this.add(() => record({ ...rest, after }));
    }

    /** Waits until Pulumi has finished the resources, including those that are added meanwhile. */
    async waitForAll(): Promise<void> {
        const { last } = this;
        if (pulumi.Resource.isInstance(last)) await valueIfKnown(last.urn);
        if (this.last !== last) await this.waitForAll();
    }
}

type Dependencies = pulumi.ResourceOptions["dependsOn"];

/** Children of a component. A promise stands for those that are declared once an output has resolved. */
export type Children = readonly (pulumi.Resource | Promise<pulumi.Resource | readonly pulumi.Resource[]>)[];

export function listDependencies(children: Children): NonNullable<Dependencies> {
    // The cast is safe: Pulumi's SDK flattens lists at any depth.
    return [...children] as NonNullable<Dependencies>;
}

/** Returns the dependencies, delayed until the check has passed. A resource with them waits for the check. */
export function waitForCheck(passed: Promise<unknown>, dependsOn: Dependencies): NonNullable<Dependencies> {
    return addDependencies(
        dependsOn,
        passed.then(() => []),
    );
}

export function addDependencies(
    dependsOn: Dependencies,
    others: Promise<readonly pulumi.Resource[]>,
): NonNullable<Dependencies> {
    // The cast is safe: Pulumi's SDK flattens lists at any depth. The result is a list, which transformations can extend.
    return [dependsOn ?? [], others].flat() as NonNullable<Dependencies>;
}
