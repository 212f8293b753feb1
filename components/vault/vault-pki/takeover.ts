/** Marks VaultPki's objects, and reuses those that exist in Vault but not in the state, as after a destroy. */
import * as pulumi from "@pulumi/pulumi";
import type * as Vault from "@pulumi/vault";
import { replaceOptions } from "../../../provider/engine/classes/internals";
import { findOutputs } from "../../shared/state/find-deployment";
import { markDescription, markPolicy } from "../ownership/decision";
import { listPolicies } from "./auth/policy-list";
import { listLastObjects } from "./existing/objects";
import { withTransform, type TransformOptions } from "./transforms";
import type { PkiContext } from "./context";
import { loadVault } from "./vault";

/** Appends the component's URN to a mount's description, to mark the component as its owner. */
export async function markAsOwned({ owner }: PkiContext, description: string): Promise<string> {
    return markDescription(description, await owner);
}

/** Declares and marks one of the ACL policies. One that an earlier release deployed gets the mark with its next change. */
export function createPolicy(context: PkiContext, suffix: string): Vault.Policy {
    const declared = listPolicies(context.settings).find((each) => each.suffix === suffix);
    if (declared === undefined) throw new Error(`the policy ${suffix} is not listed`);
    const mark = withTransform(async ({ props, opts }) => {
        const deployed = findOutputs(await context.readChildren(), suffix);
        const rules: unknown = props.policy;
        const isUnchanged = deployed?.name === declared.name && deployed.policy === rules;
        if (isUnchanged || typeof rules !== "string") return undefined;
        return replaceOptions({ props: { ...props, policy: markPolicy(rules, await context.owner) } }, opts);
    });
    const args = { name: declared.name, policy: declared.rules };
    return context.chain.create(loadVault().Policy, `${context.name}-${suffix}`, args, mark);
}

/** Makes the CSR reuse the key `keyName` if Vault already has it, because a CSR resource cannot be imported. */
export function reuseKey(context: PkiContext, keyName: string): TransformOptions {
    const backend = context.settings.mount;
    return withTransform(async ({ props, opts }) => {
        const keys = await context.lookups.listKeys(backend).catch(async (error: unknown) => {
            const isStored = (await context.readChildren()).some(
                ({ outputs }) => outputs.backend === backend && outputs.keyName === keyName,
            );
            if (!isStored && !pulumi.runtime.isDryRun()) throw error;
            return undefined;
        });
        if (keys !== undefined && !Object.values(keys).includes(keyName)) return undefined;
        const isNewPath = (listLastObjects(await context.lastUpdate).mount ?? backend) !== backend;
        // Unless the mount's path has changed, keep the CSR that is in the state, however its key was obtained.
        const ignoreChanges = [...(opts.ignoreChanges ?? []), ...(isNewPath ? [] : ["type", "keyRef"])];
        const inputs = keys === undefined ? props : { ...props, type: "existing", keyRef: keyName };
        return replaceOptions({ props: inputs }, { ...opts, ignoreChanges });
    }, context.parent);
}
