/** Creates the log group for VaultCluster's audit log, and lets the nodes append to it. */
import * as pulumi from "@pulumi/pulumi";
import type { Role } from "@pulumi/aws/iam/role";
import { isAwsVersionAtLeast } from "../../../shared/pulumi/aws";
import {
    policyDocument,
    viaServiceCondition,
    type ArnScope,
    type PolicyDocument,
    type Statement,
} from "../../../shared/aws/policies";
import { createRolePolicy } from "../../../shared/aws/role";
import { withMockFallback } from "../../../shared/pulumi/mock-fallback";
import { warnNow } from "../../../shared/pulumi/warn";
import { aws } from "../aws";
import type { ClusterContext } from "../context";
import { parseRetentionDays } from "./schema";
import { nameArgument } from "../../../../provider/shared/text/naming";
import { findOutputs } from "../../../shared/state/find-deployment";

const DEFAULT_RETENTION_DAYS = 400;

/** Lets a node create streams and append to them. It cannot read, change or delete anything. */
export function buildAuditPolicy(scope: ArnScope, groupName: string, kmsKeyArn?: string): PolicyDocument {
    const { partition, region, account } = scope;
    return policyDocument([
        {
            Sid: "AppendToAuditLog",
            Effect: "Allow",
            Action: ["logs:CreateLogStream", "logs:PutLogEvents"],
            Resource: [`arn:${partition}:logs:${region}:${account}:log-group:${groupName}:log-stream:*`],
        },
        ...(kmsKeyArn === undefined ? [] : [allowLogKey(scope, kmsKeyArn)]),
    ]);
}

/** CloudWatch Logs uses the group's key on behalf of the caller. The node cannot use it directly. */
function allowLogKey(scope: ArnScope, kmsKeyArn: string): Statement {
    return {
        Sid: "EncryptAuditLog",
        Effect: "Allow",
        Action: [
            "kms:Decrypt",
            "kms:DescribeKey",
            "kms:Encrypt",
            "kms:GenerateDataKey",
            "kms:GenerateDataKeyWithoutPlaintext",
            "kms:ReEncryptFrom",
            "kms:ReEncryptTo",
        ],
        Resource: [kmsKeyArn],
        Condition: { StringEquals: viaServiceCondition("logs", scope) },
    };
}

/**
 * The evidence must outlive the cluster, so the group is retained. Its generated name keeps it out of the way of a
 * later cluster of the same name.
 * @param scope resolves once the arguments were checked
 */
export function createAuditLog(context: ClusterContext, scope: pulumi.Output<ArnScope>, role: Role) {
    const { retention, kmsKeyArn } = context.args.audit ?? {};
    const { name, parent, tags, protection } = context;
    const group = new (aws("cloudwatch/logGroup").LogGroup)(
        `${name}-audit`,
        {
            retentionInDays: scope.apply(() => resolveRetention(context, retention)),
            ...(kmsKeyArn !== undefined && { kmsKeyId: kmsKeyArn }),
            ...(isAwsVersionAtLeast(14, "VaultCluster") && {
                deletionProtectionEnabled: protection.protect === true,
            }),
            tags,
        },
        {
            parent,
            retainOnDelete: true,
            // The state does not have the period of a group that is being imported, which may exceed the default.
            ...(context.args.adopt && retention === undefined && { ignoreChanges: ["retentionInDays"] }),
        },
    );
    const groupName = withMockFallback(group.name, `${name}-audit`);
    const document = pulumi.all([scope, groupName, kmsKeyArn]).apply((known) => buildAuditPolicy(...known));
    return { groupName, policy: createRolePolicy(aws, context, "role-audit", role, document) };
}

/** Returns the retention in days. The default never shortens the deployed one, and an argument that does gets a warning. */
async function resolveRetention(
    { parent, readChildren }: ClusterContext,
    retention: string | undefined,
): Promise<number> {
    const days = retention === undefined ? DEFAULT_RETENTION_DAYS : parseRetentionDays(retention);
    const deployed = findOutputs(await readChildren(), "audit")?.retentionInDays;
    // To CloudWatch Logs, 0 means forever.
    if (typeof deployed !== "number" || (deployed !== 0 && deployed <= days)) return days;
    if (retention === undefined) return deployed;
    warnNow(
        `VaultCluster: ${nameArgument("audit.retention")} is shorter than before. CloudWatch Logs will delete all entries older than ${retention} for good, so export those that you need first.`,
        parent,
    );
    return days;
}
