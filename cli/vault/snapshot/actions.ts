/**
 * Implements the subcommands of `portcullis snapshot`, which manage Vault snapshots in S3. Each snapshot has a manifest
 * (a JSON file with its size, digest and Raft index) and a canary (a random value written to Vault before the save).
 */
import { formatDuration } from "../../../provider/shared/duration";
import { pruneSnapshots } from "../../../workloads/vault/snapshot-jobs/prune";
import { saveSnapshot, type SaveEvent } from "../../../provider/vault/snapshot/save";
import {
    getDrillResult,
    getSavedTime,
    listSnapshots,
    type StoredSnapshot,
} from "../../../workloads/vault/snapshot-jobs/catalogue";
import { describeOrigin, groupByCluster } from "../../../workloads/vault/snapshot-jobs/clusters";
import { findSnapshotToCheck, verifySnapshot } from "../../../workloads/vault/snapshot-jobs/verify";
import { createMetricsReporter } from "./metrics";
import { formatSize, type Reporter } from "../../shared/terminal/report";
import { withWaitIndicator } from "../../shared/terminal/waiting";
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
        const reportMetrics = createMetricsReporter(flags, "save");
        const started = performance.now();
        return withStore(flags, async (store) => {
            const { key, manifest } = await saveSnapshot({
                vault,
                login,
                namespace,
                store,
                location: toSnapshotLocation(flags),
                canaryMount: flags.canaryMount,
                kmsKeyId: flags.kmsKeyId,
                report: (event) => {
                    printEvent(report, event);
                },
            });
            const durationMs = Math.round(performance.now() - started);
            await reportMetrics(report, manifest, durationMs);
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
                return {
                    id,
                    size,
                    index,
                    lastModified,
                    ageSeconds,
                    clusterId,
                    address,
                    host,
                    savedBy,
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
        const reportMetrics = createMetricsReporter(flags, "verify");
        const started = performance.now();
        return withStore(flags, async (store) => {
            const snapshot = await findSnapshotToCheck(
                store,
                toSnapshotLocation(flags),
                snapshotName,
                warnThrough(report),
            );
            let bytes = 0;
            const archive = await verifySnapshot(store, snapshot, (chunk) => {
                bytes += chunk.length;
                report.progress(
                    { event: "reading", bytes, of: snapshot.manifest.size },
                    `read ${formatSize(bytes)} of ${formatSize(snapshot.manifest.size)}`,
                );
            });
            const durationMs = Math.round(performance.now() - started);
            await reportMetrics(report, snapshot.manifest, durationMs);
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
            const { keep, drop, notice } = await withWaitIndicator("Pruning the snapshots", () =>
                pruneSnapshots(store, toSnapshotLocation(flags), flags.keepLast, dryRun),
            );
            if (notice !== undefined) warnThrough(report)(notice);
            const droppedIds = drop.map(({ id }) => id);
            return {
                json: { kept: keep.length, [dryRun ? "wouldDelete" : "deleted"]: droppedIds },
                text: `${dryRun ? "Would delete" : "Deleted"} ${droppedIds.length} of ${droppedIds.length + keep.length} snapshots.\n`,
            };
        }),
    );
}

function printEvent(report: Reporter, event: SaveEvent): void {
    switch (event.event) {
        case "active-node":
            report.log(event, `The active node is at ${event.address}.`);
            return;
        case "canary":
            report.log(event, `Wrote the canary (a test value) at Raft index ${event.index}.`);
            return;
        case "streaming":
            report.progress(event, `saved ${formatSize(event.bytes)}`);
            return;
        case "checked":
            report.log(event, `The archive is complete: ${formatSize(event.size)}, index ${event.index}.`);
            return;
        case "warning":
            report.log(event, event.text);
            return;
    }
}
