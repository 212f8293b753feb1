/** Finds the grants that a run has left as they were, although the program changes them (docs/adr/0083). */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { lookUpHoldings } from "../../../provider/engine/classes/refusal";
import { hasUnknown } from "../../../provider/engine/inputs";
import {
    ACCESS_PROPERTIES,
    digestValues,
    predatesChange,
    type ChangedValues,
} from "../../../provider/shared/access/grant-values";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { tryParseJson } from "../../../provider/shared/json";
import { valueIfKnown } from "../arguments/plain-values";
import { isObject } from "../arguments/type-guards";
import type { ComponentContext } from "../component-context";
import type { DeployedChild } from "../state/find-deployment";
import { readRegisteredOutputs, resolveUrn } from "../state/read-state";
import { findDeployed, resolveInputs, type Grant } from "./grants";

/** For each value that a grant has, the input that led to it. Both are digests. A transform makes the two differ. */
const appliedSchema = z.string().transform(tryParseJson).pipe(z.record(z.string(), z.string())).catch({});
type Applied = Readonly<Record<string, string | undefined>>;
type Properties = Readonly<Record<string, unknown>>;

export interface LeftOut {
    /** The grant's name, and what it lacks. */
    readonly text: string;
    readonly isNew: boolean;
    /** Whether the run changes another grant, from which access may be moving to this one. */
    readonly isBypassed: boolean;
}

/** One property of a grant, after the run. */
interface Value {
    readonly property: string;
    /** Its key in `Applied`. */
    readonly key: string;
    readonly input: string;
    /** A stale value is not the planned one, although the program has changed it. */
    readonly state: "kept" | "written" | "stale" | "unknown";
}

interface Examined {
    readonly grant: Grant;
    readonly urn: string;
    readonly isMissing: boolean;
    readonly values: readonly Value[];
}

/**
 * Pulumi answers for a grant that `--target` or `--exclude` skips as for one that it has updated, but with old outputs.
 * @param lastApplied what the last run has returned as `applied`
 */
export async function findLeftOut(
    { name, parent }: Pick<ComponentContext, "name" | "parent">,
    grants: readonly Grant[],
    children: readonly DeployedChild[],
    change: ChangedValues,
    lastApplied: unknown,
): Promise<{ readonly leftOut: readonly LeftOut[]; readonly applied: string }> {
    const last: Applied = appliedSchema.parse(lastApplied);
    const all = await Promise.all(grants.map((grant) => examine(grant, children, change, last)));
    const urns = all.flatMap((each) => (hasValue(each, "stale") ? each.urn : []));
    const stored = urns.length === 0 ? {} : await lookUpHoldings(`${name}:inputs`, urns, parent);
    const applied = new Map<string, string | undefined>();
    const leftOut = all.flatMap(({ grant, urn, isMissing, values }): LeftOut[] => {
        if (isMissing) return [{ text: grant.name, isNew: true, isBypassed: false }];
        const inputs = tryParseJson(stored[urn]?.inputs ?? "");
        // If the engine has stored the planned input, the provider has only respelt it.
        const isStored = ({ property, input }: Value): boolean =>
            isObject(inputs) && digestValues(inputs[property]) === input;
        const stale = values.filter((value) => value.state === "stale" && !isStored(value));
        for (const value of values) {
            const isOpen = value.state === "unknown" || stale.includes(value);
            applied.set(value.key, isOpen ? last[value.key] : value.input);
        }
        if (stale.length === 0) return [];
        const isBypassed = all.some(
            (other) =>
                other.grant !== grant && hasValue(other, "written") && sharesAccess(grant, other.grant),
        );
        const properties = stale.map(({ property }) => property).join(", ");
        return [{ text: `${grant.name} (${properties})`, isNew: false, isBypassed }];
    });
    return { leftOut, applied: canonicalJson(Object.fromEntries(applied)) };
}

function hasValue({ values }: Examined, wanted: Value["state"]): boolean {
    return values.some(({ state }) => state === wanted);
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
    change: ChangedValues,
    last: Applied,
): Promise<Examined> {
    const hasId = (await valueIfKnown(grant.resource.id)) !== undefined;
    const urn = await resolveUrn(grant.resource.urn);
    if (!hasId && pulumi.runtime.isDryRun()) return { grant, urn, isMissing: false, values: [] };
    const properties = ACCESS_PROPERTIES.filter(
        (key) =>
            !grant.unmanaged.includes(key) &&
            (grant.props[key] !== undefined || key === "permissionsBoundary"),
    );
    const planned = await resolveInputs(grant, properties);
    const before = findDeployed(grant, children)?.outputs;
    // The engine does not know a grant that has failed. It skips the record then.
    const after =
        before === undefined || properties.some((key) => differs(key, planned, before))
            ? (await readRegisteredOutputs(urn).catch(() => undefined))?.outputs
            : before;
    // A grant that the state lacks under this name is new or renamed. A new one has all that a transform lets it have.
    const evidence = before === undefined ? { ...change, added: [] } : change;
    const values = properties.map((property): Value => {
        const actual = (after ?? before)?.[property];
        const key = digestValues(grant.type, grant.suffix, property, actual);
        const value = { property, key, input: digestValues(planned[property]) };
        if (after === undefined || hasUnknown(planned[property])) return { ...value, state: "unknown" };
        if (before !== undefined && differs(property, before, after)) return { ...value, state: "written" };
        if (!differs(property, planned, after)) return { ...value, state: "kept" };
        // No run has seen this value after an upgrade, a refresh, or an update that failed.
        const isStale =
            last[key] === undefined
                ? predatesChange(planned[property], actual, evidence)
                : last[key] !== value.input;
        return { ...value, state: isStale ? "stale" : "kept" };
    });
    return { grant, urn, isMissing: !hasId && after !== undefined, values };
}

function differs(property: string, one: Properties, other: Properties): boolean {
    return one[property] !== other[property] && digestValues(one[property]) !== digestValues(other[property]);
}
