/**
 * Checks whether a CloudHSM operation may run now. Approvers sign twice: in advance, a manifest (a file that describes
 * the operation), and at run time, a short-lived quorum token. The ledger is the cluster's log of operations.
 */
import { isSameJson } from "../../engine/changes";
import { PortcullisError } from "../../shared/errors";
import { tallyApprovals } from "../manifest/approvals";
import { throwOnViolations, type Violation } from "../violations";
import { getManifestStatus, type Ledger, type LedgerEntry } from "../ledger/ledger";
import { listAvailableApprovers, findLockouts } from "../quorum/lockout";
import { manifestDigest, type Manifest } from "../manifest/manifest";
import { validateManifest, MISMATCH_KINDS } from "../manifest/manifest-check";
import { isSameUser } from "../names";
import { findObstacles } from "../operation/conditions";
import type { HsmOperation } from "../operation/operation";
import { findSelfDeletion } from "../operation/side-effects";
import { getTraits } from "../operation/traits";
import { MIN_QUORUM, getRequiredApprovals, type ApprovalPolicy } from "../quorum/policy";
import type { ClusterState, QuorumValues } from "../session";
import type { ServiceToken } from "../token/token-file";
import { formatTally } from "../message-format";

export interface ApprovedRequest {
    readonly manifest: Manifest;
    /** The texts of the approvers' signatures of the manifest. */
    readonly approvals: readonly string[];
    readonly policy: ApprovalPolicy;
    /** `cluster`, `requester` and `operation` come from the program, and must match the manifest. */
    readonly cluster: string;
    readonly requester: string;
    readonly operation: HsmOperation;
    /** Digests of the manifests that the program has already executed on this cluster. */
    readonly completedManifests: readonly string[];
}

export interface LiveCluster extends ClusterState {
    readonly hsmCount: number;
}

/** A quorum token with as many signatures as were required at the time of signing. */
export interface SignedToken {
    /** The signed token file, for the CLI's `--approval` flag. */
    readonly text: string;
    readonly token: ServiceToken;
    /** Calculated from this machine's clock, because the timestamp in a token is undocumented. */
    readonly expiresAt: Date;
    readonly hsmCount: number;
    readonly approvers: readonly string[];
}

const REFUSED = "The operation is refused, and nothing was changed";
const RETRY_REMEDY = "Run this again: it creates a new token for approvers to sign.";

/** Checks that the manifest is valid and has enough approvals. The cluster may require more than the policy does. */
export function checkManifestAndApprovals(
    request: ApprovedRequest,
    ledger: Ledger,
    now: Date,
    clusterQuorums: QuorumValues = {},
): void {
    const { manifest, approvals, policy } = request;
    const digest = manifestDigest(manifest);
    const violations = validateManifest(manifest, { ...request, ledger, now });
    const status = getManifestStatus(ledger, digest);
    if (status === "done" || status === "begun") {
        // Once the operation has begun, only a mismatch with the manifest matters, not an expiry or a policy change.
        const mismatches = violations.filter(({ kind }) => MISMATCH_KINDS.has(kind));
        throwOnViolations(mismatches, REFUSED);
        return;
    }
    throwOnViolations(violations, REFUSED);
    const { approved, remaining } = tallyApprovals(manifest, approvals, policy);
    const service = getTraits(manifest.operation).service;
    // A "service" is CloudHSM's term for a category of operations. Each service has its own quorum.
    const needed = getRequiredApprovals(service, policy, clusterQuorums[service]);
    if (approved.length >= needed) return;
    throw new PortcullisError({
        code: "InvalidInput",
        property: "approvals",
        problem: `${REFUSED}: the manifest ${digest} has ${formatTally(approved, needed, "approvals")}.`,
        remedy: `Ask ${needed - approved.length} of ${remaining.join(", ")} to run \`portcullis approve\`, and commit the approvals beside the manifest.`,
    });
}

/** Refuses an operation that would cause a lock-out or fail, or whose result exists without a ledger entry. */
export function checkOperationEffect(request: ApprovedRequest, liveCluster: LiveCluster): void {
    const { operation } = request.manifest;
    throwOnViolations(findLockouts(operation, liveCluster, request.policy), REFUSED, "Lockout");
    const { description, isApplied } = getTraits(operation);
    if (isApplied?.(liveCluster) === true)
        throw new PortcullisError({
            code: "AmbiguousMatch",
            property: "operation",
            problem: `The cluster already has the result of this operation (${description}), but the ledger has no record of it. Nothing was changed.`,
            remedy: "Remove the operation from the program. If an earlier run of the operation was interrupted, restore the ledger that the earlier run wrote, and try again.",
        });
    throwOnViolations([...findSelfDeletion(request), ...findObstacles(operation, liveCluster)], REFUSED);
}

