/**
 * Implements the QuorumPolicy resource, which sets a CloudHSM cluster's quorum values. Each value is the number of
 * approvals needed for a "service": changing users (`user`), cluster settings (`cluster`) or these values (`quorum`).
 */
import { createPublicKey } from "node:crypto";
import { z } from "zod";
import { findChangedProperties, isSameJson, type Comparator } from "../engine/changes";
import { PortcullisError } from "../shared/errors";
import { checkInputs, isKnown } from "../engine/inputs";
import type { CheckFailure, PlannedInputs, ResourceType } from "../engine/resource";
import { keepSecretFlags } from "../engine/secret-inputs";
import { reviewApprovers, type QuorumAccessInputs } from "./access";
import { getKeyId, parseQuorumKey, signDigest } from "./quorum/approver-key";
import {
    confirmCluster,
    getPolicyFingerprint,
    probeCluster,
    listRecordedSerials,
    type KnownCluster,
} from "./cluster-identity";
import type { HsmAccess } from "./connect";
import { clusterIdSchema, isSameUser } from "./names";
import {
    normalizeApprovers,
    validatePolicy,
    approvalPolicySchema,
    type ApprovalCounts,
    type ApprovalPolicy,
    type Approver,
} from "./quorum/policy";
import { planQuorum, type QuorumPlan, type QuorumChange } from "./quorum/quorum-plan";
import { listManualSteps, type StepContext } from "./quorum/quorum-steps";
import { readClusterState, type ClusterState, type HsmSession } from "./session";
import { joinNames } from "../shared/text/join-names";
import { formatSteps } from "./message-format";

export type QuorumPolicyInputs = QuorumAccessInputs;

export interface QuorumPolicyState extends QuorumPolicyInputs {
    /** The manual steps that remain until the cluster matches the policy. */
    readonly pending: readonly string[];
    /** The administrators who can approve although the policy lacks them. Releases up to 0.6.0 did not store them. */
    readonly unlistedAdmins?: readonly string[];
    /** Whether an update has nothing left to do. Other approvers' steps are ignored, or the diff would persist. */
    readonly isSettled: boolean;
    /** The serial numbers of the HSMs, which identify the cluster. */
    readonly hsmSerials?: readonly string[] | undefined;
}

const TYPE_TOKEN = "cloudhsm:QuorumPolicy";

const schema = z.object({
    cluster: clusterIdSchema,
    ...approvalPolicySchema.shape,
    protect: z.array(z.string()).optional(),
    allowLockout: z.string().optional(),
});

export const quorumPolicy: ResourceType<QuorumPolicyInputs, QuorumPolicyState, HsmAccess> = {
    token: TYPE_TOKEN,
    schema,

    check(inputs, now, lastInputs) {
        const result = checkInputs(schema, inputs, findFailures);
        if (result.failures.length > 0) return result;
        return { ...result, ...reviewApprovers(keepSecretFlags(result.inputs, inputs), lastInputs, now) };
    },

    async verify(state, { cluster }, context) {
        context.declared.recordState(TYPE_TOKEN, state);
        if (cluster === state.cluster) await probeCluster(() => context.client, toKnownCluster(state));
    },

    diff(state, inputs) {
        const replaces = findChangedProperties(state, inputs, ["cluster"]);
        const comparators = { approvers: sameApprovers, requesterMayApprove: sameRequesterMayApprove };
        const properties = ["approvers", "approvals", "requesterMayApprove"] as const;
        const changed = findChangedProperties(state, inputs, properties, comparators);
        const unfinished = state.isSettled ? [] : ["isSettled"];
        return { changed: [...replaces, ...changed, ...unfinished], replaces };
    },

    async create(inputs, { client, declared }) {
        const { cluster } = inputs;
        const serials = listRecordedSerials(declared, cluster);
        const hsmSerials = await confirmCluster(client, { cluster, serials });
        // The HSMs do not reveal registered keys. Other approvers' keys are assumed to match the policy. The current
        // user's key counts as unverified until `applyPolicy` has registered it.
        const unverified = inputs.approvers
            .map(({ username }) => username)
            .filter((name) => isSameUser(name, client.username()));
        const state = await applyPolicy(inputs, client, unverified);
        return { id: cluster, state: { ...state, hsmSerials } };
    },

    async read(id, state, { client }) {
        const hsmSerials = await confirmCluster(client, toKnownCluster(state));
        // Scheduled refreshes with an outdated password would lock the user out.
        const session = await client.openAnonymous(state.cluster);
        try {
            const liveState = await readClusterState(session);
            const plan = planQuorum(state, liveState);
            // `directChanges` are the values that can be raised without approvals.
            const driftNotes = plan.directChanges.map(
                ([service, value]) =>
                    `The number of approvals for the service ${service} is now ${liveState.values[service] ?? 1} instead of ${value}. The next update raises it again.`,
            );
            const steps = listManualSteps(plan, createStepContext(state, client, liveState, []));
            const isSettled =
                state.isSettled && plan.directChanges.length === 0 && isFullyApplied(plan, client.username());
            const found = { pending: [...driftNotes, ...steps], unlistedAdmins: plan.unlistedAdmins };
            return { id, state: { ...state, ...found, isSettled, hsmSerials } };
        } finally {
            await session.close();
        }
    },

    async update(_id, state, inputs, { client }) {
        const hsmSerials = await confirmCluster(client, toKnownCluster(state));
        const unverified = listApproversWithNewKeys(state, inputs);
        return { ...(await applyPolicy(inputs, client, unverified)), hsmSerials };
    },

    // Deleting leaves the quorum in place, because turning it off needs the approvers' signatures.
    delete: () => Promise.resolve(),
};

