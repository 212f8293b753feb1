/** Scripts what AWS answers about the cluster that a test stack has deployed. */
import type { TestStack } from "../../../../../sdk/testing";
import { CLUSTER } from "../../../../support/vault/cluster/cluster-arguments";
import type { Lookups } from "../../../../unit/components/vault/scripted-providers";

export function describeRunning({
    resources,
}: {
    readonly resources: readonly Pick<TestStack["resources"][number], "name" | "outputs">[];
}): Lookups {
    const template = resources.find(({ name }) => name === `${CLUSTER}-template`)?.outputs;
    const launchTemplateSpecifications = [{ launchTemplateId: "lt-1", version: "1" }];
    return {
        getAmiIds: { names: [CLUSTER] },
        getGroup: {
            name: CLUSTER,
            vpcZoneIdentifier: "subnet-a,subnet-b,subnet-c",
            targetGroupArns: ["targets"],
            mixedInstancesPolicies: [{ launchTemplates: [{ launchTemplateSpecifications }] }],
        },
        getLaunchTemplate: { ...template },
        getInstances: { ids: ["i-1"] },
        getTargetGroup: { loadBalancerArns: ["balancer"] },
        getLoadBalancer: {
            arn: "balancer",
            securityGroups: [],
            dnsName: "own.example.org",
            subnets: ["subnet-a", "subnet-b", "subnet-c"],
        },
    };
}
