/**
 * Checks that a manifest (the signed description of a CloudHSM operation) is unexpired, unused and matches the request.
 * The ledger, the cluster's log of operations, shows which manifests were used.
 */
import { isSameJson } from "../../engine/changes";
import type { Violation } from "../violations";
import { GENESIS, type Ledger } from "../ledger/ledger";
import { manifestDigest, type Manifest } from "./manifest";
import { isSameUser } from "../names";
import type { HsmOperation } from "../operation/operation";
import { policyDigest, type ApprovalPolicy } from "../quorum/policy";

/** The values that a manifest is checked against. An omitted value is not checked. */
export interface ManifestContext {
    readonly now: Date;
    readonly policy: ApprovalPolicy;
    readonly cluster?: string | undefined;
    readonly requester?: string | undefined;
    /** The operation that the program currently declares. */
    readonly operation?: HsmOperation | undefined;
    readonly ledger?: Ledger | undefined;
    /** Digests of manifests that were executed according to the state, which may be ahead of the ledger. */
    readonly completedManifests?: readonly string[] | undefined;
}

export type ManifestViolation = Violation<
    "expired" | "policy" | "cluster" | "requester" | "operation" | "replayed" | "wrong-ledger"
>;

/** The kinds of violation that still matter after the operation is done. An expiry or a policy change does not. */
export const MISMATCH_KINDS: ReadonlySet<ManifestViolation["kind"]> = new Set([
    "cluster",
    "requester",
    "operation",
    "wrong-ledger",
] as const);

const RENEW_REMEDY = "Write a new manifest, and have it approved.";

export function validateManifest(manifest: Manifest, context: ManifestContext): readonly ManifestViolation[] {
    const { now, policy, cluster, requester, operation } = context;
    const violations: (ManifestViolation | false)[] = [
        now.getTime() > Date.parse(manifest.notAfter) && {
            kind: "expired",
            problem: `The manifest expired on ${manifest.notAfter}.`,
            remedy: RENEW_REMEDY,
        },
        policyDigest(policy) !== manifest.policy && {
            kind: "policy",
            problem:
                "The manifest was written for a different policy: approvers, keys or numbers of approvals have changed.",
            remedy: RENEW_REMEDY,
        },
        cluster !== undefined &&
            cluster !== manifest.cluster && {
                kind: "cluster",
                problem: `The manifest is for ${manifest.cluster}, not for ${cluster}.`,
                remedy: RENEW_REMEDY,
            },
        requester !== undefined &&
            !isSameUser(requester, manifest.requester) && {
                kind: "requester",
                problem: `The manifest lets ${manifest.requester} run the operation, not ${requester}.`,
                remedy: `Log in as ${manifest.requester}, or write a new manifest and have it approved.`,
            },
        operation !== undefined &&
            !isSameJson(operation, manifest.operation) && {
                kind: "operation",
                problem: "The operation is not the one in the manifest.",
                remedy: "Undo the change to the operation, or write a new manifest and have it approved.",
            },
    ];
    return [...violations, ...validateAgainstLedger(manifest, context)].filter((entry) => entry !== false);
}

function validateAgainstLedger(manifest: Manifest, context: ManifestContext): (ManifestViolation | false)[] {
    const { ledger, completedManifests = [] } = context;
    if (ledger === undefined) return [];
    const digest = manifestDigest(manifest);
    const entriesWithNonce = ledger.entries.filter(({ nonce }) => nonce === manifest.nonce);
    // The manifest is used up if its operation is done, or if another manifest has used the same nonce.
    const isUsed =
        completedManifests.includes(digest) ||
        entriesWithNonce.some((entry) => entry.manifest !== digest || entry.event === "done");
    // `manifest.previous` is the digest of the ledger's last entry when the manifest was written (GENESIS if empty).
    const hasPreviousEntry =
        manifest.previous === GENESIS || ledger.entries.some((entry) => entry.digest === manifest.previous);
    return [
        isUsed && {
            kind: "replayed",
            problem: "The manifest was already used: approvals are valid for one operation.",
            remedy: RENEW_REMEDY,
        },
        !hasPreviousEntry && {
            kind: "wrong-ledger",
            problem:
                "The ledger lacks the entry that the manifest builds on: the ledger is out of date, or belongs to another cluster.",
            remedy: "Check that the path names this cluster's ledger. Commit the ledger that the manifest was written with. If that ledger is lost, write a new manifest, and have it approved.",
        },
    ];
}
