/** Finds Vault snapshots in a bucket, and verifies each archive against its manifest (a JSON file stored beside it). */
import { createHash } from "node:crypto";
import {
    checkArchive,
    type ArchiveInfo,
    type StateListener,
} from "../../../provider/vault/snapshot/archive/archive";
import { listSnapshots, newestFirst, newestNameFirst, type Catalogue } from "./catalogue";
import { findOnlyCluster, type Cluster } from "./clusters";
import { parseManifest, type Manifest } from "../../../provider/vault/snapshot/manifest";
import {
    validateLocation,
    manifestKey,
    parseSnapshotId,
    snapshotKey,
    type SnapshotLocation,
} from "../../../provider/vault/snapshot/names";
import { SnapshotRefused } from "../../../provider/vault/snapshot/errors";
import type { ObjectStore } from "../../../provider/shared/bucket/store";

/** An archive that reached the bucket later than this after the time in its name was copied or restored there. */
const LONGEST_SAVE_MS = 24 * 3_600_000;

export interface SnapshotRef {
    readonly key: string;
    readonly manifest: Manifest;
}

/**
 * Finds a snapshot, and reads its manifest, but not its archive. A check takes the same one as a restore.
 * @param name the snapshot's name without folder and extension, or "latest" if the folder has only one cluster's
 * @throws SnapshotRefused if there is no such snapshot; StoreFailed
 */
export async function findSnapshot(
    store: ObjectStore,
    location: SnapshotLocation,
    name: string,
): Promise<SnapshotRef> {
    if (name !== "latest") return readSnapshot(store, location, name);
    const catalogue = await listSnapshots(store, location);
    return selectLatest(catalogue, findOnlyCluster(catalogue.good, location.savedBy), location);
}

/** Throws if the newest snapshot is damaged, or if times and names disagree. */
function selectLatest(
    catalogue: Catalogue,
    cluster: Cluster | undefined,
    { cluster: folder, savedBy }: SnapshotLocation,
): SnapshotRef {
    requireNoNewerDamage(catalogue, cluster);
    const [newest] = [...(cluster?.snapshots ?? [])].sort(newestFirst);
    const [newestByName] = [...(cluster?.snapshots ?? [])].sort(newestNameFirst);
    if (newest === undefined || newestByName === undefined) {
        throw new SnapshotRefused(
            `The bucket has no good snapshot of ${folder}${savedBy === undefined ? "" : ` that ${savedBy} saved`}.`,
            `Check ${savedBy === undefined ? "" : "--saved-by, "}bucket, prefix and cluster, which is the name of the snapshots' folder. If Vault is running, you can save a snapshot now: \`portcullis snapshot save\` takes the same options, plus the options for its Vault role.`,
        );
    }
    // Of two saves that overlap, the one that began first may end last.
    const hasOverlapped =
        newestByName.savedAt <= newest.lastModified &&
        newest.lastModified.getTime() - newest.savedAt.getTime() <= LONGEST_SAVE_MS;
    if (newest === newestByName || hasOverlapped)
        return { key: newestByName.key, manifest: newestByName.manifest };
    throw new SnapshotRefused(
        `Cannot tell which snapshot is the latest: ${newest.id} was written to the bucket last, but ${newestByName.id} has the later name.`,
        "Give the name of the snapshot that you want. Copying or restoring an object changes its time. If no object was copied or restored, find out who writes to the bucket.",
    );
}

/** @throws SnapshotRefused if a damaged snapshot may be the cluster's, and is not older than `since` */
export function requireNoNewerDamage(
    { damaged }: Catalogue,
    cluster: Cluster | undefined,
    since = cluster?.newest.savedAt ?? new Date(0),
): void {
    const isOfAnother = ({ clusterId, savedBy }: Manifest): boolean =>
        cluster !== undefined &&
        (clusterId !== cluster.clusterId ||
            (savedBy !== undefined && savedBy !== (cluster.savedBy ?? savedBy)));
    const newer = damaged.find(
        ({ savedAt, manifest }) => savedAt >= since && !(manifest && isOfAnother(manifest)),
    );
    if (newer !== undefined) throw snapshotChangedError(newer.id);
}

