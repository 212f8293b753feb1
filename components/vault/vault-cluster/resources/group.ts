/** Creates VaultCluster's Auto Scaling group, and the lifecycle hooks that wait for nodes to join and leave Raft. */
import type { LifecycleHookArgs } from "@pulumi/aws/autoscaling/lifecycleHook";
import type * as pulumi from "@pulumi/pulumi";
import type { Group } from "@pulumi/aws/autoscaling/group";
import type { LaunchTemplate } from "@pulumi/aws/ec2/launchTemplate";
import type { GroupMetric } from "../audit/alarms";
import { aws } from "../aws";
import { listDependencies, type Children } from "../../../shared/pulumi/chain";
import type { Rollout } from "../upgrade/rollout";
import type { ClusterContext } from "../context";

export interface GroupArgs {
    readonly instanceTypes: pulumi.Output<string[]>;
    readonly subnetIds: pulumi.Output<string[]>;
    readonly nodeTags: pulumi.Output<Record<string, string>>;
    /** This deployment's decision on whether to replace the nodes. */
    readonly rollout: pulumi.Output<Rollout>;
    readonly template: LaunchTemplate;
    readonly targetGroupArn: pulumi.Output<string>;
    /** The group's metrics to publish in CloudWatch. */
    readonly metrics: readonly GroupMetric[];
    /** Resources that must exist before the first instance launches, and until the last one has terminated. */
    readonly dependsOn: Children;
}

/** Time for a new node to install, join and catch up before health checks apply. */
const GRACE_PERIOD_SECONDS = 300;
/** Time for a new node to become a voter. Catching up on gigabytes of data takes tens of minutes. agent.py has it too. */
const JOIN_TIMEOUT_SECONDS = 1_800;
/** How long a drained instance is held. An interrupted spot instance terminates after two minutes anyway. */
const LEAVE_TIMEOUT_SECONDS = 300;

export function createGroup(context: ClusterContext, args: GroupArgs): Group {
    const { template, rollout } = args;
    const { nodes, maxInstances, settings, onDemandBase } = context.plan;
    return new (aws("autoscaling/group").Group)(
        `${context.name}-group`,
        {
            name: settings.clusterName,
            minSize: nodes,
            desiredCapacity: nodes,
            maxSize: maxInstances,
            vpcZoneIdentifiers: args.subnetIds,
            // Best effort: if one zone has no capacity, launch in the other zones rather than run with fewer nodes.
            availabilityZoneDistribution: { capacityDistributionStrategy: "balanced-best-effort" },
            mixedInstancesPolicy: {
                instancesDistribution: {
                    onDemandBaseCapacity: onDemandBase,
                    // The rest are all spot instances. Above 0%, AWS would round the on-demand count up.
                    onDemandPercentageAboveBaseCapacity: 0,
                    spotAllocationStrategy: "price-capacity-optimized",
                },
                launchTemplate: {
                    launchTemplateSpecification: {
                        launchTemplateId: template.id,
                        version: template.latestVersion.apply(String),
                    },
                    // No instance weights: with weights, a capacity of 5 could mean anything from one node to five.
                    overrides: args.instanceTypes.apply((types) =>
                        types.map((instanceType) => ({ instanceType })),
                    ),
                },
            },
            capacityRebalance: true,
            // Always launch a replacement before terminating the old instance.
            instanceMaintenancePolicy: {
                minHealthyPercentage: 100,
                maxHealthyPercentage: Math.ceil((maxInstances / nodes) * 100),
            },
            // The load balancer's check fails for sealed nodes, so using it would replace every node during a KMS
            // outage. Instead, each node's agent reports its instance as unhealthy if the node cannot recover.
            healthCheckType: "EC2",
            healthCheckGracePeriod: GRACE_PERIOD_SECONDS,
            waitForCapacityTimeout: rollout.apply(getCapacityTimeout),
            instanceRefresh: rollout.apply(({ declaresRefresh }) =>
                declaresRefresh ? buildInstanceRefresh(nodes) : undefined,
            ),
            ...(args.metrics.length > 0 && { enabledMetrics: [...args.metrics] }),
            targetGroupArns: [args.targetGroupArn],
            tags: args.nodeTags.apply((tags) =>
                Object.entries(tags).map(([key, value]) => ({ key, value, propagateAtLaunch: true })),
            ),
        },
        { parent: context.parent, dependsOn: listDependencies(args.dependsOn), ...context.protection },
    );
}

/**
 * Returns `waitForCapacityTimeout`. It is always zero, which turns the AWS provider's wait off (docs/adr/0020). Any
 * change of the text updates the group, and starts its instance refresh if it declares one. So the counter `refreshes`
 * is written as a fraction of a nanosecond, which the provider rounds down.
 */
export function getCapacityTimeout({ refreshes }: Pick<Rollout, "refreshes">): string {
    return refreshes === 0 ? "0s" : `0.${refreshes}ns`;
}

/**
 * Configures an instance refresh that replaces one node at a time. The provider starts it when the launch template or
 * the capacity timeout changes. The refresh skips the active node, which protects itself from scale-in and requests its
 * own replacement once all other nodes are new.
 */
function buildInstanceRefresh(nodes: number) {
    return {
        strategy: "Rolling",
        triggers: ["wait_for_capacity_timeout"],
        preferences: {
            minHealthyPercentage: 100,
            maxHealthyPercentage: Math.ceil(((nodes + 1) / nodes) * 100),
            // No warm-up is needed: the join hook already holds a new node until it is a voter.
            instanceWarmup: "0",
            scaleInProtectedInstances: "Ignore",
            // Keep up-to-date nodes when a refresh is retried, or the list of instance types changes.
            skipMatching: true,
        },
    };
}

export function createLifecycleHooks(context: ClusterContext, group: Group): readonly pulumi.Resource[] {
    const { lifecycleHook, joinHook } = context.plan.settings;
    const { LifecycleHook } = aws("autoscaling/lifecycleHook");
    const createHook = (suffix: string, transition: string, args: Partial<LifecycleHookArgs>) =>
        new LifecycleHook(
            `${context.name}-${suffix}`,
            { ...args, autoscalingGroupName: group.name, lifecycleTransition: `autoscaling:${transition}` },
            { parent: context.parent, ...context.protection },
        );
    return [
        // If this hook times out, the instance terminates, and autopilot removes its node from Raft later.
        createHook("leave", "EC2_INSTANCE_TERMINATING", {
            name: lifecycleHook,
            heartbeatTimeout: LEAVE_TIMEOUT_SECONDS,
            defaultResult: "CONTINUE",
        }),
        // If this hook times out, the new instance is abandoned, and the instance that it was to replace keeps running.
        createHook("join", "EC2_INSTANCE_LAUNCHING", {
            name: joinHook,
            heartbeatTimeout: JOIN_TIMEOUT_SECONDS,
            defaultResult: "ABANDON",
        }),
    ];
}
