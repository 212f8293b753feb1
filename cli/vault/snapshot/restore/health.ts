/** Checks that a server is initialised and unsealed, so that it can restore a snapshot. */
import { closeAfter } from "../../../../provider/vault/client/calls";
import { createVaultClient, type VaultTarget } from "../../../../provider/vault/client/client";
import { readHealth, type Health } from "../../../../provider/vault/client/node-status";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";

/** Several attempts are needed, because a load balancer may route to nodes that have not joined the cluster yet. */
const MAX_ATTEMPTS = 30;

/** Returns an unsealed node's health. @throws SnapshotRefused if no attempt reaches one; VaultUnreachable */
export async function requireUnsealed(vault: VaultTarget): Promise<Health> {
    let sawInitialisedNode = false;
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
        const health = await closeAfter(createVaultClient(vault, undefined), (server) =>
            readHealth(server, { retryWindowMs: 5_000 }),
        );
        if (health.initialized && !health.sealed) return health;
        sawInitialisedNode ||= health.initialized;
    }
    if (sawInitialisedNode) {
        throw new SnapshotRefused(
            `The server at ${vault.address} is sealed, so it cannot restore a snapshot. Nothing was sent.`,
            "Unseal the server, and run again. If it should unseal by itself, its log says why it cannot use its seal key.",
        );
    }
    throw new SnapshotRefused(
        `The server at ${vault.address} is not initialised, so it cannot restore a snapshot. Nothing was sent.`,
        "Initialise the server with the snapshot's seal, and restore with the new root token. The restore invalidates that token.",
    );
}
