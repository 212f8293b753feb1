/** Undoes what a refresh has copied into the state, so that the probes compare with the program (docs/adr/0084). */
import { z } from "zod";
import { DECLARED_OUTPUT, identifyChild } from "../../../provider/engine/engine-names";
import {
    hasEncrypted,
    parseResourceName,
    type ExportedResource,
    type StateDetails,
} from "../../../provider/engine/state/exported-state";
import { parseComponentUrn } from "../../../provider/engine/state/stored-resources";
import { declaredGrantSchema, GRANT_INPUTS, ROLE_PROPERTIES } from "../../../provider/shared/access/record";
import { unpackJson } from "../../../provider/shared/access/stored/packed";
import { groupBy } from "../../../provider/shared/group-by";
import { filterByType } from "./deployed";
import { changed, judgeObservations } from "./drift";
import type { Answer } from "./probe";

const grantsSchema = z.string().transform(unpackJson).pipe(z.array(declaredGrantSchema));
const inputsSchema = z.record(z.string(), z.record(z.string(), z.unknown()));

export interface Declared {
    readonly resources: readonly ExportedResource[];
    /** The children that the state has lost. */
    readonly findings: readonly Answer[];
    /** The names of the components whose last update stored no values, as under earlier releases. */
    readonly outdated: ReadonlySet<string>;
}

/** An update leaves some properties of a Vault role that the program lacks, and the record then has them like any output. */
function isByHand({ type, inputs, outputs }: ExportedResource, key: string): boolean {
    const isLeftOut =
        type.startsWith("vault:") &&
        ROLE_PROPERTIES.includes(key) &&
        inputs !== undefined &&
        !(key in inputs);
    // A refresh also drops an input whose value was removed by hand, but then the output is empty too.
    return (
        isLeftOut && !['""', "0", "false", "null", "[]", "{}"].includes(JSON.stringify(outputs[key] ?? null))
    );
}

/** @param components the outputs of each component, by its URN */
export function restoreDeclared(
    resources: readonly ExportedResource[],
    components: StateDetails["outputs"] = new Map(),
): Declared {
    const byParent = groupBy(resources, ({ parent = "" }) => parent);
    const listChildren = (urn: string): readonly ExportedResource[] => byParent.get(urn) ?? [];
    const restored = new Map<ExportedResource, ExportedResource["outputs"]>();
    const outdated = new Set<string>();
    const findings = [...byParent].flatMap(([parent, direct]): Answer[] => {
        if (parseComponentUrn(parent) === undefined) return [];
        const component = parseResourceName(parent);
        const [record] = filterByType(direct, "shared:AccessRecord");
        const [grants, secrets = []] = GRANT_INPUTS.map(
            (key) => grantsSchema.safeParse(record?.inputs?.[key]).data,
        );
        const inputs = inputsSchema.safeParse(components.get(parent)?.[DECLARED_OUTPUT]).data;
        const needsInputs = components.has(parent) && direct.some(({ type }) => type.startsWith("aws:"));
        if (record === undefined ? needsInputs && !inputs : !grants) outdated.add(component);
        // A role's policies are its own children.
        const children = direct.flatMap((child) => [child, ...listChildren(child.urn)]);
        const byId = groupBy(children, ({ type, id = "" }) => `${type} ${id}`);
        const byName = groupBy(children, identifyChild);
        const declarations = [
            ...Object.entries(inputs ?? {}).map(([key, values]) => {
                return { name: key.slice(key.indexOf("::") + 2), values, found: byName.get(key) };
            }),
            ...[...(grants ?? []), ...secrets].map((each) => ({
                ...each,
                found: byId.get(`${each.type} ${each.id}`),
            })),
        ];
        for (const { values, found = [] } of declarations)
            for (const child of found) {
                const outputs = restored.get(child) ?? child.outputs;
                // A value may have become a secret in an update that did not reach the record.
                const declared = Object.entries(values)
                    .filter(([key]) => !hasEncrypted(outputs[key]))
                    .map(
                        ([key, value]) =>
                            [key, isByHand(child, key) ? undefined : (value ?? undefined)] as const,
                    );
                restored.set(child, { ...outputs, ...Object.fromEntries(declared) });
            }
        const lost = declarations
            .filter(({ found }) => found === undefined)
            // An id may repeat a secret argument.
            .map(({ name }) => changed(`The last update declared ${name}, but the state has lost it.`));
        return lost.length === 0 ? [] : [{ component, topic: "drift", ...judgeObservations(lost, "") }];
    });
    return {
        resources: resources.map((each) => ({ ...each, outputs: restored.get(each) ?? each.outputs })),
        findings,
        outdated,
    };
}
