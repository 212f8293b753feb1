/** Finds the grants that a run has left as they were, although the program changes them (docs/adr/0083). */
import * as pulumi from "@pulumi/pulumi";
import { lookUpHoldings } from "../../../provider/engine/classes/state-lookup";
import { getProperty } from "../../../provider/engine/inputs";
import { ignoreIf, PortcullisError } from "../../../provider/shared/errors";
import { mapValues } from "../../../provider/shared/group-by";
import { tryParseJson } from "../../../provider/shared/json";
import { valueIfKnown, resolveUrn } from "../arguments/plain-values";
import type { ComponentContext } from "../children/context";
import { digestInputs, isChanged, type GrantDigest } from "./digests";
import { ACCESS_PROPERTIES, digestValue } from "./grant-values";
import { findDeployed, type Grant } from "./grants";
import type { GrantWrites } from "./writes";
import type { DeployedChild } from "../state/find-deployment";
import { readPlannedChildren } from "../state/planned-children";
import { readRegisteredOutputs } from "../state/read-state";
import type { LastUpdate } from "./last-update";

type Properties = Readonly<Record<string, unknown>>;

/** A grant after the run. */
export interface Examined {
    readonly grant: Grant;
    /** As the engine has them. Undefined if it has failed, or does not exist. */
    readonly outputs: Properties | undefined;
    /** Whether it is new, and the update has not created it. */
    readonly isMissing: boolean;
    /** Whether the run has changed whom it admits, or to what. */
    readonly isRewritten: boolean;
    /** The properties that lack the program's change. */
    readonly stale: readonly string[];
    /** What to store if the update finishes. */
    readonly digest: GrantDigest | undefined;
}

/** Pulumi answers for a grant that `--target` or `--exclude` skips as for one that it has updated, but with old outputs. */
export async function examineGrants(
    { name, parent }: Pick<ComponentContext, "name" | "parent">,
    grants: readonly Grant[],
    last: LastUpdate,
    writes: GrantWrites,
): Promise<readonly Examined[]> {
    const examined = await Promise.all(grants.map((grant) => examineGrant(grant, last, writes)));
    const findUrn = ({ grant }: Examined): string => findDeployed(grant, last.children)?.urn ?? "";
    const urns = examined.filter(({ stale }) => stale.length > 0).map(findUrn);
    if (urns.length === 0) return examined;
    const stored = await lookUpHoldings(`${name}:inputs`, urns, parent);
    // If an update has stored the input and written nothing, the provider takes it for another spelling of the old one.
    const checked = examined.map(async (each) => {
        const [inputs, kept] = [
            await digestInputs(each.grant),
            tryParseJson(stored[findUrn(each)]?.inputs ?? ""),
        ];
        const isRespelt = (key: string): boolean =>
            getProperty(kept, key) !== null && digestValue(getProperty(kept, key)) === inputs[key];
        return { ...each, stale: each.stale.filter((key) => kept === undefined || !isRespelt(key)) };
    });
    return Promise.all(checked);
}

async function examineGrant(grant: Grant, last: LastUpdate, writes: GrantWrites): Promise<Examined> {
    const [known, pending] = [findDeployed(grant, last.digests ?? []), findDeployed(grant, last.pending)];
    const before = findDeployed(grant, last.children)?.outputs;
    const hasId = (await valueIfKnown(grant.resource.id)) !== undefined;
    const absent = { grant, outputs: undefined, isRewritten: false, stale: [], digest: known };
    if (!hasId && pulumi.runtime.isDryRun()) return { ...absent, isMissing: false };
    const inputs = await digestInputs(grant);
    const changed = Object.keys(inputs).filter((key) => isChanged(key, inputs[key], known, before ?? {}));
    const isWritten = before === undefined || writes.has(grant);
    const outputs = isWritten || pending || changed.length > 0 ? await readOutputs(grant) : before;
    if (!hasId || outputs === undefined) return { ...absent, isMissing: outputs !== undefined };

    const actual = mapValues(inputs, (_input, key) => digestValue(outputs[key]));
    const deciding = ACCESS_PROPERTIES.filter((key) => inputs[key] !== undefined);
    const isKept = (key: string): boolean => before !== undefined && actual[key] === digestValue(before[key]);
    const isStale = (key: string): boolean =>
        known?.inputs !== undefined &&
        isKept(key) &&
        lacksChange(
            { input: inputs[key], actual: actual[key], last: known.values[key] },
            changed.includes(key),
            pending?.properties.includes(key) === true,
        );
    // A program cannot tell `refresh --run-program` from an update, so drift must not pass for the new value.
    const values = mapValues(actual, (value, key) =>
        isWritten || changed.includes(key) || value === inputs[key] ? value : (known?.values[key] ?? value),
    );
    const applied = Object.entries(inputs).flatMap(([key, input = known?.inputs?.[key]]) =>
        input === undefined || input === values[key] ? [] : [[key, input] as const],
    );
    const ignored = grant.opts.ignoreChanges?.filter((key) => key in values);
    return {
        grant,
        outputs,
        isMissing: false,
        isRewritten: before !== undefined && !deciding.every(isKept),
        stale: deciding.filter(isStale),
        digest: {
            type: grant.type,
            suffix: grant.suffix,
            values,
            inputs: Object.fromEntries(applied),
            ignored,
        },
    };
}

/**
 * Tells from a property's digests whether the program's change has not reached it. A transform makes it differ from its
 * input for good, so only a change of the input counts.
 * @param wasPending whether an unfinished update was writing it, from which the program may have gone back
 */
export function lacksChange(
    { input, actual, last }: Readonly<Record<"input" | "actual" | "last", string | undefined>>,
    hasChanged: boolean,
    wasPending: boolean,
): boolean {
    return actual !== input && (hasChanged ? actual === last : wasPending && actual !== last);
}

/** Returns the children with the grants that the run has written, or plans to. Nothing is deleted from them. */
export async function applyWrites(
    context: Pick<ComponentContext, "name" | "parent">,
    children: readonly DeployedChild[],
    written: readonly Grant[],
): Promise<readonly DeployedChild[]> {
    const types = [...new Set(written.map(({ type }) => type))];
    const planned = await Promise.all(types.map((type) => readPlannedChildren(context, type, children)));
    return [
        ...children.filter((child) => !findDeployed(child, written)),
        ...planned.flat().filter((child) => findDeployed(child, written)),
    ];
}

/** Undefined for a grant that has failed, which the engine does not know. It skips the record then. */
async function readOutputs({ resource }: Grant): Promise<Properties | undefined> {
    const read = readRegisteredOutputs(await resolveUrn(resource.urn));
    return (await read.catch(ignoreIf((error) => error instanceof PortcullisError)))?.outputs;
}

/** Access can move among a role's policies, among the labels of SSH's roles, and among the rules of a network. */
export function isBypassed({ grant }: Examined, all: readonly Examined[]): boolean {
    return all.some(
        ({ grant: other, isRewritten }) =>
            isRewritten &&
            other !== grant &&
            /:RolePolicy$|IngressRule$/.test(grant.type) &&
            other.type === grant.type &&
            other.opts.parent === grant.opts.parent,
    );
}
