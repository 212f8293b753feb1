/** Sorts a folder's snapshots into one series for each cluster, and finds the one that a command is for (docs/adr/0010). */
import { SnapshotRefused } from "../../../provider/vault/snapshot/errors";
import type { Manifest } from "../../../provider/vault/snapshot/manifest";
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
const AFTER_RENAME = "After a rename, delete the old name's snapshots once you need them no longer.";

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

/** Returns whether a release up to 0.6.0 saved it, when backups had no names. */
export function predatesNames({ manifest }: StoredSnapshot): boolean {
    return manifest.address === undefined;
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

/** Before a backup's first save, the snapshots of releases up to 0.6.0 may be its own. */
function listCandidates(clusters: readonly Cluster[], savedBy: string | undefined): readonly Cluster[] {
    const own = listOwn(clusters, savedBy);
    return own.length > 0 ? own : clusters.filter((each) => !each.savedBy && predatesNames(each.newest));
}

/** Returns the cluster's last snapshot before the other's first. */
function findLastBefore({ snapshots }: Cluster, other: Cluster): StoredSnapshot | undefined {
    return snapshots.find((each) => lastSavedFirst(other.snapshots.at(-1) ?? other.newest, each) < 0);
}

/** Returns the cluster's last snapshot from the address at which the other was saved last. */
function findLastThere({ snapshots }: Cluster, { newest }: Cluster): StoredSnapshot | undefined {
    return snapshots.find(
        (each) => !predatesNames(each) && each.manifest.address === newest.manifest.address,
    );
}

/**
 * Returns whether `later` is saved in the place of `earlier`, and not by turns: under its name, or at its address if
 * either has no name. If only one has, `later` must have come back, as after a restore into an empty cluster.
 */
export function hasReplaced(later: Cluster, earlier: Cluster): boolean {
    const { clusterId, savedBy, newest } = earlier;
    if (later.clusterId === clusterId || lastSavedFirst(later.newest, newest) >= 0) return false;
    const before = findLastBefore(later, earlier);
    if (before !== later.snapshots.find((each) => lastSavedFirst(newest, each) < 0)) return false;
    if (savedBy !== undefined && later.savedBy !== undefined) return savedBy === later.savedBy;
    return findLastThere(later, earlier) !== undefined && (savedBy === later.savedBy || before !== undefined);
}

/** Lists the few snapshots without which the folder would not show how the cluster relates to the others. */
export function listWitnesses(cluster: Cluster, clusters: readonly Cluster[]): readonly StoredSnapshot[] {
    const replaced = clusters.filter((other) => hasReplaced(cluster, other));
    const before = replaced.flatMap((other) => findLastBefore(cluster, other) ?? []);
    const there = replaced.flatMap((other) => findLastThere(cluster, other) ?? []);
    return [...cluster.turns, ...there, ...before.sort(lastSavedFirst).slice(-1)];
}

/** Returns the clusters that are still being saved. One that has saved nothing since another's oldest snapshot is not. */
export function listActiveClusters(clusters: readonly Cluster[], savedBy: string | undefined): Cluster[] {
    const candidates = listCandidates(clusters, savedBy);
    const hasOutlasted = (later: Cluster, earlier: Cluster): boolean =>
        hasReplaced(later, earlier) ||
        later.snapshots.every((snapshot) => lastSavedFirst(snapshot, earlier.newest) < 0);
    return candidates.filter((cluster) => !candidates.some((other) => hasOutlasted(other, cluster)));
}

export interface CurrentCluster {
    /** Undefined if the backup has no snapshot. */
    readonly cluster: Cluster | undefined;
    /** What the user should know about the folder's other clusters, if anything. */
    readonly notice: string | undefined;
}

export function isAmbiguous(clusters: readonly Cluster[]): boolean {
    const isReplaced = (cluster: Cluster): boolean => clusters.some((other) => hasReplaced(other, cluster));
    return clusters.some(isMixed) || !clusters.slice(1).every(isReplaced);
}

/** Finds the cluster that checks are about. @throws SnapshotRefused if several may be in use */
export function findCurrentCluster(
    clusters: readonly Cluster[],
    savedBy: string | undefined,
): CurrentCluster {
    const candidates = listCandidates(clusters, savedBy);
    if (isAmbiguous(candidates))
        throw new SnapshotRefused(
            describeSeveral(candidates),
            `${describeRemedy(candidates)} Until then, name a snapshot.`,
        );
    const [cluster, ...earlier] = candidates;
    const notice = `This cluster has taken the place of another, whose snapshots are kept but not checked: ${describeClusters(earlier)}.`;
    return { cluster, notice: earlier.length === 0 ? undefined : notice };
}

/**
 * Finds the cluster whose latest snapshot a restore takes. One that stood in for it until its restore does not count.
 * @throws SnapshotRefused if the folder has several, since the later one may not have the other's data
 */
export function findOnlyCluster(clusters: readonly Cluster[]): Cluster | undefined {
    const [latest, ...earlier] = clusters;
    if (latest === undefined) return undefined;
    if (!isAmbiguous(clusters) && earlier.every((other) => findLastBefore(latest, other))) return latest;
    throw new SnapshotRefused(
        describeSeveral(clusters),
        `Name the snapshot that you want: \`portcullis snapshot list\` shows all. ${listNamesOfOneId(clusters) ? AFTER_RENAME : "A cluster that has taken a lost one's place does not have its data."}`,
    );
}

/** Lists the names under which one id is saved, the earlier first, if it has several. */
function listNamesOfOneId(clusters: readonly Cluster[]): readonly string[] | undefined {
    return [...Map.groupBy(clusters.toReversed(), ({ clusterId }) => clusterId).values()]
        .map((same) => same.flatMap(({ savedBy }) => savedBy ?? []))
        .find((names) => names.length > 1);
}

export function describeSeveral(clusters: readonly Cluster[]): string {
    const mixed = clusters.find(isMixed)?.turns.slice(0, 2);
    if (mixed)
        return `Two servers with one id save to the folder by turns, so one was restored from the other: ${mixed.map(describeSnapshot).join(" and ")}.`;
    const names = listNamesOfOneId(clusters);
    return names
        ? `The folder has snapshots of one id under the names ${joinNamesTruncated(names, MAX_NAMES)}, so a backup was renamed, or one server was restored from the other: ${describeClusters(clusters)}.`
        : `The folder has snapshots of ${clusters.length} clusters, and each has a latest one: ${describeClusters(clusters)}.`;
}

export function describeRemedy(clusters: readonly Cluster[]): string {
    const remedy = listNamesOfOneId(clusters)
        ? `Give this command the --saved-by of the backup that you mean. ${AFTER_RENAME}`
        : "Give `save` and the other commands of each backup a --saved-by name of their own, and save once.";
    return `${remedy} Or give the other cluster its own --cluster, and delete its snapshots. ${describeObjects(clusters)}`;
}

/** Says how to delete snapshots, which no command does for another cluster. */
export function describeObjects([cluster]: readonly Cluster[]): string {
    const folder = cluster?.newest.key.replace(/[^/]*$/, "") ?? "";
    return `With an S3 client, delete the objects whose keys start with "${folder}<snapshot>." for each snapshot that \`portcullis snapshot list\` shows under that cluster.`;
}

export function describeClusters(clusters: readonly Cluster[]): string {
    return joinNamesTruncated(
        clusters.map(({ newest }) => describeSnapshot(newest)),
        MAX_NAMES,
    );
}

function describeSnapshot({ id, manifest }: StoredSnapshot): string {
    return `${id} of ${describeOrigin(manifest)}`;
}

export function describeOrigin({ clusterId, address, host, savedBy }: Manifest): string {
    const by = savedBy ? ` (saved by ${savedBy})` : host && ` (saved on ${host})`;
    return `the cluster ${clusterId}${address ? ` at ${address}` : ""}${by ?? ""}`;
}
