/** Compares some of a stack's objects for a component's table, with the readers of the review (docs/adr/0115). */
import { isDeepStrictEqual } from "node:util";
import { hideValues } from "../../../provider/review/plan-stacks";
import type { Comparison } from "../../../provider/shared/access/settings";
import { compareStacks, type Sides } from "../../../provider/shared/grants/compare";
import type { Reader } from "../../../provider/shared/grants/grant";
import { SECRET, Stack, type Resource } from "../../../provider/shared/grants/stack";
import { mapValues } from "../../../provider/shared/group-by";
import { parseUrn } from "../../../provider/engine/engine-names";

export interface StoredObject {
    readonly urn: string;
    readonly outputs: Readonly<Record<string, unknown>>;
    readonly secretNames?: readonly string[] | undefined;
}

/** @param properties the outputs that the reader takes for inputs */
export function compareObjects(
    { before, after }: Sides<readonly StoredObject[]>,
    properties: readonly string[],
    reader: Reader,
): Comparison {
    const toStack = (objects: readonly StoredObject[], others: readonly StoredObject[]): Stack =>
        new Stack(
            objects.map(({ urn, outputs, secretNames = [] }): Resource => {
                const { types, name } = parseUrn(urn);
                const other = others.find((each) => each.urn === urn);
                const hide = (value: unknown, key: string): unknown =>
                    secretNames.includes(key) ? SECRET : hideValues(value);
                const own = Object.fromEntries(properties.map((key) => [key, outputs[key]]));
                const changed = properties.filter(
                    (key) => !isDeepStrictEqual(outputs[key], other?.outputs[key]),
                );
                return {
                    urn,
                    name,
                    type: types.replace(/.*\$/, ""),
                    id: urn,
                    inputs: mapValues(own, hide),
                    outputs: {},
                    changed,
                };
            }),
        );
    const { differences } = compareStacks({ before: toStack(before, after), after: toStack(after, before) }, [
        reader,
    ]);
    const list = (wanted: string) =>
        differences.flatMap(({ sign, how, grant }) =>
            sign === wanted ? { who: grant.holder.label, how } : [],
        );
    return { gains: list("+"), losses: list("-"), unknown: [...new Set(list("?").map(({ how }) => how))] };
}
