/** Finds the grants that a run has left as they were, although the program changes them (docs/adr/0083). */
import { isDeepStrictEqual } from "node:util";
import { lookUpHoldings } from "../../../provider/engine/classes/refusal";
import { hasUnknown } from "../../../provider/engine/inputs";
import type { Gate } from "../../../provider/shared/access/gate";
import { ACCESS_PROPERTIES, listDifferences } from "../../../provider/shared/access/grant-values";
import { tryParseJson } from "../../../provider/shared/json";
import { valueIfKnown } from "../arguments/plain-values";
import { isObject } from "../arguments/type-guards";
import type { ComponentContext } from "../component-context";
import type { DeployedChild } from "../state/find-deployment";
import { readRegisteredOutputs, resolveUrn } from "../state/read-state";
import { findDeployed, resolveInputs, type Grant } from "./grants";

/**
 * Pulumi answers for a grant that `--target` or `--exclude` skips as for one that it has updated, but with its old
 * outputs. Returns each such grant's name, with the properties that differ.
 * @param removed the entries that the change removes
 */
export async function listLeftOut(
    { name, parent }: Pick<ComponentContext, "name" | "parent">,
    grants: readonly Grant[],
    children: readonly DeployedChild[],
    removed: readonly Gate[],
): Promise<readonly string[]> {
    const examined = grants.map(async (grant) => {
        const properties = ACCESS_PROPERTIES.filter(
            (property) =>
                !grant.unmanaged.includes(property) &&
                (grant.props[property] !== undefined || property === "permissionsBoundary"),
        );
        const inputs = Object.entries(await resolveInputs(grant, properties));
        const planned = Object.fromEntries(inputs.filter(([, value]) => !hasUnknown(value)));
        const compare = (actual: unknown): string[] =>
            listDifferences(planned, isObject(actual) ? actual : {}, removed);
        const before = findDeployed(grant, children)?.outputs;
        if (before !== undefined && compare(before).length === 0) return [];
        // The engine refuses to write the record if it depends on a new grant that is left out.
        if ((await valueIfKnown(grant.resource.id)) === undefined) return [];
        const urn = await resolveUrn(grant.resource.urn);
        const { outputs } = await readRegisteredOutputs(urn).catch(() => ({ outputs: before ?? {} }));
        const isWritten = before && properties.some((key) => !isDeepStrictEqual(before[key], outputs[key]));
        const differences = isWritten === true ? [] : compare(outputs);
        return differences.length === 0 ? [] : [{ grant, urn, compare, differences }];
    });
    const suspects = (await Promise.all(examined)).flat();
    if (suspects.length === 0) return [];
    // If the engine has stored the planned inputs, the provider has only respelt them.
    const stored = await lookUpHoldings(
        `${name}:inputs`,
        suspects.map(({ urn }) => urn),
        parent,
    );
    return suspects.flatMap(({ grant, urn, compare, differences }) => {
        const unstored = compare(tryParseJson(stored[urn]?.inputs ?? ""));
        const properties = differences.filter((property) => unstored.includes(property));
        return properties.length === 0 ? [] : `${grant.name} (${properties.join(", ")})`;
    });
}
