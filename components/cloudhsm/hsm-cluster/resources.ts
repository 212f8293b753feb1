/** Creates HsmCluster's AWS resources: the cluster, its HSMs, and the security group rules for clients. */
import type { Cluster } from "@pulumi/aws/cloudhsmv2/cluster";
import type { Hsm } from "@pulumi/aws/cloudhsmv2/hsm";
import type * as pulumi from "@pulumi/pulumi";
import { createLabelAliases } from "../../shared/children/labels";
import { CLIENT_PREFIX } from "./access";
import { aws } from "./aws";
import { PROTECTED_HSMS } from "./deployed";
import type { HsmContext } from "./inputs";

export function createCluster({ name, parent, tags, protection, subnetIds }: HsmContext): Cluster {
    return new (aws("cloudhsmv2/cluster").Cluster)(
        `${name}-cluster`,
        { hsmType: "hsm2m.medium", mode: "FIPS", subnetIds, tags },
        { parent, ...protection },
    );
}

/** Creates one HSM. `number` counts from 1. Only the first `PROTECTED_HSMS` get deletion protection. */
export function createHsm(context: HsmContext, number: number, clusterId: pulumi.Output<string>): Hsm {
    const { name, parent, protection } = context;
    return new (aws("cloudhsmv2/hsm").Hsm)(
        `${name}-hsm-${number}`,
        { clusterId, subnetId: context.getHsmSubnet(number) },
        { parent, ...(number <= PROTECTED_HSMS && protection) },
    );
}

/** Opens the HSM ports (source: CloudHSM user guide) to each client group. AWS's own rules are left unchanged. */
export function createClientRules(context: HsmContext, cluster: Cluster): readonly pulumi.Resource[] {
    const { name, parent, tags } = context;
    const groups = Object.entries(context.settings.clientSecurityGroupIds).map(
        ([label, id]) => [`${CLIENT_PREFIX}${label}`, id] as const,
    );
    // If the user renames a group's label, an alias keeps the existing rule instead of recreating it.
    const getAliases = createLabelAliases(context, {
        property: "clientSecurityGroupIds",
        values: Object.fromEntries(groups),
        readValue: ({ outputs }) => outputs.referencedSecurityGroupId,
    });
    return groups.map(
        ([suffix, id]) =>
            new (aws("vpc/securityGroupIngressRule").SecurityGroupIngressRule)(
                `${name}-${suffix}`,
                {
                    securityGroupId: cluster.securityGroupId,
                    referencedSecurityGroupId: id,
                    ipProtocol: "tcp",
                    fromPort: 2223,
                    toPort: 2225,
                    description: "Clients of the HSMs",
                    tags,
                },
                { parent, aliases: getAliases(suffix) },
            ),
    );
}
