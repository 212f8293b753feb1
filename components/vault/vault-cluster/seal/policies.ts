/** Builds the key policies of a multi-region seal key and of its replicas. */
import {
    accountPrincipal,
    keyAdminStatement,
    policyDocument,
    SEAL_ACTIONS,
    viaServiceCondition,
    type ArnScope,
    type PolicyDocument,
    type Statement,
} from "../../../shared/iam-policies";
import { SEAL_KEY_TAG } from "../../seal-key-tag";

/** Lets the account's administrators replicate the key as well. */
export function allowReplication({ Statement: statements }: PolicyDocument, scope: ArnScope): PolicyDocument {
    return policyDocument([
        ...statements,
        {
            Sid: "ReplicationByTheAccount",
            Effect: "Allow",
            Principal: accountPrincipal(scope),
            Action: ["kms:ReplicateKey"],
            Resource: ["*"],
        },
    ]);
}

export interface ReplicaUsers {
    readonly keyId: string;
    readonly sealUsers: readonly string[];
    readonly recoveryAccounts: readonly string[];
}

/**
 * Builds a replica's policy. The cluster that will need the replica does not exist yet, so its role is admitted by a
 * tag. Leaving the decision to IAM alone would let every role with `kms:Decrypt` on "*" open the snapshots.
 * @param scope the key's account, and the replica's region
 */
export function buildReplicaPolicy(scope: ArnScope, users: ReplicaUsers): PolicyDocument {
    const allow = (Sid: string, account: string, Action: readonly string[]): Statement => ({
        Sid,
        Effect: "Allow",
        Principal: accountPrincipal({ ...scope, account }),
        Action,
        Resource: ["*"],
    });
    const allowRecovery = (account: string): readonly Statement[] => [
        {
            ...allow(`SealOfNodesIn${account}`, account, SEAL_ACTIONS),
            Condition: { StringEquals: { [`aws:PrincipalTag/${SEAL_KEY_TAG}`]: users.keyId } },
        },
        {
            ...allow(`TlsFilesIn${account}`, account, ["kms:Decrypt", "kms:GenerateDataKey"]),
            Condition: { StringEquals: viaServiceCondition("secretsmanager", scope) },
        },
        allow(`PreviewsIn${account}`, account, ["kms:DescribeKey"]),
    ];
    const others: Statement = {
        ...allow("SealOfOthers", scope.account, SEAL_ACTIONS),
        Condition: { ArnEquals: { "aws:PrincipalArn": users.sealUsers } },
    };
    return policyDocument([
        keyAdminStatement(scope),
        ...[...new Set([scope.account, ...users.recoveryAccounts])].flatMap(allowRecovery),
        ...(users.sealUsers.length > 0 ? [others] : []),
    ]);
}
