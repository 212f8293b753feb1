/**
 * Implements the subcommands of `portcullis snapshot`, which manage Vault snapshots in S3. Each snapshot has a manifest
 * (a JSON file with its size, digest and Raft index) and a canary (a random value written to Vault before the save).
 */
import { formatDuration } from "../../../provider/shared/duration";
import { pruneSnapshots } from "../../../workloads/vault/snapshot-jobs/prune";
import { saveSnapshot } from "../../../provider/vault/snapshot/save";
import {
    getDrillResult,
    getSavedTime,
    listSnapshots,
    type StoredSnapshot,
} from "../../../workloads/vault/snapshot-jobs/catalogue";
import { describeOrigin } from "../../../provider/vault/snapshot/manifest";
import { groupByCluster } from "../../../workloads/vault/snapshot-jobs/clusters";
import { findSnapshot } from "../../../workloads/vault/snapshot-jobs/verify";
import { printThrough } from "./events";
import { startMetrics } from "./metrics";
import { formatSize } from "../../shared/terminal/report";
import { withWaitIndicator } from "../../shared/terminal/waiting";
import { verifyWithProgress } from "./restore/restore";
import { runSnapshotAction, warnThrough, withStore } from "./run";
import { readVaultLogin, readVaultNamespace, readVaultTarget, toSnapshotLocation } from "./settings";
import type { BucketFlags, MetricsFlags, PruneFlags, SaveFlags } from "./settings";

export { copy } from "./copy";
export { drill } from "./drill/command";
export { restore, restoreFromFile } from "./restore/command";

export async function save(flags: SaveFlags): Promise<void> {
    await runSnapshotAction(flags, async (report) => {
        const vault = readVaultTarget(flags, process.env);
        const login = readVaultLogin(flags);
        const namespace = readVaultNamespace(process.env);
        const reportMetrics = startMetrics(flags, "save", report);
        return withStore(flags, async (store) => {
            const { key, manifest } = await saveSnapshot({
                vault,
                login,
                namespace,
                store,
                location: toSnapshotLocation(flags),
                canaryMount: flags.canaryMount,
                kmsKeyId: flags.kmsKeyId,
                report: printThrough(report),
            });
            const durationMs = await reportMetrics(manifest);
            return {
                json: { saved: key, durationMs, manifest },
                text: `Saved ${key} (${formatSize(manifest.size)}, index ${manifest.index}).\n`,
            };
        });
    });
}

export async function list(flags: BucketFlags): Promise<void> {
    await runSnapshotAction(flags, () =>
        withStore(flags, async (store) => {
            const { good, incomplete, damaged } = await withWaitIndicator("Listing the snapshots", () =>
                listSnapshots(store, toSnapshotLocation(flags)),
            );
            const now = Date.now();
            const getAgeMs = (snapshot: StoredSnapshot): number => now - getSavedTime(snapshot);
            const formatDrill = (result?: string): string => (result ? `  drill: ${result}` : "");
            const formatLine = (snapshot: StoredSnapshot): string =>
                `${snapshot.id}  ${formatSize(snapshot.size).padStart(9)}  ${formatDuration(getAgeMs(snapshot))} ago${formatDrill(getDrillResult(snapshot))}\n`;
            const clusters = groupByCluster(good);
            const text = [
                ...clusters.flatMap(({ newest, snapshots }) => [
                    clusters.length > 1 ? `Of ${describeOrigin(newest.manifest)}:\n` : "",
                    ...snapshots.map(formatLine),
                ]),
                ...incomplete.map((key) => `incomplete, cannot be restored: ${key}\n`),
                ...damaged.map(({ id }) => `damaged, cannot be restored: ${id}\n`),
            ].join("");
            const rows = good.map((snapshot) => {
                const { id, size, index, lastModified, manifest } = snapshot;
                const { clusterId, address, host, savedBy } = manifest;
                const ageSeconds = getAgeMs(snapshot) / 1_000;
                const origin = { clusterId, address, host, savedBy };
                return {
                    id,
                    size,
                    index,
                    lastModified,
                    ageSeconds,
                    ...origin,
                    drill: getDrillResult(snapshot),
                };
            });
            return {
                json: { good: rows, incomplete, damaged: damaged.map(({ id }) => id) },
                text: text === "" ? "No snapshots.\n" : text,
            };
        }),
    );
}

export async function verify(snapshotName: string, flags: MetricsFlags): Promise<void> {
    await runSnapshotAction(flags, async (report) => {
        const reportMetrics = startMetrics(flags, "verify", report);
        return withStore(flags, async (store) => {
            const location = toSnapshotLocation(flags);
            const snapshot = await findSnapshot(store, location, snapshotName);
            const archive = await verifyWithProgress({ store, snapshot, report: printThrough(report) });
            await reportMetrics(snapshot.manifest);
            return {
                json: { verified: snapshot.key, manifest: snapshot.manifest },
                text: `${snapshot.key} is complete: ${formatSize(archive.size)}, index ${archive.index}, as its manifest says.\n`,
            };
        });
    });
}

export async function prune(flags: PruneFlags): Promise<void> {
    await runSnapshotAction(flags, (report) =>
        withStore(flags, async (store) => {
            const dryRun = flags.dryRun === true;
            const { kept, drop, notice } = await withWaitIndicator("Pruning the snapshots", () =>
                pruneSnapshots(store, toSnapshotLocation(flags), flags.keepLast, dryRun),
            );
            if (notice !== undefined) warnThrough(report)(notice);
            const droppedIds = drop.map(({ id }) => id);
            return {
                json: { kept, [dryRun ? "wouldDelete" : "deleted"]: droppedIds },
                text: `${dryRun ? "Would delete" : "Deleted"} ${droppedIds.length} of ${droppedIds.length + kept} snapshots.\n`,
            };
        }),
    );
}
