/** Looks up the zones and the VPC of VaultCluster's subnets, and validates what it finds. */
import * as pulumi from "@pulumi/pulumi";
import type { CheckFailure } from "../../../provider/engine/resource";
import { invalidArgsError, throwIfFailures } from "../../../provider/shared/invalid-args";
import { ignoreNotFound } from "../../shared/aws/adoption";
import { valueIfKnown, orUnknown } from "../../shared/arguments/plain-values";
import type { SubnetArgs, VaultClusterArgs } from "./args";
import { aws } from "./aws";
import { withPermissionHint } from "./aws-lookups";
import type { ClusterContext } from "./context";
import type { ExistingCluster } from "./existing-cluster";
import { getMode, getZoneRegion, validateZones, type Mode, type SubnetProperty } from "./placement";

export type Subnet = pulumi.Unwrap<SubnetArgs>;

/** `vpcId` is only set if the subnet was looked up. */
type FoundSubnet = Subnet & { readonly vpcId?: string };

export interface Placement {
    readonly subnets: pulumi.Output<Subnet[]>;
    readonly vpcId: pulumi.Output<string>;
}

/** Returns the argument in which the program lists its subnets. */
export function getSubnetProperty({ subnets }: Pick<VaultClusterArgs, "subnets">): SubnetProperty {
    return subnets === undefined ? "subnetIds" : "subnets";
}

/** Returns the subnets with their zones, and their VPC. What the program states is not looked up. */
export function resolvePlacement(
    context: ClusterContext,
    existing: pulumi.Output<ExistingCluster>,
): Placement {
    const { name, args, guard } = context;
    const { subnets, subnetIds, vpcId } = args;
    const property = getSubnetProperty(args);
    const listed: pulumi.Output<(string | Subnet)[]> =
        subnets === undefined ? pulumi.output(subnetIds).apply((ids) => ids ?? []) : pulumi.output(subnets);
    const found = pulumi.all([listed, existing]).apply(([declared]) =>
        guard(async () => {
            const declaredVpcId = await valueIfKnown(pulumi.output(vpcId));
            const results = await Promise.all(
                declared.map(async (subnet) =>
                    typeof subnet === "string" || vpcId === undefined
                        ? readSubnet(context, subnet, declaredVpcId)
                        : subnet,
                ),
            );
            if (!results.every((subnet) => subnet !== undefined)) return undefined;
            throwIfFailures("VaultCluster", name, validateFoundSubnets(getMode(args), property, results));
            return results;
        }),
    );
    const checked = orUnknown<FoundSubnet[]>(found);
    return {
        subnets: checked,
        vpcId:
            vpcId === undefined
                ? findVpcId(context, checked, existing)
                : existing.apply(() => pulumi.output(vpcId)),
    };
}

/** Looks up a subnet. Returns undefined in a preview in which the provider's configuration is unknown. */
async function readSubnet(
    { name, args, parent }: ClusterContext,
    subnet: string | Subnet,
    declaredVpcId?: string,
): Promise<FoundSubnet | undefined> {
    const [id, zone] = typeof subnet === "string" ? [subnet] : [subnet.id, subnet.availabilityZone];
    const query = {
        id,
        ...(zone !== undefined && { availabilityZone: zone }),
        ...(declaredVpcId !== undefined && { vpcId: declaredVpcId }),
    };
    const lookup = ignoreNotFound(aws("ec2/getSubnet").getSubnet(query, { parent }));
    const result: Partial<FoundSubnet> | undefined = await withPermissionHint("ec2:DescribeSubnets", lookup);
    if (result === undefined) {
        const place = [zone, declaredVpcId]
            .flatMap((part) => (part === undefined ? [] : ` in ${part}`))
            .join("");
        const reason = `The AWS provider's account and region have no subnet ${id}${place}. Correct the program, or set \`aws:region\` to the subnet's region.`;
        throw invalidArgsError("VaultCluster", name, [{ property: getSubnetProperty(args), reason }]);
    }
    const { availabilityZone, vpcId } = result;
    return availabilityZone === undefined || vpcId === undefined
        ? undefined
        : { id, availabilityZone, vpcId };
}

function validateFoundSubnets(
    mode: Mode,
    property: SubnetProperty,
    found: readonly FoundSubnet[],
): readonly CheckFailure[] {
    const first = found.find(({ vpcId }) => vpcId !== undefined);
    const failures = found.flatMap(({ id, availabilityZone: zone, vpcId }, index): CheckFailure[] => {
        const refuse = (reason: string) => [{ property: `${property}[${index}]`, reason }];
        if (getZoneRegion(zone) === undefined)
            return refuse(`${id} is in ${zone}. Give a subnet of a standard availability zone.`);
        if (vpcId === undefined || first === undefined || vpcId === first.vpcId) return [];
        return refuse(`${id} is in another VPC than ${first.id}. Give subnets of one VPC.`);
    });
    const zones = found.map(({ availabilityZone }) => availabilityZone);
    return failures.length > 0 ? failures : validateZones(mode, zones, property);
}

/**
 * Returns the subnets' VPC. If a preview does not know a new subnet yet, a deployed cluster is taken to stay in its
 * VPC: an unknown id would show its security groups and its target group as replaced.
 */
function findVpcId(
    context: ClusterContext,
    subnets: pulumi.Output<FoundSubnet[]>,
    existing: pulumi.Output<ExistingCluster>,
): pulumi.Output<string> {
    const vpcId = orUnknown(subnets.apply(([first]) => first?.vpcId));
    if (!pulumi.runtime.isDryRun()) return vpcId;
    return existing
        .apply(async ({ group }) => {
            const deployedId = group?.subnetIds[0];
            if (deployedId === undefined || (await valueIfKnown(vpcId)) !== undefined) return vpcId;
            const deployed = await context.guard(() => readSubnet(context, deployedId));
            return pulumi.output(deployed?.vpcId ?? vpcId);
        })
        .apply((id) => id);
}
