/** Checks the age of a VaultBackup's newest snapshot, copy and drill (test restore) against their schedules. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import type { ObjectStore } from "../../../../provider/shared/bucket/store";
import { getCronIntervals } from "../../../../provider/shared/cron";
import { PortcullisError } from "../../../../provider/shared/errors";
import type { SnapshotLocation } from "../../../../provider/vault/snapshot/names";
import { findNewestByName, type StoredSnapshot } from "../../../../workloads/vault/snapshot-jobs/catalogue";
import { readReceipt } from "../../../../workloads/vault/snapshot-jobs/receipt";
import { listSnapshots } from "../../../../workloads/vault/snapshot-jobs/verify";
import { formatAge } from "../../../shared/terminal/report";
import { withStore } from "../../../vault/snapshot/run";
import { connectToAws } from "../aws/api";
import { listComponents, parseAll } from "../deployed";
import type { LiveTopic, Probe, Verdict } from "../probe";
import { locatePage } from "../../../../provider/shared/manual";

const containerSchema = z.object({
    name: z.string(),
    env: z.array(z.object({ name: z.string(), value: z.string().optional() })),
});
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
            getSetting: (name: string): string =>
                container?.env.find((variable) => variable.name === `PORTCULLIS_SNAPSHOT_${name}`)?.value ??
                "",
        };
    });
type Job = z.output<typeof jobSchema>;

interface Backup {
    readonly store: ObjectStore;
    readonly location: SnapshotLocation;
    readonly saveJob: Job;
    readonly copyJob: Job | undefined;
    readonly drillJob: Job | undefined;
}

export function listSnapshotProbes(resources: readonly ExportedResource[]): readonly Probe[] {
    return listComponents(resources, "VaultBackup").flatMap(({ name, children }) => {
        const createProbe = (topic: LiveTopic, subject: string, check: typeof checkNewest): Probe => ({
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
                return withStore({ ...location, ...bucket, ...(s3Endpoint && { s3Endpoint }) }, (store) =>
                    check({ ...jobs, store, location }, context.now),
                );
            },
        });
        const hasCopy = children.some((child) => child.name === `${name}-copy-job`);
        return [
            createProbe("snapshot", "the snapshots", checkNewest),
            ...(hasCopy ? [createProbe("copy", "the copy of the snapshots", checkCopy)] : []),
            createProbe("restore", "the last drill", checkLastDrill),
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

type Jobs = Omit<Backup, "store" | "location">;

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

async function checkNewest({ store, location, saveJob }: Backup, now: Date): Promise<Verdict> {
    const newest = findNewestByName((await listSnapshots(store, location)).good);
    const remedy = `Run the save job, and read its log: see "Run each job once" in ${locatePage("docs/start/snapshot-jobs.md")}.`;
    if (newest === undefined) return { state: "attention", text: "The bucket has no snapshot.", remedy };
    const savedAt = getSavedAt(newest);
    const ageMs = now.getTime() - savedAt.getTime();
    const text = `The newest snapshot, ${newest.id}, was saved ${formatAge(ageMs)} ago.`;
    const at = savedAt.toISOString();
    if (ageMs <= saveJob.maxAgeMs) return { state: "ok", text, at };
    return { state: "attention", text: `${text} ${describeMissedRun(saveJob)}`, remedy, at };
}

/** Checks the copy by its own contents, without the first bucket. */
async function checkCopy({ store, location, saveJob, copyJob }: Backup, now: Date): Promise<Verdict> {
    const newest = findNewestByName((await listSnapshots(store, location)).good);
    const remedy = `If the first bucket has a newer snapshot, run the copy job, and read its log: see "Run each job once" in ${locatePage("docs/start/snapshot-jobs.md")}.`;
    if (newest === undefined) return { state: "attention", text: "The copy has no snapshot.", remedy };
    const savedAt = getSavedAt(newest);
    const ageMs = now.getTime() - savedAt.getTime();
    const text = `The newest snapshot in the copy, ${newest.id}, was saved ${formatAge(ageMs)} ago.`;
    const at = savedAt.toISOString();
    if (ageMs <= saveJob.maxAgeMs + (copyJob?.maxAgeMs ?? 0)) return { state: "ok", text, at };
    return {
        state: "attention",
        text: `${text} The schedules should have produced a newer one.`,
        remedy,
        at,
    };
}

/** Copying an old snapshot renews its modification time, and a wrong clock puts a later time into its name. */
function getSavedAt({ savedAt, lastModified }: StoredSnapshot): Date {
    return new Date(Math.min(savedAt.getTime(), lastModified.getTime()));
}

async function checkLastDrill({ store, location, saveJob, drillJob }: Backup, now: Date): Promise<Verdict> {
    const receipt = await readReceipt(store, location);
    const withoutJob = saveJob.hasAccessKey
        ? `With an auto-unseal, run \`portcullis snapshot drill\`. With a Shamir seal, restore to a spare server, which is not recorded. See "Without a drill" in ${locatePage("docs/operate/snapshots.md")}.`
        : "Run `portcullis snapshot drill`, or give VaultBackup a `drill`.";
    const remedy =
        drillJob === undefined
            ? withoutJob
            : `Run the drill job, and read its log: see "Run each job once" in ${locatePage("docs/start/snapshot-jobs.md")}.`;
    if (receipt === undefined)
        return { state: "unknown", text: "No drill (test restore) is recorded in the bucket.", remedy };
    const getAgeMs = (time: string): number => now.getTime() - Date.parse(time);
    const lastPassed = receipt.result === "passed" ? receipt : receipt.lastPassed;
    const restored = lastPassed && {
        text: `The snapshot ${lastPassed.snapshot} was restored in a drill ${formatAge(getAgeMs(lastPassed.at))} ago.`,
        at: lastPassed.at,
    };
    if (receipt.result === "failed" || restored === undefined) {
        const failure = `The drill of ${receipt.snapshot} failed ${formatAge(getAgeMs(receipt.at))} ago.`;
        return { state: "attention", ...restored, text: `${failure} ${restored?.text ?? ""}`, remedy };
    }
    if (drillJob === undefined || getAgeMs(receipt.at) <= drillJob.maxAgeMs)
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
