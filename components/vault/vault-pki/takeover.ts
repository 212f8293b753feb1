/** Marks VaultPki's objects, and imports those that exist in Vault but not in the state, as after a destroy. */
import * as pulumi from "@pulumi/pulumi";
import { replaceOptions } from "../../../provider/engine/classes/internals";
import type { ReadChildren } from "../../shared/state/find-deployment";
import { resolveUrn } from "../../shared/arguments/plain-values";
import { markDescription, markPolicy } from "../ownership/decision";
import type { DeclaredPolicy } from "./auth/policy-list";
import { listLastObjects, readChildText } from "./existing/objects";
import type { LastUpdate } from "./last-update";
import type { VaultLookups } from "./lookups";
import { applyTakeover, withTransform, type TakeoverPlan, type TransformOptions } from "./transforms";

/** Provides the resource options that carry out the plan. */
export class Takeover {
    constructor(
        readonly component: pulumi.ComponentResource,
        private readonly lookups: VaultLookups,
        private readonly lastUpdate: Promise<LastUpdate>,
        private readonly readChildren: ReadChildren,
        private readonly plan: Promise<TakeoverPlan>,
    ) {}

    /** Appends the component's URN to a mount's description, to mark the component as its owner. */
    async markAsOwned(description: string): Promise<string> {
        return markDescription(description, await resolveUrn(this.component.urn));
    }

    /** @param key a `MountKey`, or an AppRole's argument. Roles and policies are not imported, but written again. */
    importOptions(key: string): TransformOptions {
        return applyTakeover(this.plan, key);
    }

    /** Marks a policy. One that an earlier release deployed only gets the mark with its next change. */
    policyOptions({ suffix, name }: DeclaredPolicy): TransformOptions {
        return withTransform(async ({ props, opts }) => {
            const children = await this.readChildren();
            const rules: unknown = props.policy;
            const isUnchanged =
                readChildText(children, suffix, "name") === name &&
                readChildText(children, suffix, "policy") === rules;
            if (isUnchanged || typeof rules !== "string") return undefined;
            const policy = markPolicy(rules, await resolveUrn(this.component.urn));
            return replaceOptions({ props: { ...props, policy } }, opts);
        });
    }

    /** Makes the CSR reuse the key `keyName` if Vault already has it, because a CSR resource cannot be imported. */
    csrOptions(backend: string, keyName: string): TransformOptions {
        return withTransform(async ({ props, opts }) => {
            const keys = await this.lookups.listKeys(backend).catch(async (error: unknown) => {
                const isStored = (await this.readChildren()).some(
                    ({ outputs }) => outputs.backend === backend && outputs.keyName === keyName,
                );
                if (!isStored && !pulumi.runtime.isDryRun()) throw error;
                return undefined;
            });
            if (keys !== undefined && !Object.values(keys).includes(keyName)) return undefined;
            const isNewPath = (listLastObjects(await this.lastUpdate).mount ?? backend) !== backend;
            // Unless the mount's path has changed, keep the CSR that is in the state, however its key was obtained.
            const ignoreChanges = [...(opts.ignoreChanges ?? []), ...(isNewPath ? [] : ["type", "keyRef"])];
            const inputs = keys === undefined ? props : { ...props, type: "existing", keyRef: keyName };
            return replaceOptions({ props: inputs }, { ...opts, ignoreChanges });
        }, this.component);
    }
}
