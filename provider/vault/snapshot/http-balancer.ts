/** Repeats downloads and refuses restores behind an HTTP balancer, which spreads one connection's requests over nodes. */
import { setTimeout as sleep } from "node:timers/promises";
import type { PortcullisError } from "../../shared/errors";
import type { Connection } from "../client/client";
import { VaultRefusal } from "../client/errors";
import type { ActiveNode } from "./active-node";
import { SnapshotRefused } from "./errors";
import { ACTIVE_NODE_REMEDY, readLeaderStatus } from "./find-active";

/** If a balancer picks one of five nodes at random, this many requests miss the active one with odds of 1 in 800. */
const MAX_REQUESTS = 30;
const PAUSE_MS = 50;

/** A standby that redirects a request has not executed it. */
export function isRedirect(error: unknown): error is VaultRefusal {
    return error instanceof VaultRefusal && error.status === 307;
}

/** A standby redirects a download, or answers with a snapshot that is old or incomplete. */
export function isStandbyDownload(error: unknown): error is PortcullisError {
    return isRedirect(error) || (error instanceof SnapshotRefused && !(error.cause instanceof VaultRefusal));
}

/**
 * Runs `transfer` on the connection to the active node, and repeats it only if that connection also reaches standbys.
 * @param mayBeFromStandby accepts only errors after which the transfer has changed nothing
 */
export async function transferWithActiveNode<T>(
    node: ActiveNode,
    mayBeFromStandby: (error: unknown) => error is PortcullisError,
    transfer: (connection: Connection) => Promise<T>,
): Promise<T> {
    // Only once: with round robin, the request after a confirmation always reaches a standby.
    const connection = await node.confirmActive();
    for (let attempt = 1; ; attempt += 1) {
        try {
            return await transfer(connection);
        } catch (error) {
            if (!mayBeFromStandby(error)) throw error;
            if (attempt === 1 && !(await reachesSeveralNodes(connection))) throw error;
            if (attempt === MAX_REQUESTS) {
                const problem = `${connection.target.address} is an HTTP balancer that also sends requests to standbys, and ${attempt} transfers failed. ${error.problem}`;
                throw new SnapshotRefused(problem, ACTIVE_NODE_REMEDY, error);
            }
        }
        await sleep(PAUSE_MS);
    }
}

/**
 * Returns a connection on which only the active node answers. A restore cannot be tried until it works: an OpenBao 2.6
 * standby accepts it, fails to apply it, and seals itself.
 * @throws SnapshotRefused, VaultRefusal, VaultUnreachable
 */
export async function requireOnlyActiveNode(node: ActiveNode): Promise<Connection> {
    const connection = await node.confirmActive();
    for (let count = 0; count < MAX_REQUESTS; count += 1) {
        const { is_self: isActive } = await readLeaderStatus(connection);
        if (isActive) continue;
        throw new SnapshotRefused(
            `Requests to ${connection.target.address} also reach a standby, as behind an HTTP balancer, and a standby that gets a restore may seal itself. Nothing was restored.`,
            ACTIVE_NODE_REMEDY,
        );
    }
    return connection;
}

/** Checks whether both the active node and a standby answer on this connection. */
async function reachesSeveralNodes(connection: Connection): Promise<boolean> {
    const answers = new Set<boolean>();
    for (let count = 0; count < MAX_REQUESTS && answers.size < 2; count += 1) {
        const status = await readLeaderStatus(connection).catch(() => undefined);
        if (status === undefined) return false;
        answers.add(status.is_self);
    }
    return answers.size === 2;
}
