/** Builds a stack's state from an update's journal, as Pulumi Cloud does. Source: apitype/journal.go of Pulumi's SDK. */
import { z } from "zod";

const urnsSchema = z.array(z.string()).nullish();
const resourceSchema = z.looseObject({
    urn: z.string(),
    aliases: urnsSchema,
    parent: z.string().optional(),
    dependencies: urnsSchema,
    propertyDependencies: z.record(z.string(), urnsSchema).nullish(),
});
const operationSchema = z.looseObject({ type: z.string() });
export const deploymentSchema = z.looseObject({
    resources: z.array(resourceSchema).nullish(),
    pending_operations: z.array(operationSchema).nullish(),
});

const KIND = {
    begin: 0,
    success: 1,
    failure: 2,
    refreshed: 3,
    outputs: 4,
    write: 5,
    secretsManager: 6,
    rebuiltBase: 7,
} as const;

/** A field that ends in "Old" is an index in the state before the update, and one in "New" is an operation's id. */
const referenceSchema = z.int().nullish();
export const entrySchema = z.object({
    kind: z.enum(KIND),
    sequenceID: z.int(),
    operationID: z.int(),
    removeOld: referenceSchema,
    removeNew: referenceSchema,
    deleteOld: referenceSchema,
    deleteNew: referenceSchema,
    pendingReplacementOld: referenceSchema,
    pendingReplacementNew: referenceSchema,
    state: resourceSchema.optional(),
    operation: operationSchema.optional(),
    isRefresh: z.boolean().optional(),
    secretsProvider: z.unknown().optional(),
    newSnapshot: deploymentSchema.optional(),
});

export type Deployment = z.output<typeof deploymentSchema>;
export type JournalEntry = z.output<typeof entrySchema>;
type Resource = z.output<typeof resourceSchema>;

/** The CLI sends entries in parallel, so they may be in any order. */
export function applyJournal(start: Deployment, entries: readonly JournalEntry[]): Deployment {
    let replay = new Replay(start);
    for (const entry of entries.toSorted((a, b) => a.sequenceID - b.sequenceID)) {
        if (entry.kind === KIND.write) replay = new Replay(entry.newSnapshot ?? {});
        else if (entry.kind === KIND.rebuiltBase) replay = new Replay(replay.build());
        else replay.add(entry);
    }
    return replay.build();
}

class Replay {
    readonly #old: Map<unknown, Resource>;
    readonly #new = new Map<unknown, Resource>();
    readonly #pending = new Map<number, z.output<typeof operationSchema>>();
    #hasRefresh = false;

    constructor(private base: Deployment) {
        this.#old = new Map((base.resources ?? []).entries());
    }

    add(entry: JournalEntry): void {
        const { kind, operationID, operation, state } = entry;
        this.#hasRefresh ||= kind === KIND.refreshed || entry.isRefresh === true;
        if (kind === KIND.secretsManager)
            this.base = { ...this.base, secrets_providers: entry.secretsProvider };
        else if (kind === KIND.outputs) this.#edit(entry, "remove", (stored) => state ?? stored);
        else if (kind !== KIND.begin) this.#pending.delete(operationID);
        else if (operation) this.#pending.set(operationID, operation);
        if (kind === KIND.refreshed) this.#edit(entry, "remove", () => state);
        if (kind !== KIND.success) return;
        if (state) this.#new.set(operationID, state);
        this.#edit(entry, "remove", () => undefined);
        this.#edit(entry, "delete", (stored) => ({ ...stored, delete: true }));
        this.#edit(entry, "pendingReplacement", (stored) => ({ ...stored, pendingReplacement: true }));
    }

    build(): Deployment {
        const resources = [...this.#new.values(), ...this.#old.values()];
        const urns = new Set(resources.map(({ urn }) => urn));
        const renamed = new Map(
            resources.flatMap(({ urn, aliases }) => aliases?.map((old) => [old, urn]) ?? []),
        );
        // Only a refresh removes a resource that others depend on.
        const relink = (list: readonly string[] | null | undefined) =>
            list?.map((urn) => renamed.get(urn) ?? urn).filter((urn) => !this.#hasRefresh || urns.has(urn));
        const creating = this.base.pending_operations?.filter(({ type }) => type === "creating") ?? [];
        return {
            ...this.base,
            resources: resources.map(({ aliases: _aliases, ...resource }) => ({
                ...resource,
                parent: renamed.get(resource.parent ?? "") ?? resource.parent,
                dependencies: relink(resource.dependencies),
                propertyDependencies: Object.fromEntries(
                    Object.entries(resource.propertyDependencies ?? {}).map(([key, list]) => [
                        key,
                        relink(list),
                    ]),
                ),
            })),
            pending_operations: [...this.#pending.values(), ...creating],
        };
    }

    /** Changes the resources that the entry's field refers to, or removes them. */
    #edit(
        entry: JournalEntry,
        field: "remove" | "delete" | "pendingReplacement",
        change: (stored: Resource) => Resource | undefined,
    ): void {
        for (const [resources, key] of [
            [this.#old, entry[`${field}Old`]],
            [this.#new, entry[`${field}New`]],
        ] as const) {
            const stored = resources.get(key);
            const changed = stored && change(stored);
            if (changed) resources.set(key, changed);
            else resources.delete(key);
        }
    }
}
