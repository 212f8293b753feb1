/** Implements `portcullis snapshot copy`, which keeps the newest snapshots in a second bucket. */
import { invalidSettingError } from "../../../provider/vault/snapshot/errors";
import { copySnapshots } from "../../../workloads/vault/snapshot-jobs/copy";
import { pruneSnapshots } from "../../../workloads/vault/snapshot-jobs/prune";
import { formatSize } from "../../shared/terminal/report";
import { startMetrics } from "./metrics";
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
        const reportMetrics = startMetrics(flags, "copy", report);
        const location = toSnapshotLocation(flags);
        const targetFlags = {
            ...flags,
            bucket: toBucket,
            region: toRegion ?? flags.region,
            kmsKeyId: toKmsKeyId,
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
            await reportMetrics(...newest.map(({ manifest }) => manifest));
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
