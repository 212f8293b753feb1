/** Defines Refusal, a resource that a component declares to report an error found after construction. */
import type * as pulumi from "@pulumi/pulumi";
import { OWNER_LOOKUP_ID, REFRESH_LOOKUP_ID, RUN_LOOKUP_ID } from "../engine-names";
import { PROGRESS_ID, type ProgressEntry } from "../progress";
import type { Holdings, RefreshSigns } from "../state/stack-export";
import { DynamicResource } from "./dynamic";
import { getFullStackName } from "./engine";
import { hideFromDependents } from "./internals";

export interface RefusalArgs {
    /** The error message: what is wrong, and what to do. */
    message: pulumi.Input<string>;
}

/** Fails the Pulumi run with a message. Only lookups and progress entries reach the state. */
export class Refusal extends DynamicResource {
    constructor(name: string, args: RefusalArgs, opts?: pulumi.CustomResourceOptions) {
        super("shared:Refusal", name, { ...args }, opts);
    }
}

/** Has the provider export the state. An inline program cannot: it lacks the engine's environment, and so its backend. */
export function lookUpHoldings(name: string, urns: string[], parent: pulumi.Resource): Promise<Holdings> {
    return lookUp(name, { parent, id: OWNER_LOOKUP_ID }, "holdings", urns);
}

export function lookUpRefresh(name: string, parent: pulumi.Resource): Promise<RefreshSigns> {
    return lookUp(name, { parent, id: REFRESH_LOOKUP_ID }, "signs");
}

export function lookUpIsRefreshed(name: string, parent: pulumi.Resource): Promise<boolean> {
    return lookUp(name, { parent, id: RUN_LOOKUP_ID }, "isRefreshed");
}

function lookUp<T>(
    name: string,
    opts: pulumi.ResourceOptions,
    output: string,
    urns: string[] = [],
): Promise<T> {
    const args = { message: "", lookup: { stack: getFullStackName(), urns }, [output]: undefined };
    const read = new Refusal(name, args, { ...opts, protect: false });
    // The cast is safe: the provider's `read` sets this output.
    return new Promise((resolve) => void (Reflect.get(read, output) as pulumi.Output<T>).apply(resolve));
}

/** Stores the entry once it resolves. It is a read, which `--target` cannot skip and no summary counts as a change. */
export function storeProgress(name: string, entry: Promise<ProgressEntry>, parent: pulumi.Resource): Refusal {
    const args = { message: "", entry };
    const read = new Refusal(name, args, { parent, id: PROGRESS_ID, protect: false });
    // It is declared late, so a dependency on it would be a matter of timing, which a saved plan does not allow.
    hideFromDependents(read, parent);
    return read;
}
