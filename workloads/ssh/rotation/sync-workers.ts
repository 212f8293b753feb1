/** Installs SSH keys on workers (the managed machines), tests them by logging in, and removes expired keys. */
import { computeSshFingerprint } from "../../../provider/ssh/public-key";
import type { CommandResult } from "../workers/command-result";
import type { WorkerLogin } from "../workers/records";
import type { WorkerReport } from "../workers/worker-report";
import { awaitAll } from "../lambda/concurrency";
import { runOnWorkers } from "../workers/commands";
import { getKeyRecord, hasExpired, saveWorker, type RotationContext } from "./context";
import type { SecretKey } from "./secret-keys";
import { findStaleKeys, buildWorkerRecord, type SyncResult } from "../workers/worker-state";
import type { Machine } from "./dependencies";

/**
 * Installs all keys in use on the machines concurrently, tests a login with `key`, and records each result.
 * @returns the IDs of the machines on which the login succeeded
 */
export async function syncWorkers(
    context: RotationContext,
    machines: readonly Machine[],
    key: SecretKey,
): Promise<readonly string[]> {
    const { keys, settings, deps, limit } = context;
    const verifiedIds: string[] = [];
    const recordResult = async (machine: Machine, outcome: SyncResult): Promise<void> => {
        const record = buildWorkerRecord(context.workers.get(machine.id), machine.id, outcome, {
            key: getKeyRecord(context, key),
            keyRecords: keys.records,
            document: settings.document,
            now: deps.now(),
        });
        await saveWorker(context, record);
        if (outcome.reason === undefined) verifiedIds.push(machine.id);
    };

    const online = machines.filter(({ isOnline }) => isOnline);
    const onlineById = new Map(online.map((machine) => [machine.id, machine]));
    const request = { document: settings.document, add: keys.inUse, remove: [] };
    const onlineSync = runOnWorkers(context, [...onlineById.keys()], request, (id, result) =>
        limit(async () => {
            const machine = onlineById.get(id);
            if (machine === undefined) return;
            if ("reason" in result) return recordResult(machine, result);
            return recordResult(machine, await testLogin(context, machine, result.report, key));
        }),
    );
    const offline = machines.filter(({ isOnline }) => !isOnline);
    const reason = "SSM has no connection to it.";
    await awaitAll([onlineSync, ...offline.map((machine) => limit(() => recordResult(machine, { reason })))]);
    return verifiedIds;
}

/** Logs in to the machine with `key`. The result's `reason` says what failed, and is undefined on success. */
async function testLogin(
    { deps, deadline }: RotationContext,
    { address }: Machine,
    { user, isUserMissing, port, hostKeys, onlyKeyType, keys }: WorkerReport,
    key: SecretKey,
): Promise<SyncResult> {
    if (address === undefined) return { reason: "It has no address of the requested kind." };
    const login: WorkerLogin = { user, address, port, hostKeys, ...(onlyKeyType && { onlyKeyType }) };
    const reported = { login, keys };
    if (isUserMissing === true) return { reason: `It has no user ${user}.`, reported };
    if (deps.now() >= deadline) return { reason: "There was no time left to log in.", reported };
    return { reason: await deps.tryLogin(login, key.privateKey, keys), reported };
}

/** SSM limits a command's size, and a hostile worker may report any number of keys. A later run removes the rest. */
const MAX_KEYS_PER_REMOVAL = 24;

/**
 * Removes expired keys from workers on which the current key has just been verified. Rereads the key registry first,
 * because a rotation may have added a key in the meantime. Removes nothing if the secret's AWSCURRENT label has moved
 * to another version, because a rollback may have made an expired key current.
 */
export async function removeStaleKeys(context: RotationContext, ids: readonly string[]): Promise<void> {
    const { deps, settings, workers } = context;
    if (ids.every((id) => findStaleKeys(workers.get(id)?.keys, context.keys.inUse).length === 0)) return;
    const unexpired = (await deps.registry.list()).keys.filter((key) => !hasExpired(context, key));
    const publicKeysInUse = unexpired.map(({ publicKey }) => publicKey);
    const workersByStaleKeys = new Map<string, { remove: readonly string[]; ids: string[] }>();
    for (const id of ids) {
        const remove = findStaleKeys(workers.get(id)?.keys, publicKeysInUse).slice(0, MAX_KEYS_PER_REMOVAL);
        if (remove.length === 0) continue;
        const group = workersByStaleKeys.get(remove.join()) ?? { remove, ids: [] };
        group.ids.push(id);
        workersByStaleKeys.set(remove.join(), group);
    }
    if (workersByStaleKeys.size === 0) return;
    const { stages } = await deps.secret.describe();
    if (!stages[context.versions.current ?? ""]?.includes("AWSCURRENT")) return;

    const removals = [...workersByStaleKeys.values()].map(({ remove, ids }) =>
        runOnWorkers(context, ids, { document: settings.document, add: [], remove }, (id, result) =>
            context.limit(() => recordRemoval(context, id, remove, result)),
        ),
    );
    await awaitAll(removals);
}

/** Records which keys a worker has after a removal. If that failed, the worker stays ready: people must repair it. */
async function recordRemoval(
    context: RotationContext,
    id: string,
    removed: readonly string[],
    result: CommandResult,
): Promise<void> {
    const previous = context.workers.get(id);
    if (previous === undefined) return;
    const { removalFailure: _failure, ...worker } = previous;
    const keys = "report" in result ? result.report.keys : (worker.keys ?? []);
    if ("report" in result && !removed.some((key) => keys.includes(key))) {
        await saveWorker(context, { ...worker, keys });
        context.deps.log({ event: "keys-removed", worker: id, keys: removed.map(computeSshFingerprint) });
        return;
    }
    const reason = "reason" in result ? result.reason : "A file in its AuthorizedKeysFile cannot be written.";
    await saveWorker(context, { ...worker, keys, removalFailure: reason });
    context.deps.log({ event: "keys-not-removed", worker: id, reason });
}