async function readSnapshot(
    store: ObjectStore,
    location: SnapshotLocation,
    id: string,
): Promise<SnapshotRef> {
    validateLocation(location);
    if (parseSnapshotId(id) === undefined) {
        throw new SnapshotRefused(
            `Invalid snapshot name ${JSON.stringify(id.slice(0, 80))}.`,
            'Use "latest", or a name that `portcullis snapshot list` shows for the same bucket, prefix and cluster, without folder and ".snap". To restore a local file, use --file.',
        );
    }
    const text = await store.getText(manifestKey(location, id));
    if (text === undefined) {
        throw new SnapshotRefused(
            `The bucket has no manifest of ${id}: the snapshot does not exist, or its save failed.`,
            "Choose a snapshot that `portcullis snapshot list` shows as good, for the same bucket, prefix and cluster.",
        );
    }
    return { key: snapshotKey(location, id), manifest: parseManifest(text, id, location.cluster) };
}

/**
 * Reads the entire archive, and checks it against the manifest.
 * @param onChunk called and awaited after each chunk was checked
 * @param onState receives the snapshot's uncompressed data in pieces
 * @throws SnapshotRefused, StoreFailed
 */
export async function verifySnapshot(
    store: ObjectStore,
    { key, manifest }: SnapshotRef,
    onChunk: (chunk: Uint8Array) => Promise<void> | void = () => undefined,
    onState?: StateListener,
): Promise<ArchiveInfo> {
    const readChunks = async function* (): AsyncGenerator<Uint8Array> {
        let size = 0;
        for await (const chunk of store.get(key)) {
            if ((size += chunk.length) > manifest.size) break;
            yield chunk;
            await onChunk(chunk);
        }
        if (size !== manifest.size) throw snapshotChangedError(manifest.id);
    };
    const archive = await checkArchive(readChunks(), onState).catch((error: unknown) => {
        // A manifest is only written for a valid archive, so a damaged archive was changed after the save.
        throw error instanceof SnapshotRefused ? snapshotChangedError(manifest.id, error) : error;
    });
    const { sha256, index, term } = archive;
    if (sha256 !== manifest.sha256 || index !== manifest.index || term !== manifest.term)
        throw snapshotChangedError(manifest.id);
    return archive;
}

/**
 * Streams a snapshot's archive, and withholds the last chunk unless the archive matches the manifest. A caller that
 * forwards the stream therefore never sends a complete archive that was altered.
 * @throws SnapshotRefused, StoreFailed
 */
export function streamVerifiedSnapshot(
    store: ObjectStore,
    { key, manifest }: SnapshotRef,
): AsyncIterable<Uint8Array> {
    return verifyChunks(store.get(key), manifest, () => snapshotChangedError(manifest.id));
}

/** Passes the chunks on, but throws `mismatchError()` instead of the last one if the size or digest is wrong. */
export async function* verifyChunks(
    chunks: AsyncIterable<Uint8Array>,
    expected: { readonly size: number; readonly sha256: string },
    mismatchError: () => Error,
): AsyncGenerator<Uint8Array> {
    const hash = createHash("sha256");
    let size = 0;
    let pendingChunk: Uint8Array | undefined;
    for await (const chunk of chunks) {
        if (chunk.length === 0) continue;
        if ((size += chunk.length) > expected.size) throw mismatchError();
        hash.update(chunk);
        if (pendingChunk !== undefined) yield pendingChunk;
        pendingChunk = chunk;
    }
    if (pendingChunk === undefined || hash.digest("hex") !== expected.sha256) throw mismatchError();
    yield pendingChunk;
}

function snapshotChangedError(id: string, cause?: unknown): SnapshotRefused {
    return new SnapshotRefused(
        `The snapshot ${id} does not match its manifest: it was changed after it was saved.`,
        "Restore another snapshot, or an older version of this object if the bucket keeps versions. Find out who changed the object.",
        cause,
    );
}
