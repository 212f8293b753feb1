/** Finds the grants that are no longer as the last update left them, as a refresh shows them (docs/adr/0083). */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { COMPARED_PROPERTIES } from "../../../provider/shared/access/record";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { tryParseJson } from "../../../provider/shared/json";
import { ACCESS_PROPERTIES, digestValues } from "./grant-values";
import { resolveUrn, valueIfKnown } from "../arguments/plain-values";
import type { DeployedChild } from "../state/find-deployment";
import { readRegisteredOutputs } from "../state/read-state";
import { findDeployed, resolveInputs, type Grant } from "./grants";
import type { GrantWrites } from "./writes";

const POLICY_PROPERTIES = `blockPublicAcls blockPublicPolicy ignorePublicAcls restrictPublicBuckets
    roleArn principal sourceArn rules subjects roleRef spec`.split(/\s+/);
const PROPERTIES = [...new Set([...ACCESS_PROPERTIES, ...COMPARED_PROPERTIES, ...POLICY_PROPERTIES])];

const digestsSchema = z.array(
    z.object({ type: z.string(), suffix: z.string(), values: z.record(z.string(), z.string()) }),
);
/** The grants' outputs as updates have left them, which includes what transforms and services have made of the inputs. */
export type GrantDigests = z.output<typeof digestsSchema>;

/** Returns undefined if no update has stored any, as in releases up to 0.6.0. */
export function parseDigests(output: unknown): GrantDigests | undefined {
    return typeof output === "string" ? digestsSchema.safeParse(tryParseJson(output)).data : undefined;
}

export interface Drift extends Pick<DeployedChild, "type" | "suffix"> {
    /** Those that differ. Undefined if the grant is gone. */
    readonly properties: readonly string[] | undefined;
}

/** The drift of what decides access and is no child, such as a managed policy of the stack. */
export interface OtherDrift {
    /** Whether the state has some. */
    readonly isStored: boolean;
    /** Names what only the service has. */
    readonly unseen: readonly string[];
}

/** @param stored stand in for missing digests, so that a refresh that is not stored still shows */
export function findDrift(
    digests: GrantDigests | undefined,
    stored: readonly DeployedChild[],
    children: readonly DeployedChild[],
): Drift[] {
    // Without the state, nothing can be compared.
    if (stored.length === 0) return [];
    const known =
        digests ??
        stored
            .filter((child) => !children.includes(child))
            .map(({ type, suffix, outputs }) => {
                const values = Object.fromEntries(PROPERTIES.map((key) => [key, digest(outputs[key])]));
                return { type, suffix, values };
            });
    return known.flatMap(({ values, ...grant }) => {
        const outputs = findDeployed(grant, children)?.outputs;
        const properties =
            outputs && Object.keys(values).filter((key) => values[key] !== digest(outputs[key]));
        return properties?.length === 0 ? [] : { ...grant, properties };
    });
}

/** A refresh fills in zero or false for what has no value. */
function digest(value: unknown): string {
    return digestValues(value === 0 || value === false ? undefined : value);
}

/** Returns the part of the drift that the run overwrites. */
export async function listUndone(
    drift: readonly Drift[],
    grants: readonly Grant[],
    writes: GrantWrites,
    children: readonly DeployedChild[],
): Promise<Drift[]> {
    const undone = drift.map(async (each) => {
        const [grant, child] = [findDeployed(each, grants), findDeployed(each, children)];
        if (grant === undefined || !writes.has(grant)) return [];
        const planned = await resolveInputs(grant, each.properties ?? []);
        const properties = each.properties?.filter(
            (key) => digest(planned[key]) !== digest(child?.outputs[key]),
        );
        return { ...each, properties };
    });
    return (await Promise.all(undone)).flat();
}

/**
 * Names the drift that the run undoes, and that no row shows.
 * @param described the properties that the component's entries and settings show
 */
export function listUndescribed(
    name: string,
    undone: readonly Drift[],
    described: readonly string[],
    hasRows: boolean,
): string[] {
    return undone.flatMap(({ suffix, properties }) => {
        if (properties === undefined) return hasRows ? [] : `what the missing ${name}-${suffix} will allow`;
        const hidden = properties.filter((key) => !hasRows || !described.includes(key));
        if (hidden.length === 0) return [];
        return `what it means to overwrite ${hidden.join(", ")} of ${name}-${suffix}, which changed after the last update`;
    });
}

/**
 * Returns the digests to store, as JSON. A program cannot tell `refresh --run-program` from an update, so a digest only
 * changes if the engine has written the grant, or if the value is what the program declares.
 */
export async function advanceDigests(
    last: GrantDigests | undefined,
    grants: readonly Grant[],
    writes: GrantWrites,
    children: readonly DeployedChild[],
): Promise<string> {
    if (pulumi.runtime.isDryRun()) return "";
    const advance = async (grant: Grant): Promise<GrantDigests> => {
        const { type, suffix, resource, opts } = grant;
        const [known, deployed] = [findDeployed(grant, last ?? []), findDeployed(grant, children)];
        if ((await valueIfKnown(resource.id)) === undefined) return known ? [known] : [];
        const isWritten = deployed === undefined || writes.has(grant);
        // The engine does not know a grant that has failed.
        const current = isWritten
            ? await readRegisteredOutputs(await resolveUrn(resource.urn)).catch(() => undefined)
            : deployed;
        if (current === undefined) return known ? [known] : [];
        // No update puts back what it ignores.
        const keys = PROPERTIES.filter(
            (key) => key in resource && opts.ignoreChanges?.includes(key) !== true,
        );
        const planned = isWritten ? {} : await resolveInputs(grant, keys);
        const values = keys.map((key) => {
            const actual = digest(current.outputs[key]);
            const isMeant = isWritten || actual === digest(planned[key]);
            return [key, isMeant ? actual : (known?.values[key] ?? actual)] as const;
        });
        return [{ type, suffix, values: Object.fromEntries(values) }];
    };
    const digests = (await Promise.all(grants.map(advance))).flat();
    return canonicalJson(
        digests
            .map((each) => canonicalJson(each))
            .sort()
            .map(tryParseJson),
    );
}

/** Returns the digests as a secret, because an input may be one. A preview leaves them open, for a saved plan. */
export async function storeDigests(digests: Promise<unknown>, last: unknown): Promise<unknown> {
    const next = await digests.catch(() => last).catch(() => undefined);
    if (next === undefined) return undefined;
    // The SDK sends an unknown output without its secret flag, and a plan compares that flag too.
    return pulumi.secret(pulumi.runtime.isDryRun() ? pulumi.runtime.unknownValue : next);
}
