/** Lists what the rest of a stack has attached to the roles of its components, with the reader of the review. */
import { readIdentity } from "./identities";
import { RIGHTS } from "./statements";
import { hasEncrypted, type ExportedResource } from "../../engine/state/exported-state";
import { findHidden, SECRET, Stack } from "../../shared/grants/stack";
import { groupBy, mapValues } from "../../shared/group-by";

/** Returns a function that takes a role's URN. A role's own policies are its children, and are left out. */
export function findAttached(resources: readonly ExportedResource[]): (role: string) => readonly string[] {
    const stack = new Stack(
        resources
            .filter(({ type, isPendingDelete }) => type.startsWith("aws:iam/") && !isPendingDelete)
            .map(({ inputs = {}, ...resource }) => ({
                ...resource,
                inputs: mapValues(inputs, (value) => (hasEncrypted(value) ? SECRET : value)),
            })),
    );
    const grants = stack.resources.flatMap((resource) =>
        (readIdentity(resource, stack) ?? []).filter(
            ({ kind, holder }) =>
                kind === RIGHTS && ![resource.urn, resource.parent].includes(holder.resource?.urn),
        ),
    );
    const byRole = groupBy(grants, ({ holder }) => holder.resource?.urn);
    return (role) =>
        (byRole.get(role) ?? []).flatMap((grant) => {
            const source = `by the resource "${(grant.through?.[0] ?? grant.from).name}"`;
            const rights = findHidden(grant.value)
                ? [SECRET]
                : RIGHTS.compare([], [{ ...grant, policy: undefined }]).map(({ how }) => how);
            return rights.map((right) => `${right} (${source})`);
        });
}
