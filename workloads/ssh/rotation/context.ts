/** Loads and updates the state of the Lambda function that rotates SSH keys: keys, machines (workers), records. */
import { isDeepStrictEqual } from "node:util";
import pLimit from "p-limit";
import type { KeyRecord, WorkerRecord } from "../workers/records";
import type { Records } from "../workers/registry";
import { awaitAll } from "../lambda/concurrency";
import { WORKER_STARTUP_MS } from "../workers/instance-events";
import { hasVerifiedKey } from "../workers/worker-state";
import { isKeyExpired, planKeys, type KeyPlan } from "./keys";
import { buildMetricsEntry } from "./metrics";
import { readSecretKey, type SecretKey } from "./secret-keys";
import type { RotationSettings } from "./settings";
import { findVersions, type Versions } from "./versions";
import type { Machine, FunctionRun, SecretState } from "./dependencies";

/** The limit on concurrent logins and writes to the table. */
const MAX_CONCURRENCY = 48;

export interface RotationContext extends FunctionRun {
    readonly settings: RotationSettings;
    readonly versions: Versions;
    /** The key in the secret's AWSCURRENT version. */
    readonly current: SecretKey | undefined;
    readonly machines: readonly Machine[];
    readonly running: readonly Machine[];
    /** The key records as they should be, including the `changed` ones that must be written to the table. */
    readonly keys: KeyPlan;
    /** The workers' records by machine ID. `saveWorker` updates this map together with the DynamoDB table. */
    readonly workers: Map<string, WorkerRecord>;
    /** Runs a task within the concurrency limit. */
    readonly limit: <T>(task: () => Promise<T>) => Promise<T>;
}

/**
 * Loads the context, and records the secret's keys in the table, so that no unrecorded key can reach a worker.
 * @param records the table's contents. Read them before `state`: a recorded key that `state` lacks looks replaced.
 * @param pending the key of the AWSPENDING version, if the caller has already read it
 */
export async function loadAndRecordContext(
    run: FunctionRun,
    settings: RotationSettings,
    records: Records,
    state: SecretState,
    pending?: SecretKey,
): Promise<RotationContext> {
    const { registry } = run.deps;
    const context = await loadContext(run, settings, records, state, pending);
    const fleetRecord = { tag: settings.tag, document: settings.document };
    await awaitAll([
        ...context.keys.changed.map((record) => registry.put(record)),
        ...(isDeepStrictEqual(records.fleet, fleetRecord) ? [] : [registry.setFleet(fleetRecord)]),
    ]);
    return context;
}

/** Loads the context without writing. `keys` may then include unrecorded keys, which must not be sent to workers. */
export async function loadContext(
    run: FunctionRun,
    settings: RotationSettings,
    records: Records,
    state: SecretState,
    pending?: SecretKey,
): Promise<RotationContext> {
    const { deps } = run;
    const versions = findVersions(state);
    const readVersion = async (id: string | undefined): Promise<SecretKey | undefined> =>
        id === undefined ? undefined : readSecretKey(deps, id);
    const isRecorded = (id: string | undefined): boolean => records.keys.some((key) => key.versionId === id);
    // If neither version has a record, the table was lost or restored from a backup. Then the previous key must be
    // recorded too, because clients may still use it.
    const isTableStale = !isRecorded(versions.current) && !isRecorded(versions.previous?.id);
    const [current, pendingKey, previous, machines] = await Promise.all([
        readVersion(versions.current),
        pending ?? readVersion(versions.pending),
        isTableStale ? readVersion(versions.previous?.id) : undefined,
        deps.fleet.listMachines(settings.tag),
    ]);
    const secretKeys = [current, pendingKey, previous].filter((key) => key !== undefined);
    const times = { now: deps.now(), overlapSeconds: settings.overlapSeconds };
    const keys = planKeys(records.keys, versions, secretKeys, times);
    return {
        ...run,
        settings,
        versions,
        current,
        machines,
        running: machines.filter(({ state }) => state === "running"),
        keys,
        workers: new Map(records.workers.map((worker) => [worker.id, worker])),
        limit: pLimit(MAX_CONCURRENCY),
    };
}

/** Returns the record that `loadAndRecordContext` created for one of the secret's keys. */
export function getKeyRecord({ keys }: RotationContext, { publicKey }: SecretKey): KeyRecord {
    const record = keys.records.find((key) => key.publicKey === publicKey);
    if (record === undefined) throw new Error("a key of the secret was not recorded");
    return record;
}

export function hasExpired({ deps, settings }: RotationContext, key: KeyRecord): boolean {
    return isKeyExpired(key, { now: deps.now(), overlapSeconds: settings.overlapSeconds });
}

/** Lists the running machines on which no test login with the key has succeeded. */
export function listUnverified(
    { running, workers, settings }: RotationContext,
    key: KeyRecord,
): readonly Machine[] {
    return running.filter((machine) => !hasVerifiedKey(workers.get(machine.id), machine, key, settings));
}

/** Writes a worker's record if it has changed, and logs any change of its status or reason. */
export async function saveWorker(context: RotationContext, record: WorkerRecord): Promise<void> {
    const previous = context.workers.get(record.id);
    if (isDeepStrictEqual(previous, record)) return;
    await context.deps.registry.put(record);
    context.workers.set(record.id, record);
    if (previous?.status !== record.status || previous.reason !== record.reason)
        context.deps.log({ event: `worker-${record.status}`, worker: record.id, reason: record.reason });
}

/** Logs two CloudWatch metrics: the running workers that are ready, and those that need attention. */
export function logWorkerMetrics({ deps, running, workers, settings }: RotationContext): void {
    const now = deps.now();
    const notReady = running.filter(({ id }) => workers.get(id)?.status !== "ready");
    // Skip workers that are still starting, or the alarm would never clear in a busy Auto Scaling group.
    const overdue = notReady.filter(
        ({ startedAt }) => now.getTime() - (startedAt?.getTime() ?? 0) >= WORKER_STARTUP_MS,
    );
    const withEndedKeys = running.filter(({ id }) => workers.get(id)?.removalFailure !== undefined);
    const quarantined = new Set([...overdue, ...withEndedKeys]).size;
    const counts = { ready: running.length - notReady.length, quarantined };
    deps.log(buildMetricsEntry(settings.secretArn, counts, now));
}
