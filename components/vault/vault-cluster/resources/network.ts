/** Creates the security groups and rules for VaultCluster's load balancer and nodes. */
import type * as pulumi from "@pulumi/pulumi";
import type { SecurityGroup } from "@pulumi/aws/ec2/securityGroup";
import { CLIENT_RULE_PREFIX } from "../access";
import type { SourcesArgs, VaultClusterArgs } from "../args";
import { aws } from "../aws";
import type { ClusterPlan } from "../validate-args";
import { PORTS } from "../node/settings";
import type { ClusterContext } from "../context";
import { createLabelAliases } from "../../../shared/labels";

const HTTPS_PORT = 443;

export interface Network {
    readonly balancer: SecurityGroup;
    readonly node: SecurityGroup;
    /** The rules, which must exist for as long as any node runs. */
    readonly rules: readonly pulumi.Resource[];
}

/** The source of an ingress rule, or the destination of an egress rule. */
type Peer = { readonly group: pulumi.Input<string> } | { readonly cidr: string };

interface Rule {
    /** The rule's resource name, without the component's prefix. */
    readonly suffix: string;
    /** The security group that has the rule. */
    readonly owner: "balancer" | "node";
    readonly direction: "in" | "out";
    readonly port: number;
    readonly peer: Peer;
    readonly description: string;
}

/** Creates both security groups and all their rules. Any traffic that no rule allows is blocked. */
export function createNetwork(
    context: ClusterContext,
    args: VaultClusterArgs & Required<Pick<VaultClusterArgs, "vpcId">>,
    plan: ClusterPlan,
): Network {
    const { SecurityGroup } = aws("ec2/securityGroup");
    const createSecurityGroup = (suffix: string, description: string): SecurityGroup =>
        new SecurityGroup(
            `${context.name}-${suffix}`,
            {
                description,
                vpcId: args.vpcId,
                tags: { ...context.tags, Name: `${plan.settings.clusterName}-${suffix}` },
            },
            { parent: context.parent },
        );
    const balancer = createSecurityGroup("balancer-access", "The balancer of the Vault cluster");
    const node = createSecurityGroup("node-access", "The nodes of the Vault cluster");
    const groups = { balancer, node };
    const ruleSpecs = listRules(args, plan, { balancer: balancer.id, node: node.id });
    const getClientAliases = createRuleAliases(context, "clients", CLIENT_RULE_PREFIX, args.clients);
    const getScraperAliases = createRuleAliases(context, "telemetry", "node-metrics-from-", args.telemetry);
    const rules = ruleSpecs.map((rule) => {
        const aliases = [...getClientAliases(rule.suffix), ...getScraperAliases(rule.suffix)];
        return createRule(context, rule, groups[rule.owner].id, aliases);
    });
    return { ...groups, rules };
}

/** Returns a function that gives a rule's Pulumi aliases, so that renaming a key of `securityGroups` keeps its rule. */
function createRuleAliases(
    context: ClusterContext,
    property: string,
    prefix: string,
    { securityGroups = {} }: SourcesArgs = {},
): ReturnType<typeof createLabelAliases> {
    return createLabelAliases(context, {
        property: `${property}.securityGroups`,
        values: Object.fromEntries(
            Object.entries(securityGroups).map(([label, id]) => [`${prefix}${label}`, id]),
        ),
        readValue: ({ suffix, outputs }) =>
            suffix.startsWith(prefix) ? outputs.referencedSecurityGroupId : undefined,
    });
}

/** Lists all rules. No rule opens the nodes' health port, because only programs on the same node use that port. */
function listRules(
    { clients, telemetry, enableSsm = false }: VaultClusterArgs,
    { egressCidrs }: ClusterPlan,
    groups: Readonly<Record<"balancer" | "node", pulumi.Output<string>>>,
): readonly Rule[] {
    const buildRule = (
        owner: Rule["owner"],
        direction: Rule["direction"],
        suffix: string,
        port: number,
        peer: Peer,
        description: string,
    ): Rule => ({ suffix: `${owner}-${suffix}`, owner: owner, direction, port, peer, description });
    const node = { group: groups.node };
    const balancer = { group: groups.balancer };
    // A Session Manager tunnel through a node ends at the balancer, which may route it back to the same node. AWS
    // supports that only because the target group does not preserve client addresses.
    const tunnelRules = [
        buildRule("node", "out", "tunnel-to-balancer", PORTS.api, balancer, "Session Manager tunnels"),
        buildRule("balancer", "in", "tunnel-from-node", PORTS.api, node, "Session Manager tunnels"),
    ];
    return [
        ...listPeers(clients).map(({ label, peer }) =>
            buildRule("balancer", "in", `from-${label}`, PORTS.api, peer, "Clients"),
        ),
        buildRule("balancer", "out", "to-node", PORTS.api, node, "Nodes, and their health"),
        buildRule("node", "in", "api-from-balancer", PORTS.api, balancer, "Clients through the balancer"),
        buildRule("node", "in", "api-from-node", PORTS.api, node, "Peers that join or leave"),
        buildRule("node", "in", "cluster-from-node", PORTS.cluster, node, "Raft and forwarded requests"),
        ...listPeers(telemetry ?? {}).map(({ label, peer }) =>
            buildRule("node", "in", `metrics-from-${label}`, PORTS.telemetry, peer, "Metrics"),
        ),
        buildRule("node", "out", "api-to-node", PORTS.api, node, "Peers that join or leave"),
        buildRule("node", "out", "cluster-to-node", PORTS.cluster, node, "Raft and forwarded requests"),
        ...(enableSsm ? tunnelRules : []),
        ...egressCidrs.map((cidr) =>
            buildRule("node", "out", `https-to-${cidr}`, HTTPS_PORT, { cidr }, "AWS, and the server program"),
        ),
    ];
}

function listPeers({ cidrs = [], securityGroups = {} }: SourcesArgs): { label: string; peer: Peer }[] {
    return [
        ...cidrs.map((cidr) => ({ label: cidr, peer: { cidr } })),
        ...Object.entries(securityGroups).map(([label, group]) => ({ label, peer: { group } })),
    ];
}

function createRule(
    context: ClusterContext,
    { suffix, direction, port, peer, description }: Rule,
    securityGroupId: pulumi.Output<string>,
    aliases: NonNullable<pulumi.ResourceOptions["aliases"]>,
): pulumi.Resource {
    const args = {
        securityGroupId,
        ipProtocol: "tcp",
        fromPort: port,
        toPort: port,
        description,
        ...("cidr" in peer ? { cidrIpv4: peer.cidr } : { referencedSecurityGroupId: peer.group }),
        tags: context.tags,
    };
    const name = `${context.name}-${suffix}`;
    const opts = { parent: context.parent, aliases };
    return direction === "in"
        ? new (aws("vpc/securityGroupIngressRule").SecurityGroupIngressRule)(name, args, opts)
        : new (aws("vpc/securityGroupEgressRule").SecurityGroupEgressRule)(name, args, opts);
}
