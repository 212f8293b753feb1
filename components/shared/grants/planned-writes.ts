/** Lists what an update is about to write to a gate's grants, so that the next one can ask the service (docs/adr/0003). */
import { setImmediate as nextTurn } from "node:timers/promises";
import { UNKNOWN } from "../../../provider/engine/resource";
import type { Write } from "../../../provider/shared/access/attempt";
import { groupBy, sortDistinct } from "../../../provider/shared/group-by";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { resolvePlanned, type PlannedValues } from "../arguments/planned-values";
import { differsFrom, digestInput, isChanged, listProperties } from "./digests";
import { digestValue } from "./grant-values";
import { findDeployed, isGrant, type DeclaredGrants, type Grant } from "./grants";
import { foresee } from "../pulumi/output-dependencies";
import type { LastUpdate } from "./last-update";
import type { FindKind, GrantKind, Properties } from "./services";

const LATE = { all: UNKNOWN, nonSecret: UNKNOWN, hasSecrets: false } as const;

/**
 * Lists the properties that the engine will write. One whose input is not known yet counts.
 * @param refreshed the grant's outputs, if the engine is about to update it
 */
export function listChanges(
    grant: Pick<Grant, "type" | "suffix">,
    inputs: Readonly<Record<string, string | undefined>>,
    { children, digests = [] }: Pick<LastUpdate, "children" | "digests">,
    refreshed?: Properties,
): string[] {
    const [known, outputs = {}] = [findDeployed(grant, digests), findDeployed(grant, children)?.outputs];
    return Object.keys(inputs).filter(
        (key) =>
            isChanged(key, inputs[key], known, outputs) ||
            (refreshed !== undefined && differsFrom(inputs[key], refreshed[key])),
    );
}

/** Returns whether a grant only has another label: one that the program has dropped has all its values. */
export function isRelabelled(
    { type }: Pick<Grant, "type">,
    inputs: Readonly<Record<string, string | undefined>>,
    children: LastUpdate["children"],
    declared: DeclaredGrants,
): boolean {
    return children.some(
        (child) =>
            child.type === type &&
            !declared.has(child.suffix) &&
            Object.entries(inputs).every(([key, input]) => !differsFrom(input, child.outputs[key])),
    );
}

/** Waits for no input, because one may depend on a grant that waits for the result. */
export async function describeWrite(
    grant: Grant,
    last: LastUpdate,
    findKind: FindKind,
    refreshed: Properties | undefined,
): Promise<Write | undefined> {
    const { type, suffix, name, props } = grant;
    const readOutput: Parameters<typeof foresee>[1] = (child, output) =>
        last.children.find((each) => each.type === child.type && each.urn.endsWith(`::${child.name}`))
            ?.outputs[output];
    const kind = await findKind(type);
    const [keys, timeUp] = [listProperties(grant), nextTurn(LATE)];
    const peeks = [...keys, ...(kind?.naming ?? [])].map(
        async (key) =>
            [key, await Promise.race([resolvePlanned(foresee(props[key], readOutput)), timeUp])] as const,
    );
    const values = new Map<string, PlannedValues<unknown>>(await Promise.all(peeks));
    const inputs = Object.fromEntries(keys.map((key) => [key, digestInput(values.get(key)?.all)]));
    const deployed = findDeployed(grant, last.children)?.outputs;
    const known = findDeployed(grant, last.digests ?? [])?.values;
    // The update also puts back what a stored refresh has found changed.
    const hasDrift = keys.some((key) => known?.[key] !== digestValue(deployed?.[key]));
    const properties = listChanges(grant, inputs, last, refreshed ?? (hasDrift ? deployed : undefined));
    if (deployed !== undefined && properties.length === 0) return undefined;
    const isNew = deployed === undefined || kind?.naming.some((key) => properties.includes(key)) === true;
    const created = kind && isNew && isGrant(type) ? await describeCreate(kind, name, values) : [];
    return { type, suffix, properties: deployed === undefined ? [] : properties, created };
}

/** Returns nothing unless the object is known to be absent: one that is there already is somebody else's. */
export async function describeCreate(
    kind: GrantKind,
    child: string,
    inputs: ReadonlyMap<string, PlannedValues<unknown>>,
): Promise<Write["created"]> {
    const naming = [...inputs].filter(([key]) => kind.naming.includes(key));
    if (naming.some(([, { all }]) => digestInput(all) === undefined)) return [];
    const values = Object.fromEntries(naming.map(([key, { all }]) => [key, all]));
    const found = await kind.find(values, child).catch(() => undefined);
    if (found === undefined || found.length > 0) return [];
    const secrets = naming.flatMap(([, { all, hasSecrets }]) => (hasSecrets ? String(all) : []));
    const trust = inputs.get("assumeRolePolicy");
    return [{ child, values, secrets, trust: trust && digestInput(trust.all) }];
}

/** Keeps what an unfinished update was writing, beside what this one writes. */
export function mergeWrites(pending: readonly Write[], writes: readonly Write[]): Write[] {
    const byGrant = groupBy([...writes, ...pending], ({ type, suffix }) => `${type} ${suffix}`);
    return [...byGrant.values()].map((same) => ({
        ...same[0],
        properties: sortDistinct(same.flatMap(({ properties }) => properties)),
        // A label may have stood for another object in each.
        created: [
            ...new Map(
                same.flatMap(({ created }) => created).map((one) => [canonicalJson(one), one]),
            ).values(),
        ],
    }));
}
