/** Validates the settings with which Raft autopilot removes dead nodes from a Vault cluster. */
import { DURATION_FORMAT, HOUR_MS, MINUTE_MS, tryParseDuration } from "../../shared/duration";
import type { CheckFailure } from "../../engine/resource";

/** The allowed numbers of nodes. An even number tolerates no more failures than the odd number below it. */
export const CLUSTER_SIZES = [1, 3, 5, 7] as const;
export type ClusterSize = (typeof CLUSTER_SIZES)[number];

/** The autopilot settings that a program can set. */
export interface AutopilotChoice {
    /** How long a node may be unreachable before it is removed from the voters: 2m to 15m. Default: "5m". */
    readonly deadServerLastContactThreshold?: string | undefined; // @neutral @sample "10m"
    /**
     * The number of voters, dead or alive, below which autopilot removes no node: 3 to the cluster's size. Default: 3.
     *
     * Suppose that two of five nodes die. With a value of 3, both are removed, and the cluster survives one more loss.
     * With 5, each stays a voter until its replacement votes, so one more loss breaks the quorum. Only a leader removes
     * nodes, so no value helps if a majority dies before any node is removed.
     */
    readonly minQuorum?: number | undefined; // @neutral @sample 4
}

/** The server rejects a smaller `min_quorum` when dead server cleanup is enabled. */
export const LOWEST_MIN_QUORUM = 3;

export const DEFAULT_THRESHOLD = "5m";

const MIN_THRESHOLD_MS = 2 * MINUTE_MS;
const MAX_THRESHOLD_MS = 15 * MINUTE_MS;
/** Below this, autopilot removes live nodes, which must then be wiped before they can rejoin. */
const UNSAFE_THRESHOLD_MS = MINUTE_MS;

/** Returns the reasons why the settings would endanger a cluster of this size. */
export function findAutopilotFailures(
    nodeCount: ClusterSize,
    settings: AutopilotChoice = {},
): CheckFailure[] {
    const { deadServerLastContactThreshold: threshold = DEFAULT_THRESHOLD, minQuorum } = settings;
    return [...validateThreshold(threshold), ...validateMinQuorum(nodeCount, minQuorum)];
}

function validateThreshold(threshold: string): readonly CheckFailure[] {
    const property = "deadServerLastContactThreshold";
    const durationMs = tryParseDuration(threshold);
    const remedy = `Use 2m to 15m, or leave it out for the default, ${DEFAULT_THRESHOLD}.`;
    const fail = (problem: string): readonly CheckFailure[] => [{ property, reason: `${problem} ${remedy}` }];
    if (durationMs === undefined) return fail(`Invalid duration: use ${DURATION_FORMAT}.`);
    if (durationMs < UNSAFE_THRESHOLD_MS) {
        return fail(
            "Below one minute, autopilot removes nodes that are alive: one that is restarting, or a new one that is still installing its snapshot. A removed node must be wiped before it can rejoin.",
        );
    }
    if (durationMs < MIN_THRESHOLD_MS)
        return fail("A node may need longer than this to restart and catch up.");
    if (durationMs > HOUR_MS) {
        return fail(
            "Above one hour, dead voters accumulate while instances are replaced, until the live nodes are no longer a majority and the cluster is lost for good.",
        );
    }
    if (durationMs > MAX_THRESHOLD_MS) {
        return fail(
            "Dead voters would count against the majority for too long: a second interruption in that time could cost the cluster its quorum.",
        );
    }
    return [];
}

function validateMinQuorum(nodeCount: ClusterSize, minQuorum: number | undefined): readonly CheckFailure[] {
    if (minQuorum === undefined) return [];
    const fail = (reason: string): readonly CheckFailure[] => [{ property: "minQuorum", reason }];
    if (nodeCount < LOWEST_MIN_QUORUM)
        return fail("A single node has no other voters to keep. Leave it out, or use 3 nodes or more.");
    const rangeHint =
        nodeCount === LOWEST_MIN_QUORUM
            ? "Give 3"
            : `Give a whole number from ${LOWEST_MIN_QUORUM} to ${nodeCount}`;
    if (!Number.isInteger(minQuorum)) return fail(`Not a whole number. ${rangeHint}, or leave it out.`);
    if (minQuorum < LOWEST_MIN_QUORUM) {
        return fail(
            `With fewer than ${LOWEST_MIN_QUORUM} voters, losing one breaks the quorum. The server also rejects such a value when dead server cleanup is enabled. ${rangeHint}, or leave it out.`,
        );
    }
    if (minQuorum > nodeCount)
        return fail(
            `The cluster has only ${nodeCount} nodes, so dead ones would never be removed. ${rangeHint}, or leave it out.`,
        );
    return [];
}
