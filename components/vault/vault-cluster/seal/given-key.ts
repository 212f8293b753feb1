/** Checks the existing key that `seal.kmsKeyArn` names, and tags the nodes' role for that key's policy. */
import * as pulumi from "@pulumi/pulumi";
import { throwIfFailures } from "../../../../provider/shared/invalid-args";
import { parseKmsKeyId } from "../../../shared/aws/adoption";
import type { ArnScope } from "../../../shared/aws/policies";
import type { VaultClusterArgs } from "../args";
import { aws } from "../aws";
import type { ClusterContext } from "../context";
import { SEAL_KEY_TAG } from "../../seal-key-tag";
import { checkKeyRegion, validateKeyMetadata } from "./rules";
import type { RoleTag } from "../../../shared/aws/role";

const PROPERTY = "seal.kmsKeyArn";

/** Returns the ARN once the key has proved usable as far as KMS shows. Its policy is only tested by the first node. */
export function verifyGivenKey(
    { name, parent, guard }: ClusterContext,
    arnScope: pulumi.Output<ArnScope>,
    kmsKeyArn: pulumi.Input<string>,
): pulumi.Output<string> {
    return pulumi.all([arnScope, kmsKeyArn]).apply(([{ region }, arn]) =>
        guard(async () => {
            throwIfFailures("VaultCluster", name, checkKeyRegion({ [PROPERTY]: arn }, region));
            const failures = await aws("kms/getKey")
                .getKey({ keyId: arn }, { parent })
                .then(validateKeyMetadata, (error: unknown) => {
                    const reason = `The key cannot be read. Check that it exists, and that its policy and the deployer's both allow kms:DescribeKey. ${String(error)}`;
                    return [{ property: PROPERTY, reason }];
                });
            throwIfFailures("VaultCluster", name, failures);
            return arn;
        }),
    );
}

/** Returns the tag by which the policy of a given key can admit the nodes' role before that role exists. */
export function buildGivenKeyTag({ seal }: VaultClusterArgs): RoleTag | undefined {
    if (seal?.kmsKeyArn === undefined) return undefined;
    const keyId = pulumi.output(seal.kmsKeyArn).apply((arn: unknown) => parseKmsKeyId(String(arn)));
    return { key: SEAL_KEY_TAG, value: keyId };
}
