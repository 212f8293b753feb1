/** Refuses to remove a VaultCluster subnet if the update would fail, or would replace a protected load balancer. */
import * as pulumi from "@pulumi/pulumi";
import { invalidArgsError } from "../../../provider/shared/invalid-args";
import { aws } from "./aws";
import { withPermissionHint, readBalancer } from "./aws-lookups";
import type { ExistingCluster } from "./existing-cluster";
import type { ClusterContext } from "./context";
import { getSubnetProperty, type Subnet } from "./subnets";
import { quoteArgument } from "../../../provider/shared/text/naming";

/**
 * Returns the subnet ids after checking that the deployed load balancer can be changed to use them. If the check
 * throws, `context.guard` fails the deployment.
 */
export function verifySubnets(
    context: ClusterContext,
    existing: pulumi.Output<ExistingCluster>,
    subnets: pulumi.Output<Subnet[]>,
): pulumi.Output<string[]> {
    return pulumi
        .all([existing, subnets])
        .apply(([{ group }, desired]) => context.guard(() => checkSubnets(context, group, desired)));
}

async function checkSubnets(
    { name, args, parent, protection }: ClusterContext,
    autoScalingGroup: ExistingCluster["group"],
    desiredSubnets: readonly Subnet[],
): Promise<string[]> {
    const desiredIds = desiredSubnets.map(({ id }) => id);
    if (autoScalingGroup === undefined || autoScalingGroup.subnetIds.every((id) => desiredIds.includes(id)))
        return desiredIds;
    const balancer = await readBalancer(parent, autoScalingGroup);
    if (balancer === undefined || balancer.subnets.every((id) => desiredIds.includes(id))) return desiredIds;
    // A subnet is being removed. To do that, the AWS provider normally replaces the load balancer. But if the total
    // number of subnets grows, the provider tries an in-place update instead, which AWS may refuse.
    const wouldReplace = desiredIds.length <= balancer.subnets.length;
    if (wouldReplace && protection.protect !== true) return desiredIds;
    const currentSubnets = await Promise.all(
        balancer.subnets.map(async (id): Promise<Subnet> => {
            const subnet = aws("ec2/getSubnet").getSubnet({ id }, { parent });
            const { availabilityZone } = await withPermissionHint("ec2:DescribeSubnets", subnet);
            return { id, availabilityZone };
        }),
    );
    const reason = describeRemedies(balancer.arn, currentSubnets, desiredSubnets, wouldReplace);
    throw invalidArgsError("VaultCluster", name, [{ property: getSubnetProperty(args), reason }]);
}

/**
 * Returns the subnet lists to set, in order, to move a load balancer to the desired subnets. AWS cannot swap the subnet
 * of an availability zone directly. So the steps first add the new zones, then remove and re-add each changed zone in
 * turn. Returns undefined if a step would leave no subnet.
 */
export function planSubnetSteps(
    currentSubnets: readonly Subnet[],
    desiredSubnets: readonly Subnet[],
): readonly (readonly string[])[] | undefined {
    const subnetByZone = new Map(currentSubnets.map(({ id, availabilityZone }) => [availabilityZone, id]));
    const steps: string[][] = [];
    /** Records a step that sets the zone's subnet to `id`. Without an `id`, the step removes the zone. */
    const addStep = (zone: string, id?: string): void => {
        if (id === undefined) subnetByZone.delete(zone);
        else subnetByZone.set(zone, id);
        steps.push([...subnetByZone.values()]);
    };
    for (const { id, availabilityZone: zone } of desiredSubnets)
        if (!subnetByZone.has(zone)) addStep(zone, id);
    for (const { id, availabilityZone: zone } of currentSubnets) {
        const desiredId = desiredSubnets.find(({ availabilityZone }) => availabilityZone === zone)?.id;
        if (desiredId === id) continue;
        addStep(zone);
        if (desiredId !== undefined) addStep(zone, desiredId);
    }
    return steps.some((step) => step.length === 0) ? undefined : steps;
}

function describeRemedies(
    balancerArn: string,
    currentSubnets: readonly Subnet[],
    desiredSubnets: readonly Subnet[],
    wouldReplace: boolean,
): string {
    const removed = currentSubnets
        .map(({ id }) => id)
        .filter((id) => !desiredSubnets.some((subnet) => subnet.id === id));
    const command = `aws elbv2 set-subnets --region ${balancerArn.split(":")[3] ?? ""} --load-balancer-arn ${balancerArn} --subnets`;
    const steps = planSubnetSteps(currentSubnets, desiredSubnets)?.map(
        (ids) => `      ${command} ${ids.join(" ")}`,
    );
    return [
        `The AWS provider cannot remove ${removed.join(", ")} from the load balancer without replacing the load balancer.`,
        ...(steps === undefined
            ? []
            : [
                  "    To keep the balancer and its DNS name, run these commands in order. Wait for each to take effect:",
                  ...steps,
                  "      pulumi up --refresh",
              ]),
        ...(wouldReplace
            ? [
                  `    To replace the balancer, set ${quoteArgument("deletionProtection", "false")} for one deployment. Clients are then cut off until ${quoteArgument("serverName")} points to the new ${quoteArgument("loadBalancerDnsName")}.`,
              ]
            : []),
    ].join("\n");
}
