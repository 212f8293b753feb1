/** Implements `portcullis snapshot copy`, which keeps the newest snapshots in a second bucket. */
import { invalidSettingError } from "../../../provider/vault/snapshot/errors";
import { copySnapshots } from "../../../workloads/vault/snapshot-jobs/copy";
import { pruneSnapshots } from "../../../workloads/vault/snapshot-jobs/prune";
import { formatSize } from "../../shared/terminal/report";
import { createMetricsReporter } from "./metrics";
import { runSnapshotAction, warnThrough, withStore } from "./run";
import { toSnapshotLocation, type MetricsFlags } from "./settings";

export interface CopyFlags extends MetricsFlags {
    readonly toBucket: string;
    readonly toRegion?: string;
    readonly toKmsKeyId?: string;
    readonly keepLast: number;
}

export async function copy(flags: CopyFlags): Promise<void> {
    await runSnapshotAction(flags, async (report) => {
        const { toBucket, toRegion, toKmsKeyId, keepLast } = flags;
        if (toBucket === flags.bucket) {
            const problem = "--to-bucket and --bucket name the same bucket.";
            throw invalidSettingError("--to-bucket", problem, "Give the bucket that receives the copies.");
        }
        const reportMetrics = createMetricsReporter(flags, "copy");
        const started = performance.now();
        const location = toSnapshotLocation(flags);
        const targetFlags = {
            ...flags,
            bucket: toBucket,
            ...(toRegion !== undefined && { region: toRegion }),
            ...(toKmsKeyId !== undefined && { kmsKeyId: toKmsKeyId }),
        };
        return withStore(targetFlags, async (target) => {
            const { copied, newest } = await withStore(flags, (source) =>
                copySnapshots({
                    source,
                    target,
                    location,
                    keepLast,
                    warn: warnThrough(report),
                    onCopied: ({ id, size }) => {
                        report.log({ event: "copied", id, size }, `Copied ${id} (${formatSize(size)}).`);
                    },
                }),
            );
            const { keep, drop, notice } = await pruneSnapshots(target, location, keepLast);
            if (notice !== undefined) warnThrough(report)(notice);
            const durationMs = Math.round(performance.now() - started);
            for (const { manifest } of newest) await reportMetrics(report, manifest, durationMs);
            return {
                json: {
                    copied: copied.map(({ id }) => id),
                    deleted: drop.map(({ id }) => id),
                    kept: keep.length,
                },
                text: `Copied ${copied.length} snapshots to ${toBucket}, and deleted ${drop.length} there; ${keep.length} remain.\n`,
            };
        });
    });
}
