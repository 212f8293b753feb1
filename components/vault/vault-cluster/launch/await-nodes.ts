/** Makes a deployment wait for a Vault cluster's nodes: until they run, and until an upgrade has replaced them. */
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import type { Group } from "@pulumi/aws/autoscaling/group";
import { getMocks } from "../../../../provider/engine/classes/internals";
import { PortcullisError } from "../../../../provider/shared/errors";
import { explainLaunchFailure, type LaunchQuery } from "../../../../provider/vault/nodes/launch-failure";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import type { ArnScope } from "../../../shared/aws/policies";
import { connectAsProviderOf } from "../../../aws/connect-provider";
import { inform, warnNow } from "../../../shared/pulumi/warn";
import type { ClusterContext } from "../context";
import { getCapacityTimeout } from "../resources/group";
import { formatRelease } from "../upgrade/rollout";
import { listNodes, type Upgrade } from "../upgrade/upgrade";
import { waitForUpgrade } from "../upgrade/upgrade-wait";
import { waitForLaunch } from "./launch-wait";
import type { WaitOptions } from "./poll";

interface GroupParts {
    readonly group: Group;
    readonly hooks: readonly pulumi.Resource[];
    readonly arnScope: pulumi.Output<ArnScope>;
    readonly upgrade: pulumi.Output<Upgrade>;
}

/** `launched` resolves once enough nodes run, and `release`, the release's id, once any upgrade has finished. */
export function awaitNodes(context: ClusterContext, { group, hooks, arnScope, upgrade }: GroupParts) {
    const { parent, plan, guard } = context;
    const release = upgrade.apply(({ rollout }) => formatRelease(rollout));
    if (pulumi.runtime.isDryRun()) return { launched: Promise.resolve(undefined), release };
    const { clusterName } = plan.settings;
    const since = new Date();
    // The waits begin once the hooks exist, so that a failure never leaves the group without them.
    const launch = pulumi
        .all([
            upgrade,
            group.waitForCapacityTimeout,
            group.arn,
            arnScope,
            pulumi.all(hooks.map(({ urn }) => urn)),
        ])
        .apply(async ([planned, timeout, groupArn, scope]) => {
            // Each planned wait changes the capacity timeout. Any other timeout means that Pulumi did not update the
            // group, as with `--target`, or when `pulumi refresh` or `destroy` runs the program.
            if (timeout !== getCapacityTimeout(planned.rollout)) return undefined;
            const options: WaitOptions = {
                clusterName,
                region: scope.region,
                explainFailure: () =>
                    explainFailure(group, scope, { groupName: clusterName, groupArn, since }),
                report: (progress) => {
                    inform(progress, parent, { isProgress: true });
                },
                now: () => performance.now(),
                sleep,
            };
            await guard(() => awaitLaunch(context, planned, options));
            return options;
        });
    const awaitUpgrade = async ({ rollout, refreshesGroup }: Upgrade, options: WaitOptions) => {
        const { nodeTimeoutMs } = plan;
        const list = () => listNodes(parent, clusterName, rollout);
        if (refreshesGroup && nodeTimeoutMs !== undefined)
            await guard(() => waitForUpgrade({ ...options, nodeTimeoutMs, listNodes: list }));
    };
    const launched = valueIfKnown(launch);
    // Avoid an unhandled rejection: what waits for the nodes reports the failure.
    launched.catch(() => undefined);
    return {
        launched,
        release: launch.apply((options) =>
            upgrade.apply(async (planned) => {
                if (options !== undefined) await awaitUpgrade(planned, options);
                return formatRelease(planned.rollout);
            }),
        ),
    };
}

async function awaitLaunch(
    { parent, plan: { nodes: declared, nodeTimeoutMs } }: ClusterContext,
    { rollout, awaitedNodes: required }: Upgrade,
    options: WaitOptions,
): Promise<void> {
    if (required === 0) return;
    const countNodes = async (): Promise<number> => {
        const { current, outdated } = await listNodes(parent, options.clusterName, rollout);
        return current.length + outdated.length;
    };
    await waitForLaunch({ ...options, declared, required, nodeTimeoutMs, countNodes }).catch(
        (error: unknown) => {
            // A role that only ever creates clusters may lack the right to list instances.
            if (!(error instanceof PortcullisError) || error.code !== "InvalidConfiguration") throw error;
            warnNow(
                `Could not check that the nodes of ${options.clusterName} have started. ${error.remedy}`,
                parent,
            );
        },
    );
}

/** Asks AWS directly, with the settings of the group's provider. A test with mocks must reach no account. */
async function explainFailure(
    group: Group,
    scope: ArnScope,
    query: LaunchQuery,
): Promise<string | undefined> {
    if (getMocks() !== undefined) return undefined;
    return explainLaunchFailure(
        () => connectAsProviderOf(group, "aws:autoscaling/group:Group", scope.region),
        query,
    );
}
