/** Restores a Vault snapshot from the bucket, after comparing its cluster and seal key with those of the server. */
import type { ObjectStore } from "../../../../provider/shared/bucket/store";
import { closeAfter } from "../../../../provider/vault/client/calls";
import type { VaultTarget } from "../../../../provider/vault/client/client";
import { readHealth } from "../../../../provider/vault/client/node-status";
import { connectToActiveNode, type ActiveNode } from "../../../../provider/vault/snapshot/active-node";
import type { StateListener } from "../../../../provider/vault/snapshot/archive/archive";
import { requireSameClusterOrSingleNode } from "./target-cluster";
import { uploadAndConfirm } from "./outcome";
import type { UploadEvent } from "./upload";
import { requireUnsealed } from "./health";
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
 * Restores a snapshot on the active node. The upload holds back its last chunk until the archive matches the manifest,
 * so the server never receives a complete archive that was altered.
 * @returns the node's address, once it has the snapshot's data
 * @throws RestoreUnknown, SnapshotRefused, StoreFailed, VaultRefusal, VaultUnreachable
 */
export async function restoreSnapshot(options: RestoreOptions): Promise<string> {
    await requireUnsealed(options.vault);
    return closeAfter(await connectToActiveNode(options.vault), async (node) => {
        const { address } = node.target;
        options.report({ event: "active-node", address });
        await restoreOnNode(node, options);
        return address;
    });
}

async function restoreOnNode(node: ActiveNode, options: RestoreOptions): Promise<void> {
    const { token, store, snapshot, forceShamir, report } = options;
    const { manifest } = snapshot;
    const { cluster_id: clusterId } = await readHealth(node.server);
    await requireSameClusterOrSingleNode(node.server, token, manifest);
    let isVerified = false;
    const onVerified = (): void => {
        if (!isVerified) report({ event: "whole", sha256: manifest.sha256 });
        isVerified = true;
    };
    // Older manifests lack the seal key's id.
    const sealKey = manifest.sealKey ?? (await verifyWithProgress(options)).sealKey;
    if (manifest.sealKey === undefined) onVerified();
    // The cluster's own snapshot may predate a change of its key. The server then opens it with the former key, and
    // wraps it with the current one. `checkSealKey` is false if the server's key is unreadable.
    const isSameCluster = clusterId === manifest.clusterId;
    if (!isSameCluster && !(await checkSealKey(node, token, sealKey))) report({ event: "keys-not-compared" });
    const read = async function* (): AsyncGenerator<Uint8Array> {
        yield* streamVerifiedSnapshot(store, snapshot);
        onVerified();
    };
    await uploadAndConfirm(node, {
        token,
        name: manifest.id,
        size: manifest.size,
        read,
        forceShamir,
        report,
    });
}

interface Verification extends Pick<RestoreOptions, "store" | "snapshot"> {
    readonly report: (event: Extract<RestoreEvent, { event: "reading" }>) => void;
}

/** @throws SnapshotRefused, StoreFailed */
export function verifyWithProgress({ store, snapshot, report }: Verification, onState?: StateListener) {
    let bytes = 0;
    const onChunk = (chunk: Uint8Array): void => {
        report({ event: "reading", bytes: (bytes += chunk.length), of: snapshot.manifest.size });
    };
    return verifySnapshot(store, snapshot, onChunk, onState);
}
