/** Holds a connection to a Vault cluster's active node, and reconnects when it closes or the node steps down. */
import {
    createClientWithConnections,
    type VaultClientOptions,
    type ConnectionSource,
    type VaultServer,
    type VaultTarget,
} from "../client/client";
import { isConnected } from "../client/transport";
import { toActiveConnection, readLeaderStatus, findActiveNode, type ActiveConnection } from "./find-active";

export interface ActiveNode {
    /** A client whose calls use the connection to the active node. */
    readonly server: VaultServer;
    /** The address at which the node was first reached: the configured address, or the one that the node advertises. */
    readonly target: VaultTarget;
    /** Checks that the connected node is still active, reconnects if it is not, and returns the connection. */
    confirmActive(): Promise<ActiveConnection>;
    /** Reads the index of the last Raft entry that the active node has applied or committed. */
    readIndex(): Promise<number>;
    close(): void;
}

const SEARCH_TIMEOUT_MS = 30_000;
/** Long enough to reach the active node through a load balancer, but not to wait for an election. */
const MIN_SEARCH_TIMEOUT_MS = 2_000;

/**
 * Connects to the active node, waiting for an election if necessary. Redirects are not followed, so tokens are only
 * sent to nodes whose certificate has the expected name or, without TLS, that have the cluster's id.
 * @throws the errors of `findActiveNode`
 */
export async function connectToActiveNode(
    target: VaultTarget,
    options: VaultClientOptions = {},
): Promise<ActiveNode> {
    let connection = await findActiveNode(target, SEARCH_TIMEOUT_MS);
    const reconnect = async (timeoutMs = SEARCH_TIMEOUT_MS): Promise<ActiveConnection> => {
        connection.agent.destroy();
        connection = await findActiveNode(target, Math.max(timeoutMs, MIN_SEARCH_TIMEOUT_MS));
        return connection;
    };
    const connections: ConnectionSource = {
        connect: ({ retryWindowMs }) =>
            isConnected(connection.agent) ? connection : reconnect(retryWindowMs),
        release({ agent }, failure) {
            // After a redirect or a server error, the node may have stepped down or sealed itself. Close the
            // connection, so that the next call searches for the active node again.
            if (failure?.kind === "httpError" && (failure.status === 307 || failure.status >= 500))
                agent.destroy();
        },
        close: () => {
            connection.agent.destroy();
        },
    };
    const confirmActive = async (): Promise<ActiveConnection> => {
        if (!isConnected(connection.agent)) return reconnect();
        // Treat an error as a reason to reconnect, which either fixes the problem or reports it.
        const status = await readLeaderStatus(connection).catch(() => undefined);
        // `toActiveConnection` returns undefined if the node has become a standby.
        return (status && toActiveConnection(connection, status)) ?? reconnect();
    };
    const server = createClientWithConnections(connections, options);
    return {
        server,
        target: connection.target,
        confirmActive,
        readIndex: async () => (await confirmActive()).index,
        close: connections.close,
    };
}
