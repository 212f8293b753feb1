/** Turns a plan's steps into the stack's resources before and after them. */
import { isDeepStrictEqual } from "node:util";
import { explicitProviderName } from "../engine/declarations";
import { parseUrn } from "../engine/engine-names";
import { UNKNOWN } from "../engine/resource";
import { SECRET_SIGNATURE, SIGNATURE_KEY } from "../engine/state/exported-state";
import { UNKNOWN_SENTINELS } from "../engine/unknown-sentinels";
import type { Sides } from "../shared/grants/compare";
import {
    findHidden,
    NOT_KNOWN_YET,
    SECRET,
    Stack,
    toProperties,
    toText,
    type Properties,
    type Resource,
} from "../shared/grants/stack";
import { mapValues } from "../shared/group-by";
import { memoize } from "../shared/memo";
import type { Step } from "./plan-text";
import { findEmptied } from "./shared-objects";

export interface Change extends Partial<Sides<Resource | undefined>> {
    readonly op: string;
    readonly resource: Resource;
}

export interface PlannedStacks extends Sides<Stack> {
    /** The resources that the plan creates, changes or deletes, and those that it only forgets. */
    readonly changes: readonly Change[];
    /** The resources that lose their object to a deleted one, and so are not in `after`. */
    readonly emptied: ReadonlyMap<Resource, Resource>;
}

/** These are parts of another step, or change nothing. */
const SECONDARY = /^(refresh|create-replacement|delete-replaced|discard-replaced|remove-pending-replace)$/;

export function toStacks(steps: readonly Step[]): PlannedStacks {
    const replaced = new Set(steps.flatMap(({ op, urn }) => (op === "replace" ? urn : [])));
    // A refresh or an import comes before the resource's own step. An earlier update may have left an object to delete.
    const last = new Map<string, Step>();
    for (const step of steps) {
        const isLeftOver =
            step.oldState?.delete === true && step.op.startsWith("delete") && !replaced.has(step.urn);
        if (isLeftOver) last.set(`${step.urn} ${toText(step.oldState.id)}`, { ...step, op: "delete" });
        else if (!SECONDARY.test(step.op)) last.set(step.urn, step);
    }
    const all = [...last.values()].flatMap((step) => toChange(step) ?? []);
    const kept = all.flatMap(({ after }) => after ?? []);
    const emptied = findEmptied(
        all.flatMap(({ op, resource }) => (op === "delete" ? resource : [])),
        kept,
    );
    return {
        emptied,
        before: new Stack(all.flatMap(({ before }) => before ?? [])),
        after: new Stack(kept.filter((resource) => !emptied.has(resource))),
        changes: all.filter(({ op }) => op !== "same"),
    };
}

function toChange({ op, urn, oldState, newState, changed }: Step): Change | undefined {
    const keep = (state: Properties = {}, operation = "same"): Change => {
        const resource = toResource(urn, state, []);
        return { op: operation, resource, before: resource, after: resource };
    };
    // `--target` shows a new resource that it leaves out as unchanged.
    if (op === "same")
        return oldState?.custom === true && !oldState.id ? undefined : keep(oldState ?? newState);
    if (op.startsWith("read") || op === "discard") return keep({ ...newState, ...oldState, inputs: {} });
    if (op.startsWith("import")) return keep({ id: urn, ...newState, ...oldState });
    if (op === "delete" && oldState?.retainOnDelete === true) return keep(oldState, "retain");
    const touched = changed.length > 0 ? changed : undefined;
    const before = oldState && op !== "create" ? toResource(urn, oldState, touched) : undefined;
    if (op === "delete" || newState === undefined)
        return before && { op: "delete", resource: before, before };
    const planned = {
        ...toResource(urn, newState, op === "create" ? undefined : touched),
        id: undefined,
        outputs: {},
    };
    if (before === undefined || op !== "update") return { op, resource: planned, before, after: planned };
    // An input that the program drops may keep its value. The provider then reports no difference.
    const kept = Object.entries(before.inputs).filter(([key]) => touched?.includes(key) === false);
    const inputs = { ...Object.fromEntries(kept), ...planned.inputs };
    const after = { ...planned, id: before.id, inputs, outputs: before.outputs };
    return { op, resource: after, before: { ...before, provider: after.provider }, after };
}

const nameProvider = memoize((reference) => [
    explicitProviderName(parseUrn(reference.replace(/::[^:]*$/, "")).name || undefined),
]);

function toResource(urn: string, state: Properties, changed: readonly string[] | undefined): Resource {
    const { id, type, parent, provider, inputs, outputs, propertyDependencies } = state;
    return {
        urn,
        type: toText(type),
        name: parseUrn(urn).name,
        parent: toText(parent),
        isCustom: state.custom === true,
        provider: nameProvider(toText(provider))[0],
        id: toText(id) || undefined,
        inputs: toProperties(hideValues(inputs)),
        outputs: toProperties(outputs),
        // The cast is safe: a list of another form only finds no resource.
        dependencies: propertyDependencies as Resource["dependencies"],
        changed,
    };
}

/** With `--show-secrets`, the events have each secret's value, but still mark it. */
export function hideValues(value: unknown): unknown {
    if (value === UNKNOWN) return NOT_KNOWN_YET;
    if (typeof value === "string") return UNKNOWN_SENTINELS.has(value) ? NOT_KNOWN_YET : value;
    if (typeof value !== "object" || value === null) return value ?? undefined;
    if (Array.isArray(value)) return value.map(hideValues);
    const properties = toProperties(value);
    return properties[SIGNATURE_KEY] === SECRET_SIGNATURE ? SECRET : mapValues(properties, hideValues);
}

/** Lists the changes of the stack's outputs. Returns undefined if the plan lacks them, or may hide one in a secret. */
export function compareOutputs(step: Step | undefined): readonly string[] | undefined {
    const read = (state: Step["oldState"]) => toProperties(hideValues(state?.outputs));
    const [before, after] = [read(step?.oldState), read(step?.newState)];
    const lines = Object.keys({ ...before, ...after })
        .filter((key) => !isDeepStrictEqual(before[key], after[key]))
        .map((key) =>
            key in after ? `${key in before ? "~" : "+"} ${key}: ${JSON.stringify(after[key])}` : `- ${key}`,
        );
    return step !== undefined && (lines.length > 0 || !findHidden(after)) ? lines : undefined;
}
