/** Tells apart the clusters that have saved snapshots to one folder, and finds the one that a command is for (docs/adr/0010). */
import { SnapshotRefused } from "../../../provider/vault/snapshot/errors";
import type { Manifest } from "../../../provider/vault/snapshot/manifest";
import { joinNamesTruncated } from "../../../provider/shared/text/join-names";
import { getSavedTime, lastSavedFirst, type StoredSnapshot } from "./catalogue";

export interface Cluster {
    readonly clusterId: string;
    /** The name of the backup that saves it, if that has one. */
    readonly savedBy: string | undefined;
    /** Its snapshots, the last saved first. */
    readonly snapshots: readonly StoredSnapshot[];
    readonly newest: StoredSnapshot;
}

interface Group {
    /** The first saved first. */
    readonly snapshots: StoredSnapshot[];
    /** The snapshot with which the next one is compared. */
    readonly last: StoredSnapshot;
}

const MAX_NAMES = 3;
const LONGEST_PAUSE_MS = 7 * 24 * 3_600_000;

/**
 * Groups snapshots by cluster, and returns first the one that saved last. The id is not enough, because a server that
 * is restored from another's snapshot takes its id. So the names of their backups decide, or else `isContinuedBy`.
 */
export function groupByCluster(snapshots: readonly StoredSnapshot[]): readonly Cluster[] {
    let groups: Group[] = [];
    for (const snapshot of [...snapshots].sort(lastSavedFirst).reverse()) {
        const { clusterId, savedBy, previous } = snapshot.manifest;
        const withId = groups.filter(({ last }) => last.manifest.clusterId === clusterId);
        const named = withId.find(({ last }) => savedBy !== undefined && last.manifest.savedBy === savedBy);
        const continued = withId.filter(({ last }) => isContinuedBy(last, snapshot));
        const group =
            named ?? continued.find(({ last }) => last.manifest.savedAt === previous) ?? continued[0];
        const between = group === undefined ? [] : listSavedBetween(group, snapshot, withId);
        const members = group?.snapshots ?? [];
        members.push(...between.flatMap((other) => other.snapshots), snapshot);
        const last =
            group && hasNodes(group.last) && !hasNodes(snapshot) && !namesItsJob(snapshot)
                ? group.last
                : snapshot;
        groups = [
            { snapshots: members, last },
            ...groups.filter((other) => other !== group && !between.includes(other)),
        ];
    }
    return groups.flatMap(toCluster);
}

/**
 * Lists what others, such as a person at a laptop, saved from the group's server before `next`. The canary proves it:
 * each snapshot names the one before it, without a gap from `next` back to the group.
 */
function listSavedBetween(group: Group, next: StoredSnapshot, groups: readonly Group[]): readonly Group[] {
    const between: Group[] = [];
    let { previous } = next.manifest;
    for (const other of groups) {
        const { savedAt, savedBy } = other.last.manifest;
        if (savedAt !== previous) continue;
        if (other === group) return between;
        if (savedBy !== undefined) break;
        between.push(other);
        previous = other.snapshots[0]?.manifest.previous;
    }
    return [];
}

/** Returns whether one job saved both: under one name, or else from one machine and at one address. */
function isOfSameJob(a: Manifest, b: Manifest): boolean {
    if (a.savedBy !== undefined || b.savedBy !== undefined) return a.savedBy === b.savedBy;
    return a.host === b.host && a.address === b.address;
}

/** Returns whether the manifest says which job saved it, which those of releases up to 0.6.0 do not. */
export function namesItsJob({ manifest }: StoredSnapshot): boolean {
    return manifest.address !== undefined;
}

/**
 * Returns whether the server that saved `last` went on to save `next`. A second installation of one chart has the same
 * nodes and address. Restored from a backup made by hand, it has the same history too, and only its job differs.
 */
