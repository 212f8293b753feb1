/** Describes who approves operations on a CloudHSM cluster, and reviews a change of those approvers. */
import { z } from "zod";
import { isSameJson } from "../engine/changes";
import { hasUnknown, isKnown } from "../engine/inputs";
import { UNKNOWN, type CheckResult, type Planned, type PlannedInputs } from "../engine/resource";
import { hideSecretInputs } from "../engine/secret-gates";
import type { Access, Entry, Gate } from "../shared/access/gate";
import { reviewAccess, type ReviewRequest } from "../shared/access/review";
import { toWarnings, type AccessResult } from "../shared/access/result";
import { compareValues, mergeComparisons } from "../shared/access/settings";
import { describeGains } from "../shared/access/text";
import {
    approvalPolicySchema,
    listKeyIds,
    listPolicyWarnings,
    type ApprovalPolicy,
    type Approver,
} from "./quorum/policy";

/** The inputs of a QuorumPolicy that decide who approves, and who must go on approving. */
export interface QuorumAccessInputs extends ApprovalPolicy {
    readonly cluster: string;
    readonly protect?: readonly string[] | undefined;
    readonly allowLockout?: string | undefined;
}

const deployedSchema = z.object({
    cluster: z.unknown(),
    approvers: approvalPolicySchema.shape.approvers,
    approvals: z.record(z.string(), z.number().optional()).catch({}),
    requesterMayApprove: z.unknown().optional(),
    protect: z.array(z.string()).catch([]),
});

const BY_QUORUM_KEY = "as approvers, with their quorum keys";
const BY_SSH_KEY = "for manifests only, with their SSH keys";

/** Describes a QuorumPolicy from its outputs. Returns undefined if the approvers are missing or encrypted. */
export function describeQuorumAccess(name: string, state: unknown): Access | undefined {
    const approvers = deployedSchema.safeParse(state).data?.approvers;
    return approvers && { gates: [describeGate(`the CloudHSM quorum "${name}"`, approvers)], expiries: [] };
}

/**
 * Compares valid inputs with those of the last finished deployment. Approvers may come and go, because the quorum
 * approves each creation and deletion. Another key for one who stays is refused, as is losing a protected one, or all.
 */
export function reviewApprovers(
    inputs: PlannedInputs<QuorumAccessInputs>,
    lastInputs: unknown,
    now: Date,
): Pick<CheckResult<QuorumAccessInputs>, "failures" | "note" | "warnings"> {
    const { cluster, approvers, approvals, protect = [], allowLockout } = inputs;
    const title = `the quorum of ${cluster === UNKNOWN ? "the cluster" : cluster}`;
    const last = deployedSchema.safeParse(lastInputs).data;
    // Another cluster has its own approvers, and the change leaves the old cluster as it is.
    const isSameCluster = last !== undefined && (cluster === UNKNOWN || cluster === last.cluster);
    const deployed = isSameCluster ? [describeGate(title, last.approvers)] : [];
    const planned = [describeGate(title, approvers)];
    const review = (change: ReviewRequest) =>
        reviewAccess(hideSecretInputs(change, () => "approvers", inputs, lastInputs));
    const hasUnknownItem = hasUnknown(protect);
    const { results } = review({
        deployed,
        planned,
        protect: [],
        hasUnknownItem,
        allowLockout: undefined,
        now,
    });
    // An SSH key cannot sign the HSMs' tokens, so it does not keep an approver in.
    const [before, after] = [deployed.map(keepQuorumKeys), planned.map(keepQuorumKeys)];
    const { refusal, results: quorumResults } = review({
        deployed: before,
        planned: after,
        listPeople: ({ who }) => [who],
        // The HSMs ignore the case of user names.
        protect: listKnown<string>(protect).map((username) => username.toLowerCase()),
        hasUnknownItem,
        lastProtect: (last?.protect ?? []).map((username) => username.toLowerCase()),
        allowLockout: allowLockout === UNKNOWN ? undefined : allowLockout,
        now,
    });
    if (refusal !== undefined) return { failures: [{ property: "approvers", reason: refusal.message }] };
    const needed =
        isKnown<ApprovalPolicy["approvals"]>(approvals) && !hasUnknown(approvers) ? approvals.user : 0;
    const warnings = quorumResults.flatMap((result) => result.warnings ?? []);
    const note = [
        ...results,
        ...(isSameCluster ? [describeEasierApprovals(title, last, inputs)] : []),
        { warnings: warnings.filter(({ isStanding }) => !isStanding) },
        toWarnings(formatShortfallWarning(before[0], after[0], needed)),
    ];
    const standing = warnings.filter(({ isStanding }) => isStanding).map(({ text }) => text);
    const { cluster: _cluster, protect: _protect, allowLockout: _token, ...policy } = inputs;
    const risks = isKnown<ApprovalPolicy>(policy) ? listPolicyWarnings(policy) : [];
    return { failures: [], note, warnings: [...risks, ...standing].map((text) => `${text} (In ${title}.)`) };
}

