/** Validates the argument `permissionsBoundary` of VaultCluster and VaultBackup. */
import type * as pulumi from "@pulumi/pulumi";
import type { CheckFailure } from "../../provider/engine/resource";

const POLICY_ARN_PATTERN = /^arn:aws[a-z-]*:iam::(?:\d{12}|aws):policy\/\S+$/;

/** Validates the boundary's ARN if it is a plain string. */
export function validateBoundary(arn: pulumi.Input<string> | undefined): readonly CheckFailure[] {
    if (typeof arn !== "string" || POLICY_ARN_PATTERN.test(arn)) return [];
    const reason =
        'Not the ARN of a managed policy. Use the form "arn:aws:iam::123456789012:policy/boundary".';
    return [{ property: "permissionsBoundary", reason }];
}