/**
 * Returns the ledger entry that records the operation as done, if any. Throws `AmbiguousMatch` if the cluster
 * contradicts the entry, which may be forged. `isApplied` cannot detect a password change, so that entry is trusted.
 */
export function findDoneEntry(
    manifest: Manifest,
    { entries }: Ledger,
    liveCluster: LiveCluster,
): LedgerEntry | undefined {
    const digest = manifestDigest(manifest);
    const index = entries.findLastIndex((entry) => entry.manifest === digest);
    const lastEntry = entries[index];
    if (lastEntry?.event !== "done") return undefined;
    const { description, subject, isApplied } = getTraits(manifest.operation);
    const laterDoneEntries = entries.slice(index + 1).filter(({ event }) => event === "done");
    const isSuperseded = laterDoneEntries.some(
        ({ cluster, operation }) => cluster === lastEntry.cluster && getTraits(operation).subject === subject,
    );
    // A forged entry could put this manifest's digest on a different, harmless operation.
    const matchesManifest =
        lastEntry.cluster === manifest.cluster && isSameJson(lastEntry.operation, manifest.operation);
    if (matchesManifest && (isSuperseded || isApplied?.(liveCluster) !== false)) return lastEntry;
    const contradiction = matchesManifest
        ? "the cluster shows otherwise"
        : "its entry is for a different operation";
    throw new PortcullisError({
        code: "AmbiguousMatch",
        property: "ledger",
        problem: `The ledger says that this operation was done (${description}), but ${contradiction}. Nothing was changed.`,
        remedy: "Find out who changed the ledger, or changed the cluster by hand. To run the operation again, write a new manifest and have it approved.",
    });
}

/**
 * Lists the manifest's approvers who can still sign a token. If too few are unlocked, locked approvers count too:
 * otherwise an attacker could block the quorum by entering wrong passwords. According to AWS's guide, the HSMs check
 * only a signer's key, not whether the signer is locked.
 */
export function listEligibleSigners(
    { manifest, approvals, policy }: ApprovedRequest,
    { users }: Pick<LiveCluster, "users">,
    needed: number,
): readonly string[] {
    const { approved } = tallyApprovals(manifest, approvals, policy);
    const approvers = policy.approvers.filter(({ username }) => approved.includes(username));
    const available = listAvailableApprovers({ approvers }, users);
    if (available.length >= needed) return available;
    const usersIgnoringLocks = users.map((user) => ({ ...user, isLocked: false }));
    return listAvailableApprovers({ approvers }, usersIgnoringLocks);
}

/** Refuses a token that became invalid while waiting for signatures, before the operation is recorded as begun. */
export function checkSignedToken(
    signed: SignedToken | undefined,
    request: ApprovedRequest,
    liveCluster: LiveCluster,
    now: Date,
): void {
    const { manifest, policy } = request;
    const service = getTraits(manifest.operation).service;
    const quorumValue = liveCluster.values[service] ?? 1;
    const needed = quorumValue < MIN_QUORUM ? 0 : getRequiredApprovals(service, policy, quorumValue);
    const eligible = listEligibleSigners(request, liveCluster, needed);
    const approvers = signed?.approvers ?? [];
    const ineligibleSigners = approvers.filter(
        (name) => !eligible.some((signer) => isSameUser(signer, name)),
    );
    const checks: (Violation | false)[] = [
        approvers.length < needed && {
            kind: "too-few-signatures",
            problem: `The cluster now requires ${needed} approvals, but the token has ${approvers.length}.`,
            remedy: RETRY_REMEDY,
        },
        ineligibleSigners.length > 0 && {
            kind: "signer-ineligible",
            problem: `${ineligibleSigners.join(", ")} signed the token, but can no longer approve: deleted, locked out, or without a key.`,
            remedy: RETRY_REMEDY,
        },
        signed !== undefined &&
            signed.hsmCount !== liveCluster.hsmCount && {
                kind: "hsm-count-changed",
                problem: `The token covers ${signed.hsmCount} HSMs, but the cluster has ${liveCluster.hsmCount}.`,
                remedy: `Wait until every HSM is active. ${RETRY_REMEDY}`,
            },
        signed !== undefined &&
            now > signed.expiresAt && {
                kind: "expired",
                problem: "The token has expired.",
                remedy: RETRY_REMEDY,
            },
    ];
    const violations = checks.filter((result) => result !== false);
    throwOnViolations(violations, REFUSED);
}
