/** Derives a Vault cluster's condition from what a node reports. */
import { PortcullisError, type ErrorParts } from "../../shared/errors";
import { locatePage } from "../../shared/manual";
import { pollUntil } from "./calls";
import { reportsInvalidCertificate, VaultRefusal, VaultUnreachable } from "./errors";
import type { CallOptions, VaultServer } from "./client";
import { readLeader } from "./node-status";

/**
 * The condition of the node at the cluster's address. The values are stored in the Pulumi state.
 * - `ready`: initialised and unsealed; the node is active, or is a standby where an administrator signed in.
 * - `unseen`: a standby whose membership could not be checked, because no client certificate is configured.
 * - `uninitialised`: the node has no data. It has not joined the cluster yet, or the cluster's data is lost.
 * - `sealed`: the node cannot use its seal key, or is still starting.
 * - `leaderless`: the node knows no active node. The quorum is lost, or the node is cut off from the others.
 * - `removed`: the node is no longer in the cluster's Raft configuration, whatever its health check reports.
 * - `shut`: the server rejects the configured administrator certificate.
 */
export type Condition = "ready" | "unseen" | "uninitialised" | "sealed" | "leaderless" | "removed" | "shut";

export type HealthyCondition = "ready" | "unseen";

export function isHealthy(condition: Condition): condition is HealthyCondition {
    return condition === "ready" || condition === "unseen";
}

/** The results of probing one node. */
export interface NodeObservation {
    readonly initialized: boolean;
    readonly sealed: boolean;
    readonly standby: boolean;
    /** Reported only by newer versions of Vault, never by OpenBao. */
    readonly removedFromCluster: boolean;
    /** The result of the administrator's login. `unavailable` means that no node could process the login. */
    readonly signIn: "done" | "refused" | "unavailable" | "untried";
    /** Whether the node knows an active node. Checked only if no login was tried. Can be true on a removed node. */
    readonly knowsLeader?: boolean | undefined;
    /**
     * Whether the write caused by the login was replicated to this node. Absent if no login succeeded. This detects a
     * removed node, which still acts as a standby and forwards calls, but no longer receives the Raft log.
     */
    readonly isReplicating?: boolean | undefined;
}

export function determineCondition(observation: NodeObservation): Condition {
    if (observation.removedFromCluster) return "removed";
    if (!observation.initialized) return "uninitialised";
    if (observation.sealed) return "sealed";
    if (observation.signIn === "unavailable" || observation.knowsLeader === false) return "leaderless";
    if (observation.signIn === "refused") return "shut";
    if (observation.standby && observation.isReplicating === false) return "removed";
    if (observation.standby && observation.signIn === "untried") return "unseen";
    return "ready";
}

/** The part of an error message that tells the holders of the recovery shares how to generate a root token. */
export const GENERATE_ROOT_INSTRUCTIONS = `generate a root token: run \`portcullis-recover root-token\` as root on the active node of VaultCluster, and enter the shares (see "Nobody can sign in" in ${locatePage("docs/emergency/locked-out.md")}, also for other servers). Set PORTCULLIS_VAULT_RECOVERY_TOKEN to the token that it prints`;

/** Says what is wrong with a node in this condition, and what to do about it. */
export function describeCondition(
    condition: Exclude<Condition, HealthyCondition>,
    address: string,
): Pick<ErrorParts, "problem" | "remedy"> {
    const { problem, remedy } = CONDITION_MESSAGES[condition];
    return { problem: `The node at ${address} ${problem}`, remedy };
}

/**
 * Builds the error for an operation that cannot start because the node is in this condition.
 * @param recovery the way back in, for a cluster without recovery shares
 */
export function conditionError(
    condition: Exclude<Condition, HealthyCondition>,
    address: string,
    recovery?: string,
): PortcullisError {
    const { problem, remedy } = describeCondition(condition, address);
    return new PortcullisError({
        code: condition === "shut" ? "Lockout" : "ServiceError",
        property: "address",
        problem: `${problem} Nothing was changed.`,
        remedy: (condition === "shut" ? recovery : undefined) ?? remedy,
    });
}

/** Each `problem` continues the sentence "The node at <address> …". */
const CONDITION_MESSAGES = {
    uninitialised: {
        problem: "is not initialised, although this stack has initialised its cluster.",
        remedy: "If the node is new, wait until it has joined, and run `pulumi refresh`. If the cluster's data is lost, restore its snapshot and run `pulumi up --refresh`. Without a snapshot, `pulumi up --replace '**::NAME'` with this resource's name initialises it again.",
    },
    sealed: {
        problem: "is sealed.",
        remedy: "Check the node's log for why it cannot use its seal key. The cause may be KMS, the network path to KMS, the node's permissions or the key's state. The node unseals by itself once it can use the key. Then run again.",
    },
    leaderless: {
        problem:
            "cannot find an active node: the cluster has lost its quorum, or the node is cut off from it.",
        remedy: `Query \`sys/leader\` on another node. If that node reports a leader, replace this node. Otherwise, bring back nodes until a majority of the voters is up. If they are gone for good, terminate nothing: follow "Vault's quorum" in ${locatePage("docs/emergency/lost.md")}. Then run again.`,
    },
    removed: {
        problem:
            "was removed from the cluster, although its health check still reports a standby: it no longer receives writes, and its data is out of date.",
        remedy: "Replace the node: it can only rejoin with empty storage. Make sure that the load balancer does not send requests to it.",
    },
    shut: {
        problem:
            "rejected the administrator's certificate (`portcullis:vaultClientCert` or VAULT_CLIENT_CERT).",
        remedy: `Use a certificate that the last deployment declared. If none of them works, ask the holders of the recovery shares to ${GENERATE_ROOT_INSTRUCTIONS}, and run again: the administrators are written again, and the token is revoked.`,
    },
};

/** Checks whether the node knows an active node. Needs no token. */
export async function hasKnownLeader(server: VaultServer, options?: CallOptions): Promise<boolean> {
    return (await readLeader(server, options)).leader_address !== "";
}

/** Reads the index of the last Raft log entry that the node has applied, if it reports one. Needs no token. */
export async function readAppliedIndex(server: VaultServer): Promise<number | undefined> {
    return (await readLeader(server)).raft_applied_index || undefined;
}

/** How long a healthy node may take to apply a write. Long enough for an election. */
const APPLY_TIMEOUT_MS = 8_000;

/**
 * Waits for the node to apply a Raft entry after `startIndex`. Returns false on timeout. If the node does not report
 * its index, returns true immediately.
 */
export function waitForReplication(server: VaultServer, startIndex: number | undefined): Promise<boolean> {
    const hasAdvanced = async () => ((await readAppliedIndex(server)) ?? Infinity) > (startIndex ?? 0);
    return pollUntil(hasAdvanced, APPLY_TIMEOUT_MS);
}

/** Checks whether a login failed because no node could process it, rather than because it was rejected. */
export function isClusterUnavailable(error: unknown): boolean {
    if (error instanceof VaultRefusal && reportsInvalidCertificate(error.serverMessages)) return false;
    // 307 is a standby's redirect. Vault uses the statuses from 472 upwards for nodes that cannot serve requests.
    if (error instanceof VaultRefusal) return error.status === 307 || error.status >= 472;
    return error instanceof VaultUnreachable;
}
