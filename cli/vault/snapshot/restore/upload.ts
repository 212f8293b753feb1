/** Uploads a snapshot archive to Vault's active node, and handles a seal that differs from the snapshot's. */
import { setTimeout as sleep } from "node:timers/promises";
import { PortcullisError } from "../../../../provider/shared/errors";
import { createVaultClient } from "../../../../provider/vault/client/client";
import { VaultRefusal } from "../../../../provider/vault/client/errors";
import { readSealStatus } from "../../../../provider/vault/client/node-status";
import type { ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { checkArchive } from "../../../../provider/vault/snapshot/archive/archive";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { requireOnlyActiveNode } from "../../../../provider/vault/snapshot/http-balancer";
import { getSlowTransferMs } from "../../../../provider/vault/snapshot/limits";
import { sendSnapshot } from "./send";
import { StateReader } from "./state-reader";

/** A progress event, printed as JSON. `of` is the total size in bytes. "taken": the server accepted the archive. */
export type UploadEvent =
    | { readonly event: "restoring"; readonly bytes: number; readonly of: number }
    | { readonly event: "forcing" }
    | { readonly event: "taken" };

export interface UploadOptions {
    readonly token: string;
    /** Size of the archive, in bytes. */
    readonly size: number;
    /** Reads the archive from its start. Throws before the last chunk if the content is not the expected one. */
    readonly read: () => AsyncIterable<Uint8Array>;
    /** Whether to force the restore if snapshot and server are both Shamir-sealed, but with different unseal keys. */
    readonly forceShamir?: boolean | undefined;
    readonly report: (event: UploadEvent) => void;
}

/** How long a server may take to start applying a snapshot that it has accepted. */
export const APPLY_DELAY_MS = 5_000;
/** Time limit for the server to apply a small snapshot. A large one must also reach the other nodes. */
const APPLY_TIMEOUT_MS = 300_000;
const POLL_INTERVAL_MS = 200;

/**
 * Uploads the archive. If the server's seal key differs and `forceShamir` allows it, uploads it again by force.
 * @returns "taken" once the server has accepted the archive; "sealed" once it has applied a forced archive and waits
 * for the snapshot's unseal keys
 * @throws SnapshotRefused, VaultRefusal, VaultUnreachable, and any error of `read`
 */
export async function uploadArchive(node: ActiveNode, options: UploadOptions): Promise<"taken" | "sealed"> {
    try {
        await sendWithProgress(node, options, false);
        return "taken";
    } catch (error) {
        const isSealMismatch =
            error instanceof VaultRefusal && /seal key/.test(error.serverMessages.join(" "));
        if (!isSealMismatch) throw error;
        // Read the whole archive again, to learn which type of seal the snapshot has.
        const snapshotStateReader = new StateReader();
        await checkArchive(options.read(), snapshotStateReader.add);
        const seals = {
            snapshot: snapshotStateReader.info.sealType,
            server: (await readSealStatus(node.server)).type,
        };
        const refusal = findSealMismatchError(seals, options.forceShamir === true);
        if (refusal !== undefined) throw refusal;
    }
    options.report({ event: "forcing" });
    await sendWithProgress(node, options, true);
    // A forced restore seals the cluster, so poll this node directly instead of looking for an active one.
    const server = createVaultClient(node.target, undefined, { retryWindowMs: 0 });
    try {
        return await waitUntilRestored(options.size, async () =>
            (await readSealStatus(server)).sealed ? "sealed" : undefined,
        );
    } finally {
        server.close();
    }
}

async function sendWithProgress(
    node: ActiveNode,
    { token, size, read, report }: UploadOptions,
    force: boolean,
): Promise<void> {
    const chunks = (async function* () {
        let bytes = 0;
        for await (const chunk of read()) {
            report({ event: "restoring", bytes: (bytes += chunk.length), of: size });
            yield chunk;
        }
    })();
    await sendSnapshot(await requireOnlyActiveNode(node), token, { chunks, size }, force);
    report({ event: "taken" });
}

/** Returns the error for a snapshot that the server's seal cannot open, or undefined if the restore may be forced. */
export function findSealMismatchError(
    seals: { readonly snapshot: string | undefined; readonly server: string },
    forceShamir: boolean,
): SnapshotRefused | undefined {
    if (seals.snapshot !== "shamir") {
        return new SnapshotRefused(
            "The server cannot decrypt this snapshot: its seal key is not the snapshot's. Nothing was changed.",
            "Start a server with the snapshot's seal key. Do not force the restore: the server would accept data that it cannot decrypt, and stay sealed permanently.",
        );
    }
    if (seals.server !== "shamir") {
        return new SnapshotRefused(
            `The server cannot decrypt this snapshot: the snapshot is sealed with Shamir unseal keys, and the server with "${seals.server}". Nothing was changed.`,
            "Start a server without a seal block, initialise and unseal it, and restore to it with --force-shamir. You will need the snapshot's unseal keys.",
        );
    }
    if (forceShamir) return undefined;
    return new SnapshotRefused(
        "The server cannot decrypt this snapshot: its Shamir unseal keys differ from the snapshot's. Nothing was changed.",
        "If you have the snapshot's unseal keys, run this again with --force-shamir. The server then loses its own data, and stays sealed until you unseal it with those keys.",
    );
}

/**
 * Calls `poll` until it returns a result. Errors are retried, because the server restarts its services meanwhile.
 * @throws SnapshotRefused after five minutes, plus the time of `size` bytes on a slow link
 */
export async function waitUntilRestored<T>(size: number, poll: () => Promise<T | undefined>): Promise<T> {
    const deadline = Date.now() + APPLY_TIMEOUT_MS + getSlowTransferMs(size);
    while (Date.now() < deadline) {
        const result = await poll().catch((error: unknown) => {
            if (error instanceof PortcullisError) return undefined;
            throw error;
        });
        if (result !== undefined) return result;
        await sleep(POLL_INTERVAL_MS);
    }
    throw new SnapshotRefused(
        "The server accepted the snapshot, but is not serving the restored data.",
        "Check in the server's log whether it ran out of memory or disk space, whether it unseals, and with which key. Its previous data may have been replaced.",
    );
}
