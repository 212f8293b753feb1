/** Checks the age of a VaultBackup's newest snapshot, copy and drill (test restore) against their schedules. */
import { z } from "zod";
import { formatDuration } from "../../../../provider/shared/duration";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import { getCronIntervals } from "../../../../provider/shared/cron";
import { PortcullisError } from "../../../../provider/shared/errors";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import {
    getSavedTime,
    getDrillResult,
    listSnapshots,
    type Catalogue,
} from "../../../../workloads/vault/snapshot-jobs/catalogue";
import { findOnlyCluster, type Cluster } from "../../../../workloads/vault/snapshot-jobs/clusters";
import { containerSchema, readJobSetting } from "../../../../workloads/vault/snapshot-jobs/job-settings";
import { requireNoNewerDamage } from "../../../../workloads/vault/snapshot-jobs/verify";
import { withStore } from "../../../vault/snapshot/run";
import { connectToAws } from "../aws/api";
import { listComponents, parseAll } from "../deployed";
import type { LiveTopic, Probe, Verdict } from "../probe";
import { locatePage } from "../../../../provider/shared/manual";

const jobSchema = z
    .object({
        spec: z.object({
            schedule: z.string(),
            startingDeadlineSeconds: z.number(),
            jobTemplate: z.object({
                spec: z.object({
                    activeDeadlineSeconds: z.number(),
                    template: z.object({ spec: z.object({ containers: z.array(containerSchema) }) }),
                }),
            }),
        }),
    })
    .transform(({ spec: { schedule, startingDeadlineSeconds, jobTemplate } }) => {
        const { activeDeadlineSeconds, template } = jobTemplate.spec;
        const [container] = template.spec.containers;
        const longestRunMs = (startingDeadlineSeconds + activeDeadlineSeconds) * 1_000;
        return {
            command: container?.name,
            schedule,
            /** Only the jobs for an `existingBucket` have an access key. */
            hasAccessKey: container?.env.some(({ name }) => name === "AWS_ACCESS_KEY_ID") === true,
            /** The longest time between two successes if no run fails. */
            maxAgeMs: (getCronIntervals(schedule)?.longest ?? 0) + longestRunMs,
            getSetting: (name: string): string => readJobSetting({ jobTemplate }, name) ?? "",
        };
    });
type Job = z.output<typeof jobSchema>;

interface Jobs {
    readonly saveJob: Job;
    readonly copyJob: Job | undefined;
    readonly drillJob: Job | undefined;
}

type Check = (jobs: Jobs, cluster: Cluster | undefined, now: Date, catalogue: Catalogue) => Verdict;

export function listSnapshotProbes(resources: readonly ExportedResource[]): readonly Probe[] {
    return listComponents(resources, "VaultBackup").flatMap(({ name, children }) => {
        const createProbe = (topic: LiveTopic, subject: string, check: Check): Probe => ({
            component: name,
            topic,
            subject,
            run: async (context) => {
                const jobs = findJobs(children);
                const { getSetting, hasAccessKey } = jobs.saveJob;
                if (hasAccessKey) requireStoreCredentials(getSetting("S3_ENDPOINT"));
                else await connectToAws(children, context);
                const location = { prefix: getSetting("PREFIX"), cluster: getSetting("CLUSTER") };
                const override = process.env.PORTCULLIS_SNAPSHOT_S3_ENDPOINT ?? "";
                const s3Endpoint = override === "" && hasAccessKey ? getSetting("S3_ENDPOINT") : override;
                const bucket = findBucket(topic, jobs);
                const flags = { ...location, ...bucket, ...(s3Endpoint && { s3Endpoint }) };
                const catalogue = await withStore(flags, (store) => listSnapshots(store, location));
                return judgeFolder(catalogue, jobs, check, context.now);
            },
        });
        const hasCopy = children.some((child) => child.name === `${name}-copy-job`);
        return [
            createProbe("snapshot", "the snapshots", checkNewest),
            ...(hasCopy ? [createProbe("copy", "the copy of the snapshots", checkCopy)] : []),
            createProbe("restore", "the last drill", checkDrills),
        ];
    });
}

/** Without a chosen key, the SDK would send the store whatever credentials of AWS it finds, such as the instance's. */
function requireStoreCredentials(endpoint: string): void {
    const isSet = (name: string): boolean => (process.env[name] ?? "") !== "";
    if (isSet("AWS_PROFILE") || (isSet("AWS_ACCESS_KEY_ID") && isSet("AWS_SECRET_ACCESS_KEY"))) return;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        problem: `No access key is set for the store at ${endpoint}.`,
        remedy: "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, to a key that can read the bucket.",
    });
}

/** Returns the bucket that a topic is about. A drill leaves its receipt in the bucket that it restores from. */
function findBucket(topic: LiveTopic, { saveJob, copyJob, drillJob }: Jobs) {
    if (topic === "copy" && copyJob !== undefined)
        return { bucket: copyJob.getSetting("TO_BUCKET"), region: copyJob.getSetting("TO_REGION") };
    const { getSetting } = (topic === "restore" ? drillJob : undefined) ?? saveJob;
    return { bucket: getSetting("BUCKET"), region: getSetting("REGION") };
}

