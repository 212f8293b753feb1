/** Protects a component's children from `destroy`, but still lets the program remove them (docs/adr/0030). */
import * as pulumi from "@pulumi/pulumi";
import { waitForCheck } from "./chain";
import type { ComponentContext } from "./component-context";
import { resolveUrn } from "./state/read-state";

/**
 * An empty, protected resource that depends on the given children. `destroy` cannot delete anything that a protected
 * resource depends on. The children are not protected themselves, so a program can still remove them. A component must
 * declare its anchor even if there are no children, because Pulumi refuses to remove a protected resource.
 * @param record a gate's record, which protects the grants. The anchors of older releases did that, so this one waits.
 */
export class ProtectionAnchor extends pulumi.ComponentResource {
    constructor(
        { name, parent, protection }: Omit<ComponentContext, "tags">,
        children: readonly pulumi.Resource[],
        record?: pulumi.Resource,
    ) {
        const dependsOn = record ? waitForCheck(resolveUrn(record.urn), [...children]) : [...children];
        const opts = { parent, ...protection, dependsOn };
        super("portcullis:index:Anchor", `${name}-anchor`, {}, opts);
    }

    /** In `refresh --run-program`, the engine fails on the outputs of a component that depends on a new resource. */
    protected override registerOutputs(): void {
        return undefined;
    }
}
