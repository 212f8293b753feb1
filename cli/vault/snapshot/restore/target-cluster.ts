/**
 * Refuses to restore one cluster's snapshot into another cluster that has several nodes. The restored data lists the
 * original cluster's peers, so the active node might no longer be a member. Source: openbao/openbao#2455.
 */
import { z } from "zod";
import { get, type Session } from "../../../../provider/vault/client/calls";
import type { VaultServer } from "../../../../provider/vault/client/client";
import { VaultRefusal } from "../../../../provider/vault/client/errors";
import { readHealth } from "../../../../provider/vault/client/node-status";
import type { Manifest } from "../../../../provider/vault/snapshot/manifest";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";

const serverSchema = z.object({ node_id: z.string(), voter: z.boolean().default(false) });
const raftSchema = z.object({ data: z.object({ config: z.object({ servers: z.array(serverSchema) }) }) });

export async function listRaftServers(session: Session): Promise<z.output<typeof serverSchema>[]> {
    return (await get(session, "sys/storage/raft/configuration", raftSchema)).data.config.servers;
}

/** Checks that the target is the snapshot's own cluster, or a single node. `server` must be the active node. */
export async function requireSameClusterOrSingleNode(
    server: VaultServer,
    token: string,
    { clusterId, id }: Pick<Manifest, "clusterId" | "id">,
): Promise<void> {
    if ((await readHealth(server)).cluster_id === clusterId) return;
    await requireSingleNode(server, token, id);
}

/**
 * Checks that the target cluster has exactly one node.
 * @param snapshotName the snapshot's id or file path, for error messages
 * @throws SnapshotRefused if there are several nodes, or the token may not list them
 */
export async function requireSingleNode(
    server: VaultServer,
    token: string,
    snapshotName: string,
): Promise<void> {
    try {
        const { length: nodeCount } = await listRaftServers({ server, token });
        if (nodeCount === 1) return;
        throw new SnapshotRefused(
            `The snapshot ${snapshotName} is from another cluster, and this one has ${nodeCount} nodes: after a restore, its active node might no longer be a member. Nothing was sent.`,
            "Restore it into a cluster of one node, then let the others join, each with an empty data folder.",
        );
    } catch (error) {
        if (!(error instanceof VaultRefusal) || error.status !== 403) throw error;
        throw new SnapshotRefused(
            `The snapshot ${snapshotName} is from another cluster, and the token cannot read how many nodes this one has. Such a snapshot can only be restored into a single node. Nothing was sent.`,
            "Restore with a token that can also read sys/storage/raft/configuration.",
            error,
        );
    }
}
