/** Deletes a Vault cluster's old snapshots from the bucket, each with its manifest and its drill's receipt. */
import type { ObjectStore } from "../../../provider/shared/bucket/store";
import { invalidSettingError, SnapshotRefused } from "../../../provider/vault/snapshot/errors";
import { manifestKey, receiptKey, type SnapshotLocation } from "../../../provider/vault/snapshot/names";
import {
    isKnownGood,
    lastSavedFirst,
    listSnapshots,
    newestFirst,
    newestNameFirst,
    type Catalogue,
    type StoredSnapshot,
} from "./catalogue";
import * as series from "./clusters";

export interface PruneSelection {
    /** The snapshots that stay, of every cluster. */
    readonly keep: readonly StoredSnapshot[];
    /** How many of them are of the series that the prune is for. */
    readonly kept: number;
    readonly drop: readonly StoredSnapshot[];
    /** What earlier prunes left of the snapshots that they deleted. */
    readonly orphans: Catalogue["orphans"];
    /** Why snapshots stay that the number to keep does not explain. */
    readonly notice: string | undefined;
}

type Snapshots = readonly StoredSnapshot[];

/** Selects the snapshots that no rule keeps. */
function selectOld(snapshots: Snapshots, keepLast: number): Snapshots {
    const newest = selectNewest(snapshots, keepLast);
    const kept = new Set([
        ...newest,
        findLastPassed(snapshots),
        findLastDrilled(snapshots),
        findUnfailed([...newest, ...snapshots]),
    ]);
    return snapshots.filter((snapshot) => !kept.has(snapshot));
}

/** Goes by both times, because copying an object resets its modification time, and the uploader can choose any name. */
function selectNewest(snapshots: Snapshots, count: number): Snapshots {
    return [newestFirst, newestNameFirst].flatMap((order) => snapshots.toSorted(order).slice(0, count));
}

function findLastPassed(snapshots: Snapshots): StoredSnapshot | undefined {
    return snapshots.find(isKnownGood) ?? snapshots.find(({ drill }) => drill?.result === "passed");
}

function findLastDrilled(snapshots: Snapshots): StoredSnapshot | undefined {
    return snapshots.find(({ drill }) => drill !== undefined);
}

/** Finds a snapshot that has failed no drill, if possible one that was not written again. */
function findUnfailed(snapshots: Snapshots): StoredSnapshot | undefined {
    const unfailed = snapshots.filter(({ drill }) => drill?.result !== "failed");
    return unfailed.find(({ isRewritten }) => !isRewritten) ?? unfailed[0];
}

/** Returns the cluster with the saves that `listOwn` has cut off. */
function findWhole(cluster: series.Cluster, clusters: readonly series.Cluster[]): series.Cluster {
    return clusters.find(({ snapshots }) => snapshots.includes(cluster.newest)) ?? cluster;
}

/** Selects what a cluster no longer needs. Saves without a name never push out the newest of a backup that has one. */
export function selectExpired(
    cluster: series.Cluster,
    clusters: readonly series.Cluster[],
    keepLast: number,
): readonly StoredSnapshot[] {
    if (series.isMixed(cluster)) return [];
    const named = cluster.snapshots.filter(({ manifest }) => manifest.savedBy !== undefined);
    const old = new Set(selectOld(named, keepLast));
    const kept = new Set([
        ...named.filter((each) => !old.has(each)),
        ...series.listWitnesses(findWhole(cluster, clusters), clusters),
    ]);
    return selectOld(cluster.snapshots, keepLast).filter((snapshot) => !kept.has(snapshot));
}

/** Names the snapshots that may be the cluster's own, or those of one in its place, but that its prune leaves. */
function describeSpared(cluster: series.Cluster, clusters: readonly series.Cluster[]): string | undefined {
    const oldest = cluster.snapshots.at(-1) ?? cluster.newest;
    const mayBeOwn = ({ clusterId, savedBy, newest }: series.Cluster): boolean =>
        clusterId === cluster.clusterId && (savedBy === undefined || lastSavedFirst(oldest, newest) < 0);
    const own = series.listOwn(clusters, cluster.savedBy).map((each) => findWhole(each, clusters));
    const spared = clusters.filter(
        (other) =>
            other !== cluster &&
            (own.includes(other) || series.hasReplaced(cluster, other) || mayBeOwn(other)),
    );
    if (spared.length === 0) return undefined;
    return `Prune leaves other series alone. They end with ${series.describeSnapshots(spared.map(({ newest }) => newest))}. If a cluster was lost, restore it from its own series. ${series.describeDeletion(spared)}`;
}

/**
 * Selects what to delete of one cluster. An orphan is deleted only if it is older than the
 * newest `keepLast` snapshots, because a newer one may belong to a save that finished during the listing.
 * @throws SnapshotRefused if there are too many snapshots, which may be another's; PortcullisError `InvalidConfiguration`
 */
export function selectForPruning(
    { good, orphans }: Catalogue,
    keepLast: number,
    savedBy?: string,
): PruneSelection {
    if (!Number.isInteger(keepLast) || keepLast < 1) {
        throw invalidSettingError(
            "keepLast",
            "The newest complete snapshot must always be kept.",
            "Give a whole number, at least 1.",
        );
    }
    const clusters = series.groupByCluster(good);
    const own = series.listOwn(clusters, savedBy);
    const [cluster] = own;
    if (cluster === undefined || series.isAmbiguous(own)) {
        const [reason, remedy] = cluster
            ? [series.describeSeveral(own), series.describeRemedy(own)]
            : [`${savedBy} has saved no snapshot here.`, "Save one with the same --saved-by first."];
        const problem = `Nothing is pruned. ${reason}`;
        if ((cluster ? own : clusters).some(({ snapshots }) => selectOld(snapshots, keepLast).length > 0))
            throw new SnapshotRefused(problem, remedy);
        const kept = own.flatMap(({ snapshots }) => snapshots).length;
        return { keep: good, kept, drop: [], orphans: [], notice: good[0] && `${problem} ${remedy}` };
    }
    const dropped = new Set(selectExpired(cluster, clusters, keepLast));
    const oldestRetained = good[keepLast - 1] ?? good.at(-1);
    const whole = findWhole(cluster, clusters);
    return {
        notice: describeSpared(whole, clusters),
        kept: whole.snapshots.length - dropped.size,
        keep: good.filter((snapshot) => !dropped.has(snapshot)),
        drop: good.filter((snapshot) => dropped.has(snapshot)),
        orphans: orphans.filter(
            ({ lastModified }) => oldestRetained !== undefined && lastModified < oldestRetained.lastModified,
        ),
    };
}

/**
 * Deletes what `selectForPruning` selects. Nothing is deleted unless the whole folder could be read.
 *
 * Archives are deleted before their manifests. An interrupted prune then leaves only orphaned manifests, which the next
 * prune removes. The opposite order would leave large archives behind forever.
 * @throws SnapshotRefused, StoreFailed, PortcullisError `InvalidConfiguration`
 */
export async function pruneSnapshots(
    store: ObjectStore,
    location: SnapshotLocation,
    keepLast: number,
    dryRun = false,
): Promise<PruneSelection> {
    const selection = selectForPruning(await listSnapshots(store, location), keepLast, location.savedBy);
    if (dryRun) return selection;
    await store.delete(selection.drop.map(({ key }) => key));
    await store.delete([
        ...selection.drop.map(({ id }) => manifestKey(location, id)),
        ...selection.drop.flatMap(({ id, drill }) => (drill === undefined ? [] : [receiptKey(location, id)])),
        ...selection.orphans.map(({ key }) => key),
    ]);
    return selection;
}
