/** Reads Vault's `sys/health`, to check that a server can restore a snapshot. */
import { z } from "zod";
import {
    createVaultClient,
    type VaultServer,
    type VaultTarget,
} from "../../../../provider/vault/client/client";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";

const healthSchema = z.object({
    initialized: z.boolean(),
    sealed: z.boolean(),
    cluster_id: z.string().default(""),
    cluster_name: z.string().default(""),
});
type Health = z.infer<typeof healthSchema>;

/** The HTTP statuses of nodes that are not active, including 501 (not initialised) and 503 (sealed). */
const INACTIVE_STATUSES = [429, 472, 473, 474, 501, 503, 530];
/** Several attempts are needed, because a load balancer may route to nodes that have not joined the cluster yet. */
const MAX_ATTEMPTS = 30;

export async function readHealth(server: VaultServer): Promise<Health> {
    const options = { acceptStatuses: INACTIVE_STATUSES, retryWindowMs: 5_000 };
    return (await server.call("GET", "sys/health", healthSchema, options)).data;
}

/** Returns an unsealed node's health. @throws SnapshotRefused if no attempt reaches one; VaultUnreachable */
export async function requireUnsealed(vault: VaultTarget): Promise<Health> {
    let sawInitialisedNode = false;
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
        const server = createVaultClient(vault, undefined);
        const health = await readHealth(server).finally(() => {
            server.close();
        });
        if (health.initialized && !health.sealed) return health;
        sawInitialisedNode ||= health.initialized;
    }
    if (sawInitialisedNode) {
        throw new SnapshotRefused(
            "The server is sealed, so it cannot restore a snapshot. Nothing was sent.",
            "Unseal it, and run again. If it should unseal by itself, its log says why it cannot use its seal key.",
        );
    }
    throw new SnapshotRefused(
        "The server is not initialised, so it cannot restore a snapshot. Nothing was sent.",
        "Initialise the server with the snapshot's seal, and restore with the new root token. The restore invalidates that token.",
    );
}