function isContinuedBy(last: StoredSnapshot, next: StoredSnapshot): boolean {
    const [earlier, later] = [last.manifest, next.manifest];
    if (namesItsJob(last) && !isOfSameJob(earlier, later)) return false;
    // Raft's counters never go back, even in a restore.
    if (later.term < earlier.term || later.index < last.index) return false;
    const isLinked = later.previous === earlier.savedAt;
    const previous =
        later.canary && later.canary.mount === earlier.canary?.mount ? later.previous : undefined;
    if (!hasNodes(last)) return isLinked || previous === undefined;
    if (!hasNodes(next)) return true;
    // A restored server has the canary from inside a snapshot, which names the snapshot before that one.
    if (hasCommonNode(last, next)) return previous === undefined || previous >= earlier.savedAt;
    // The upgrade from 0.6.0 replaces every node of a VaultCluster between two saves.
    return isLinked && !namesItsJob(last);
}

/** Lists the snapshots that the cluster's present job has saved, which are the only ones that it may delete. */
export function listOwn({ snapshots, newest }: Cluster): readonly StoredSnapshot[] {
    return snapshots.filter((each) => namesItsJob(each) && isOfSameJob(each.manifest, newest.manifest));
}

function hasNodes({ nodes = [] }: StoredSnapshot): boolean {
    return nodes.length > 0;
}

function hasCommonNode({ nodes }: StoredSnapshot, other: StoredSnapshot): boolean {
    return nodes?.some((node) => other.nodes?.includes(node)) === true;
}

/** Returns those of `candidates` without which the other snapshots still form the same clusters. */
export function selectDispensable(
    clusters: readonly Cluster[],
    candidates: readonly StoredSnapshot[],
): ReadonlySet<StoredSnapshot> {
    const owners = new Map(
        clusters.flatMap((owner) => owner.snapshots.map((each) => [each, owner] as const)),
    );
    const isOfOneOwner = ({ snapshots, newest }: Cluster): boolean =>
        snapshots.every((snapshot) => owners.get(snapshot) === owners.get(newest));
    const select = (
        selected: ReadonlySet<StoredSnapshot>,
        part: readonly StoredSnapshot[],
    ): typeof selected => {
        const all = new Set([...selected, ...part]);
        const rest = groupByCluster([...owners.keys()].filter((snapshot) => !all.has(snapshot)));
        if (rest.length === clusters.length && rest.every(isOfOneOwner)) return all;
        const half = Math.floor(part.length / 2);
        return half === 0 ? selected : select(select(selected, part.slice(0, half)), part.slice(half));
    };
    return select(new Set(), candidates);
}

function toCluster({ snapshots }: Group): readonly Cluster[] {
    const [newest] = snapshots.sort(lastSavedFirst);
    if (newest === undefined) return [];
    return [{ clusterId: newest.manifest.clusterId, savedBy: newest.manifest.savedBy, snapshots, newest }];
}

/** Returns the clusters that a backup has saved. Before its first save, those of releases up to 0.6.0 may be its own. */
function listCandidates(clusters: readonly Cluster[], savedBy: string | undefined): readonly Cluster[] {
    if (savedBy === undefined) return clusters;
    const own = clusters.filter((cluster) => cluster.savedBy === savedBy);
    return own.length > 0 ? own : clusters.filter(({ newest }) => !namesItsJob(newest));
}