function toKnownCluster(state: QuorumPolicyState): KnownCluster {
    return {
        cluster: state.cluster,
        serials: state.hsmSerials ?? [],
        fingerprint: getPolicyFingerprint(state),
    };
}

/**
 * Registers the current user's key, raises the values that need no approvals, and reports the remaining steps.
 * @param unverified the approvers whose registered key may differ from the policy's
 */
async function applyPolicy(
    inputs: QuorumPolicyInputs,
    client: HsmAccess,
    unverified: readonly string[],
): Promise<QuorumPolicyState> {
    const session = await client.open(inputs.cluster);
    try {
        const registeredUser = await registerOwnKey(session, inputs, client);
        const clusterState = await readClusterState(session);
        const plan = planQuorum(inputs, clusterState);
        refuseLockout(plan, clusterState, inputs, client);
        await setQuorumValues(session, plan.directChanges, inputs.approvals, async () => {
            const liveState = await readClusterState(session);
            refuseLockout(planQuorum(inputs, liveState), liveState, inputs, client);
        });
        const values = { ...clusterState.values, ...Object.fromEntries(plan.directChanges) };
        const stillUnverified = unverified.filter((name) => !isSameUser(name, registeredUser ?? ""));
        const isOwnKeyVerified = !stillUnverified.some((name) => isSameUser(name, client.username()));
        return {
            ...inputs,
            pending: listManualSteps(plan, createStepContext(inputs, client, { values }, stillUnverified)),
            unlistedAdmins: plan.unlistedAdmins,
            isSettled: isOwnKeyVerified && isFullyApplied(plan, client.username()),
        };
    } finally {
        await session.close();
    }
}

/** Checks that no change still needs approvals, and that the user has a registered key. */
function isFullyApplied(plan: QuorumPlan, username: string): boolean {
    const lacksKey = plan.blockedApprovers.noKey.some((name) => isSameUser(name, username));
    return plan.changesToApprove.length === 0 && !lacksKey;
}

/** Lists the approvers who are new, or whose key has changed, since the last update. */
function listApproversWithNewKeys(before: ApprovalPolicy, { approvers }: ApprovalPolicy): readonly string[] {
    const oldKeys = new Map(
        normalizeApprovers(before.approvers).map(({ username, quorumKey }) => [username, quorumKey]),
    );
    return normalizeApprovers(approvers)
        .filter(({ username, quorumKey }) => oldKeys.get(username) !== quorumKey)
        .map(({ username }) => username);
}

function createStepContext(
    { cluster }: QuorumPolicyInputs,
    client: HsmAccess,
    { values }: Pick<ClusterState, "values">,
    unverified: readonly string[],
): StepContext {
    return { cluster, command: client.command, username: client.username(), values, unverified };
}

/**
 * Registers the current user's key, even if they have one: the HSMs do not show which key is registered.
 * @returns the user's name, or undefined if nothing was registered
 */
