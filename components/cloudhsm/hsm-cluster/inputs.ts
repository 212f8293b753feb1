/** Holds HsmCluster's inputs back until they have been compared with the stack's state. */
import * as pulumi from "@pulumi/pulumi";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { createInputGate, type InputGate } from "../../shared/pulumi/guard";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import { assertSafeRename } from "../../shared/children/labels";
import type { DeployedContext, ComponentContext } from "../../shared/children/context";
import { readLastOutputs } from "../../shared/state/read-state";
import { assumeDeployedSubnets, findDestructiveChanges, placeHsms, readDeployedSubnets } from "./deployed";
import { assertHsmsCurrent } from "./live-hsms";
import type { ClusterPlan } from "./plan";
import { defaultKeyStoreName, PASSWORD_REMEDY, type ClusterSettings } from "./schema";
import { findUnsentPassword } from "./sent-password";

export interface HsmContext extends ComponentContext, DeployedContext {
    readonly settings: ClusterSettings;
    readonly plan: ClusterPlan;
    /** Delays an input until the checks have passed. */
    readonly gate: InputGate;
    readonly subnetIds: pulumi.Output<string[]>;
    /** Returns the subnet of the HSM with this number (from 1). The output depends on no other subnet. */
    readonly getHsmSubnet: (hsm: number) => pulumi.Output<string>;
}

/** Starts the checks that need outputs or the stack's state. */
export function checkClusterInputs<Base extends ComponentContext & DeployedContext>(
    context: Base,
    args: ClusterSettings,
    plan: ClusterPlan,
): Base & HsmContext {
    const { name, guard, readChildren } = context;
    const keyStore = plan.stage === "active" ? args.customKeyStore : undefined;
    const isProtected = args.deletionProtection !== false;
    const check = async () => {
        const [deployedChildren, last] = await Promise.all([
            readChildren(),
            guard(() => readLastOutputs(context.parent)),
            resolvePlanned([args.subnetIds, args.clientSecurityGroupIds, plan.signed, keyStore]),
        ]);
        const items = await listSubnets(args, readDeployedSubnets(deployedChildren)?.length ?? plan.hsmCount);
        const knownIds = await Promise.all(items.map((id) => valueIfKnown(pulumi.output(id))));
        const password = keyStore && (await valueIfKnown(pulumi.output(keyStore.password)));
        const isExposed =
            password !== undefined && !(await pulumi.isSecret(pulumi.output(keyStore?.password)));
        const reason = `It would be in plain text in the state. ${PASSWORD_REMEDY}`;
        const failures = [
            ...(isExposed ? [{ property: "customKeyStore.password", reason }] : []),
            ...findUnsentPassword(password, deployedChildren),
            ...(isProtected ? findDestructiveChanges(plan, knownIds, deployedChildren, last.stage) : []),
        ];
        await guard(() => {
            throwIfFailures("HsmCluster", name, failures);
        });
        await guard(() => assertHsmsCurrent(context, plan, isProtected, deployedChildren));
        if (keyStore !== undefined && keyStore.name === undefined) {
            await assertSafeRename(context, {
                property: "customKeyStore.name",
                planned: defaultKeyStoreName(name),
                child: "key-store",
                read: (outputs) => outputs.customKeyStoreName,
                effect: "KMS cannot rename a key store while it is connected.",
            });
        }
        // If a preview lacks a subnet ID, assume the deployed one. That is safe with deletion protection: the update
        // knows all IDs, and refuses any change.
        const assumedSubnetIds = isProtected ? assumeDeployedSubnets(knownIds, deployedChildren) : knownIds;
        const subnets = items.map((subnetId, index) =>
            knownIds[index] === undefined ? (assumedSubnetIds[index] ?? subnetId) : subnetId,
        );
        const hsmSubnets = placeHsms(plan.hsmCount, assumedSubnetIds, deployedChildren).map(
            (index) => subnets[index],
        );
        return { subnets, hsmSubnets };
    };
    const checked = check();
    return {
        ...context,
        settings: args,
        plan,
        gate: createInputGate(checked),
        subnetIds: pulumi.output(checked.then(({ subnets }) => subnets)),
        // The fallback only satisfies the compiler: every planned HSM has a subnet.
        getHsmSubnet: (hsm) => pulumi.output(checked.then(({ hsmSubnets }) => hsmSubnets[hsm - 1] ?? "")),
    };
}

/** Splits a list that is an output into its items. One that a preview does not know gets `assumedCount` unknown items. */
async function listSubnets(
    { subnetIds }: ClusterSettings,
    assumedCount: number,
): Promise<readonly pulumi.Input<string>[]> {
    if (Array.isArray(subnetIds)) return subnetIds;
    const list = pulumi.output(subnetIds);
    const length = (await valueIfKnown(list))?.length ?? assumedCount;
    return Array.from({ length }, (_, index) => list[index] ?? "");
}
