/** Implements `portcullis snapshot rebuild`: connects to AWS and Vault, asks for confirmation, and prints the outcome. */
import { setTimeout as sleep } from "node:timers/promises";
import { escapeMultiline } from "../../../../provider/shared/text/escape-controls";
import { loadVaultAccess } from "../../../../provider/vault/client/connect";
import { invalidSettingError } from "../../../../provider/vault/snapshot/errors";
import { findSnapshot } from "../../../../workloads/vault/snapshot-jobs/verify";
import type { AwsApi } from "../../../../provider/aws/api/calls";
import { printThrough } from "../events";
import { confirmName } from "../restore/command";
import { runSnapshotAction, withStore, type ActionResult } from "../run";
import { readVaultTarget, type RestoreFlags, type SnapshotChoice, toSnapshotLocation } from "../settings";
import { connectToRegion } from "./aws";
import { openGroup } from "./group";
import { readProgress } from "./observe-group";
import { rebuildCluster } from "./rebuild";
import { FILE_ID, openSnapshotFile, openStoredSnapshot, type DescribedSource } from "./source";
import { describeStep, formatPlan, formatResult } from "./text";
import { openVault } from "./vault";

export interface RebuildFlags extends Omit<RestoreFlags, "forceShamir" | "tokenFile"> {
    readonly group: string;
    readonly groupRegion?: string;
    readonly discard?: string;
}

export async function rebuild(choice: SnapshotChoice, flags: RebuildFlags): Promise<void> {
    await runSnapshotAction(flags, async (report) => {
        const target = readVaultTarget(flags, process.env);
        const vault = openVault(target, loadVaultAccess(() => undefined).identity);
        const aws = connectToRegion(flags.groupRegion);
        const group = await openGroup(aws, flags.group);
        const rebuildFrom = async (source: DescribedSource): Promise<ActionResult> => {
            const result = await rebuildCluster({
                group,
                vault,
                source,
                discard: flags.discard,
                async confirm(start, situation, warning) {
                    const steps = formatPlan(start, situation, group.size);
                    const plan = warning === undefined ? steps : `${steps}\n${warning}`;
                    // A person who is asked must read the plan, also if standard error is no terminal.
                    if (flags.confirm === undefined) process.stderr.write(`${escapeMultiline(plan)}\n`);
                    else report.log({ event: "plan", plan }, plan);
                    const subject = `the cluster ${group.name} in ${aws.region} with ${source.description}`;
                    if (!(await confirmName(flags, subject, group.name))) throw notConfirmedError(group.name);
                },
                report(step) {
                    const text = describeStep(step);
                    if (text !== undefined) report.log({ event: step.action, text }, text);
                },
                now: () => new Date(),
                sleep,
            });
            const { hasChanged: changed, situation, voters } = result;
            const nodes = situation.nodes.map(({ id }) => id);
            const volumeSnapshots = situation.volumeSnapshots.map(({ id }) => id);
            return {
                json: {
                    rebuilt: group.name,
                    snapshot: source.location,
                    changed,
                    nodes,
                    voters,
                    volumeSnapshots,
                },
                text: formatResult(group.name, source.location, result),
            };
        };
        const destination = { vault: target, report: printThrough(report) };
        if ("file" in choice) return rebuildFrom(await openSnapshotFile(choice.file, destination));
        const { bucket, cluster } = choice;
        const bucketFlags = { ...flags, bucket, cluster, region: flags.region ?? flags.groupRegion };
        const name = await resolveName(aws, group.name, choice.name);
        return withStore(bucketFlags, async (store) => {
            const snapshot = await findSnapshot(store, toSnapshotLocation(bucketFlags), name);
            return rebuildFrom(openStoredSnapshot(store, snapshot, destination));
        });
    });
}

/** Once a rebuild has restored a snapshot, "latest" means that one, even if the jobs have saved another since. */
async function resolveName(aws: AwsApi, group: string, name: string): Promise<string> {
    const progress = name === "latest" ? await readProgress(aws, group) : undefined;
    return progress !== undefined && "snapshot" in progress && progress.snapshot !== FILE_ID
        ? progress.snapshot
        : name;
}

function notConfirmedError(group: string): Error {
    return invalidSettingError(
        "--confirm",
        `Nothing was changed: the cluster is called ${JSON.stringify(group)}, which is not the name you gave.`,
        "Check --group, and run this again with that name.",
    );
}
