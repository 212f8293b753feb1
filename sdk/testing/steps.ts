/** Defines what a run does to each resource, and which of those steps the option `protect` forbids. */
import type { Registration, StoredResource } from "./state";

export type Operation = "create" | "import" | "update" | "replace" | "delete";

export interface Step {
    readonly operation: Operation;
    readonly resource: StoredResource;
    /** What the last deployment stored of the resource, perhaps under an alias. */
    readonly old: StoredResource | undefined;
    /** The properties whose change forces a replacement. */
    readonly replaces: readonly string[];
}

/** Returns why `protect` forbids the step, or undefined if it does not. */
export function findProtectionFailure({
    operation,
    resource,
    old,
    replaces,
}: Omit<Step, "resource"> & { readonly resource: Registration }): string | undefined {
    if (old?.isProtected !== true) return undefined;
    if (operation === "delete") return "It is protected, so it cannot be deleted.";
    // One update may lift the protection and replace the resource.
    if (operation !== "replace" || resource.isProtected !== true) return undefined;
    return `It is protected, but a change of ${replaces.join(", ")} would replace it.`;
}

/** Applies `replaceOnChanges` to whole inputs. A path into an input, such as `tags.team`, has no effect. */
export function listForcedReplaces(
    { replacingInputs = [] }: Registration,
    changed: readonly string[],
): readonly string[] {
    return changed.filter((name) => replacingInputs.includes(name) || replacingInputs.includes("*"));
}
