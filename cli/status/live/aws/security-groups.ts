/** Compares the security group rules of VaultCluster and HsmCluster with those in EC2. */
import { z } from "zod";
import { foreignAnswerError } from "../../../../provider/aws/api/calls";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import { parseAll, parseOutputs } from "../deployed";
import { added, changed, type Observations } from "../drift";
import type { Account, AwsApi } from "./api";

const INGRESS_TYPE = "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule";
const EGRESS_TYPE = "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule";
export const HSM_CLUSTER_TYPE = "aws:cloudhsmv2/cluster:Cluster";

const groupSchema = z.object({ securityGroupId: z.string() });
const ruleSchema = groupSchema.extend({
    ipProtocol: z.string(),
    fromPort: z.number().nullish(),
    toPort: z.number().nullish(),
    cidrIpv4: z.string().nullish(),
    cidrIpv6: z.string().nullish(),
    prefixListId: z.string().nullish(),
    referencedSecurityGroupId: z.string().nullish(),
});

const olderRuleSchema = ruleSchema.pick({ fromPort: true, toPort: true }).extend({
    type: z.string(),
    protocol: z.string(),
    self: z.boolean().nullish(),
    sourceSecurityGroupId: z.string().nullish(),
    cidrBlocks: z.array(z.string()).nullish(),
    ipv6CidrBlocks: z.array(z.string()).nullish(),
    prefixListIds: z.array(z.string()).nullish(),
});

interface Rule {
    readonly id?: string | undefined;
    readonly isEgress: boolean;
    readonly protocol: string;
    readonly ports: readonly string[];
    /** An address range, a prefix list or a security group. */
    readonly peer: string;
}

export async function compareGroup(owner: ExportedResource, { aws, stack }: Account): Promise<Observations> {
    // CloudHSM creates its cluster's group, with rules between the HSMs and for outgoing traffic.
    const isOfHsms = owner.type === HSM_CLUSTER_TYPE;
    const groupId = isOfHsms ? parseOutputs(owner, groupSchema).securityGroupId : (owner.id ?? "");
    const subject = `The security group ${groupId}`;
    const live = await readLiveRules(aws, groupId);
    if (live === undefined) return [changed(`${subject} was deleted.`)];
    const subtract = (rules: readonly Rule[], others: readonly Rule[]): readonly Rule[] =>
        rules
            .filter(({ isEgress, peer }) => !isOfHsms || !(isEgress || peer === groupId))
            .filter((rule) => !others.map(formatRule).includes(formatRule(rule)));
    const declared = listDeployedRules(stack, groupId);
    return [
        ...subtract(declared, live).map((rule) => changed(`${subject} has lost ${formatRule(rule)}.`)),
        ...subtract(live, declared).map((rule) =>
            added(
                `${subject} has gained ${formatRule(rule)}.`,
                `aws ec2 revoke-security-group-${rule.isEgress ? "egress" : "ingress"} --group-id ${groupId} --security-group-rule-ids ${rule.id ?? ""} --region ${aws.region}`,
            ),
        ),
    ];
}

/** Includes the rules that the program adds to the group outside the component. */
function listDeployedRules(stack: readonly ExportedResource[], groupId: string): readonly Rule[] {
    const ofGroup = stack.filter(({ outputs }) => outputs.securityGroupId === groupId);
    const toRule = (
        isEgress: boolean,
        protocol: string,
        { fromPort, toPort }: Pick<z.output<typeof ruleSchema>, "fromPort" | "toPort">,
        peer: string,
    ): Rule => ({
        isEgress,
        protocol,
        ports: [String(fromPort), String(toPort)],
        // A group of another account is written `<account>/<id>`.
        peer: peer.replace(/^\d{12}\//, ""),
    });
    return [
        ...[INGRESS_TYPE, EGRESS_TYPE].flatMap((type) =>
            parseAll(ofGroup, type, ruleSchema).map((rule) => {
                const peers = [
                    rule.cidrIpv4,
                    rule.cidrIpv6,
                    rule.prefixListId,
                    rule.referencedSecurityGroupId,
                ];
                return toRule(type === EGRESS_TYPE, rule.ipProtocol, rule, peers.join(""));
            }),
        ),
        ...parseAll(ofGroup, "aws:ec2/securityGroupRule:SecurityGroupRule", olderRuleSchema).flatMap((rule) =>
            [
                rule.cidrBlocks,
                rule.ipv6CidrBlocks,
                rule.prefixListIds,
                rule.self ? groupId : rule.sourceSecurityGroupId,
            ]
                .flat()
                .flatMap((peer) => (peer ? toRule(rule.type === "egress", rule.protocol, rule, peer) : [])),
        ),
    ];
}

async function readLiveRules(aws: AwsApi, groupId: string, NextToken?: string): Promise<Rule[] | undefined> {
    const Filters = [{ Name: "group-id", Values: [groupId] }];
    const page = await aws.call("ec2", "DescribeSecurityGroupRules", { Filters, NextToken });
    if (page === undefined) return undefined;
    if (NextToken && page.NextToken === NextToken) throw foreignAnswerError("ec2:DescribeSecurityGroupRules");
    const rules = (page.SecurityGroupRules ?? []).map((rule): Rule => ({
        id: rule.SecurityGroupRuleId,
        isEgress: rule.IsEgress === true,
        protocol: rule.IpProtocol ?? "",
        ports: [String(rule.FromPort), String(rule.ToPort)],
        peer: [rule.CidrIpv4, rule.CidrIpv6, rule.PrefixListId, rule.ReferencedGroupInfo?.GroupId].join(""),
    }));
    return page.NextToken ? (await readLiveRules(aws, groupId, page.NextToken))?.concat(rules) : rules;
}

/** Formats a rule, such as "tcp 8200 from 10.0.0.0/16". */
function formatRule({ isEgress, protocol, ports, peer }: Rule): string {
    const traffic = protocol === "-1" ? "all traffic" : `${protocol} ${[...new Set(ports)].join("-")}`;
    return `${traffic} ${isEgress ? "to" : "from"} ${peer}`;
}
