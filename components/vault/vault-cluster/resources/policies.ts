/**
 * Builds VaultCluster's IAM policy documents: the key policy, and the trust and permission policies of the nodes' role.
 *
 * Tests run the node policy and the trust policy against an emulator that enforces IAM. The key policy and the Session
 * Manager policy cannot be emulated, so tests only check their contents, and their actions and condition keys against
 * AWS's reference. Only real AWS can show that EC2 can assume the role.
 */
import {
    keyAdminStatement,
    policyDocument,
    SEAL_ACTIONS,
    allow,
    type ArnScope,
    type PolicyDocument,
} from "../../../shared/aws/policies";
import { locateServiceSecret } from "../node/service";
import { allowSealing, allowTlsFiles } from "../seal/policies";

/**
 * Builds the policy of the KMS key that seals Vault. The account's administrators may manage and delete the key, which
 * prevents a lock-out. The nodes' role and the roles in `sealUsers` may seal and unseal. Others may use the key only
 * through Secrets Manager.
 *
 * Roles appear in a condition, not as principals, because AWS treats a recreated role as a different principal. As a
 * result, a role need not exist yet. The role's own IAM policy must also allow it to use the key.
 */
export function buildSealKeyPolicy(
    scope: ArnScope,
    roleArn: string,
    sealUsers: readonly string[] = [],
): PolicyDocument {
    return policyDocument([
        keyAdminStatement(scope),
        allowSealing("SealOfTheNodes", scope, roleArn),
        ...(sealUsers.length > 0 ? [allowSealing("SealOfOthers", scope, sealUsers)] : []),
        allowTlsFiles("TlsFilesThroughSecretsManager", scope),
    ]);
}

/** Builds the trust policy that lets EC2 assume the nodes' role. */
export function buildNodeTrustPolicy({ partition }: Pick<ArnScope, "partition">): PolicyDocument {
    return policyDocument([
        {
            Sid: "Instances",
            Effect: "Allow",
            // Only the China partition uses a different service principal.
            Principal: { Service: partition === "aws-cn" ? "ec2.amazonaws.com.cn" : "ec2.amazonaws.com" },
            Action: ["sts:AssumeRole"],
        },
    ]);
}

export interface NodeResources {
    readonly kmsKeyArn: string;
    readonly tlsSecretArn: string;
    readonly autoScalingGroupName: string;
}

/**
 * Builds the nodes' permissions. The agent on each node needs five Auto Scaling actions, on this group only:
 * - CompleteLifecycleAction, to release an instance as soon as its node has joined or left;
 * - RecordLifecycleActionHeartbeat, to see that draining is over, and to delay a termination that would break the quorum;
 * - SetInstanceHealth, to have a node replaced that was removed from Raft and cannot rejoin;
 * - SetInstanceProtection, to keep an upgrade from replacing the active node before the others;
 * - TerminateInstanceInAutoScalingGroup, to have an interrupted spot instance drained before EC2 takes it.
 */
export function buildNodePolicy(scope: ArnScope, resources: NodeResources): PolicyDocument {
    const { partition, region, account } = scope;
    const groupArn = `arn:${partition}:autoscaling:${region}:${account}:autoScalingGroup:*:autoScalingGroupName/${resources.autoScalingGroupName}`;
    return policyDocument([
        // Neither action supports resource-level permissions.
        allow("FindPeers", ["autoscaling:DescribeAutoScalingInstances", "ec2:DescribeInstances"], ["*"]),
        allow("Seal", SEAL_ACTIONS, [resources.kmsKeyArn]),
        allow("TlsFiles", ["secretsmanager:GetSecretValue"], [resources.tlsSecretArn]),
        {
            Sid: "NodeService",
            Effect: "Allow",
            Action: ["secretsmanager:GetSecretValue", "secretsmanager:ListSecretVersionIds"],
            Resource: [locateServiceSecret(resources.tlsSecretArn).arnPattern],
        },
        {
            Sid: "LeaveAndBeReplaced",
            Effect: "Allow",
            Action: [
                "autoscaling:CompleteLifecycleAction",
                "autoscaling:RecordLifecycleActionHeartbeat",
                "autoscaling:SetInstanceHealth",
                "autoscaling:SetInstanceProtection",
                "autoscaling:TerminateInstanceInAutoScalingGroup",
            ],
            Resource: [groupArn],
        },
        // An SSM agent that is denied this takes the account's Default Host Management role, which allows sessions.
        // On its own, the action opens no channel (docs/adr/0044).
        allow("NoDefaultHostManagement", ["ssm:UpdateInstanceInformation"], ["*"]),
    ]);
}

/**
 * Builds the minimal permissions for Session Manager. The first action could be limited to instance ids, but those are
 * not known in advance. The other actions do not support resource-level permissions.
 */
export function buildSessionManagerPolicy(): PolicyDocument {
    return policyDocument([
        {
            Sid: "SessionManager",
            Effect: "Allow",
            Action: [
                "ssm:UpdateInstanceInformation",
                "ssmmessages:CreateControlChannel",
                "ssmmessages:CreateDataChannel",
                "ssmmessages:OpenControlChannel",
                "ssmmessages:OpenDataChannel",
            ],
            Resource: ["*"],
        },
    ]);
}
