/** Copies new snapshots to a second bucket, each checked against its manifest on the way (docs/adr/0048). */
import type { ObjectStore } from "../../../provider/shared/bucket/store";
import { toBlocks } from "../../../provider/vault/snapshot/archive/blocks";
import { BLOCK_BYTES } from "../../../provider/vault/snapshot/download";
import { SnapshotRefused } from "../../../provider/vault/snapshot/errors";
import { parseManifest } from "../../../provider/vault/snapshot/manifest";
import type { SnapshotLocation } from "../../../provider/vault/snapshot/names";
import type { StoredSnapshot } from "./catalogue";
import { listSnapshots, streamVerifiedSnapshot, verifySnapshot, type SnapshotRef } from "./verify";

export interface CopyOptions {
    readonly source: ObjectStore;
    readonly target: ObjectStore;
    /** The folder, which is the same in both buckets. */
    readonly location: SnapshotLocation;
    /** How many snapshots the target keeps. Older ones are not copied. */
    readonly keepLast: number;
    readonly onCopied: (snapshot: StoredSnapshot) => void;
}

/**
 * Selects the snapshots that were saved after all that the target has, oldest first. Earlier gaps stay: an old
 * snapshot that arrived last would make "latest" ambiguous in the target.
 */
export function selectForCopying(
    source: readonly StoredSnapshot[],
    target: readonly StoredSnapshot[],
    keepLast: number,
): readonly StoredSnapshot[] {
    const isNew = (snapshot: StoredSnapshot): boolean =>
        target.every((copy) => copy.id !== snapshot.id && oldestFirst(copy, snapshot) < 0);
    return [...source].sort(oldestFirst).slice(-keepLast).filter(isNew);
}

/**
 * Compares by the earlier of a snapshot's two times, since either can be too late: restoring an object resets its
 * modification time, and a wrong clock gives it a name in the future.
 */
function oldestFirst(a: StoredSnapshot, b: StoredSnapshot): number {
    const getTime = ({ savedAt, lastModified }: StoredSnapshot): number =>
        Math.min(savedAt.getTime(), lastModified.getTime());
    return getTime(a) - getTime(b) || a.index - b.index;
}

/**
 * Returns the snapshots that it copied. A damaged snapshot does not keep the later ones from being copied, and is
 * reported at the end.
 * @throws SnapshotRefused if a snapshot is damaged or the source has none; StoreFailed
 */
export async function copySnapshots(options: CopyOptions): Promise<readonly StoredSnapshot[]> {
    const { source, target, location, keepLast, onCopied } = options;
    const { good: originals } = await listSnapshots(source, location);
    if (originals.length === 0) {
        throw new SnapshotRefused(
            `The bucket has no good snapshot of ${location.cluster} to copy.`,
            "Check bucket, prefix and cluster, or save a snapshot first.",
        );
    }
    const { good: copies, incomplete } = await listSnapshots(target, location);
    const pending = selectForCopying(originals, copies, keepLast);
    let refusal: SnapshotRefused | undefined;
    for (const snapshot of pending) {
        try {
            await copySnapshot(options, snapshot, incomplete.includes(snapshot.key));
            onCopied(snapshot);
        } catch (error) {
            if (!(error instanceof SnapshotRefused)) throw error;
            refusal = error;
        }
    }
    if (refusal !== undefined) throw refusal;
    return pending;
}

/** Writes the manifest last, so that it never describes an archive that is missing or different. */
async function copySnapshot(
    { source, target, location }: CopyOptions,
    { id, key, manifestKey }: StoredSnapshot,
    hasArchive: boolean,
): Promise<void> {
    // The text is copied as it is, with any fields that a newer release has added.
    const text = (await source.getText(manifestKey)) ?? "";
    const snapshot = { key, manifest: parseManifest(text, id, location.cluster) };
    // An interrupted run may have left the archive. It is never overwritten, only checked.
    if (hasArchive) await verifySnapshot(target, snapshot);
    else await copyArchive(source, target, snapshot);
    // An interrupted prune may have left the manifest.
    await target.put(manifestKey, text, { overwrite: true });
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
