/** Looks up what the engine does not tell a program about the stack's resources, in an export of the state. */
import type * as pulumi from "@pulumi/pulumi";
import { Declarations } from "../declarations";
import { exportHoldings, type Holdings } from "../state/stack-export";
import { DynamicResource } from "./dynamic";
import { getFullStackName, hasRealEngine, isInlineProgram } from "./engine";

export interface StateLookupArgs {
    /** The stack's name and the URNs to look up, as JSON. */
    query: string;
}

/** Reads a part of the state for a component. Only an inline program declares one. */
export class StateLookup extends DynamicResource {
    /** The answer, as JSON. */
    declare readonly holdings: pulumi.Output<string>;

    constructor(name: string, args: StateLookupArgs, opts?: pulumi.CustomResourceOptions) {
        super("shared:StateLookup", name, { ...args }, opts);
    }
}

/** An inline program lacks the engine's environment, and so its backend: it asks the provider. */
export function lookUpHoldings(name: string, urns: string[], parent: pulumi.Resource): Promise<Holdings> {
    const stack = getFullStackName();
    if (hasRealEngine() && !isInlineProgram())
        return exportHoldings(urns, { declared: Object.assign(new Declarations(), { stack }) });
    const query = JSON.stringify({ stack, urns });
    const read = new StateLookup(name, { query }, { parent, id: "state", protect: false });
    // The cast is safe: the provider has written the answer from that type.
    return new Promise(
        (resolve) => void read.holdings.apply((text) => JSON.parse(text) as Holdings).apply(resolve),
    );
}
