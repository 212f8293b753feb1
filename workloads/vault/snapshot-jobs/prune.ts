/** Deletes a Vault cluster's old snapshots from the bucket, each with its manifest and its drill's receipt. */
import type { ObjectStore } from "../../../provider/shared/bucket/store";
import { joinNamesTruncated } from "../../../provider/shared/text/join-names";
import { invalidSettingError } from "../../../provider/vault/snapshot/errors";
import { manifestKey, receiptKey, type SnapshotLocation } from "../../../provider/vault/snapshot/names";
import {
    isKnownGood,
    listSnapshots,
    newestFirst,
    newestNameFirst,
    type Catalogue,
    type StoredSnapshot,
} from "./catalogue";
import { findClusterToPrune, groupByCluster, listOwn, selectDispensable } from "./clusters";

const MAX_NAMES = 3;

export interface PruneSelection {
    /** The snapshots that stay, of every cluster. */
    readonly keep: readonly StoredSnapshot[];
    readonly drop: readonly StoredSnapshot[];
    /** What earlier prunes left of the snapshots that they deleted. */
    readonly orphans: Catalogue["orphans"];
    /** Why snapshots stay that the number to keep does not explain. */
    readonly notice: string | undefined;
}

/**
 * Selects the snapshots that a cluster no longer needs. The newest `keepLast` stay, by modification time and by the time
 * in the name. Neither time is reliable alone: copying an object resets its modification time, and the uploader can
 * choose any name. The last one that passed a drill stays too, as do the last that had a drill, and one that has not
 * failed any, if possible one that was not written again.
 */
export function selectExpired(
    snapshots: readonly StoredSnapshot[],
    keepLast: number,
): readonly StoredSnapshot[] {
    const newest = [newestFirst, newestNameFirst].flatMap((order) =>
        [...snapshots].sort(order).slice(0, keepLast),
    );
    const unfailed = [...newest, ...snapshots].filter(({ drill }) => drill?.result !== "failed");
    const retained = new Set([
        ...newest,
        snapshots.find(isKnownGood) ?? snapshots.find(({ drill }) => drill?.result === "passed"),
        snapshots.find(({ drill }) => drill !== undefined),
        unfailed.find(({ isRewritten }) => !isRewritten) ?? unfailed[0],
    ]);
    return snapshots.filter((snapshot) => !retained.has(snapshot));
}

/**
 * Selects what to delete of one cluster. An orphan is deleted only if it is older than the
 * newest `keepLast` snapshots, because a newer one may belong to a save that finished during the listing.
 * @throws PortcullisError `InvalidConfiguration`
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
    const clusters = groupByCluster(good);
    const { cluster, notice } = findClusterToPrune(clusters, savedBy);
    const own = cluster === undefined ? [] : listOwn(cluster);
    const dropped = selectDispensable(clusters, selectExpired(own, keepLast));
    const oldestRetained = cluster && (good[keepLast - 1] ?? good.at(-1));
    const isOwn = new Set(own);
    const spared = clusters
        .filter((each) => savedBy === undefined || each.savedBy === savedBy)
        .flatMap(({ snapshots }) => snapshots.filter((snapshot) => !isOwn.has(snapshot)));
    const reason = `Prune leaves ${joinNamesTruncated(
        spared.map(({ id }) => id),
        MAX_NAMES,
    )}, which may be another server's: another job or a release up to 0.6.0 saved them, the nodes differ, or a restore came in between. If you need them no longer, delete their objects from the bucket.`;
    return {
        notice: notice ?? (spared.length === 0 ? undefined : reason),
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
 * @throws StoreFailed, PortcullisError `InvalidConfiguration`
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
