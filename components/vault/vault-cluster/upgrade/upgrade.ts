/** Plans a Vault cluster's upgrade from the nodes that run on AWS, and how many nodes the deployment waits for. */
import type * as pulumi from "@pulumi/pulumi";
import { getMocks } from "../../../../provider/engine/classes/internals";
import { warn, warnNow } from "../../../shared/pulumi/warn";
import type { ClusterPlan } from "../plan";
import { partitionInstances } from "../aws-lookups";
import type { ExistingCluster } from "../existing-cluster";
import {
    decideRollout,
    describeOutdated,
    RELEASE_TAG,
    formatRelease,
    type DesiredNodes,
    type Rollout,
} from "./rollout";

export interface Upgrade {
    /** The desired nodes, and the counters that trigger their replacement. It is stored in the state. */
    readonly rollout: Rollout;
    /** Whether this deployment starts an instance refresh of an existing group. */
    readonly refreshesGroup: boolean;
    /** How many running nodes the deployment waits for; 0 if enough run already. */
    readonly awaitedNodes: number;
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
    const running = observed === undefined ? 0 : observed.current.length + observed.outdated.length;
    const required = countRequiredNodes(nodeCount, { group, history });
    const lacksNodes = observed !== undefined && running < required;
    // There is no node to replace, and no Vault to take a snapshot of.
    const hasNeverLaunched =
        (group ?? history.rollout) !== undefined && running === 0 && history.product === undefined;
    const { rollout, startsRefresh } = decideRollout(
        desired,
        history.rollout,
        observed && { ...observed, lacksNodes },
        allowsRollingUpgrades && !hasNeverLaunched,
    );
    const isSameRelease =
        history.rollout !== undefined && formatRelease(history.rollout) === formatRelease(rollout);
    if (observed !== undefined && nodeCount > 1 && (isSameRelease || !allowsRollingUpgrades)) {
        const warning = describeOutdated(clusterName, observed, allowsRollingUpgrades);
        if (warning !== undefined) (allowsRollingUpgrades ? warnNow : warn)(warning, parent);
    }
    const isChanged = history.rollout !== undefined && !isSameRelease;
    if (nodeCount === 1 && isChanged && !lacksNodes && (observed?.current.length ?? 0) === 0) {
        warnNow(
            `The node of ${clusterName} keeps its image, binary and settings: replacing the only node would lose the data. To get the new ones, destroy the cluster and deploy it again.`,
            parent,
        );
    }
    return {
        rollout,
        refreshesGroup: startsRefresh && group !== undefined,
        awaitedNodes: running < required ? required : 0,
    };
}

/**
 * A new or growing cluster needs all its nodes, until a deployment has seen them. Any other needs one, so that a missing
 * spot instance holds up no change.
 */
function countRequiredNodes(declared: number, { group, history }: ExistingCluster): number {
    // A group that mocks create launches nothing.
    if (group === undefined) return getMocks() === undefined ? declared : 0;
    return history.isOwned && (history.nodes ?? 0) < declared ? declared : 1;
}

export async function listNodes(
    parent: pulumi.Resource,
    clusterName: string,
    { digest, subnetIds }: DesiredNodes,
) {
    const filters = { [`tag:${RELEASE_TAG}`]: [`${digest}*`], "subnet-id": subnetIds };
    const { matching, others } = await partitionInstances(parent, clusterName, filters);
    return { current: matching, outdated: others };
}
