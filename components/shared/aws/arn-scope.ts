/** Looks up the AWS provider's account, partition and region, for the ARNs in a component's policies. */
import * as pulumi from "@pulumi/pulumi";
import type { createAwsLoader } from "../pulumi/aws";
import type { ArnScope } from "./policies";

export function getArnScope(
    aws: ReturnType<typeof createAwsLoader>,
    parent: pulumi.Resource,
    region: pulumi.Input<string> = aws("getRegion").getRegionOutput({}, { parent }).region,
): pulumi.Output<ArnScope> {
    const { accountId } = aws("getCallerIdentity").getCallerIdentityOutput({}, { parent });
    const { partition } = aws("getPartition").getPartitionOutput({}, { parent });
    return pulumi.output({ account: accountId, partition, region });
}
