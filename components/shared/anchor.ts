/** Protects a component's children from `destroy`, but still lets the program remove them (docs/adr/0030). */
import * as pulumi from "@pulumi/pulumi";
import { mayGoWithoutState } from "../../provider/engine/engine-names";
import { wasSkipped } from "./access/completion";
import { listDependencies } from "./chain";
import type { ComponentContext } from "./component-context";
import type { ReadChildren } from "./state/find-deployment";

const ANCHOR_TYPE = "portcullis:index:Anchor";

/**
 * An empty, protected resource that depends on the given children. `destroy` cannot delete anything that a protected
 * resource depends on. The children are not protected themselves, so a program can still remove them. A component must
 * declare its anchor even if there are no children, because Pulumi refuses to remove a protected resource.
 * @param record a gate's record, which protects the grants. The anchors of older releases did that, so this one waits.
 */
export class ProtectionAnchor extends pulumi.ComponentResource {
    constructor(
        {
            name,
            parent,
            protection,
            readChildren,
        }: Omit<ComponentContext, "tags"> & { readonly readChildren: ReadChildren },
        children: readonly pulumi.Resource[],
        record?: pulumi.CustomResource,
    ) {
        const dependsOn = listDependencies([
            ...children,
            ...(record ? [awaitRecord(record, readChildren)] : []),
        ]);
        const opts = { parent, ...protection, dependsOn };
        super(ANCHOR_TYPE, `${name}-anchor`, {}, opts);
    }

    /** In `refresh --run-program`, the engine fails on the outputs of a component that depends on a new resource. */
    protected override registerOutputs(): void {
        return undefined;
    }
}

/**
 * Has a new anchor depend on a record that Pulumi has skipped, so that a failed first deployment leaves it out too. A
 * deployed anchor must not be skipped: it would still depend on children that the update deletes, which corrupts the state.
 */
async function awaitRecord(
    record: pulumi.CustomResource,
    readChildren: ReadChildren,
): Promise<readonly pulumi.Resource[]> {
    // Without the state, a deployed anchor would look new.
    if (!(await wasSkipped(record)) || mayGoWithoutState()) return [];
    return (await readChildren(true)).some(({ type }) => type === ANCHOR_TYPE) ? [] : [record];
}
