/** Plans a Vault cluster's upgrade from the nodes that run on AWS, and then waits for the instance refresh. */
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import type { Group } from "@pulumi/aws/autoscaling/group";
import { warn } from "../../../shared/warn";
import type { ClusterPlan } from "../plan";
import { partitionInstances } from "../aws-lookups";
import type { ExistingCluster } from "../existing-cluster";
import { getCapacityTimeout } from "../resources/group";
import type { ClusterContext } from "../context";
import {
    decideRollout,
    describeOutdated,
    RELEASE_TAG,
    formatRelease,
    type DesiredNodes,
    type Rollout,
} from "./rollout";
import { waitForUpgrade } from "./upgrade-wait";

export interface Upgrade {
    /** The desired nodes, and the counters that trigger their replacement. It is stored in the state. */
    readonly rollout: Rollout;
    /** Whether this deployment starts an instance refresh of an existing group. */
    readonly refreshesGroup: boolean;
}

/** Decides whether to replace the running nodes, and warns if an earlier deployment left outdated nodes. */
export async function planUpgrade(
    parent: pulumi.Resource,
    { settings: { clusterName, rolling: allowsRollingUpgrades, nodes: nodeCount } }: ClusterPlan,
    { group, history }: ExistingCluster,
    desired: DesiredNodes,
): Promise<Upgrade> {
    const observed = group && {
        groupRelease: group.usesNewestVersion ? group.instanceTags[RELEASE_TAG] : undefined,
        ...(await listNodes(parent, clusterName, desired)),
    };
    const { rollout, startsRefresh } = decideRollout(
        desired,
        history.rollout,
        observed,
        allowsRollingUpgrades,
    );
    const isSameRelease =
        history.rollout !== undefined && formatRelease(history.rollout) === formatRelease(rollout);
    if (observed !== undefined && nodeCount > 1 && (isSameRelease || !allowsRollingUpgrades)) {
        const warning = describeOutdated(clusterName, observed, allowsRollingUpgrades);
        if (warning !== undefined) warn(warning, parent);
    }
    const isChanged = history.rollout !== undefined && !isSameRelease;
    if (nodeCount === 1 && isChanged && (observed?.current.length ?? 0) === 0) {
        warn(
            `The node of ${clusterName} keeps its image, program and settings: replacing the only node would lose the data. To get the new ones, destroy the cluster and deploy it again.`,
            parent,
        );
    }
    return { rollout, refreshesGroup: startsRefresh && group !== undefined };
}

/** Returns the release id (a digest of the nodes' image and settings), once any upgrade has finished. */
export function awaitRelease(
    { parent, guard }: ClusterContext,
    { settings: { clusterName }, nodeTimeoutMs }: ClusterPlan,
    clusterRegion: pulumi.Output<string>,
    upgrade: pulumi.Output<Upgrade>,
    group: Group,
): pulumi.Output<string> {
    if (pulumi.runtime.isDryRun()) return upgrade.apply(({ rollout }) => formatRelease(rollout));
    return pulumi
        .all([upgrade, group.waitForCapacityTimeout, clusterRegion])
        .apply(async ([{ rollout, refreshesGroup }, timeout, region]) => {
            // Each planned instance refresh changes the capacity timeout. Any other timeout means that Pulumi did not
            // update the group, as with `--target`, or when `pulumi refresh` or `destroy` runs the program.
            if (!refreshesGroup || timeout !== getCapacityTimeout(rollout)) return formatRelease(rollout);
            if (nodeTimeoutMs === undefined) {
                warn(
                    `The upgrade of ${clusterName} has started, but this deployment does not wait for it. If new nodes cannot join the cluster, failed nodes are not replaced. Check the result later with \`pulumi preview\`.`,
                    parent,
                );
            } else {
                await guard(() =>
                    waitForUpgrade({
                        clusterName,
                        region,
                        nodeTimeoutMs,
                        listNodes: () => listNodes(parent, clusterName, rollout),
                        report: (progress) => {
                            void pulumi.log.info(progress, parent, undefined, true).catch(() => undefined);
                        },
                        now: () => performance.now(),
                        sleep,
                    }),
                );
            }
            return formatRelease(rollout);
        });
}

async function listNodes(parent: pulumi.Resource, clusterName: string, { digest, subnetIds }: DesiredNodes) {
    const filters = { [`tag:${RELEASE_TAG}`]: [`${digest}*`], "subnet-id": subnetIds };
    const { matching, others } = await partitionInstances(parent, clusterName, filters);
    return { current: matching, outdated: others };
}
