/** Describes what AWS and Vault say about a cluster at one moment, and tells from it whether the nodes have data. */
import type { Progress } from "./progress";

/** An instance with the cluster's tag that is not terminated. */
export interface Instance {
    readonly id: string;
    readonly address: string;
    /** EC2's state, such as "running" or "stopped". */
    readonly state: string;
    /** The group's state, such as "InService" or "Pending:Wait". Undefined if the group does not have the instance. */
    readonly lifecycle: string | undefined;
    /** Whether it passes the load balancer's health check, which only unsealed nodes do. */
    readonly isHealthy: boolean;
    /** The digest of the snapshot, if a finished rebuild launched this instance. */
    readonly rebuiltFrom: string | undefined;
}

/** A snapshot of an old node's volume. */
export interface VolumeSnapshot {
    readonly id: string;
    readonly node: string;
    /** When the rebuild that took it began. */
    readonly started: string;
    /** "pending", "completed" or "error". */
    readonly state: string;
}

/** What one connection to Vault's address reached. */
export type Answer =
    | { readonly kind: "none"; readonly reason: string }
    | { readonly kind: "uninitialised" }
    /** A sealed node, or a standby. */
    | { readonly kind: "inactive"; readonly recoveryShares: number }
    | ActiveAnswer;

export interface ActiveAnswer {
    readonly kind: "active";
    readonly recoveryShares: number;
    readonly clusterId: string;
    /** The node's private address. */
    readonly address: string;
    readonly activeSince: string;
}

export interface Situation {
    readonly progress: Progress | undefined;
    readonly minSize: number;
    readonly desiredSize: number;
    readonly nodes: readonly Instance[];
    readonly volumeSnapshots: readonly VolumeSnapshot[];
    readonly answers: readonly Answer[];
}

/** A rebuild initialises its first node with one share. VaultInitialization uses at least three. */
export const TEMPORARY_SHARES = 1;

/**
 * - `serving`: a node is active, so the cluster has data and a quorum.
 * - `data`: a node has data, but none was seen to be active.
 * - `unknown`: a node may have data, but could not be asked.
 * - `empty`: no node has data.
 */
export type Contents = "serving" | "data" | "unknown" | "empty";

export function assessContents({ nodes, answers }: Situation): Contents {
    const hasAnswer = (kind: Answer["kind"]): boolean => answers.some((answer) => answer.kind === kind);
    if (nodes.length === 0) return "empty";
    if (hasAnswer("active")) return "serving";
    // AWS's view counts too, because the address may lead to only one node, or to another cluster.
    if (hasAnswer("inactive") || nodes.some((node) => node.isHealthy || node.rebuiltFrom !== undefined))
        return "data";
    return hasAnswer("none") || !nodes.every(isNewOrInService) ? "unknown" : "empty";
}

/** The load balancer reaches no other node: not one that is stopped, detached, or held before its termination. */
function isNewOrInService({ state, lifecycle = "" }: Instance): boolean {
    return lifecycle.startsWith("Pending") || (lifecycle === "InService" && state === "running");
}

export function findActive({ answers }: Pick<Situation, "answers">): ActiveAnswer | undefined {
    return answers.find((answer) => answer.kind === "active");
}

/** Returns whether the only node is one that an unfinished rebuild initialised, and that never got the snapshot. */
export function isTemporaryNode(situation: Situation): boolean {
    const { progress, nodes, answers } = situation;
    const [node, ...others] = nodes;
    const hasTemporaryShares = answers.some(
        (answer) => "recoveryShares" in answer && answer.recoveryShares === TEMPORARY_SHARES,
    );
    if (node === undefined || others.length > 0 || !hasTemporaryShares) return false;
    if (progress?.step === "clearing") return progress.node === node.id;
    if (progress?.step === "restoring") return findActive(situation)?.clusterId === progress.temporaryId;
    return progress?.step === "launching";
}
