/** Finds the grants that a run has left as they were, although the program changes them (docs/adr/0083). */
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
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

export interface LeftOut {
    /** The grant's name, and what it lacks. */
    readonly text: string;
    readonly isNew: boolean;
    /** Whether the run changes another grant, from which access may be moving to this one. */
    readonly isBypassed: boolean;
}

interface Suspect {
    readonly grant: Grant;
    readonly urn: string;
    /** The properties that are not as planned: none if the run has written them. Undefined if there is no grant. */
    readonly differences: readonly string[] | undefined;
    readonly compare: (actual: unknown) => readonly string[];
}

/**
 * Pulumi answers for a grant that `--target` or `--exclude` skips as for one that it has updated, but with old outputs.
 * @param removed the entries that the change removes
 */
export async function listLeftOut(
    { name, parent }: Pick<ComponentContext, "name" | "parent">,
    grants: readonly Grant[],
    children: readonly DeployedChild[],
    removed: readonly Gate[],
): Promise<readonly LeftOut[]> {
    const suspects = (await Promise.all(grants.map((grant) => examine(grant, children, removed)))).flat();
    const urns = suspects.flatMap(({ urn, differences }) => (differences?.length ? urn : []));
    const stored = urns.length === 0 ? {} : await lookUpHoldings(`${name}:inputs`, urns, parent);
    return suspects.flatMap(({ grant, urn, differences, compare }): LeftOut[] => {
        if (differences === undefined) return [{ text: grant.name, isNew: true, isBypassed: false }];
        // If the engine has stored the planned input, the provider has only respelt it.
        const unstored = compare(tryParseJson(stored[urn]?.inputs ?? ""));
        const properties = differences.filter((property) => unstored.includes(property)).join(", ");
        const isBypassed = suspects.some(
            (other) => other.differences?.length === 0 && sharesAccess(grant, other.grant),
        );
        return properties === "" ? [] : [{ text: `${grant.name} (${properties})`, isNew: false, isBypassed }];
    });
}

/** Access can move among a role's policies, among the labels of SSH's roles, and among the rules of a network. */
function sharesAccess(one: Grant, other: Grant): boolean {
    return (
        /:RolePolicy$|IngressRule$/.test(one.type) &&
        one.type === other.type &&
        one.opts.parent === other.opts.parent
    );
}

async function examine(
    grant: Grant,
    children: readonly DeployedChild[],
    removed: readonly Gate[],
): Promise<Suspect[]> {
    const hasId = (await valueIfKnown(grant.resource.id)) !== undefined;
    if (hasId ? children.length === 0 : pulumi.runtime.isDryRun()) return [];
    const properties = ACCESS_PROPERTIES.filter(
        (key) =>
            !grant.unmanaged.includes(key) &&
            (grant.props[key] !== undefined || key === "permissionsBoundary"),
    );
    const inputs = Object.entries(await resolveInputs(grant, properties));
    const planned = Object.fromEntries(inputs.filter(([, value]) => !hasUnknown(value)));
    const compare = (actual: unknown): string[] =>
        listDifferences(planned, isObject(actual) ? actual : {}, removed);
    const before = findDeployed(grant, children)?.outputs;
    if (before !== undefined && compare(before).length === 0) return [];
    const urn = await resolveUrn(grant.resource.urn);
    // The engine does not know a grant that has failed. It skips the record then.
    const after = (await readRegisteredOutputs(urn).catch(() => undefined))?.outputs;
    if (after === undefined) return [];
    if (!hasId) return [{ grant, urn, differences: undefined, compare }];
    // What the run has written is the plan in the provider's spelling.
    const differences = compare(after).filter((key) => !before || isDeepStrictEqual(before[key], after[key]));
    return before === undefined && differences.length === 0 ? [] : [{ grant, urn, differences, compare }];
}
