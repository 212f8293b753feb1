/**
 * Implements `portcullis snapshot drill`, which restores a snapshot to a temporary server as a test. The restored data
 * must match the manifest, a metadata file that is saved with the snapshot. The manifest records a canary (a random
 * value written to Vault before the save) and an inventory (mounts, auth methods, policies and issuers).
 */
import { printThrough } from "../events";
import { drillSnapshot, type DrillResult } from "./drill";
import { findSnapshot, type SnapshotRef } from "../../../../workloads/vault/snapshot-jobs/verify";
import { PortcullisError } from "../../../../provider/shared/errors";
import { writeReceipt, type Receipt } from "../../../../workloads/vault/snapshot-jobs/receipt";
import { DrillFailed } from "./failed";
import { readNodeOptions, isIsolated } from "./settings";
import { startMetrics } from "../metrics";
import { runSnapshotAction, warnThrough, withStore, type ActionResult } from "../run";
import { readVaultLogin, readVaultNamespace, toSnapshotLocation, type DrillFlags } from "../settings";

/** The signals with which a terminal, a user or Kubernetes stops a job. */
const STOP_SIGNALS = ["SIGTERM", "SIGINT", "SIGHUP"] as const;

export async function drill(snapshotName: string, flags: DrillFlags): Promise<void> {
    const abortController = new AbortController();
    const stop = (): void => {
        abortController.abort();
    };
    for (const signal of STOP_SIGNALS) process.on(signal, stop);
    await runSnapshotAction(flags, async (report) => {
        // True if the user confirms that the temporary server can reach only S3, STS and KMS.
        const isolated = isIsolated(flags, process.env);
        const login = readVaultLogin(flags);
        const namespace = readVaultNamespace(process.env);
        // The options for starting the temporary server.
        const node = readNodeOptions(flags, process.env);
        const reportMetrics = startMetrics(flags, "drill", report);
        return withStore(flags, async (store) => {
            const location = toSnapshotLocation(flags);
            const snapshot = await findSnapshot(store, location, snapshotName);
            const leaveReceipt = async (outcome: Receipt["result"]): Promise<void> => {
                const receipt = {
                    snapshot: snapshot.manifest.id,
                    at: new Date().toISOString(),
                    result: outcome,
                };
                await writeReceipt(store, location, receipt).catch((error: unknown) => {
                    const reason = error instanceof PortcullisError ? ` ${error.problem}` : "";
                    warnThrough(report)(
                        `The drill's result was not written to the bucket, so \`portcullis status --live\` will not show this drill.${reason} Give the role s3:PutObject on that object, and kms:GenerateDataKey on the bucket's key.`,
                    );
                });
            };
            const result = await drillSnapshot({
                store,
                snapshot,
                login,
                namespace,
                node,
                isolated,
                signal: abortController.signal,
                report: (event) => {
                    // Unlike a restore, a drill does not send the snapshot next.
                    if (event.event === "whole")
                        report.log(event, "The snapshot is complete and matches its manifest.");
                    else printThrough(report)(event);
                },
            }).catch(async (error: unknown) => {
                if (!abortController.signal.aborted && error instanceof DrillFailed)
                    await leaveReceipt("failed");
                throw error;
            });
            await leaveReceipt("passed");
            return formatResult(snapshot, result, await reportMetrics(snapshot.manifest));
        });
    });
    // `runSnapshotAction` sets `exitCode` on failure. In that case exit immediately, because requests to the stopped
    // server may still be pending and would keep the process alive.
    if (process.exitCode !== undefined) process.exit();
    for (const signal of STOP_SIGNALS) process.off(signal, stop);
}

function formatResult(
    { key, manifest }: SnapshotRef,
    { restoredMs, inventory }: DrillResult,
    durationMs: number,
): ActionResult {
    const { id, savedAt } = manifest;
    const counts = inventory && {
        mounts: Object.keys(inventory.mounts).length,
        auth: Object.keys(inventory.auth).length,
        policies: inventory.policies.length,
        issuers: Object.values(inventory.issuers).flat().length,
    };
    const whyNoInventory =
        manifest.inventory === undefined
            ? "the manifest has no inventory"
            : "a role in a Vault namespace cannot list the inventory";
    const basis = manifest.canary === undefined ? "index" : "canary";
    const compared =
        counts === undefined
            ? `the ${basis} only, as ${whyNoInventory}`
            : `the ${basis}, ${counts.mounts} mounts, ${counts.auth} auth methods, ${counts.policies} policies and ${counts.issuers} issuers`;
    return {
        json: {
            drilled: key,
            id,
            savedAt,
            restoredIn: restoredMs,
            durationMs,
            canary: manifest.canary === undefined ? "none" : "same",
            compared: counts === undefined ? basis : "inventory",
            ...counts,
        },
        text: `${key} of ${savedAt} was restored in ${(restoredMs / 1_000).toFixed(1)} s and matches its manifest: ${compared}. The server and its data were removed.\n`,
    };
}
