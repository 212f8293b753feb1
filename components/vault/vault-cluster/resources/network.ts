/** Creates the security groups and rules for VaultCluster's load balancer and nodes. */
import type * as pulumi from "@pulumi/pulumi";
import { CLIENT_RULE_PREFIX, EGRESS_RULE_PREFIX, METRICS_RULE_PREFIX } from "../access";
import type { ClusterSettings } from "../schema";
import { aws } from "../aws";
import { PORTS } from "../node/settings";
import type { ClusterContext } from "../context";
import type { DeclareLater } from "../../../shared/gate-component";
import type { Children } from "../../../shared/pulumi/chain";
import { isPlain } from "../../../shared/arguments/plain-values";
import { createLabelAliases } from "../../../shared/children/labels";
import { nameOutputRanges, namePlainRanges, type RangeList, type RangeRule } from "./range-rules";

const HTTPS_PORT = 443;

/** The source of an ingress rule, or the destination of an egress rule. */
type Peer = { readonly group: pulumi.Input<string> } | { readonly cidr: pulumi.Input<string> };

interface Rule {
    /** The rule's resource name, without the component's prefix. */
    readonly suffix: string;
    /** The security group that has the rule. */
    readonly owner: "balancer" | "node";
    readonly direction: "in" | "out";
    readonly port: number;
    readonly peer: Peer;
    readonly description: string;
    readonly aliases?: RangeRule["aliases"];
}

/** What the rules for the peers in one argument have in common. */
type Opening = Omit<Rule, "suffix" | "peer"> & Pick<RangeList, "property" | "prefix">;

const CLIENTS: Opening = {
    property: "clients",
    prefix: CLIENT_RULE_PREFIX,
    owner: "balancer",
    direction: "in",
    port: PORTS.api,
    description: "Clients",
};
const SCRAPERS: Opening = {
    property: "telemetry",
    prefix: METRICS_RULE_PREFIX,
    owner: "node",
    direction: "in",
    port: PORTS.telemetry,
    description: "Metrics",
};
const EGRESS: Opening = {
    property: "egressCidrs",
    prefix: EGRESS_RULE_PREFIX,
    owner: "node",
    direction: "out",
    port: HTTPS_PORT,
    description: "AWS, and the server program",
};

/** Creates both security groups and all their rules. The rules must exist for as long as any node runs. */
export function createNetwork(
    context: ClusterContext,
    vpcId: pulumi.Input<string>,
    declareLater: DeclareLater,
) {
    const { args, plan } = context;
    const createSecurityGroup = (suffix: string, description: string) =>
        new (aws("ec2/securityGroup").SecurityGroup)(
            `${context.name}-${suffix}`,
            { description, vpcId, tags: { ...context.tags, Name: `${plan.settings.clusterName}-${suffix}` } },
            { parent: context.parent },
        );
    const balancer = createSecurityGroup("balancer-access", "The balancer of the Vault cluster");
    const node = createSecurityGroup("node-access", "The nodes of the Vault cluster");
    const groups = { balancer, node };
    const declare = (rule: Rule): pulumi.Resource => createRule(context, rule, groups[rule.owner].id);
    const open = (opening: Opening, { cidrs, securityGroups }: ClusterSettings["clients"]): Children => {
        const list = { ...opening, cidrs };
        const declareRanges = (ranges: readonly RangeRule[]): pulumi.Resource[] =>
            ranges.map(({ cidr, ...names }) => declare({ ...opening, ...names, peer: { cidr } }));
        return [
            ...declareRanges(namePlainRanges(context, list)),
            ...(isPlain(cidrs) ? [] : [declareLater(nameOutputRanges(context, list), declareRanges)]),
            ...listGroupRules(context, opening, securityGroups).map(declare),
        ];
    };
    const rules: Children = [
        ...open(CLIENTS, args.clients),
        ...listInnerRules(args, { balancer: balancer.id, node: node.id }).map(declare),
        ...(args.telemetry ? open(SCRAPERS, args.telemetry) : []),
        ...open(EGRESS, { cidrs: args.egressCidrs, securityGroups: {} }),
    ];
    return { ...groups, rules };
}

/** The rules have aliases, so that renaming a key of `securityGroups` keeps its rule. */
function listGroupRules(
    context: ClusterContext,
    { property, prefix, ...rule }: Opening,
    securityGroups: Readonly<Record<string, pulumi.Input<string>>>,
): readonly Rule[] {
    const ids = Object.entries(securityGroups).map(([label, id]) => [`${prefix}${label}`, id] as const);
    const getAliases = createLabelAliases(context, {
        property: `${property}.securityGroups`,
        values: Object.fromEntries(ids),
        readValue: ({ suffix, outputs }) =>
            suffix.startsWith(prefix) ? outputs.referencedSecurityGroupId : undefined,
    });
    return ids.map(([suffix, group]) => ({ ...rule, suffix, peer: { group }, aliases: getAliases(suffix) }));
}

/** Lists the rules within the cluster. None opens the nodes' health port, which only programs on the same node use. */
function listInnerRules(
    { enableSsm }: ClusterSettings,
    groups: Readonly<Record<"balancer" | "node", pulumi.Output<string>>>,
): readonly Rule[] {
    const buildRule = (
        owner: Rule["owner"],
        direction: Rule["direction"],
        suffix: string,
        port: number,
        peer: Peer,
        description: string,
    ): Rule => ({ suffix: `${owner}-${suffix}`, owner, direction, port, peer, description });
    const node = { group: groups.node };
    const balancer = { group: groups.balancer };
    // A Session Manager tunnel through a node ends at the balancer, which may route it back to the same node. AWS
    // supports that only because the target group does not preserve client addresses.
    const tunnelRules = [
        buildRule("node", "out", "tunnel-to-balancer", PORTS.api, balancer, "Session Manager tunnels"),
        buildRule("balancer", "in", "tunnel-from-node", PORTS.api, node, "Session Manager tunnels"),
    ];
    return [
        buildRule("balancer", "out", "to-node", PORTS.api, node, "Nodes, and their health"),
        buildRule("node", "in", "api-from-balancer", PORTS.api, balancer, "Clients through the balancer"),
        buildRule("node", "in", "api-from-node", PORTS.api, node, "Peers that join or leave"),
        buildRule("node", "in", "cluster-from-node", PORTS.cluster, node, "Raft and forwarded requests"),
        buildRule("node", "out", "api-to-node", PORTS.api, node, "Peers that join or leave"),
        buildRule("node", "out", "cluster-to-node", PORTS.cluster, node, "Raft and forwarded requests"),
        ...(enableSsm ? tunnelRules : []),
    ];
}

function createRule(
    context: ClusterContext,
    { suffix, direction, port, peer, description, aliases = [] }: Rule,
    securityGroupId: pulumi.Output<string>,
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
