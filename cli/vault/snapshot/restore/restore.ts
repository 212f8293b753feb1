/**
 * Restores a Vault snapshot from the bucket, and waits until the server returns the snapshot's canary: a random value
 * that was written to Vault just before the save.
 */
import type { ObjectStore } from "../../../../provider/shared/bucket/store";
import type { VaultServer, VaultTarget } from "../../../../provider/vault/client/client";
import { VaultRefusal } from "../../../../provider/vault/client/errors";
import { readHealth } from "../../../../provider/vault/client/node-status";
import { connectToActiveNode, type ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { readCanary, type Canary } from "../../../../provider/vault/snapshot/canary";
import { canaryPath } from "../../../../provider/vault/snapshot/canary-path";
import { requireSameClusterOrSingleNode } from "./target-cluster";
import { uploadWithMarker, type MarkerOutcome } from "./marker";
import { uploadAndConfirm } from "./outcome";
import type { UploadEvent } from "./upload";
import { requireUnsealed } from "./health";
import type { Manifest } from "../../../../provider/vault/snapshot/manifest";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { checkSealKey } from "./seal-key";
import {
    streamVerifiedSnapshot,
    verifySnapshot,
    type SnapshotRef,
} from "../../../../workloads/vault/snapshot-jobs/verify";

export interface RestoreOptions {
    readonly vault: VaultTarget;
    /** A token that may update `sys/storage/raft/snapshot`. */
    readonly token: string;
    readonly store: ObjectStore;
    readonly snapshot: SnapshotRef;
    /** Whether to force the restore of a Shamir-sealed snapshot if the server has different unseal keys. */
    readonly forceShamir?: boolean | undefined;
    readonly report: (event: RestoreEvent) => void;
}

/** A progress event. "whole" means that the archive matches its manifest (the JSON file with its size and digest). */
export type RestoreEvent =
    | UploadEvent
    | { readonly event: "active-node"; readonly address: string }
    | { readonly event: "reading"; readonly bytes: number; readonly of: number }
    | { readonly event: "whole"; readonly sha256: string }
    | { readonly event: "keys-not-compared" };

/**
 * - `read`: the snapshot's canary was read back from the server.
 * - `not-read`: the server has the snapshot's cluster id, but the token can no longer read the canary.
 * - Otherwise the restore was forced, the snapshot has no canary, or the token has expired.
 */
export type RestoreOutcome = "read" | "not-read" | MarkerOutcome;

/**
 * Restores a snapshot on the active node. The upload holds back its last chunk until the archive matches the manifest,
 * so the server never receives a complete archive that was altered.
 * @throws SnapshotRefused, StoreFailed, VaultRefusal, VaultUnreachable
 */
export async function restoreSnapshot(
    options: RestoreOptions,
): Promise<{ readonly address: string; readonly outcome: RestoreOutcome }> {
    await requireUnsealed(options.vault);
    const node = await connectToActiveNode(options.vault);
    try {
        const { address } = node.target;
        options.report({ event: "active-node", address });
        return { address, outcome: await restoreOnNode(node, options) };
    } finally {
        node.close();
    }
}

async function restoreOnNode(node: ActiveNode, options: RestoreOptions): Promise<RestoreOutcome> {
    const { token, report } = options;
    const { manifest } = options.snapshot;
    const { cluster_id: clusterId } = await readHealth(node.server);
    await requireSameClusterOrSingleNode(node.server, token, manifest);
    const previousCanary =
        manifest.canary && (await readCurrentCanary(node.server, token, manifest.canary.mount));
    const onVerified = (): void => {
        report({ event: "whole", sha256: manifest.sha256 });
    };
    // Older manifests lack the seal key's id. Reading the id from the archive also verifies the archive, so the upload
    // below reports verification only for newer manifests.
    const sealKey = manifest.sealKey ?? (await readSealKey(options, onVerified));
    // The cluster's own snapshot may predate a change of its key. The server then opens it with the former key, and
    // wraps it with the current one. `checkSealKey` is false if the server's key is unreadable.
    const isSameCluster = clusterId === manifest.clusterId;
    if (!isSameCluster && !(await checkSealKey(node, token, sealKey))) report({ event: "keys-not-compared" });
    return uploadAndWait(node, {
        ...options,
        previousCanary,
        ...(manifest.sealKey !== undefined && { onVerified }),
    });
}

/** @throws SnapshotRefused, StoreFailed */
async function readSealKey(
    { store, snapshot, report }: RestoreOptions,
    onVerified: () => void,
): Promise<string | undefined> {
    let bytesRead = 0;
    const { sealKey } = await verifySnapshot(store, snapshot, (chunk) => {
        report({ event: "reading", bytes: (bytesRead += chunk.length), of: snapshot.manifest.size });
    });
    onVerified();
    return sealKey;
}

interface UploadAndWaitOptions extends Omit<RestoreOptions, "vault" | "report"> {
    readonly report: (event: UploadEvent) => void;
    /** The server's canary before the restore, if any. */
    readonly previousCanary?: Canary | undefined;
    /** Called once the uploaded bytes are known to match the manifest. */
    readonly onVerified?: () => void;
}

/**
 * Uploads a snapshot to the active node, and waits until the node serves the snapshot's data.
 * @throws SnapshotRefused, StoreFailed, VaultRefusal, VaultUnreachable
 */
export async function uploadAndWait(
    node: ActiveNode,
    options: UploadAndWaitOptions,
): Promise<RestoreOutcome> {
    const { token, store, snapshot, report, forceShamir, previousCanary } = options;
    const { manifest } = snapshot;
    let { onVerified } = options;
    const read = async function* (): AsyncGenerator<Uint8Array> {
        yield* streamVerifiedSnapshot(store, snapshot);
        onVerified?.();
        // A forced restore reads the archive again, which must not be reported twice.
        onVerified = undefined;
    };
    const { canary, clusterId, size } = manifest;
    const upload = { token, size, read, forceShamir, report };
    if (canary === undefined) return uploadWithMarker(node, upload);
    return uploadAndConfirm(node, upload, async () => {
        const outcome = await checkRestored(node, token, clusterId, canary);
        if (outcome === "not-read") return { outcome, evidence: "refusal" };
        // If the server had this snapshot's canary before the restore, finding it proves nothing.
        return outcome && { outcome, evidence: previousCanary?.nonce === canary.nonce ? "none" : "data" };
    });
}

/**
 * Reads the server's canary, and refuses a token that may not read it. Only the canary shows that a restore is done:
 * the server responds before it applies the snapshot, and its cluster id may stay the same.
 */
async function readCurrentCanary(
    server: VaultServer,
    token: string,
    mount: string,
): Promise<Canary | undefined> {
    try {
        return await readCanary(server, token, mount);
    } catch (error) {
        if (!(error instanceof VaultRefusal) || error.status !== 403) throw error;
        throw new SnapshotRefused(
            `The token cannot read ${canaryPath(mount)}, so there would be no way to check that the snapshot was restored. Nothing was sent.`,
            "Restore with a token that can also read that path.",
            error,
        );
    }
}

async function checkRestored(
    node: ActiveNode,
    token: string,
    clusterId: string,
    { mount, nonce }: NonNullable<Manifest["canary"]>,
): Promise<RestoreOutcome | undefined> {
    const health = await readHealth(node.server);
    if (health.sealed || health.cluster_id !== clusterId) return undefined;
    try {
        const canary = await readCanary(node.server, token, mount);
        return canary?.nonce === nonce ? "read" : undefined;
    } catch (error) {
        // The token could read the canary before the restore, so the snapshot has replaced it, or it has expired.
        if (error instanceof VaultRefusal && error.status === 403) return "not-read";
        throw error;
    }
}
