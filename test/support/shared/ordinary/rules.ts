/** What a run of the simulated engine must not do, as lists of faults. */
import { GRANT_INPUTS } from "../../../../provider/shared/access/record";
import { isUnknown, isSameValue } from "../../../../tools/pulumi/plugins/values";
import type { Run, State, Step, Stored } from "./simulate";
import { identityOf, writeOnlyInputs } from "./providers";

export const describeSteps = (steps: readonly Step[]): readonly string[] =>
    steps.map(({ operation, resource, changed }) => `${operation} ${resource.name} ${changed.join()}`.trim());

/** Objects that are created while they exist, and then deleted, or whose creation collides. */
export function findCollisions({ steps, state }: Run): readonly string[] {
    const remaining = new Map([...state.values()].map((resource) => [identityOf(resource), resource]));
    return steps.flatMap(({ operation, resource }) => {
        const identity = identityOf(resource);
        const twin = operation === "delete" && identity !== undefined && remaining.get(identity);
        return twin ? [`${twin.name} is the object that goes with ${resource.name}.`] : [];
    });
}

/** Kubernetes objects that hold nothing, and that nothing outside the component refers to. */
const DISPOSABLE =
    /:(PrometheusRule|ConfigMap|HTTPRoute|CronJob|NetworkPolicy|ExternalSecret|Role|RoleBinding)$/;

/** What a rename or a reordering takes away. A new label may get a new child in place of the old one. */
export function findLosses({ steps }: Run, isLabel: boolean): readonly string[] {
    const count = (operation: Step["operation"], type: string): number =>
        steps.filter((step) => step.operation === operation && step.resource.type === type).length;
    const losses = steps.filter(({ operation, resource: { type } }) => {
        if (operation === "delete") return !isLabel || count("delete", type) > count("create", type);
        return operation === "replace" && !(type.startsWith("kubernetes:") && DISPOSABLE.test(type));
    });
    return describeSteps(losses);
}

function holdsUnknown(value: unknown): boolean {
    return (
        isUnknown(value) ||
        (typeof value === "object" && value !== null && Object.values(value).some(holdsUnknown))
    );
}

/**
 * The inputs that an unknown argument reaches, and the resources that it replaces, where no known value would. An input
 * that depends on the argument's source counts too: the engine takes it for unknown when the source is deleted first.
 *
 * @param known previews with other values of the argument
 */
export function findSpread(unknown: Run, source: string, known: readonly Run[]): readonly string[] {
    const steps = known.flatMap((run) => run.steps);
    const stepsOf = ({ urn }: Stored) => steps.filter(({ resource }) => resource.urn === urn);
    const reached = [...unknown.state.values()].flatMap((resource) =>
        Object.keys(resource.inputs)
            .filter((key) => ![...GRANT_INPUTS, ...(resource.ignoredInputs ?? [])].includes(key))
            .filter(
                (key) =>
                    holdsUnknown(resource.inputs[key]) ||
                    resource.propertyDependencies[key]?.includes(source),
            )
            .filter(
                (key) =>
                    !stepsOf(resource).some(
                        ({ operation, changed }) => operation !== "update" || changed.includes(key),
                    ),
            )
            .map((key) => `${resource.name}.${key} is unknown`),
    );
    const replaced = unknown.steps.filter(
        ({ operation, resource }) =>
            /replace|delete/.test(operation) &&
            !stepsOf(resource).some((step) => step.operation !== "update"),
    );
    return [...reached, ...describeSteps(replaced)].filter((fault) => !/(^| )source\b/.test(fault));
}

/**
 * The state after this update of a run has failed, and a refresh has followed. The provider has saved the new inputs, and
 * the refresh has read back those that it can. What depends on the resource has not run, and nothing was deleted.
 */
export function failUpdate(before: State, { state }: Run, { resource, old }: Step): State {
    const unreadable = writeOnlyInputs(resource.type).map((key) => [key, resource.inputs[key]] as const);
    const after = new Map(before);
    const blocked = new Set([resource.urn]);
    for (const each of state.values()) {
        if (each.dependencies.some((urn) => blocked.has(urn))) blocked.add(each.urn);
        if (!blocked.has(each.urn) && !each.isComponent) after.set(each.urn, each);
    }
    const failed = old ?? resource;
    return after.set(resource.urn, {
        ...failed,
        inputs: { ...failed.inputs, ...Object.fromEntries(unreadable) },
    });
}

/** What the run after a failed update leaves undone. */
export function findSkippedWork(clean: Run, { resource, changed }: Step, again: Run): readonly string[] {
    if (again.refusal !== undefined) return [];
    const isUnreadable = writeOnlyInputs(resource.type).some((key) => changed.includes(key));
    const isRepeated = again.steps.some(
        ({ operation, resource: { type } }) => type === resource.type && operation !== "delete",
    );
    const different = [...clean.state.values()].filter(
        ({ urn, inputs }) => !isSameValue(again.state.get(urn)?.inputs, inputs),
    );
    return [
        ...(isUnreadable && !isRepeated ? [`the work of ${resource.name} is never done`] : []),
        ...different.map(({ name }) => `${name} ends differently after ${resource.name} has failed`),
    ];
}
