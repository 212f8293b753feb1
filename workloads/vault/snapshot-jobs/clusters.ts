/** Tells apart the clusters that have saved snapshots to one folder, and finds the one that a command is for (docs/adr/0010). */
import { isLoopback } from "../../../provider/shared/https/no-proxy";
import { SnapshotRefused } from "../../../provider/vault/snapshot/errors";
import type { Manifest } from "../../../provider/vault/snapshot/manifest";
import { lastSavedFirst, type StoredSnapshot } from "./catalogue";

export interface Cluster {
    readonly clusterId: string;
    /** The name of the backup that saves it, if that has one. */
    readonly savedBy: string | undefined;
    /** The addresses from which it was saved. */
    readonly addresses: ReadonlySet<string>;
    /** Its snapshots, the last saved first. */
    readonly snapshots: readonly StoredSnapshot[];
    readonly newest: StoredSnapshot;
}

interface Group {
    readonly clusterId: string;
    savedBy: string | undefined;
    /** The addresses and Raft nodes in its manifests. */
    readonly places: Set<string>;
    snapshots: StoredSnapshot[];
}

/**
 * Groups snapshots by cluster, and returns first the one that saved last. The id is not enough, because a server that
 * is restored from another's snapshot takes its id. So the names of their backups decide, or else a common address or
 * node. The manifests of releases up to 0.6.0 have only the id.
 */
export function groupByCluster(snapshots: readonly StoredSnapshot[]): readonly Cluster[] {
    const groups = new Set<Group>();
    for (const snapshot of [...snapshots].sort(lastSavedFirst).reverse()) {
        const { clusterId, savedBy, address, nodes = [] } = snapshot.manifest;
        // A forwarded port leads to one server today, and to another tomorrow.
        const isOwn =
            address !== undefined &&
            !(nodes.length > 0 && URL.canParse(address) && isLoopback(new URL(address)));
        const places = new Set(isOwn ? [address, ...nodes] : nodes);
        let joined: Group = { clusterId, savedBy, places, snapshots: [snapshot] };
        for (const group of groups) {
            if (!isSameCluster(group, joined, snapshot.manifest)) continue;
            groups.delete(joined);
            group.savedBy ??= joined.savedBy;
            group.snapshots = group.snapshots.concat(joined.snapshots);
            for (const place of joined.places) group.places.add(place);
            joined = group;
        }
        groups.add(joined);
    }
    return [...groups].flatMap(toCluster).sort((a, b) => lastSavedFirst(a.newest, b.newest));
}

/**
 * Snapshots that have only the id are continued by the one that names their last as its previous. A server that was
 * restored from them names an earlier one. Without a canary, the first snapshot of a later release continues them.
 */
function isSameCluster(earlier: Group, later: Group, { previous }: Manifest): boolean {
    if (earlier.clusterId !== later.clusterId) return false;
    if (earlier.savedBy !== undefined && later.savedBy !== undefined)
        return earlier.savedBy === later.savedBy;
    if (earlier.places.size > 0) return [...later.places].some((place) => earlier.places.has(place));
    const last = earlier.snapshots.at(-1)?.manifest;
    if (previous === undefined || last?.canary === undefined) return later.snapshots.length === 1;
    return previous === last.savedAt;
}

function toCluster({ clusterId, savedBy, snapshots }: Group): readonly Cluster[] {
    const [newest] = snapshots.sort(lastSavedFirst);
    const addresses = new Set(snapshots.flatMap(({ manifest }) => manifest.address ?? []));
    return newest === undefined ? [] : [{ clusterId, savedBy, addresses, snapshots, newest }];
}

/** Returns the clusters that a backup has saved. Before its first save, those of releases up to 0.6.0 may be its own. */
function listCandidates(clusters: readonly Cluster[], savedBy: string | undefined): readonly Cluster[] {
    if (savedBy === undefined) return clusters;
    const own = clusters.filter((cluster) => cluster.savedBy === savedBy);
    return own.length > 0 ? own : clusters.filter(({ addresses }) => addresses.size === 0);
}

/** Returns whether `later` is saved by the backup that saved `earlier`, or else at its address and not by turns. */
function hasReplaced(later: Cluster, earlier: Cluster): boolean {
    if (lastSavedFirst(later.newest, earlier.newest) >= 0) return false;
    if (later.savedBy !== undefined && earlier.savedBy !== undefined)
        return later.savedBy === earlier.savedBy;
    const first = earlier.snapshots.at(-1) ?? earlier.newest;
    const isBetween = (snapshot: StoredSnapshot): boolean =>
        lastSavedFirst(snapshot, first) < 0 && lastSavedFirst(earlier.newest, snapshot) < 0;
    const isAtItsAddress = (address: string): boolean =>
        earlier.addresses.size === 0 || earlier.addresses.has(address);
    return [...later.addresses].some(isAtItsAddress) && !later.snapshots.some(isBetween);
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
    "Give `save` and the other commands of each backup a --saved-by name of their own, as VaultBackup does from its next save on.";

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

export function severalClustersError(clusters: readonly Cluster[], remedy: string): SnapshotRefused {
    const problem = `The folder has snapshots of ${clusters.length} clusters, and each has a latest one: ${describeClusters(clusters)}.`;
    return new SnapshotRefused(problem, remedy);
}

function describeClusters(clusters: readonly Cluster[]): string {
    return clusters.map(({ newest }) => `${newest.id} of ${describeOrigin(newest.manifest)}`).join("; ");
}

export function describeOrigin({ clusterId, address, savedBy }: Manifest): string {
    const [at, by] = [address && ` at ${address}`, savedBy && `, saved by ${savedBy}`];
    return `the cluster ${clusterId}${at ?? ""}${by ?? ""}`;
}
