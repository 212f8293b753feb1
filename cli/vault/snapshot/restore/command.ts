/** Implements `portcullis snapshot restore`: asks for confirmation, restores a Vault snapshot, and prints the result. */
import { escapeControls } from "../../../../provider/shared/text/escape-controls";
import { printThrough } from "../events";
import { requireUnsealed } from "./health";
import { invalidSettingError } from "../../../../provider/vault/snapshot/errors";
import { restoreSnapshot } from "./restore";
import { checkSnapshotFile, restoreFile } from "./restore-file";
import { describeOrigin } from "../../../../provider/vault/snapshot/manifest";
import { findSnapshot } from "../../../../workloads/vault/snapshot-jobs/verify";
import { ask } from "../../../shared/terminal/questions";
import { formatSize } from "../../../shared/terminal/report";
import { runSnapshotAction, withStore } from "../run";
import { readVaultTarget, readVaultToken, toSnapshotLocation } from "../settings";
import type { BucketFlags, RestoreFlags } from "../settings";

const RESTORED = { result: "restored", replaced: true, sealed: false } as const;

export async function restore(snapshotName: string, flags: RestoreFlags & BucketFlags): Promise<void> {
    await runSnapshotAction(flags, async (report) => {
        const vault = readVaultTarget(flags, process.env);
        const token = readVaultToken(flags, process.env);
        return withStore(flags, async (store) => {
            const snapshot = await findSnapshot(store, toSnapshotLocation(flags), snapshotName);
            const { key, manifest } = snapshot;
            const { id, cluster, savedAt, size } = manifest;
            const subject = `${vault.address} with the snapshot ${id} of ${cluster}: ${savedAt}, ${formatSize(size)}, from ${describeOrigin(manifest)}`;
            if (!(await confirmName(flags, subject, cluster))) {
                throw invalidSettingError(
                    "--confirm",
                    `Nothing was restored: the snapshot is from the cluster ${JSON.stringify(cluster)}, not from the one given.`,
                    "Check bucket, prefix, cluster and address, and run this again with the name of the snapshot's cluster.",
                );
            }
            const options = { vault, token, forceShamir: flags.forceShamir, report: printThrough(report) };
            const { address, durationMs } = await timeRestore(() =>
                restoreSnapshot({ ...options, store, snapshot }),
            );
            return {
                json: { ...RESTORED, restored: key, address, durationMs, manifest },
                text: formatSummary(key, address, savedAt),
            };
        });
    });
}

export async function restoreFromFile(path: string, flags: RestoreFlags): Promise<void> {
    await runSnapshotAction(flags, async (report) => {
        const vault = readVaultTarget(flags, process.env);
        const token = readVaultToken(flags, process.env);
        const file = await checkSnapshotFile(path);
        const { size, sha256, index } = file;
        report.log(
            { event: "whole", sha256 },
            `The file is a complete snapshot: ${formatSize(size)}, index ${index}.`,
        );
        // A file does not name its cluster, so the user confirms the name of the target cluster instead.
        const { cluster_name: cluster } = await requireUnsealed(vault);
        const subject = `the cluster ${cluster} at ${vault.address} with ${path}`;
        if (!(await confirmName(flags, subject, cluster))) {
            throw invalidSettingError(
                "--confirm",
                `Nothing was restored: the cluster at ${vault.address} is called ${JSON.stringify(cluster)}, which is not the name you gave.`,
                "Check the address, and run this again with that cluster's name.",
            );
        }
        const options = { vault, token, file, forceShamir: flags.forceShamir, report: printThrough(report) };
        const { address, durationMs } = await timeRestore(() => restoreFile(options));
        return {
            json: { ...RESTORED, restored: path, address, durationMs, size, sha256, index },
            text: formatSummary(path, address, "the snapshot"),
        };
    });
}

async function timeRestore(work: () => Promise<string>): Promise<{ address: string; durationMs: number }> {
    const started = performance.now();
    const address = await work();
    return { address, durationMs: Math.round(performance.now() - started) };
}

/** Returns whether the user confirms the cluster's name, with --confirm or at a prompt. */
export async function confirmName(
    flags: Pick<RestoreFlags, "confirm">,
    subject: string,
    cluster: string,
): Promise<boolean> {
    if (flags.confirm !== undefined) return flags.confirm.trim() === cluster;
    process.stderr.write(`${escapeControls(`About to replace all data of ${subject}.`)}\n`);
    const remedy = "Confirm with the cluster's name: --confirm <cluster>.";
    return (await ask("Type the cluster's name to restore: ", false, remedy)).trim() === cluster;
}

function formatSummary(name: string, address: string, savedAt: string): string {
    return (
        `Restored ${name} to ${address}.\n` +
        `All data is from ${savedAt}, including tokens, secret IDs, policies and recovery keys. Anything revoked or rotated ` +
        "since then is valid again: revoke and rotate it again.\n" +
        "If a stack manages this server, run `pulumi up --refresh`, and then `portcullis status --live`, which finds the groups and roles that have come back.\n"
    );
}
