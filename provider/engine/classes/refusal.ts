/** Defines Refusal, a resource that a component declares to report an error found after construction. */
import type * as pulumi from "@pulumi/pulumi";
import { OWNER_LOOKUP_ID } from "../engine-names";
import type { Holdings } from "../stack-export";
import { DynamicResource } from "./dynamic";
import { getFullStackName } from "./engine";

export interface RefusalArgs {
    /** The error message: what is wrong, and what to do. */
    message: pulumi.Input<string>;
}

/** Fails the Pulumi run with a message. Only a lookup reaches the state. */
export class Refusal extends DynamicResource {
    constructor(name: string, args: RefusalArgs, opts?: pulumi.CustomResourceOptions) {
        super("shared:Refusal", name, { ...args }, opts);
    }
}

/** Has the provider export the state. An inline program cannot: it lacks the engine's environment, and so its backend. */
export function lookUpHoldings(name: string, urns: string[], parent: pulumi.Resource): Promise<Holdings> {
    const args = { message: "", lookup: { stack: getFullStackName(), urns }, holdings: undefined };
    const read = new Refusal(name, args, { parent, id: OWNER_LOOKUP_ID, protect: false });
    // The cast is safe: the provider's `read` sets this output.
    return new Promise(
        (resolve) => void (Reflect.get(read, "holdings") as pulumi.Output<Holdings>).apply(resolve),
    );
}
