/** Undoes what a refresh has copied into the state, so that the probes compare with the program (docs/adr/0084). */
import { z } from "zod";
import {
    hasEncrypted,
    parseResourceName,
    type ExportedResource,
} from "../../../provider/engine/exported-state";
import { declaredGrantSchema, ROLE_PROPERTIES } from "../../../provider/shared/access/record";
import { tryParseJson } from "../../../provider/shared/json";
import { groupBy } from "../../../provider/shared/group-by";
import { filterByType } from "./deployed";
import { changed, judgeObservations } from "./drift";
import type { Answer } from "./probe";

const grantsSchema = z.string().transform(tryParseJson).pipe(z.array(declaredGrantSchema));

export interface Declared {
    readonly resources: readonly ExportedResource[];
    /** The grants that the state has lost. */
    readonly findings: readonly Answer[];
    /** The names of the components whose records do not have the values, as under 0.5.0. */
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

export function restoreDeclared(resources: readonly ExportedResource[]): Declared {
    const byParent = groupBy(resources, ({ parent = "" }) => parent);
    const listChildren = (urn: string): readonly ExportedResource[] => byParent.get(urn) ?? [];
    const restored = new Map<ExportedResource, ExportedResource["outputs"]>();
    const outdated = new Set<string>();
    const findings = filterByType(resources, "shared:AccessRecord").flatMap(
        ({ parent = "", inputs = {} }): Answer[] => {
            const component = parseResourceName(parent);
            const grants = grantsSchema.safeParse(inputs.grantValues).data;
            if (grants === undefined) {
                outdated.add(component);
                return [];
            }
            // A role's policies are its own children.
            const children = listChildren(parent).flatMap((child) => [child, ...listChildren(child.urn)]);
            const byId = groupBy(children, ({ type, id = "" }) => `${type} ${id}`);
            const secrets = grantsSchema.safeParse(inputs.secretGrantValues).data ?? [];
            for (const { type, id, values } of [...grants, ...secrets])
                for (const child of byId.get(`${type} ${id}`) ?? []) {
                    const outputs = restored.get(child) ?? child.outputs;
                    // A value may have become a secret in an update that did not reach the record.
                    const declared = Object.entries(values)
                        .filter(([key]) => !hasEncrypted(outputs[key]))
                        .map(
                            ([key, value]) =>
                                [key, isByHand(child, key) ? undefined : (value ?? undefined)] as const,
                        );
                    restored.set(child, {
                        ...outputs,
                        ...Object.fromEntries(declared),
                    });
                }
            const lost = grants
                .filter(({ type, id }) => !byId.has(`${type} ${id}`))
                // An id may repeat a secret argument.
                .map(({ name }) => changed(`The last update declared ${name}, but the state has lost it.`));
            return lost.length === 0 ? [] : [{ component, topic: "drift", ...judgeObservations(lost, "") }];
        },
    );
    return {
        resources: resources.map((each) => ({ ...each, outputs: restored.get(each) ?? each.outputs })),
        findings,
        outdated,
    };
}