async function registerOwnKey(
    session: HsmSession,
    { approvers }: ApprovalPolicy,
    client: HsmAccess,
): Promise<string | undefined> {
    const username = client.username();
    const ownEntry = approvers.find((approver) => isSameUser(approver.username, username));
    const key = ownEntry === undefined ? undefined : client.quorumKey();
    if (ownEntry === undefined || key === undefined) return undefined;
    const policyKey = parseQuorumKey(ownEntry.quorumKey);
    if (policyKey === undefined || getKeyId(createPublicKey(key)) !== getKeyId(policyKey)) {
        throw new PortcullisError({
            code: "InvalidConfiguration",
            property: "quorumKeyFile",
            problem: `The key in quorumKeyFile is not the policy's key for ${username}. Nothing was registered or set.`,
            remedy: "Use the private key that belongs to the public key in the policy, or correct the policy.",
        });
    }
    await session.registerKey(ownEntry.quorumKey, (digest) => Promise.resolve(signDigest(key, digest)));
    return username;
}

/**
 * Sets the values in order, and rechecks between them that enough approvers remain. Once `user` is set, deleting an
 * approver needs approvals. `quorum` comes last: until it is set, a mistake can be undone without approvals.
 */
async function setQuorumValues(
    session: HsmSession,
    changes: readonly QuorumChange[],
    approvals: ApprovalCounts,
    recheckLockout: () => Promise<void>,
): Promise<void> {
    for (const [index, [service, value]] of changes.entries()) {
        try {
            if (index > 0) await recheckLockout();
            await session.run({ action: "setQuorumValue", service, value }, {});
        } catch (error) {
            throw error instanceof PortcullisError
                ? partialUpdateError(error, changes.slice(0, index), approvals)
                : error;
        }
    }
}

/** Adds to the error which values were already set, and a possible reason for the refusal. */
function partialUpdateError(
    error: PortcullisError,
    applied: readonly QuorumChange[],
    { user, quorum }: ApprovalCounts,
): PortcullisError {
    const appliedValues = applied.map(([service, value]) => `${service} to ${value}`).join(" and ");
    const appliedNote = ` The update had already set ${appliedValues}. Until quorum is set as well, any administrator can undo that without approvals.`;
    const equalValuesHint = `The values of user and quorum are equal. In one place, the AWS guide says that user must be lower, although it shows equal values elsewhere. If the HSMs refused for this reason, set quorum to ${quorum + 1}. `;
    const { code, problem, remedy } = error;
    return new PortcullisError({
        code,
        property: "approvals",
        cause: error,
        problem: `${problem}${applied.length > 0 ? appliedNote : ""}`,
        remedy: `${code === "ServiceError" && user === quorum ? equalValuesHint : ""}${remedy}${remedy.includes("\n") ? "\n" : " "}The next update resumes from this step.`,
    });
}

function refuseLockout(
    plan: QuorumPlan,
    state: ClusterState,
    inputs: QuorumPolicyInputs,
    client: HsmAccess,
): void {
    if (plan.lockout === undefined) return;
    const { needed, available } = plan.lockout;
    const { approvers, requesterMayApprove } = inputs;
    const pending = listManualSteps(plan, createStepContext(inputs, client, state, []));
    const availableText = available.length === 0 ? "none" : `only ${joinNames(available)}`;
    const requesterNote = requesterMayApprove === false ? ", minus the requester" : "";
    throw new PortcullisError({
        code: "Lockout",
        property: "approvals",
        problem: `The quorum is not set yet: it requires ${needed} approvers, but of the ${approvers.length} in the policy, ${availableText} can approve${requesterNote}. With this quorum, nobody could administer the cluster.`,
        // One step follows a colon. For several, `formatSteps` continues the sentence after a comma.
        remedy: `Run the update again once this is done${pending.length > 1 ? "," : ":"} ${formatSteps(pending)}`,
    });
}

function findFailures(planned: PlannedInputs<QuorumPolicyInputs>): readonly CheckFailure[] {
    const { cluster: _cluster, protect: _protect, allowLockout: _allowLockout, ...policy } = planned;
    if (!isKnown<ApprovalPolicy>(policy)) return [];
    return validatePolicy(policy).map(({ kind, problem, remedy }) => ({
        property: ["out-of-range", "too-few-approvers", "quorum-not-highest"].includes(kind)
            ? "approvals"
            : "approvers",
        reason: `${problem} ${remedy}`,
    }));
}

const sameApprovers: Comparator = (before, after) =>
    // The casts are safe: the schema has validated both values.
    isSameJson(
        normalizeApprovers(before as readonly Approver[]),
        normalizeApprovers(after as readonly Approver[]),
    );

const sameRequesterMayApprove: Comparator = (before, after) => (before ?? true) === (after ?? true);
