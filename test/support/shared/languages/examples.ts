/** Lets a TypeScript test declare a component through the plugin. */
import * as pulumi from "@pulumi/pulumi";

/** A component as a program in another language declares it: Pulumi asks the plugin to construct it. */
export class RemoteComponent extends pulumi.ComponentResource {
    /** What the plugin puts out; of a component all that Pulumi's schema names is there. */
    declare readonly certificates: pulumi.Output<unknown>;
    declare readonly stage: pulumi.Output<unknown>;

    constructor(type: string, name: string, args: pulumi.Inputs, opts?: pulumi.ComponentResourceOptions) {
        const token = type.replace(/^portcullis:(\w+)$/, "portcullis:index:$1");
        super(token, name, { certificates: undefined, stage: undefined, ...args }, opts, true);
    }
}