/** Returns whether `later` is saved by the job that saved `earlier` and, if that has no name, not by turns. */
function hasReplaced(later: Cluster, earlier: Cluster): boolean {
    if (lastSavedFirst(later.newest, earlier.newest) >= 0) return false;
    if (earlier.savedBy !== undefined) return later.savedBy === earlier.savedBy;
    const first = earlier.snapshots.at(-1) ?? earlier.newest;
    const isBetween = (snapshot: StoredSnapshot): boolean =>
        lastSavedFirst(snapshot, first) < 0 && lastSavedFirst(earlier.newest, snapshot) < 0;
    const isInItsPlace = namesItsJob(earlier.newest)
        ? isOfSameJob(earlier.newest.manifest, later.newest.manifest)
        : earlier.clusterId === later.clusterId;
    return namesItsJob(later.newest) && isInItsPlace && !later.snapshots.some(isBetween);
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

function isAmbiguous(candidates: readonly Cluster[]): boolean {
    return candidates.slice(1).some((each) => !candidates.some((other) => hasReplaced(other, each)));
}

const NAME_REMEDY =
    "Give `save` and the other commands of each backup a --saved-by name of their own. A job that runs on a new machine or container each time needs one. VaultBackup has one from its next save on.";

/** Finds the one cluster that a command may delete from. If that could be somebody else's, it only gives a notice. */
export function findClusterToPrune(
    clusters: readonly Cluster[],
    savedBy: string | undefined,
): CurrentCluster {
    const own = clusters.filter((cluster) => savedBy === undefined || cluster.savedBy === savedBy);
    if (own.length === 0 && clusters.length > 0)
        return {
            cluster: undefined,
            notice: `Nothing is pruned: ${savedBy ?? ""} has saved no snapshot here.`,
        };
    if (!isAmbiguous(own)) return { cluster: own[0], notice: undefined };
    const notice = `Nothing is pruned, as the number to keep may be meant for any of these: ${describeClusters(own)}. ${NAME_REMEDY}`;
    return { cluster: undefined, notice };
}

/** Finds the cluster that checks are about. @throws SnapshotRefused if several may be in use */
export function findCurrentCluster(
    clusters: readonly Cluster[],
    savedBy: string | undefined,
): CurrentCluster {
    const candidates = listCandidates(clusters, savedBy);
    if (isAmbiguous(candidates))
        throw severalClustersError(candidates, `${NAME_REMEDY} Until then, name a snapshot.`);
    const [cluster, ...earlier] = candidates;
    const notice = `This cluster has taken the place of another, whose snapshots are kept but not checked: ${describeClusters(earlier)}.`;
    return { cluster, notice: earlier.length === 0 ? undefined : notice };
}

/**
 * Finds the cluster whose latest snapshot a restore takes. A server that was restored in place does not count twice.
 * @throws SnapshotRefused if the folder has several, since the later one may not have the other's data
 */
export function findOnlyCluster(clusters: readonly Cluster[], now: Date): Cluster | undefined {
    const [latest, ...earlier] = clusters;
    if (latest === undefined) return undefined;
    assertOldJobStopped(latest, now);
    const isItsPast = (cluster: Cluster): boolean =>
        cluster.clusterId === latest.clusterId && hasCommonNode(cluster.newest, latest.newest);
    if (earlier.every(isItsPast) && !isAmbiguous(clusters)) return latest;
    throw severalClustersError(
        clusters,
        "Name the snapshot that you want: `portcullis snapshot list` shows all. A cluster that has taken a lost one's place does not have its data.",
    );
}

/**
 * The manifests of 0.6.0 cannot tell its job's upgrade from a second job that saves a copy of the server. Only a missed
 * turn does. The longest pause counts, up to a week, because a schedule may leave out nights or weekends.
 */
function assertOldJobStopped({ snapshots, newest }: Cluster, now: Date): void {
    const old = snapshots.filter((snapshot) => !namesItsJob(snapshot));
    const [last] = old;
    if (last === undefined || last === newest) return;
    const pauses = old.map((each, at) => getSavedTime(old[at - 1] ?? each) - getSavedTime(each));
    const waitMs = 1.5 * Math.min(Math.max(...pauses), LONGEST_PAUSE_MS);
    if (now.getTime() - getSavedTime(last) >= waitMs) return;
    throw new SnapshotRefused(
        `The job that saved ${last.id} with a release up to 0.6.0 may still be running. The newer ${newest.id} is of ${describeOrigin(newest.manifest)}.`,
        `If that is the same job after its upgrade, give ${newest.id} in place of "latest". Otherwise give the snapshot that you want.`,
    );
}

function severalClustersError(clusters: readonly Cluster[], remedy: string): SnapshotRefused {
    const problem = `The folder has snapshots of ${clusters.length} clusters, and each has a latest one: ${describeClusters(clusters)}.`;
    return new SnapshotRefused(problem, remedy);
}

function describeClusters(clusters: readonly Cluster[]): string {
    return joinNamesTruncated(
        clusters.map(({ newest }) => `${newest.id} of ${describeOrigin(newest.manifest)}`),
        MAX_NAMES,
    );
}

export function describeOrigin({ clusterId, address, host, savedBy }: Manifest): string {
    const [at, by] = [
        address && ` at ${address}`,
        savedBy ? ` (saved by ${savedBy})` : host && ` (saved on ${host})`,
    ];
    return `the cluster ${clusterId}${at ?? ""}${by ?? ""}`;
}
