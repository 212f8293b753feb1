/** Runs the four Secrets Manager steps that rotate the SSH key with which clients log in to machines ("workers"). */
import type { z } from "zod";
import { PortcullisError } from "../../../provider/shared/errors";
import { computeSshFingerprint } from "../../../provider/ssh/public-key";
import { checkAbsentWorkers } from "./absence";
import { awaitAll } from "../lambda/concurrency";
import { planKeys } from "./keys";
import { syncWorkers } from "./sync-workers";
import {
    getKeyRecord,
    listUnverified,
    loadAndRecordContext,
    logWorkerMetrics,
    type RotationContext,
} from "./context";
import { ensurePendingKey, readSecretKey, type SecretKey } from "./secret-keys";
import type { rotationEventSchema, RotationSettings } from "./settings";
import { isRotationFinished, wasCurrent } from "./versions";
import type { FunctionRun } from "./dependencies";

export type StepEvent = z.infer<typeof rotationEventSchema>;

/**
 * Runs one step. Duplicate, late and out-of-order events are harmless.
 * @throws PortcullisError if the rotation cannot continue now; the current key then stays in use
 */
export async function runRotationStep(
    run: FunctionRun,
    settings: RotationSettings,
    event: StepEvent,
): Promise<void> {
    const { deps } = run;
    const { Step: step, ClientRequestToken: versionId, SecretId: secretId } = event;
    if (secretId !== settings.secretArn)
        throw new PortcullisError({
            code: "InvalidInput",
            property: "SecretId",
            problem: "The rotation is refused: this function rotates another secret. Nothing was changed.",
            remedy: "Give that secret a rotation function of its own.",
        });
    // Read the key table before the secret. Otherwise a key created between the reads would look superseded.
    const records = await deps.registry.list();
    const secretState = await deps.secret.describe();
    const isFinished = isRotationFinished(secretState, versionId);
    if (!isFinished && wasCurrent(records, versionId)) {
        // A user rolled this key back. Ignore Secrets Manager's retries until the scheduled run removes AWSPENDING.
        deps.log({ event: "rollback-kept", version: versionId });
        return;
    }

    const keyOptions = { settings, records, rotationToken: event.RotationToken };
    // To test the configuration without rotating, Secrets Manager sends only testSecret, for an empty version.
    const mayCreateKey = !isFinished && step !== "testSecret";
    const key = mayCreateKey
        ? await ensurePendingKey(deps, versionId, keyOptions)
        : await readSecretKey(deps, versionId);
    if (step === "createSecret") return;
    const context = await loadAndRecordContext(run, settings, records, secretState, key);
    const targetKey = key ?? context.current;
    if (targetKey === undefined) return;
    // Also distribute after a finished rotation: a secret's first key may be current before any worker has it.
    await distributeKey(context, targetKey);
    if (step === "finishSecret" && !isFinished) await promoteKey(context, versionId, targetKey);
}

/**
 * Installs and verifies a key on every running worker on which it is not verified yet.
 * @throws PortcullisError `Lockout` if that fails on too many workers
 */
export async function distributeKey(context: RotationContext, key: SecretKey): Promise<void> {
    const record = getKeyRecord(context, key);
    await syncWorkers(context, listUnverified(context, record), key);
    logWorkerMetrics(context);
    const unverified = listUnverified(context, record).map(({ id }) => ({
        id,
        reason: context.workers.get(id)?.reason ?? "",
    }));
    checkAbsentWorkers(unverified, context.running.length, context.settings.maxAbsent);
}

/** Makes the pending key current. Call this only after `distributeKey` has succeeded. */
export async function promoteKey(context: RotationContext, versionId: string, key: SecretKey): Promise<void> {
    const { deps, versions, keys, settings } = context;
    try {
        await deps.secret.makeCurrent(versionId, versions.current);
    } catch (error) {
        // If the move of AWSCURRENT succeeded but its response was lost, the SDK's retry fails. Ignore that error.
        const { stages } = await deps.secret.describe();
        if (!stages[versionId]?.includes("AWSCURRENT")) throw error;
    }
    deps.log({ event: "key-current", version: versionId, key: computeSshFingerprint(key.publicKey) });
    // Record when the old key was replaced. If this fails, the scheduled run records a later time instead.
    const times = { now: deps.now(), overlapSeconds: settings.overlapSeconds };
    const keyPlan = planKeys(keys.records, { current: versionId, pending: undefined }, [key], times);
    await awaitAll(keyPlan.changed.map((record) => deps.registry.put(record)));
}
