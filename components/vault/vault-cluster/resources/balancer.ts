/** Creates VaultCluster's internal network load balancer, which passes TCP through to unsealed nodes. */
import type * as pulumi from "@pulumi/pulumi";
import { aws } from "../aws";
import { PORTS } from "../node/settings";
import type { ComponentContext } from "../../../shared/children/context";

export type Balancer = ReturnType<typeof createLoadBalancer>;

/** Standbys pass this check too, since they forward to the active node. Sealed and uninitialised nodes fail it. */
export const HEALTH_CHECK_PATH = "/v1/sys/health?standbyok=true&perfstandbyok=true";

export const HEALTH_CHECK = {
    protocol: "HTTPS",
    port: "traffic-port",
    path: HEALTH_CHECK_PATH,
    matcher: "200",
    interval: 10,
    timeout: 6,
    healthyThreshold: 2,
    unhealthyThreshold: 2,
} as const;

/**
 * How long a deregistered node keeps serving: the group runs its termination hook only afterwards. AWS recommends at
 * least 120 seconds, and users have measured new connections to a draining target for about that long.
 */
export const DEREGISTRATION_DELAY_SECONDS = 180;

export function createLoadBalancer(
    context: ComponentContext,
    subnetIds: pulumi.Input<string[]>,
    vpcId: pulumi.Input<string>,
    securityGroupId: pulumi.Output<string>,
) {
    const protectedOpts = { parent: context.parent, ...context.protection };
    const loadBalancer = new (aws("lb/loadBalancer").LoadBalancer)(
        `${context.name}-lb`,
        {
            loadBalancerType: "network",
            internal: true,
            ipAddressType: "ipv4",
            subnets: subnetIds,
            // A network load balancer that is created without a security group can never get one later.
            securityGroups: [securityGroupId],
            enforceSecurityGroupInboundRulesOnPrivateLinkTraffic: "on",
            // Keeps a zone's address working while that zone's nodes are being replaced.
            enableCrossZoneLoadBalancing: true,
            tags: context.tags,
        },
        protectedOpts,
    );
    const targetGroup = new (aws("lb/targetGroup").TargetGroup)(
        `${context.name}-api`,
        {
            port: PORTS.api,
            protocol: "TCP",
            targetType: "instance",
            vpcId,
            // Nodes then see the load balancer as the source, so their security group needs no rules for clients.
            preserveClientIp: "false",
            deregistrationDelay: DEREGISTRATION_DELAY_SECONDS,
            connectionTermination: true,
            // The health check only affects routing. The Auto Scaling group does not replace instances that fail it.
            healthCheck: HEALTH_CHECK,
            tags: context.tags,
        },
        { parent: context.parent },
    );
    const listener = new (aws("lb/listener").Listener)(
        `${context.name}-listener`,
        {
            loadBalancerArn: loadBalancer.arn,
            port: PORTS.api,
            // Nodes terminate TLS, so the load balancer has no certificate and cannot read the traffic.
            protocol: "TCP",
            defaultActions: [{ type: "forward", targetGroupArn: targetGroup.arn }],
            tags: context.tags,
        },
        // A target group can belong to only one load balancer, so the old listener must be deleted first.
        { ...protectedOpts, deleteBeforeReplace: true },
    );
    return { loadBalancer, targetGroup, listener };
}
