/**
 * Finds a connection to a Vault cluster's active node. Behind a TCP load balancer, the nodes' own addresses are usually
 * unreachable, so the search keeps connecting to the configured address until it reaches the active node.
 */
import { setMaxListeners } from "node:events";
import { isIP } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { PortcullisError } from "../../shared/errors";
import { isPermanentFailure } from "../../shared/https/failure";
import {
    createClientWithConnections,
    type Connection,
    type VaultTarget,
    type VaultServer,
} from "../client/client";
import { VaultRefusal, VaultUnreachable } from "../client/errors";
import { readLeader, readSealStatus, type LeaderStatus } from "../client/node-status";
import { createVaultAgent } from "../client/transport";
import { classifyRoute } from "../client/usable-address";
import { SnapshotRefused } from "./errors";
import { noRaftError } from "./prerequisites";

export const ACTIVE_NODE_REMEDY =
    "Use an address that leads only to the active node, such as the Helm chart's service `vault-active` or `openbao-active`, or that of a load balancer that forwards TCP.";

/** A connection whose node has just reported that it is active. */
export interface ActiveConnection extends Connection {
    /** The index of the last Raft entry that the node had applied or committed at that time. */
    readonly index: number;
}

/** The delay between connection attempts. Attempts overlap, because a node that is gone never responds. */
const STAGGER_MS = 100;
/** For this many initial attempts, a response starts the next attempt at once, without the rest of the delay. */
const FAST_ATTEMPTS = 30;
const MAX_PENDING_CONNECTIONS = 32;
const REQUEST_TIMEOUT_MS = 10_000;
/** The timeout for the active node's own address, where a security group may silently drop packets. */
const DIRECT_TIMEOUT_MS = 3_000;
/** How long to keep trying the configured address while no unsealed node has responded there. */
const NO_RESPONSE_TIMEOUT_MS = 5_000;
/** A miss is a connection that reaches a standby. With seven nodes, 120 misses in a row have odds of 1 in 10^8. */
const MAX_MISSES = 120;
/** How long to allow for an election. During an election, standbys keep reporting the old leader. */
const ELECTION_MS = 10_000;

export interface SearchState {
    /** Whether any node at the configured address has responded to `sys/leader`. */
    answered: boolean;
    /** The last failure at the configured address. */
    failure?: Error;
    /** The leader (active node) that standbys report, when they first reported it, and how many responses did so. */
    leader?: { readonly address: string; readonly sinceMs: number; misses: number } | undefined;
    /** The last failure at the leader's own address. */
    directFailure?: Error;
}

/** Returns the error with which to give up the search, or undefined to continue. */
export function getSearchError(
    { answered, failure, leader, directFailure }: SearchState,
    address: string,
    elapsedMs: number,
    maxWaitMs: number,
): Error | undefined {
    const isTransient =
        failure instanceof VaultRefusal ||
        (failure instanceof VaultUnreachable && !isPermanentFailure(failure.reason));
    if (failure !== undefined && (!isTransient || (!answered && elapsedMs >= NO_RESPONSE_TIMEOUT_MS)))
        return failure;
    const isTimedOut = elapsedMs >= maxWaitMs;
    if (leader === undefined) {
        if (!isTimedOut) return undefined;
        return new SnapshotRefused(
            `The cluster at ${address} has no active node.`,
            "Check that enough nodes are running and unsealed to elect one. Then run again.",
        );
    }
    // A refused connection means that the leader's host is up but its server has stopped. An election will follow, so
    // the search continues until the timeout, however many misses there are.
    const hasLeaderStopped = directFailure instanceof VaultUnreachable && directFailure.reason === "refused";
    const hasTooManyMisses = leader.misses >= MAX_MISSES && elapsedMs - leader.sinceMs >= ELECTION_MS;
    if (!isTimedOut && (hasLeaderStopped || !hasTooManyMisses)) return undefined;
    const isExposed = directFailure === undefined && classifyRoute(leader.address) === "exposed";
    const notTried = isExposed ? " That address has no TLS." : "";
    const directProblem = directFailure instanceof PortcullisError ? ` ${directFailure.problem}` : notTried;
    const lastResort = isExposed
        ? " As a last resort, --allow-plain-http allows the node's own address, but sends the token and the snapshot unencrypted."
        : "";
    return new SnapshotRefused(
        `Only the active node can save or restore a snapshot, but ${leader.misses} connections to ${address} all reached a standby, and the active node's own address, ${leader.address.slice(0, 200)}, cannot be used from here.${directProblem}`,
        `If you use a tunnel, point it at the load balancer or the active node. ${ACTIVE_NODE_REMEDY} If the address is right, check that the cluster has its quorum and that the balancer sees the active node as healthy.${lastResort}`,
        directFailure,
    );
}

/**
 * Builds the target for the active node's advertised address, or returns undefined if the user has not accepted its lack
 * of TLS. The configured server name is kept: nodes advertise private addresses, but their certificates have the name
 * that clients use.
 */
export function buildDirectTarget(advertised: string, configured: VaultTarget): VaultTarget | undefined {
    const [route, configuredRoute] = [classifyRoute(advertised), classifyRoute(configured.address)];
    if (route === undefined || (route === "exposed" && configured.allowPlainHttp !== true)) return undefined;
    // The loopback address of a server elsewhere would lead to another program on this machine.
    if (route === "loopback" && configuredRoute !== "loopback") return undefined;
    const url = new URL(advertised);
    if (configuredRoute !== "tls") return { ...configured, address: url.origin };
    const { hostname } = new URL(configured.address);
    const serverName =
        configured.serverName ?? (isIP(hostname.replace(/^\[|\]$/g, "")) === 0 ? hostname : undefined);
    return { ...configured, address: url.origin, ...(serverName === undefined ? {} : { serverName }) };
}

