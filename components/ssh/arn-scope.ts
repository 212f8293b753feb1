/** Looks up the AWS provider's account, partition and region, for the ARNs in a component's policies. */
import * as pulumi from "@pulumi/pulumi";
import type { ArnScope } from "../shared/iam/policies";
import type { Aws } from "./packaged-function";

/** @param aws loads a module of @pulumi/aws on demand */
export function getArnScope(aws: Aws, parent: pulumi.Resource): pulumi.Output<ArnScope> {
    const { getCallerIdentityOutput } = aws("getCallerIdentity");
    const { getPartitionOutput } = aws("getPartition");
    const { getRegionOutput } = aws("getRegion");
    return pulumi
        .all([
            getCallerIdentityOutput({}, { parent }),
            getPartitionOutput({}, { parent }),
            getRegionOutput({}, { parent }),
        ])
        .apply(([{ accountId: account }, { partition }, { region }]) => ({ account, partition, region }));
}
