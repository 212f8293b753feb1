/**
 * Installs the SSH key on workers (the EC2 instances that accept the key) as they start, and deletes the records of
 * terminated workers. Runs in the rotation's Lambda function (docs/adr/0015).
 */
import pLimit from "p-limit";
import { PortcullisError } from "../../../provider/shared/errors";
import type { Records } from "../workers/registry";
import { awaitAll } from "../lambda/concurrency";
import { getKeyRecord, hasExpired, loadAndRecordContext, loadContext, type RotationContext } from "./context";
import { WORKER_STARTUP_MS, type InstanceChange } from "../workers/instance-events";
import { syncWorkers } from "./sync-workers";
import type { RotationSettings } from "./settings";
import { runRotationStep } from "./steps";
import { Waitlist } from "../workers/waitlist";
import { hasLoginSince, hasVerifiedKey } from "../workers/worker-state";
import type { Machine, FunctionRun, RotationDependencies } from "./dependencies";

/** The pause between polling rounds grows from the minimum to the maximum. */
const [MIN_PAUSE_MS, MAX_PAUSE_MS] = [1_000, 10_000];

const MAX_CONCURRENT_DELETES = 16;

/**
 * Polls for up to ten minutes, until every new worker has the key. Never removes a key. If a worker still lacks the key
 * afterwards, the function's next scheduled run retries that worker.
 */
export async function handleInstanceChanges(
    run: FunctionRun,
    settings: RotationSettings,
    changes: readonly InstanceChange[],
): Promise<void> {
    const { deps } = run;
    const records = await deps.registry.list();
    const terminated = new Set(changes.filter(({ kind }) => kind === "terminated").map(({ id }) => id));
    await deleteWorkerRecords(deps, records, terminated);
    const newInstances = changes.filter(({ id }) => !terminated.has(id));
    if (!(await includesWorkers(deps, settings, newInstances))) return;

    const waitlist = new Waitlist(newInstances, terminated);
    const giveUpAt = Math.min(run.deadline.getTime(), deps.now().getTime() + WORKER_STARTUP_MS);
    let latestRecords = records;
    // The context is a snapshot of the keys and the workers. This first load also records new keys in the registry.
    let context = await loadAndRecordContext(run, settings, records, await deps.secret.describe());
    for (let pause = MIN_PAUSE_MS; ; pause = Math.min(pause * 1.5, MAX_PAUSE_MS)) {
        // `due` lists the workers to try now. `vanished` lists the waiting workers that EC2 no longer reports.
        const { due, vanished, isWaiting } = waitlist.review(context, (machine) =>
            hasAllKeys(context, machine),
        );
        await deleteWorkerRecords(deps, latestRecords, new Set(vanished));
        if (!isWaiting) return;
        const hasKeyToInstall = await installKeys(context, due);
        if (!hasKeyToInstall || deps.now().getTime() + pause >= giveUpAt) return;
        await deps.sleep(pause);
        latestRecords = await deps.registry.list();
        // The registry names the SSM document that edits the workers' keys. If that name differs, these settings are
        // outdated: a deployment has changed the user or the tag, or has destroyed the component.
        if (latestRecords.fleet?.document !== settings.document) return;
        // Reload without recording keys in the registry. This code also installs the keys of SSH CAs, and a deployment
        // may have replaced those keys since this run started.
        const reloaded = await loadContext(run, settings, latestRecords, await deps.secret.describe());
        context = withRecordedKeys(reloaded, latestRecords);
    }
}

/** Checks whether any of the instances is a worker. Most events concern other instances in the account. */
async function includesWorkers(
    deps: RotationDependencies,
    { tag }: RotationSettings,
    newInstances: readonly InstanceChange[],
): Promise<boolean> {
    if (newInstances.length === 0) return false;
    // A "tagged" event means that the instance has just received the workers' tag.
    if (newInstances.some(({ kind }) => kind === "tagged")) return true;
    return (await deps.fleet.listExisting([...new Set(newInstances.map(({ id }) => id))], tag)).length > 0;
}

async function deleteWorkerRecords(
    deps: RotationDependencies,
    { workers }: Records,
    ids: ReadonlySet<string>,
): Promise<void> {
    const limit = pLimit(MAX_CONCURRENT_DELETES);
    const deleteRecord = async (worker: string): Promise<void> => {
        await deps.registry.remove(worker);
        deps.log({ event: "worker-gone", worker });
    };
    await awaitAll(workers.filter(({ id }) => ids.has(id)).map(({ id }) => limit(() => deleteRecord(id))));
}

/**
 * Omits the keys that a concurrent rotation has created but not yet recorded. That rotation installs those keys itself.
 * Also omits the keys that have expired, although this run's settings still name them as CAs.
 */
function withRecordedKeys(context: RotationContext, { keys: recorded }: Records): RotationContext {
    const { keys, current } = context;
    const isRecorded = (publicKey: string): boolean =>
        recorded.some((key) => key.publicKey === publicKey && !hasExpired(context, key));
    return {
        ...context,
        current: current !== undefined && isRecorded(current.publicKey) ? current : undefined,
        keys: { ...keys, inUse: keys.inUse.filter(isRecorded) },
    };
}

/** Checks whether a worker has every key in use, and has accepted a login with the current key since it started. */
function hasAllKeys(context: RotationContext, machine: Machine): boolean {
    const { current, keys, settings, workers } = context;
    const worker = workers.get(machine.id);
    return (
        current !== undefined &&
        worker?.status === "ready" &&
        (machine.startedAt === undefined || hasLoginSince(worker, machine.startedAt)) &&
        hasVerifiedKey(worker, machine, getKeyRecord(context, current), settings) &&
        keys.inUse.every((key) => worker.keys?.includes(key))
    );
}

/** Installs the current key, or finishes the first rotation. @returns false if there is no key to install */
async function installKeys(context: RotationContext, machines: readonly Machine[]): Promise<boolean> {
    const { current, versions, keys, settings } = context;
    if (current !== undefined) {
        await syncWorkers(context, machines, current);
        return true;
    }
    // No key is current yet. The first rotation cannot finish until a worker is running, so try to finish it now.
    const pendingVersion = versions.current === undefined ? versions.pending : undefined;
    if (pendingVersion === undefined || keys.inUse.length === 0) return false;
    if (!machines.some(({ isOnline }) => isOnline)) return true;
    try {
        const version = { SecretId: settings.secretArn, ClientRequestToken: pendingVersion };
        await runRotationStep(context, settings, { Step: "finishSecret", ...version });
    } catch (error) {
        // `Lockout` means that too many workers lack the key. Here they are still starting, so the next round retries.
        if (!(error instanceof PortcullisError) || error.code !== "Lockout") throw error;
    }
    return true;
}
