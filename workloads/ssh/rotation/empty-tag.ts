/**
 * Refuses a new `workerTag` that no machine has. That tag selects the workers, the machines that get the SSH keys, so a
 * typo in it would remove the keys from all of them.
 */
import { PortcullisError } from "../../../provider/shared/errors";
import type { WorkerRecord } from "../workers/records";
import type { RotationContext } from "./context";
import type { WorkerTag } from "./settings";

/**
 * Returns the previous tag's workers if no machine has the current tag. Each tag has its own SSM document, so a worker
 * whose record names another document belongs to a previous tag.
 */
export function findStrandedWorkers({
    machines: taggedMachines,
    workers,
    settings,
}: RotationContext): WorkerRecord[] {
    if (taggedMachines.length > 0) return [];
    return [...workers.values()].filter(
        ({ document }) => document !== undefined && document !== settings.document,
    );
}

/** Tells Pulumi's program that no machine has the tag. */
export interface UnusedTag {
    readonly unusedTag: WorkerTag;
}

export function findUnusedTag({ machines, settings }: RotationContext): UnusedTag | undefined {
    return machines.length === 0 ? { unusedTag: settings.tag } : undefined;
}

/** @throws PortcullisError `Lockout`, which stops Pulumi before it removes keys from the previous tag's workers */
export function refuseEmptyTag(context: RotationContext): void {
    const stranded = findStrandedWorkers(context);
    if (stranded.length === 0) return;
    const { key, value } = context.settings.tag;
    throw new PortcullisError({
        code: "Lockout",
        property: "workerTag",
        problem: `No machine has the tag ${key}=${value}. The ${stranded.length} workers with the previous tag are unchanged.`,
        remedy: "Check the spelling of the tag, or set it on the machines first, and run the same command again.",
    });
}
