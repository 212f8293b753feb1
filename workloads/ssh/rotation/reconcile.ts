/** Finishes stalled SSH key rotations and updates the keys on workers (the managed machines), on a schedule. */
import type { WorkerRecord } from "../workers/records";
import type { Records } from "../workers/registry";
import { awaitAll } from "../lambda/concurrency";
import { findStrandedWorkers } from "./empty-tag";
import { syncWorkers, removeStaleKeys } from "./sync-workers";
import {
    getKeyRecord,
    hasExpired,
    loadAndRecordContext,
    logWorkerMetrics,
    saveWorker,
    type RotationContext,
} from "./context";
import { ensurePendingKey } from "./secret-keys";
import type { RotationSettings } from "./settings";
import { distributeKey, promoteKey } from "./steps";
import { isRotationStalled, findVersions, wasCurrent } from "./versions";
import { hasVerifiedKey, needsSync } from "../workers/worker-state";
import type { FunctionRun, SecretState } from "./dependencies";

/**
 * Runs one reconciliation. The next run retries whatever this one could not do.
 * @throws PortcullisError after all other work is done, if an interrupted rotation cannot be finished yet
 */
export async function reconcile(invocation: FunctionRun, settings: RotationSettings): Promise<void> {
    const { deps } = invocation;
    const records = await deps.registry.list();
    const secretState = await deps.secret.describe();
    const { pending: pendingVersionId } = findVersions(secretState);
    const isStalled = pendingVersionId !== undefined && isRotationStalled(secretState, deps.now());
    const rotationFailure = isStalled
        ? await finishStalledRotation(invocation, settings, records, secretState, pendingVersionId).then(
              () => undefined,
              (error: unknown) => ({ error }),
          )
        : undefined;
    // Maintain the current key even if the rotation failed. The attempt may have changed the records, so reload them.
    const context = isStalled
        ? await loadCurrentContext(invocation, settings)
        : await loadAndRecordContext(invocation, settings, records, secretState);
    await refreshWorkers(context);
    await pruneRecords(context);
    logWorkerMetrics(context);
    if (rotationFailure !== undefined) throw rotationFailure.error;
}

/** Reads the workers' table and then the secret, and loads the context from them. */
export async function loadCurrentContext(
    invocation: FunctionRun,
    settings: RotationSettings,
): Promise<RotationContext> {
    const records = await invocation.deps.registry.list();
    return loadAndRecordContext(invocation, settings, records, await invocation.deps.secret.describe());
}

/**
 * Finishes a stalled rotation, which would block all later rotations. If the pending key has been current before, a
 * user has rolled the rotation back. In that case, only the label AWSPENDING is removed.
 */
async function finishStalledRotation(
    invocation: FunctionRun,
    settings: RotationSettings,
    records: Records,
    secretState: SecretState,
    pendingVersionId: string,
): Promise<void> {
    const { deps } = invocation;
    if (wasCurrent(records, pendingVersionId)) {
        await deps.secret.dropPending(pendingVersionId);
        deps.log({ event: "rollback-kept", version: pendingVersionId });
        return;
    }
    const key = await ensurePendingKey(deps, pendingVersionId, { settings, records });
    const context = await loadAndRecordContext(invocation, settings, records, secretState, key);
    await distributeKey(context, key);
    await promoteKey(context, pendingVersionId, key);
}

/** Updates running workers and removes their expired keys. Quarantines stopped workers that lack the current key. */
export async function refreshWorkers(context: RotationContext): Promise<void> {
    const { current: currentKey, keys, settings, deps, workers } = context;
    if (currentKey === undefined) return;
    const keyRecord = getKeyRecord(context, currentKey);
    const now = deps.now();
    const machinesToSync = context.running.filter((machine) =>
        needsSync(workers.get(machine.id), machine, keyRecord, { target: settings, inUse: keys.inUse, now }),
    );
    await removeStaleKeys(context, await syncWorkers(context, machinesToSync, currentKey));

    const stopped = context.machines.filter(({ state }) => state === "stopped");
    const outdated = stopped.flatMap((machine) => {
        const worker = workers.get(machine.id);
        const isOutdated =
            worker?.status === "ready" && !hasVerifiedKey(worker, machine, keyRecord, settings);
        return isOutdated ? [worker] : [];
    });
    const status = "quarantined";
    const since = deps.now().toISOString();
    const reason = "It was stopped when the key changed.";
    await awaitAll(outdated.map((worker) => saveWorker(context, { ...worker, status, since, reason })));
}

/** Deletes the records of workers that no longer exist, and of expired keys that no worker has any more. */
export async function pruneRecords(context: RotationContext): Promise<void> {
    const { deps, machines, workers, keys } = context;
    // A worker is stranded if the worker tag changed to one that no machine has, probably a typo. Keep its record.
    const existingIds = new Set([...machines, ...findStrandedWorkers(context)].map(({ id }) => id));
    const unlisted = [...workers.values()].filter(({ id }) => !existingIds.has(id));
    const untaggedIds = await markUntagged(context, unlisted);
    const goneIds = unlisted.map(({ id }) => id).filter((id) => !untaggedIds.includes(id));
    for (const { id } of unlisted) workers.delete(id);
    const installedKeys = new Set([...workers.values()].flatMap((worker) => worker.keys ?? []));
    const obsoleteKeys = keys.records.filter(
        (record) => hasExpired(context, record) && !installedKeys.has(record.publicKey),
    );
    await awaitAll([...goneIds, ...obsoleteKeys.map(({ id }) => id)].map((id) => deps.registry.remove(id)));
    for (const worker of goneIds) deps.log({ event: "worker-gone", worker });
}

/** Marks the instances that have lost the tag and still have keys, so that `status` reports them. Returns their IDs. */
async function markUntagged(
    context: RotationContext,
    unlisted: readonly WorkerRecord[],
): Promise<readonly string[]> {
    const { deps, settings } = context;
    // A record with another document is of a previous tag, whose keys the deployment removes.
    const holders = unlisted.filter(
        ({ id, keys = [], document = settings.document }) =>
            id.startsWith("i-") && keys.length > 0 && document === settings.document,
    );
    if (holders.length === 0) return [];
    const ids = await deps.fleet.listExisting(holders.map(({ id }) => id));
    const [since, reason] = [deps.now().toISOString(), "It has lost the workers' tag."];
    const mark = { status: "quarantined", since, reason, seen: {}, isUntagged: true } as const;
    const unmarked = holders.filter(({ id, isUntagged }) => ids.includes(id) && isUntagged !== true);
    await awaitAll(unmarked.map(({ id, keys }) => saveWorker(context, { id, keys, ...mark })));
    return ids;
}
