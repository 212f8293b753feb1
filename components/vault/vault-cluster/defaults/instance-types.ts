/** Chooses instance types for a program that lists none. A running cluster keeps those that it has. */
import * as pulumi from "@pulumi/pulumi";
import type { GetAmiResult } from "@pulumi/aws/ec2/getAmi";
import { orUnknown } from "../../../shared/arguments/plain-values";
import { invalidArgsError, throwIfFailures } from "../../../../provider/shared/invalid-args";
import { findIncompatibleTypes } from "../../../../provider/vault/nodes/instance-types";
import { aws } from "../aws";
import { withPermissionHint } from "../aws-lookups";
import type { ClusterContext } from "../context";
import type { ExistingCluster } from "../existing-cluster";
import { getMode, validateInstanceTypes, type Mode } from "../placement";
import type { Subnet } from "../subnets";

/**
 * Types with 2 vCPUs: first those with 4 GiB of memory, then those with 8. On-demand nodes get the first that is
 * available, so the burstable types lead.
 */
const CANDIDATES = {
    x86_64: [
        "t3a.medium",
        "t3.medium",
        ...["c6a", "c5a", "c7i-flex", "c6i", "c5", "c7i", "c7a", "c5d"].map((family) => `${family}.large`),
        ...["m6a", "m5a", "m7i-flex", "m6i", "m5", "m7i"].map((family) => `${family}.large`),
    ],
    arm64: [
        "t4g.medium",
        ...["c6g", "c7g", "c8g", "c6gd", "c6gn"].map((family) => `${family}.large`),
        ...["t4g", "m6g", "m7g", "m8g", "m6gd"].map((family) => `${family}.large`),
    ],
} as const;

/** Each type is one spot pool in each zone. AWS recommends ten. */
const MAX_TYPES = 10;

export function resolveInstanceTypes(
    context: ClusterContext,
    existing: pulumi.Output<ExistingCluster>,
    image: pulumi.Output<GetAmiResult>,
    subnets: pulumi.Output<Subnet[]>,
): pulumi.Output<string[]> {
    const { args } = context;
    if (args.instanceTypes !== undefined) return pulumi.output(args.instanceTypes);
    const mode = getMode(args);
    const types = pulumi.all([existing, orUnknown(image.architecture)]).apply(([{ group }, architecture]) => {
        const deployed = [...(group?.instanceTypes ?? [])];
        if (findIncompatibleTypes(architecture, deployed).length < deployed.length) {
            const checked = context.guard(() => {
                throwIfFailures("VaultCluster", context.name, validateInstanceTypes(mode, deployed));
                return deployed;
            });
            return pulumi.output(checked);
        }
        return subnets.apply((list) => context.guard(() => lookUpTypes(context, mode, architecture, list)));
    });
    // The choice says nothing about a secret id of a subnet or an image.
    return pulumi.unsecret(types);
}

async function lookUpTypes(
    { name, parent }: ClusterContext,
    mode: Mode,
    architecture: string,
    subnets: readonly Subnet[],
): Promise<string[]> {
    const candidates = CANDIDATES[architecture === "arm64" ? "arm64" : "x86_64"];
    const zones = subnets.map(({ availabilityZone }) => availabilityZone);
    const query = {
        locationType: "availability-zone",
        filters: [
            { name: "instance-type", values: [...candidates] },
            { name: "location", values: zones },
        ],
    };
    const { instanceTypes, locations } = await withPermissionHint(
        "ec2:DescribeInstanceTypeOfferings",
        aws("ec2/getInstanceTypeOfferings").getInstanceTypeOfferings(query, { parent }),
    );
    const offerings = new Map(
        zones.map((zone) => [zone, instanceTypes.filter((_type, index) => locations[index] === zone)]),
    );
    const types = candidates
        .filter((type) => [...offerings.values()].every((offered) => offered.includes(type)))
        .slice(0, MAX_TYPES);
    if (validateInstanceTypes(mode, types).length === 0) return types;
    const counts = [...offerings].map(([zone, offered]) => `${zone} has ${offered.length}`).join(", ");
    const reason = `Too few of the default types are offered in all of the subnets' zones (${counts}). List the instance types, or give subnets in other zones.`;
    throw invalidArgsError("VaultCluster", name, [{ property: "instanceTypes", reason }]);
}
