/** Sorts a folder's snapshots into one series for each cluster, and finds the one that a command is for (docs/adr/0010). */
import { SnapshotRefused } from "../../../provider/vault/snapshot/errors";
import { describeOrigin } from "../../../provider/vault/snapshot/manifest";
import { joinNamesTruncated } from "../../../provider/shared/text/join-names";
import { lastSavedFirst, type StoredSnapshot } from "./catalogue";
import { findTurns } from "./turns";

export interface Cluster {
    readonly clusterId: string;
    /** The name of the backup that saves it, if that has one. */
    readonly savedBy: string | undefined;
    /** Its snapshots, the last saved first. */
    readonly snapshots: readonly StoredSnapshot[];
    readonly newest: StoredSnapshot;
    /** The snapshots that show two servers with this id, if there are two. Without a name, the series has both. */
    readonly turns: readonly StoredSnapshot[];
}

const MAX_NAMES = 3;

/**
 * Groups snapshots by Vault's id and the backup's name, and returns first the cluster that saved last. Those without a
 * name belong to the only backup with their id, unless a second server has that id.
 */
export function groupByCluster(all: readonly StoredSnapshot[]): readonly Cluster[] {
    const byId = Map.groupBy(all.toSorted(lastSavedFirst), ({ manifest }) => manifest.clusterId);
    const clusters = [...byId.values()].flatMap((snapshots) => {
        const byName = Map.groupBy(snapshots, ({ manifest }) => manifest.savedBy);
        const turns = byName.has(undefined) ? findTurns(snapshots) : [];
        const names = [...byName.keys()].filter((name) => name !== undefined);
        if (names.length === 1 && turns.length === 0) return toCluster(snapshots, names[0], []);
        return [...byName].flatMap(([name, own]) =>
            toCluster(own, name, name === undefined ? findTurns(own) : turns),
        );
    });
    return clusters.sort((a, b) => lastSavedFirst(a.newest, b.newest));
}

function toCluster(snapshots: Cluster["snapshots"], savedBy: string | undefined, turns: Cluster["turns"]) {
    const [newest] = snapshots;
    return newest ? [{ clusterId: newest.manifest.clusterId, savedBy, snapshots, newest, turns }] : [];
}

export function isMixed({ savedBy, turns }: Cluster): boolean {
    return savedBy === undefined && turns.length > 0;
}

/** Lists a backup's clusters up to its own last save, so that nobody else's saves hide that it has stopped. */
export function listOwn(clusters: readonly Cluster[], savedBy: string | undefined): readonly Cluster[] {
    if (savedBy === undefined) return clusters;
    const own = clusters.flatMap(({ snapshots, turns }) => {
        const last = snapshots.findIndex(({ manifest }) => manifest.savedBy === savedBy);
        return last < 0 ? [] : toCluster(snapshots.slice(last), savedBy, turns);
    });
    return own.sort((a, b) => lastSavedFirst(a.newest, b.newest));
}

/** Returns the cluster's last snapshot before the other's first. */
function findLastBefore({ snapshots }: Cluster, other: Cluster): StoredSnapshot | undefined {
    return snapshots.find((each) => lastSavedFirst(other.snapshots.at(-1) ?? other.newest, each) < 0);
}

/** Returns the cluster's last snapshot in the other's place: under its name, or at its address if either has none. */
function findLastThere({ snapshots, savedBy }: Cluster, other: Cluster): StoredSnapshot | undefined {
    if (savedBy && other.savedBy) return savedBy === other.savedBy ? snapshots[0] : undefined;
    return snapshots.find(
        ({ manifest: { address } }) => address && address === other.newest.manifest.address,
    );
}

/** Returns whether `later` is saved in the place of `earlier`, and the two were not saved by turns. */
export function hasReplaced(later: Cluster, earlier: Cluster): boolean {
    if (later.clusterId === earlier.clusterId || lastSavedFirst(later.newest, earlier.newest) >= 0)
        return false;
    const beforeLast = later.snapshots.find((each) => lastSavedFirst(earlier.newest, each) < 0);
    return beforeLast === findLastBefore(later, earlier) && findLastThere(later, earlier) !== undefined;
}

/** Lists the few snapshots without which the folder would not show how the cluster relates to the others. */
export function listWitnesses(cluster: Cluster, clusters: readonly Cluster[]): readonly StoredSnapshot[] {
    const replaced = clusters.filter((other) => hasReplaced(cluster, other));
    const before = replaced.flatMap((other) => findLastBefore(cluster, other) ?? []);
    const there = replaced.flatMap((other) => findLastThere(cluster, other) ?? []);
    return [...cluster.turns, ...there, ...before.sort(lastSavedFirst).slice(-1)];
}

/** Returns whether more than one of the clusters may still be in use. */
export function isAmbiguous(clusters: readonly Cluster[]): boolean {
    const isReplaced = (cluster: Cluster): boolean => clusters.some((other) => hasReplaced(other, cluster));
    return clusters.some(isMixed) || !clusters.slice(1).every(isReplaced);
}

/**
 * Finds the cluster that "latest" is about. An empty one that was saved until that cluster's restore does not count.
 * @throws SnapshotRefused if there are several, since the later one may not have the other's data
 */
export function findOnlyCluster(all: readonly StoredSnapshot[], savedBy?: string): Cluster | undefined {
    const clusters = listOwn(groupByCluster(all), savedBy);
    const [latest, ...earlier] = clusters;
    if (isAmbiguous(clusters))
        throw new SnapshotRefused(
            describeSeveral(clusters),
            `Name the snapshot. ${describeRemedy(clusters)}`,
        );
    const lost = latest && earlier.find((other) => !findLastBefore(latest, other));
    if (!lost) return latest;
    throw new SnapshotRefused(
        `Vault was initialised again, so it may be empty. The last snapshot from before is ${describeSnapshots([lost.newest])}, and the newest is ${describeSnapshots([latest.newest])}.`,
        `If the earlier cluster was lost, restore its snapshot by name, and save once. If you have replaced it on purpose, give the new one its own --cluster (\`clusterName\` in VaultBackup). ${describeDeletion(clusters)}`,
    );
}

export function describeSeveral(clusters: readonly Cluster[]): string {
    const mixed = clusters.find(isMixed)?.turns.slice(0, 2);
    return mixed
        ? `Two servers with one id save to the folder by turns, so one was restored from the other: ${describeSnapshots(mixed)}.`
        : `The folder has ${clusters.length} series of snapshots, and each has a latest one: ${describeSnapshots(clusters.map(({ newest }) => newest))}.`;
}

export function describeRemedy(clusters: readonly Cluster[]): string {
    return `If two clusters are in use, give each its own --cluster (\`clusterName\` in VaultBackup), or give its jobs their own --saved-by and save once. ${describeDeletion(clusters)}`;
}

/** Says how to delete snapshots, which no command does for another cluster. */
export function describeDeletion([cluster]: readonly Cluster[]): string {
    const folder = cluster?.newest.key.replace(/[^/]*$/, "") ?? "";
    return `If you no longer need a series, use an S3 client to delete the objects whose keys start with "${folder}<snapshot>." for each of its snapshots in \`portcullis snapshot list\`.`;
}

export function describeSnapshots(snapshots: readonly StoredSnapshot[]): string {
    const names = snapshots.map(({ id, manifest }) => `${id} of ${describeOrigin(manifest)}`);
    return joinNamesTruncated(names, MAX_NAMES);
}
