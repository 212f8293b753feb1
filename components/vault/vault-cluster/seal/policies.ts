/** Builds the statements of a seal key's policy, and the policies of its replicas. */
import {
    allowAccount,
    keyAdminStatement,
    policyDocument,
    SEAL_ACTIONS,
    viaServiceCondition,
    type ArnScope,
    type PolicyDocument,
    type Statement,
} from "../../../shared/aws/policies";
import { SEAL_KEY_TAG } from "../../seal-key-tag";

export function allowSealing(Sid: string, scope: ArnScope, roles: string | readonly string[]): Statement {
    const Condition = { ArnEquals: { "aws:PrincipalArn": roles } };
    return { ...allowAccount(Sid, scope, SEAL_ACTIONS), Condition };
}

export function allowTlsFiles(Sid: string, scope: ArnScope): Statement {
    const Condition = { StringEquals: viaServiceCondition("secretsmanager", scope) };
    return { ...allowAccount(Sid, scope, ["kms:Decrypt", "kms:GenerateDataKey"]), Condition };
}

/** Lets the account's administrators replicate the key as well. */
export function allowReplication({ Statement: statements }: PolicyDocument, scope: ArnScope): PolicyDocument {
    return policyDocument([
        ...statements,
        allowAccount("ReplicationByTheAccount", scope, ["kms:ReplicateKey"]),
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
    const allowRecovery = (account: string): readonly Statement[] => [
        {
            ...allowAccount(`SealOfNodesIn${account}`, { ...scope, account }, SEAL_ACTIONS),
            Condition: { StringEquals: { [`aws:PrincipalTag/${SEAL_KEY_TAG}`]: users.keyId } },
        },
        allowTlsFiles(`TlsFilesIn${account}`, { ...scope, account }),
        allowAccount(`PreviewsIn${account}`, { ...scope, account }, ["kms:DescribeKey"]),
    ];
    return policyDocument([
        keyAdminStatement(scope),
        ...[...new Set([scope.account, ...users.recoveryAccounts])].flatMap(allowRecovery),
        ...(users.sealUsers.length > 0 ? [allowSealing("SealOfOthers", scope, users.sealUsers)] : []),
    ]);
}
