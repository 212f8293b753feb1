/** Defines LeftoverCheck, which a component creates before its first child that gives access. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "./dynamic";

export interface LeftoverCheckArgs {
    /** The stack's full name, which a `destroy` does not tell a provider. */
    stack: pulumi.Input<string>;
    /** What the update adds to objects that `destroy` spares. Absent if the component is not protected. */
    spared?: pulumi.Input<string[]> | undefined;
}

/** Fails the update that removes its component, while an unfinished update may have left access behind. */
export class LeftoverCheck extends DynamicResource {
    constructor(name: string, args: LeftoverCheckArgs, opts?: pulumi.CustomResourceOptions) {
        super("shared:LeftoverCheck", name, { ...args }, opts);
    }
}