function findJobs(children: readonly ExportedResource[]): Jobs {
    const jobs = parseAll(children, "kubernetes:batch/v1:CronJob", jobSchema);
    const findJob = (name: string) => jobs.find(({ command }) => command === name);
    const saveJob = findJob("save");
    if (saveJob !== undefined) return { saveJob, copyJob: findJob("copy"), drillJob: findJob("drill") };
    const problem = "The state has no job that saves snapshots.";
    throw new PortcullisError({ code: "InvalidInput", problem, remedy: "Finish a `pulumi up`." });
}

const JOB_PAGE = `"Run each job once" in ${locatePage("docs/start/snapshot-jobs.md")}`;

/** Runs a check on the backup's own cluster, whatever else the folder has. */
function judgeFolder(catalogue: Catalogue, jobs: Jobs, check: Check, now: Date): Verdict {
    try {
        const savedBy = jobs.saveJob.getSetting("SAVED_BY");
        const cluster = findOnlyCluster(catalogue.good, savedBy === "" ? undefined : savedBy);
        requireNoNewerDamage(catalogue, cluster);
        return check(jobs, cluster, now, catalogue);
    } catch (error) {
        if (!(error instanceof SnapshotRefused)) throw error;
        return { state: "attention", text: error.problem, remedy: error.remedy };
    }
}

function checkNewest({ saveJob }: Jobs, cluster: Cluster | undefined, now: Date): Verdict {
    const remedy = `Run the save job, and read its log: see ${JOB_PAGE}.`;
    if (cluster === undefined)
        return { state: "attention", text: "The bucket has no snapshot of this backup.", remedy };
    const savedAt = getSavedTime(cluster.newest);
    const ageMs = now.getTime() - savedAt;
    const text = `The newest snapshot, ${cluster.newest.id}, was saved ${formatDuration(ageMs)} ago.`;
    const at = new Date(savedAt).toISOString();
    if (ageMs <= saveJob.maxAgeMs) return { state: "ok", text, at };
    return { state: "attention", text: `${text} ${describeMissedRun(saveJob)}`, remedy, at };
}

/** Checks the copy by its own contents, without the first bucket. */
function checkCopy({ saveJob, copyJob }: Jobs, cluster: Cluster | undefined, now: Date): Verdict {
    const remedy = `If the first bucket has a newer snapshot, run the copy job, and read its log: see ${JOB_PAGE}.`;
    if (cluster === undefined) return { state: "attention", text: "The copy has no snapshot.", remedy };
    const savedAt = getSavedTime(cluster.newest);
    const ageMs = now.getTime() - savedAt;
    const text = `The newest snapshot in the copy, ${cluster.newest.id}, was saved ${formatDuration(ageMs)} ago.`;
    const at = new Date(savedAt).toISOString();
    if (ageMs <= saveJob.maxAgeMs + (copyJob?.maxAgeMs ?? 0)) return { state: "ok", text, at };
    return {
        state: "attention",
        text: `${text} The schedules should have produced a newer one.`,
        remedy,
        at,
    };
}

/** Is content if a snapshot in the bucket has passed its drill, and no newer one has failed or is damaged. */
function checkDrills(
    { saveJob, drillJob }: Jobs,
    cluster: Cluster | undefined,
    now: Date,
    catalogue: Catalogue,
): Verdict {
    const withoutJob = saveJob.hasAccessKey
        ? `With an auto-unseal, run \`portcullis snapshot drill\`. With a Shamir seal, restore to a spare server, which is not recorded. See "Without a drill" in ${locatePage("docs/operate/snapshots.md")}.`
        : "Run `portcullis snapshot drill`, or give VaultBackup a `drill`.";
    const remedy =
        drillJob === undefined ? withoutJob : `Run the drill job, and read its log: see ${JOB_PAGE}.`;
    const drills = (cluster?.snapshots ?? []).flatMap((snapshot) => {
        const { id, savedAt, drill } = snapshot;
        return drill && getDrillResult(snapshot) ? [{ ...drill, id, savedAt }] : [];
    });
    const [newest] = drills;
    if (newest === undefined)
        return {
            state: "unknown",
            text: "No drill (test restore) is recorded for a snapshot in the bucket.",
            remedy,
        };
    const getAgeMs = (time: string): number => now.getTime() - Date.parse(time);
    const passed = drills.find(({ result }) => result === "passed");
    const restored = passed && {
        text: `The snapshot ${passed.id} was restored in a drill ${formatDuration(getAgeMs(passed.at))} ago.`,
        at: passed.at,
    };
    if (newest !== passed || restored === undefined) {
        const failure =
            newest.result === "failed"
                ? `The drill of ${newest.id} failed ${formatDuration(getAgeMs(newest.at))} ago.`
                : `The receipt of the drill of ${newest.id} is damaged, or was written by a newer release.`;
        return { state: "attention", ...restored, text: `${failure} ${restored?.text ?? ""}`, remedy };
    }
    requireNoNewerDamage(catalogue, cluster, newest.savedAt);
    if (drillJob === undefined || getAgeMs(newest.at) <= drillJob.maxAgeMs)
        return { state: "ok", ...restored };
    return {
        state: "attention",
        ...restored,
        text: `${restored.text} ${describeMissedRun(drillJob)}`,
        remedy,
    };
}

function describeMissedRun({ schedule }: Job): string {
    return `On the schedule "${schedule}", a later run should have succeeded by now.`;
}
