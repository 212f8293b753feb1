/** Finds the grants that are no longer as the last update left them, as a refresh shows them (docs/adr/0083). */
import { PROPERTIES, type GrantDigest } from "./digests";
import { digestValue } from "./grant-values";
import type { DeployedChild } from "../state/find-deployment";
import { findDeployed, resolveInputs, type Grant } from "./grants";
import type { GrantWrites } from "./writes";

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
    digests: readonly GrantDigest[] | undefined,
    stored: readonly DeployedChild[],
    children: readonly DeployedChild[],
): Drift[] {
    // Without the state, nothing can be compared.
    if (stored.length === 0) return [];
    const known: readonly GrantDigest[] =
        digests ??
        stored
            .filter((child) => !children.includes(child))
            .map(({ type, suffix, outputs }) => {
                const values = Object.fromEntries(PROPERTIES.map((key) => [key, digestValue(outputs[key])]));
                return { type, suffix, values };
            });
    return known.flatMap(({ type, suffix, values, ignored = [] }) => {
        const grant = { type, suffix };
        const outputs = findDeployed(grant, children)?.outputs;
        const properties =
            outputs &&
            Object.keys(values).filter(
                (key) => !ignored.includes(key) && values[key] !== digestValue(outputs[key]),
            );
        return properties?.length === 0 ? [] : { ...grant, properties };
    });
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
            (key) => digestValue(planned[key]) !== digestValue(child?.outputs[key]),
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
