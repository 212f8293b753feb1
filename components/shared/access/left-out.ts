/** Finds the grants that a run has left as they were, although the program changes them (docs/adr/0083). */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { lookUpHoldings } from "../../../provider/engine/classes/refusal";
import { hasUnknown } from "../../../provider/engine/inputs";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { ignoreIf, PortcullisError } from "../../../provider/shared/errors";
import { tryParseJson } from "../../../provider/shared/json";
import { valueIfKnown, resolveUrn } from "../arguments/plain-values";
import { isObject } from "../arguments/type-guards";
import type { ComponentContext } from "../component-context";
import type { DeployedChild } from "../state/find-deployment";
import { readRegisteredOutputs } from "../state/read-state";
import { findDeployed, resolveInputs, type Grant } from "../drift/grants";
import { ACCESS_PROPERTIES, digestValues, predatesChange, type GrantChange } from "../drift/grant-values";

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

export interface Comparison {
    readonly leftOut: readonly LeftOut[];
    /** The grants that differ from the program for an unknown reason, with their properties. */
    readonly unexplained: readonly string[];
    /** Each grant's properties that are left out, or differ for an unknown reason. */
    readonly unapplied: ReadonlyMap<Grant, readonly string[]>;
    readonly applied: string;
}

/** One property of a grant, after the run. */
interface Value {
    readonly property: string;
    /** Its key in `Applied`. */
    readonly key: string;
    readonly input: string;
    /** The program has changed a stale value. Nothing shows whether it has changed an unexplained one. */
    readonly state: "kept" | "written" | "stale" | "unexplained" | "unknown";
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
    change: GrantChange,
    lastApplied: unknown,
): Promise<Comparison> {
    const last: Applied = appliedSchema.parse(lastApplied);
    const examined = await Promise.all(grants.map((grant) => examine(grant, children, change, last)));
    const urns = examined.flatMap((each) =>
        listProperties(each, "stale", "unexplained").length > 0 ? each.urn : [],
    );
    const stored = urns.length === 0 ? {} : await lookUpHoldings(`${name}:inputs`, urns, parent);
    const all = examined.map((each) => acceptRespelt(each, tryParseJson(stored[each.urn]?.inputs ?? "")));
    const leftOut = all.flatMap((each): LeftOut[] => {
        const text = each.isMissing ? each.grant.name : describe(each, "stale");
        if (text === undefined) return [];
        const isBypassed = all.some(
            (other) =>
                other !== each &&
                sharesAccess(each.grant, other.grant) &&
                other.values.some(({ state }) => state === "written"),
        );
        return [{ text, isNew: each.isMissing, isBypassed }];
    });
    const applied = all
        .flatMap(({ values }) => values)
        .map(({ key, input, state }) => [key, state === "stale" || state === "unknown" ? last[key] : input]);
    const unexplained = all.flatMap((each) => describe(each, "unexplained") ?? []);
    const unapplied = new Map(all.map((each) => [each.grant, listProperties(each, "stale", "unexplained")]));
    return { leftOut, unexplained, unapplied, applied: canonicalJson(Object.fromEntries(applied)) };
}

/** If the engine has stored the planned input, the provider has only respelt it. */
function acceptRespelt(examined: Examined, inputs: unknown): Examined {
    if (!isObject(inputs)) return examined;
    const values = examined.values.map((value): Value =>
        value.state !== "written" && digestValues(inputs[value.property]) === value.input
            ? { ...value, state: "kept" }
            : value,
    );
    return { ...examined, values };
}

function listProperties({ values }: Examined, ...states: readonly Value["state"][]): readonly string[] {
    return values.filter(({ state }) => states.includes(state)).map(({ property }) => property);
}

/** Names the grant with its properties that are in this state, if it has any. */
function describe(examined: Examined, wanted: Value["state"]): string | undefined {
    const properties = listProperties(examined, wanted);
    return properties.length === 0 ? undefined : `${examined.grant.name} (${properties.join(", ")})`;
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
    change: GrantChange,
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
    const after =
        before === undefined || properties.some((key) => differs(key, planned, before))
            ? await readOutputs(urn)
            : before;
    const values = properties.map((property): Value => {
        const actual = (after ?? before)?.[property];
        const key = digestValues(grant.type, grant.suffix, property, actual);
        const value = { property, key, input: digestValues(planned[property]) };
        if (after === undefined || hasUnknown(planned[property])) return { ...value, state: "unknown" };
        const isWritten = before === undefined || differs(property, before, after);
        const applied = before !== undefined && isWritten ? "written" : "kept";
        if (!differs(property, planned, after)) return { ...value, state: applied };
        if (!isWritten && last[key] !== undefined)
            return { ...value, state: last[key] === value.input ? "kept" : "stale" };
        // No run has seen this value: it comes from this one, a refresh, a failed update or an earlier release.
        const name = after.role ?? after.roleName ?? after.name;
        if (predatesChange({ name, planned: planned[property], actual, isWritten }, change))
            return { ...value, state: "stale" };
        return { ...value, state: isWritten ? applied : "unexplained" };
    });
    return { grant, urn, isMissing: !hasId && after !== undefined, values };
}

/** Undefined for a grant that has failed, which the engine does not know. It skips the record then. */
async function readOutputs(urn: string): Promise<Properties | undefined> {
    return (await readRegisteredOutputs(urn).catch(ignoreIf((error) => error instanceof PortcullisError)))
        ?.outputs;
}

function differs(property: string, one: Properties, other: Properties): boolean {
    return one[property] !== other[property] && digestValues(one[property]) !== digestValues(other[property]);
}
