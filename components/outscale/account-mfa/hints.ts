/** Adds hints to the inputs of AccountMfa's children: facts about the component that the provider needs. */
import * as pulumi from "@pulumi/pulumi";
import type { Hints } from "../../../provider/outscale/mfa/hints";
import { HINTS_INPUT } from "../../../provider/engine/engine-names";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import type { StoredOutputs } from "../../../provider/engine/classes/stack-state";
import type { DeployedContext, ComponentContext } from "../../shared/children/context";
import { resolveUrn } from "../../shared/arguments/plain-values";
import { registerComponent } from "./aliases";
import { describeDeployed } from "./outputs/deployed-children";

/** Any hint may be an output, or contain outputs. */
export type HintArgs = Pick<Hints, "component"> & { readonly [Name in keyof Hints]?: pulumi.Input<unknown> };

/** Hints are not public arguments, so the return type does not show them. */
export function withHints<Args extends object>(args: Args, hints: HintArgs): Args {
    return { ...args, [HINTS_INPUT]: hints };
}

/**
 * Builds the hints that describe the component's last deployment. `memory` holds that deployment's outputs. If there
 * are no saved outputs, the component is either new or renamed, and `newcomer` holds the data that the provider needs
 * to detect a rename.
 */
export function buildSavedOutputHints(
    { name, parent: component, readChildren }: ComponentContext & DeployedContext,
    clientNames: readonly string[],
    opts: pulumi.ResourceOptions,
    savedOutputs: Promise<StoredOutputs["outputs"] | undefined>,
): HintArgs {
    // Pulumi's unit test mocks have no saved state.
    if (!canRunProviders()) return { component: name };
    const getIdentity = registerComponent(component, name, opts);
    const newcomer = savedOutputs.then(async (outputs) =>
        outputs === undefined ? { ...(await getIdentity()), isProtected: opts.protect === true } : undefined,
    );
    const deployed = savedOutputs.then(async (saved) =>
        describeDeployed(await resolveUrn(component.urn), clientNames, await readChildren(), saved),
    );
    return {
        component: name,
        memory: pulumi.secret(savedOutputs),
        deployed: pulumi.secret(deployed),
        newcomer,
    };
}
