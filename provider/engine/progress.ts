/**
 * Tells from a state whether a component's last update has finished, and whether it may be trusted if not
 * (docs/adr/0052). An update stores a start entry before it writes to a service, and an end entry afterwards.
 */
import { z } from "zod";
import { shellQuote } from "../shared/text/shell-quote";

/** An entry's id until a refresh changes it. A difference in its outputs would count as a change. */
export const PROGRESS_ID = "progress";

const entrySchema = z.object({
    kind: z.enum(["start", "end"]),
    /** Random, and the same in all entries of one update of a component. */
    run: z.string(),
    /** Pairs an end with its start. Children that are declared after an end get another pair. */
    pair: z.number(),
    /** The deployed children that the program had not declared by the end, by `identifyChild`. Pulumi deletes last. */
    deletions: z.array(z.string()).default([]),
    /** The component's anchor, by `identifyChild`. It depends on all children, so `destroy` deletes it before them. */
    anchor: z.string().optional(),
});
export type ProgressEntry = z.input<typeof entrySchema>;

/** Whether the type belongs to a provider that compares a program with the state, and not with its service. */
export function trustsState(type: string): boolean {
    return /^(aws|vault|kubernetes):/.test(type);
}

/** A refresh does not clear the error of a Kubernetes object that is not ready, and its outputs are the cluster's. */
export function hidesFailedWrite(type: string): boolean {
    return /^(aws|vault):/.test(type);
}

type Stored = { readonly outputs: Readonly<Record<string, unknown>> };

export function isProgressEntry({ outputs }: Stored): boolean {
    return entrySchema.safeParse(outputs.progress).success;
}

/**
 * Returns the start entries of the updates that did not finish.
 * @param childIds the component's children in the state, by `identifyChild`
 */
export function listUnfinished<Resource extends Stored>(
    resources: readonly Resource[],
    childIds: ReadonlySet<string>,
): Resource[] {
    const entries = resources.map(({ outputs }) => entrySchema.safeParse(outputs.progress).data);
    return resources.filter((_, index) => {
        const start = entries[index];
        if (start?.kind !== "start") return false;
        const ends = entries.flatMap((each) => (each?.kind === "end" && each.run === start.run ? each : []));
        const end = ends.find(({ pair }) => pair === start.pair);
        const isLeft = (id: string) => childIds.has(id) && ends.every((each) => each.deletions.includes(id));
        const isDestroyed = end?.anchor !== undefined && !childIds.has(end.anchor);
        return end === undefined || isDestroyed || end.deletions.some(isLeft);
    });
}

/** Returns the command that finishes an update. With `--yes`, it must not depend on which stack is selected. */
export function formatRefreshCommand(stack: string): string {
    return `pulumi up --refresh --yes --stack ${shellQuote(stack)}`;
}