const FEWER = { so: "fewer approvers suffice" };
const OWN = { may: "approve their own operation" };

function describeEasierApprovals(
    title: string,
    last: z.output<typeof deployedSchema>,
    { approvals, requesterMayApprove = true }: PlannedInputs<QuorumAccessInputs>,
): AccessResult {
    // Fewer approvals allow more.
    const readCount = (count: unknown) =>
        typeof count === "number" ? { value: -count, text: String(count) } : undefined;
    const counts = Object.entries(approvals === UNKNOWN ? {} : approvals).map(([service, count]) =>
        compareValues(
            `approvals.${service}`,
            FEWER,
            readCount(last.approvals[service] ?? 0),
            readCount(count),
        ),
    );
    const requesters =
        requesterMayApprove === UNKNOWN ? undefined : { value: requesterMayApprove ? ["a requester"] : [] };
    const { gains, unknown } = mergeComparisons([
        ...(approvals === UNKNOWN ? [{ unknown: ["approvals"] }] : counts),
        last.requesterMayApprove === false
            ? compareValues("requesterMayApprove", OWN, { value: [] }, requesters)
            : {},
    ]);
    return describeGains(title, gains, unknown);
}

function describeGate(title: string, approvers: Planned<readonly Approver[]>): Gate {
    return {
        id: "approvers",
        title,
        entries: listKnown<Approver>(approvers).flatMap(listEntries),
        unknown: hasUnknown(approvers) ? ["approvers"] : [],
        unchecked: ["which keys are registered in the HSMs"],
        fix: "keep today's approvers and their keys in the policy, and deploy the new approvers first. Remove the old ones once the new ones have approved an operation. An approver has only one quorum key, so confirm another once it is registered in the HSMs",
        briefRecovery: "Restore the last policy that worked.",
        recovery:
            "Restore the last policy that worked: changing it deletes nobody in the HSMs. If too few of the registered keys are left, only a new cluster from an earlier backup helps.",
    };
}

function listEntries(approver: Approver): readonly Entry[] {
    const who = approver.username.toLowerCase();
    return listKeyIds(approver).map((keyId, index) => ({
        who,
        how: [[index === 0 ? BY_QUORUM_KEY : BY_SSH_KEY]],
        conditions: { approver: { equals: who }, signingKey: { equals: keyId } },
    }));
}

function keepQuorumKeys(gate: Gate): Gate {
    // An approver's first key is the quorum key.
    return { ...gate, entries: gate.entries.filter(({ who }, index, all) => all[index - 1]?.who !== who) };
}

function listKnown<Item>(items: Planned<readonly Item[]> | readonly Item[]): readonly Item[] {
    // The cast is safe: a planned list is either unknown or a list, and an item without unknown parts is complete.
    return items === UNKNOWN ? [] : (items.filter((item) => !hasUnknown(item)) as readonly Item[]);
}

/** Warns if the approvers who stay are too few to approve the creation of the new ones. */
function formatShortfallWarning(
    before: Gate | undefined,
    after: Gate | undefined,
    needed: number,
): readonly string[] {
    if (before === undefined || after === undefined) return [];
    const keptCount = before.entries.filter((entry) =>
        after.entries.some((other) => isSameJson(entry, other)),
    ).length;
    if (keptCount >= needed || keptCount === before.entries.length) return [];
    return [
        `Of today's approvers, the policy keeps ${keptCount} with the same key, and changing a user takes ${needed} approvals. Unless the new approvers already exist in the HSMs, keep the old ones until they do.`,
    ];
}
