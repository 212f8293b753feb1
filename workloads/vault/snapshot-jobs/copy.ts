/** Copies new snapshots to a second bucket, each checked against its manifest on the way (docs/adr/0048). */
import type { ObjectStore } from "../../../provider/shared/bucket/store";
import { toBlocks } from "../../../provider/vault/snapshot/archive/blocks";
import { BLOCK_BYTES } from "../../../provider/vault/snapshot/download";
import { SnapshotRefused } from "../../../provider/vault/snapshot/errors";
import { parseManifest } from "../../../provider/vault/snapshot/manifest";
import { manifestKey, type SnapshotLocation } from "../../../provider/vault/snapshot/names";
import { lastSavedFirst, listSnapshots, type StoredSnapshot } from "./catalogue";
import { groupByCluster, hasReplaced, listOwn, type Cluster } from "./clusters";
import { selectExpired } from "./prune";
import { writeReceipt } from "./receipt";
import { requireNoNewerDamage, streamVerifiedSnapshot, verifySnapshot, type SnapshotRef } from "./verify";

export interface CopyOptions {
    readonly source: ObjectStore;
    readonly target: ObjectStore;
    /** The folder, which is the same in both buckets. */
    readonly location: SnapshotLocation;
    /** How many snapshots of each cluster the target keeps. Those that it would prune are not copied. */
    readonly keepLast: number;
    readonly onCopied: (snapshot: StoredSnapshot) => void;
    readonly warn: (text: string) => void;
}

/**
 * Selects each cluster's snapshots that were saved after all that the target has of it, oldest first. Earlier gaps
 * stay: an old snapshot that arrived last would make "latest" ambiguous in the target.
 */
export function selectForCopying(
    source: readonly StoredSnapshot[],
    target: readonly StoredSnapshot[],
    keepLast: number,
): readonly StoredSnapshot[] {
    const copies = new Map(target.map((copy) => [copy.id, copy]));
    const both = new Map([...copies, ...source.map((original) => [original.id, original] as const)]);
    const clusters = groupByCluster([...both.values()]);
    const skipped = new Set(clusters.flatMap((cluster) => selectExpired(cluster, clusters, keepLast)));
    const selected = clusters.flatMap(({ snapshots }) => {
        const ownCopies = snapshots.flatMap(({ id }) => copies.get(id) ?? []);
        return snapshots.filter(
            (snapshot) =>
                !skipped.has(snapshot) &&
                !copies.has(snapshot.id) &&
                ownCopies.every((copy) => lastSavedFirst(snapshot, copy) < 0),
        );
    });
    return selected.sort(lastSavedFirst).reverse();
}

/** Returns the clusters that are still being saved. One that has saved nothing since another's oldest snapshot is not. */
function listActive(clusters: readonly Cluster[]): readonly Cluster[] {
    const hasOutlasted = (later: Cluster, earlier: Cluster): boolean =>
        hasReplaced(later, earlier) ||
        later.snapshots.every((snapshot) => lastSavedFirst(snapshot, earlier.newest) < 0);
    return clusters.filter((cluster) => !clusters.some((other) => hasOutlasted(other, cluster)));
}

export interface CopyResult {
    readonly copied: readonly StoredSnapshot[];
    /** The newest snapshot of each cluster that is still being saved. */
    readonly newest: readonly StoredSnapshot[];
}

/**
 * Copies snapshots, and the receipts of passed drills, by which the target keeps the last good snapshot. A damaged
 * snapshot does not keep the later ones from being copied, and is reported at the end. For a cluster that is no longer
 * saved, that is only a warning, because no later snapshot would end the failure.
 * @throws SnapshotRefused if a snapshot is damaged or the source has none; StoreFailed
 */
export async function copySnapshots(options: CopyOptions): Promise<CopyResult> {
    const { source, target, location, keepLast } = options;
    const catalogue = await listSnapshots(source, location);
    const { good: originals } = catalogue;
    const active = listActive(listOwn(groupByCluster(originals), location.savedBy));
    if (active.length === 0) {
        throw new SnapshotRefused(
            `The bucket has no good snapshot of ${location.cluster} to copy.`,
            "Check bucket, prefix and cluster, or save a snapshot first.",
        );
    }
    const { good: copies, incomplete } = await listSnapshots(target, location);
    const copied: StoredSnapshot[] = [];
    let refusal: SnapshotRefused | undefined;
    for (const snapshot of selectForCopying(originals, copies, keepLast)) {
        try {
            await copySnapshot(options, snapshot, incomplete.includes(snapshot.key));
            copied.push(snapshot);
            options.onCopied(snapshot);
        } catch (error) {
            if (!(error instanceof SnapshotRefused)) throw error;
            if (active.some(({ snapshots }) => snapshots.includes(snapshot))) refusal = error;
            else options.warn(error.problem);
        }
    }
    // A failed drill may be due to the original's bytes, and so says nothing about the copy.
    const undrilled = new Set([...copied, ...copies.filter(({ drill }) => !drill)].map(({ id }) => id));
    for (const { id, drill } of originals) {
        if (drill?.result === "passed" && undrilled.has(id))
            await writeReceipt(target, location, { snapshot: id, at: drill.at, result: "passed" });
    }
    if (refusal !== undefined) throw refusal;
    for (const cluster of active) {
        const copiedBefore = cluster.snapshots.find(({ id }) => copies.some((copy) => copy.id === id));
        requireNoNewerDamage(catalogue, cluster, copiedBefore?.savedAt ?? new Date(0));
    }
    return { copied, newest: active.map(({ newest }) => newest) };
}

/** Writes the manifest last, so that it never describes an archive that is missing or different. */
async function copySnapshot(
    { source, target, location }: CopyOptions,
    { id, key }: StoredSnapshot,
    hasArchive: boolean,
): Promise<void> {
    // The text is copied as it is, with any fields that a newer release has added.
    const text = (await source.getText(manifestKey(location, id))) ?? "";
    const snapshot = { key, manifest: parseManifest(text, id, location.cluster) };
    // An interrupted run may have left the archive. It is never overwritten, only checked.
    if (hasArchive) await verifySnapshot(target, snapshot);
    else await copyArchive(source, target, snapshot);
    // An interrupted prune may have left the manifest.
    await target.put(manifestKey(location, id), text, { overwrite: true });
}

async function copyArchive(source: ObjectStore, target: ObjectStore, snapshot: SnapshotRef): Promise<void> {
    const upload = target.upload(snapshot.key);
    try {
        for await (const block of toBlocks(streamVerifiedSnapshot(source, snapshot), BLOCK_BYTES))
            await upload.write(block);
        await upload.complete();
    } catch (error) {
        await upload.abort();
        throw error;
    }
}
