/** Requires a CloudHSM approver to accept a new or changed approval policy before it is used (docs/adr/0016). */
import { describePolicyChanges, describeApprovalCounts, listSharedApprovers } from "../propose/policy-change";
import { policyDigest, type ApprovalPolicy } from "../../../provider/cloudhsm/quorum/policy";
import { formatFacts } from "../../shared/terminal/facts";
import { invalidFlagError } from "../../shared/files";
import { ask } from "../../shared/terminal/questions";
import { shouldPrompt, type ApproveFlags } from "./flags";
import { DEFAULT_RECORD_PATH, readAcceptedPolicies, recordPolicy } from "./record";
import { printMessage } from "./print";

/**
 * Ensures that the approver accepts the policy for this cluster, or throws `InvalidInput` with the changes. No
 * confirmation is needed if the policy is already recorded for the cluster, or is the approver's first for any cluster.
 * Otherwise the approver must type "trust", or pass the policy's digest in --trust-policy.
 * @param startupDigest the policy's digest when the command started; a first policy that differs needs confirmation
 * @returns a function that records the policy; call it once the approver decides to sign
 */
export async function requireAcceptedPolicy(
    cluster: string,
    policy: ApprovalPolicy,
    flags: ApproveFlags,
    startupDigest?: string,
): Promise<() => Promise<void>> {
    const recordPath = flags.record ?? DEFAULT_RECORD_PATH;
    const acceptedPolicies = await readAcceptedPolicies(recordPath);
    const previous = acceptedPolicies.get(cluster);
    const previousDigest = previous === undefined ? undefined : policyDigest(previous);
    const digest = policyDigest(policy);
    if (previousDigest === digest) return () => Promise.resolve();
    const notice = buildNotice(cluster, policy, acceptedPolicies, startupDigest);
    const isAcceptedByFlag = flags.trustPolicy === digest;
    // A --trust-policy with another digest is always refused, even if the policy needs no confirmation.
    if (!isAcceptedByFlag && (notice !== undefined || flags.trustPolicy !== undefined)) {
        const isInteractive = flags.trustPolicy === undefined && shouldPrompt(flags);
        if (!isInteractive) throw notAcceptedError(notice ?? "", digest);
        if (!(await promptForTrust(notice, digest))) throw notAcceptedError("", digest);
    }
    const summary = formatFacts([
        ["approvers", policy.approvers.map(({ username }) => username).join(", ")],
        ["approvals", describeApprovalCounts(policy).join("; ")],
        ["policy", digest],
    ]);
    printMessage(`By signing, you accept this policy for ${cluster}:\n${summary}`);
    return () => recordPolicy(recordPath, cluster, policy, previousDigest);
}

/** Describes what the approver has to confirm. Returns undefined if this is their first policy for any cluster. */
function buildNotice(
    cluster: string,
    policy: ApprovalPolicy,
    acceptedPolicies: ReadonlyMap<string, ApprovalPolicy>,
    startupDigest: string | undefined,
): string | undefined {
    const previous = acceptedPolicies.get(cluster);
    if (previous !== undefined) {
        const changes = describePolicyChanges(previous, policy).map((change) => `  - ${change}\n`);
        return `The policy for ${cluster} has changed since you last accepted it:\n${changes.join("")}`;
    }
    // A new cluster needs confirmation too, or an attacker could name another cluster and supply their own policy.
    const otherClusters = [...acceptedPolicies].map(([otherCluster, otherPolicy]) => {
        const shared = listSharedApprovers(policy, otherPolicy);
        return `  - ${otherCluster}${shared.length === 0 ? "" : `, with the same keys for ${shared.join(", ")}`}\n`;
    });
    if (otherClusters.length > 0) {
        return (
            `You have not accepted a policy for ${cluster} before. A token does not say which cluster made it, and can be ` +
            `used on each one where your key is registered. You have accepted policies for:\n${otherClusters.join("")}`
        );
    }
    if (startupDigest === undefined || startupDigest === policyDigest(policy)) return undefined;
    return `You have not accepted a policy for ${cluster} before, and the policy file has changed since this command was started.\n`;
}

async function promptForTrust(notice = "", digest: string): Promise<boolean> {
    printMessage(notice);
    const question = 'Type "trust" to accept this policy: ';
    const remedy = `Review what has changed, and accept the policy with --trust-policy ${digest}.`;
    return (await ask(question, false, remedy)).trim() === "trust";
}

function notAcceptedError(notice: string, digest: string): Error {
    return invalidFlagError(
        "--policy",
        `${notice}You have not accepted this policy; nothing was signed.`,
        `Find out who wrote the policy, and why. To accept it, run this command in a terminal, or pass --trust-policy ${digest}.`,
    );
}
