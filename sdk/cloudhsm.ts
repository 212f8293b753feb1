/** Exports `pulumi-portcullis/cloudhsm`: AWS CloudHSM clusters, and their administration by quorum approval. */
import { readPolicy, type ApprovalPolicy } from "../provider/cloudhsm/quorum/policy";
import { PortcullisError, withSubject } from "../provider/shared/errors";
import { readFileText } from "../provider/shared/input/file-text";
import { InputRefused, LIMITS } from "../provider/shared/input/limits";
import { adviseOnFile, errorCode } from "../provider/shared/error-code";
import { locatePage } from "../provider/shared/manual";

export { HsmCluster } from "../components/cloudhsm/hsm-cluster/hsm-cluster";
export type { ActiveCluster } from "../components/cloudhsm/hsm-cluster/active";
export type { ClusterStage } from "../components/cloudhsm/hsm-cluster/plan";
export type {
    CustomKeyStoreArgs,
    HsmClusterArgs,
    SignedClusterArgs,
} from "../components/cloudhsm/hsm-cluster/args";
export {
    ApprovedOperation,
    type ApprovedOperationArgs,
} from "../provider/cloudhsm/classes/approved-operation";
export {
    QuorumPolicy,
    type ApprovalCountsArgs,
    type ApproverArgs,
    type QuorumPolicyArgs,
} from "../provider/cloudhsm/classes/quorum-policy";
export type { HsmOperation, HsmRole, QuorumService } from "../provider/cloudhsm/operation/operation";
export type { ApprovalPolicy, Approver } from "../provider/cloudhsm/quorum/policy";

/**
 * Reads the policy file that approvers pass to `portcullis approve --policy`. Pass the result to QuorumPolicy as
 * `{ cluster, ...policy }`.
 * @throws PortcullisError `InvalidInput` if the file is unreadable or invalid, or lets nobody administer a cluster
 */
export function readQuorumPolicy(path: string): ApprovalPolicy {
    const text = readPolicyText(path);
    return withSubject(path, () => readPolicy(text));
}

function readPolicyText(path: string): string {
    try {
        return readFileText(path, LIMITS.settings);
    } catch (error) {
        if (error instanceof InputRefused) throw error;
        throw new PortcullisError({
            code: "InvalidInput",
            problem: `The approval policy ${path} cannot be read (${errorCode(error)}).`,
            remedy:
                errorCode(error) === "ENOENT"
                    ? `Write it as ${locatePage("docs/reference/topics/cloudhsm-cluster.md")} shows, or correct the path.`
                    : adviseOnFile(error),
            cause: error,
        });
    }
}
