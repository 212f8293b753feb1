/** Finds the region of a VaultCluster. */
import * as pulumi from "@pulumi/pulumi";
import { orUnknown } from "../../shared/arguments/plain-values";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { aws } from "./aws";
import type { ClusterContext } from "./context";
import { getDeclaredRegion } from "./placement";
import { checkKeyRegion } from "./seal/rules";

/**
 * Returns the region of the zones that the program states, or else the AWS provider's. It does not wait for the
 * subnets, so a preview knows it even if they do not exist yet.
 */
export function findRegion({ name, args, parent, guard }: ClusterContext): pulumi.Output<string> {
    const { subnets, volumeKeyArn, adoptKeyArn } = args;
    const declared = getDeclaredRegion(subnets);
    if (declared !== undefined) return pulumi.output(declared);
    return orUnknown(aws("getRegion").getRegionOutput({}, { parent }).region).apply((region) =>
        guard(() => {
            throwIfFailures("VaultCluster", name, checkKeyRegion({ volumeKeyArn, adoptKeyArn }, region));
            return region;
        }),
    );
}
