/**
 * Handles the "release" event, which Pulumi sends to the key rotation's Lambda function when the login user or the
 * worker tag changes. Workers are the machines with that tag. The event installs or removes their SSH keys.
 */
import type { z } from "zod";
import { PortcullisError } from "../../../provider/shared/errors";
import { runOnWorkers } from "../workers/commands";
import { findUnusedTag, refuseEmptyTag, type UnusedTag } from "./empty-tag";
import { loadCurrentContext } from "./reconcile";
import type { releaseEventSchema, RotationSettings } from "./settings";
import { distributeKey } from "./steps";
import type { FunctionRun } from "./dependencies";

export type ReleaseEvent = z.infer<typeof releaseEventSchema>;

/** `released` lists the IDs of workers whose keys were removed. `left` says, by ID, why a worker kept its keys. */
export interface ReleaseResult {
    readonly released: readonly string[];
    readonly left: Readonly<Record<string, string>>;
}

/**
 * Installs the current key on create and update, and removes all managed keys on delete.
 * @throws PortcullisError if the new workers reject the key, so that Pulumi leaves the old workers unchanged
 */
export async function handleReleaseEvent(
    functionRun: FunctionRun,
    settings: RotationSettings,
    event: ReleaseEvent,
): Promise<ReleaseResult | UnusedTag | undefined> {
    if (event.tf.action === "delete") return removeManagedKeys(functionRun, settings, event);
    const context = await loadCurrentContext(functionRun, settings);
    refuseEmptyTag(context);
    if (context.current !== undefined && context.running.length > 0)
        await distributeKey(context, context.current);
    return findUnusedTag(context);
}

/**
 * Removes all managed keys from the reachable workers. The event has the old user, tag and SSM document, and `settings`
 * has the current ones. If only the tag changed, a machine with both tags still needs its keys, and keeps them.
 */
export async function removeManagedKeys(
    functionRun: FunctionRun,
    settings: RotationSettings,
    { document, user, tag }: ReleaseEvent,
): Promise<ReleaseResult> {
    const { deps } = functionRun;
    // Each tag has its own document, so an event for the current document means that the component is being destroyed.
    // Concurrent runs that wait for new workers would reinstall the keys. Deleting the fleet's record stops those runs.
    if (document === settings.document) await deps.registry.setFleet(undefined);
    const isTagChange = document !== settings.document && (user === undefined || user === settings.user);
    const retainedIds = new Set(
        (isTagChange ? await deps.fleet.listMachines(settings.tag) : []).map(({ id }) => id),
    );
    const machines = (await deps.fleet.listMachines(tag)).filter(({ id }) => !retainedIds.has(id));
    const online = machines.filter(({ state, isOnline }) => state === "running" && isOnline);
    const released: string[] = [];
    const failures: string[] = [];
    const left: Record<string, string> = {};
    for (const { id, state } of machines.filter((machine) => !online.includes(machine)))
        left[id] = state === "stopped" ? "It is stopped." : "SSM has no connection to it.";

    const request = { document, add: [], remove: [], release: true };
    const ids = online.map(({ id }) => id);
    await runOnWorkers(functionRun, ids, request, async (id, result) => {
        if ("reason" in result) failures.push(`${id}: ${result.reason}`);
        else if (result.report.keys.length > 0) left[id] = "Its user has no other key to log in with.";
        else released.push(id);
        if (document === settings.document) await deps.registry.remove(id);
    });
    deps.log({ event: "released", released, left, failed: failures });
    if (failures.length === 0) return { released, left };
    throw new PortcullisError({
        code: "ServiceError",
        problem: `The managed keys could not be removed from ${failures.length} of ${machines.length} workers. ${failures.slice(0, 5).join(" ")}`,
        remedy: "Repair or stop these workers, or remove the tag from them, and run the same command again.",
    });
}
