/** Finds the components whose last change of who gets in did not finish, and who may get in because of that. */
import { parseResourceName, type StateDetails } from "../../provider/engine/exported-state";
import { filterByToken } from "../../provider/engine/stored-resources";
import type { ComponentAccess } from "../../provider/read-access";
import {
    parseAttempt,
    UNFINISHED_WARNING,
    identifyChild,
    findUnsettled,
    mergeGates,
} from "../../provider/shared/access/attempt";
import { mapEntries, type Gate } from "../../provider/shared/access/gate";
import { groupBy } from "./group-by";
import type { Finding } from "./report";

/** The gates with those who may get in, by the component's URN. */
export type Unsettled = ReadonlyMap<string, readonly Gate[]>;

export function findUnsettledGates({ state, attempts }: StateDetails): Unsettled {
    const byParent = groupBy(state.resources, ({ parent = "" }) => parent);
    const listChildren = (urn: string) => byParent.get(urn) ?? [];
    const found = attempts.flatMap(({ parent = "", outputs }) => {
        const attempt = parseAttempt(outputs);
        if (attempt === undefined) return [];
        // A role's policies are its own children.
        const children = listChildren(parent).flatMap((child) => [child, ...listChildren(child.urn)]);
        const [record] = filterByToken(children, "shared:AccessRecord");
        const replaced = children.filter(({ isPendingDelete }) => isPendingDelete).map(identifyChild);
        const gates = findUnsettled(
            { ...attempt, deletions: [...attempt.deletions, ...replaced] },
            record?.outputs.attempt,
            new Set(children.map(identifyChild)),
        );
        return gates === undefined ? [] : [[parent, gates] as const];
    });
    return new Map(found);
}

/** Adds those who may get in to the components' gates. A component whose first deployment failed has only those. */
export function addUnsettled(
    components: readonly ComponentAccess[],
    unsettled: Unsettled,
): readonly { name: string; gates: readonly Gate[] }[] {
    const byId = new Map(components.map(({ id, name, access }) => [id, { name, gates: access.gates }]));
    for (const [urn, uncertain] of unsettled) {
        const { name = parseResourceName(urn), gates = [] } = byId.get(urn) ?? {};
        const marked = mapEntries(uncertain, (entry) => ({
            ...entry,
            how: `${entry.how} (perhaps: unfinished update)`,
        }));
        byId.set(urn, { name, gates: mergeGates(withoutRights(gates), withoutRights(marked)) });
    }
    return [...byId.values()];
}

/** The report has no rights, so entries that differ only in those are listed once. */
function withoutRights(gates: readonly Gate[]): readonly Gate[] {
    return mapEntries(gates, ({ rights: _rights, limits: _limits, ...entry }) => entry);
}

export function reportUnsettled(unsettled: Unsettled): readonly Finding[] {
    return [...unsettled.keys()].map((urn) => ({
        component: parseResourceName(urn),
        topic: "deployment",
        state: "attention",
        text: UNFINISHED_WARNING,
        remedy: "Run `pulumi up` without `--target` or `--exclude`. It tries again, and shows the error if it remains.",
    }));
}