/** Reads `sys/leader` over this connection, without retrying. */
export async function readLeaderStatus(
    connection: Connection,
    timeoutMs = REQUEST_TIMEOUT_MS,
): Promise<LeaderStatus> {
    return readLeader(toClient(connection, timeoutMs));
}

function toClient(connection: Connection, timeoutMs = REQUEST_TIMEOUT_MS): VaultServer {
    const connections = { connect: () => connection, release: () => undefined, close: () => undefined };
    return createClientWithConnections(connections, { retryWindowMs: 0, timeoutMs });
}

/** A node reports no Raft index if its data is in another storage, even with Raft as `ha_storage`. */
async function assertRaftStorage(connection: Connection, status: LeaderStatus): Promise<void> {
    if (status.raft_applied_index > 0) return;
    const { storage_type: type } = await readSealStatus(toClient(connection));
    if (type === undefined ? !status.ha_enabled : type !== "raft") throw noRaftError(type);
}

/**
 * Without TLS, no certificate ties the leader's address to the cluster. Seen through a tunnel, that address belongs to
 * another network, and may lead to another Vault here.
 */
async function assertSameCluster(direct: Connection, configured: VaultTarget): Promise<void> {
    if ([direct.target, configured].every(({ address }) => classifyRoute(address) === "tls")) return;
    const agent = createVaultAgent({ ...configured, keepAlive: false });
    const expected = await readSealStatus(toClient({ target: configured, agent }));
    const actual = await readSealStatus(toClient(direct));
    if (actual.cluster_id === undefined || actual.cluster_id !== expected.cluster_id)
        throw new SnapshotRefused("The server there does not have this cluster's id.", ACTIVE_NODE_REMEDY);
}

/** Adds the Raft index to the connection, or returns undefined if the node is a standby. */
export function toActiveConnection(
    connection: Connection,
    status: LeaderStatus,
): ActiveConnection | undefined {
    if (!status.is_self) return undefined;
    return { ...connection, index: Math.max(status.raft_applied_index, status.raft_committed_index) };
}

/**
 * Opens connections until one reaches the active node, and closes the others. Sends no token.
 * @throws SnapshotRefused if the storage is not Raft, or there is no active node, or it is unreachable
 * @throws VaultRefusal, VaultUnreachable or VaultUnusableAnswer if the configured address fails
 */
export async function findActiveNode(configured: VaultTarget, maxWaitMs: number): Promise<ActiveConnection> {
    const startMs = performance.now();
    const elapsed = (): number => performance.now() - startMs;
    const state: SearchState = { answered: false };
    const pending = new Set<Connection>();
    const cancelPause = new AbortController();
    // The pauses of the fast attempts overlap.
    setMaxListeners(0, cancelPause.signal);
    const result: { active?: ActiveConnection | undefined } = {};

    const probe = async (target: VaultTarget, timeoutMs: number): Promise<LeaderStatus> => {
        const connection = { target, agent: createVaultAgent({ ...target, keepAlive: true }) };
        pending.add(connection);
        try {
            const status = await readLeaderStatus(connection, timeoutMs);
            await (target === configured
                ? assertRaftStorage(connection, status)
                : assertSameCluster(connection, configured));
            result.active ??= toActiveConnection(connection, status);
            if (result.active !== undefined) cancelPause.abort();
            return status;
        } finally {
            pending.delete(connection);
            if (result.active?.agent !== connection.agent) connection.agent.destroy();
        }
    };
    const probeConfiguredAddress = async (): Promise<void> => {
        try {
            const { leader_address: address } = await probe(configured, REQUEST_TIMEOUT_MS);
            state.answered = true;
            if (address === "") state.leader = undefined;
            else if (address === state.leader?.address) state.leader.misses += 1;
            else state.leader = { address, sinceMs: elapsed(), misses: 1 };
        } catch (error) {
            if (error instanceof Error) state.failure = error;
        }
    };
    const probeLeaderAddress = async (target: VaultTarget): Promise<void> => {
        await probe(target, DIRECT_TIMEOUT_MS).catch((error: unknown) => {
            if (error instanceof Error) state.directFailure = error;
        });
    };

    let nextDirectProbeMs = 0;
    try {
        for (let attempt = 0; result.active === undefined; attempt += 1) {
            const failure = getSearchError(state, configured.address, elapsed(), maxWaitMs);
            if (failure !== undefined) throw failure;
            const directTarget =
                elapsed() >= nextDirectProbeMs
                    ? buildDirectTarget(state.leader?.address ?? "", configured)
                    : undefined;
            const pause = sleep(STAGGER_MS, undefined, { signal: cancelPause.signal }).catch(() => undefined);
            let probing: Promise<void> = pause;
            if (directTarget !== undefined) {
                nextDirectProbeMs = elapsed() + 1_000;
                probing = probeLeaderAddress(directTarget);
            } else if (pending.size < MAX_PENDING_CONNECTIONS) probing = probeConfiguredAddress();
            await (attempt < FAST_ATTEMPTS ? Promise.race([probing, pause]) : pause);
        }
        return result.active;
    } finally {
        for (const { agent } of pending) agent.destroy();
    }
}
