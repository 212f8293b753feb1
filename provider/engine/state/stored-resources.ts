/** Finds resources in a stack's state by type, and tells which component each belongs to. */
import type { z } from "zod";
import type { Expiry, Gate } from "../../shared/access/gate";
import type { Naming } from "../../shared/text/naming";
import { parseUrn, PACKAGE, toEngineTypes } from "../engine-names";
import { hasEncrypted, parseResourceName } from "./exported-state";

/** What is needed of a resource in a state. An `ExportedResource` has all of it. */
export interface StoredResource {
    /** The full Pulumi type, under the dynamic provider or the plugin. */
    readonly type: string;
    readonly name: string;
    readonly id?: string | undefined;
    readonly outputs: unknown;
    /** The URN of its parent. */
    readonly parent?: string | undefined;
    /** The name of its provider resource. */
    readonly provider?: string | undefined;
    readonly isPendingDelete?: boolean | undefined;
    /** Set if its parent is a ProductionVault, or a part of one. */
    readonly naming?: Naming | undefined;
}

/** A component, or a resource that a program declares outside any component of this package. */
export interface Owner {
    /** The component's URN. A resource has its type and name here instead. */
    readonly id: string;
    /** The name of its class, such as `VaultCluster`. */
    readonly type: string;
    readonly name: string;
    readonly naming?: Naming;
}

/** A resource whose outputs could not be parsed. */
export interface UnreadResource {
    readonly name: string;
    /** Whether the outputs in question are encrypted, rather than missing or malformed. */
    readonly isEncrypted: boolean;
    /** Whether an older release stored too little, which the next update makes up for. */
    readonly isOutdated?: boolean;
}

/** What one resource, or a few together, say about access to their owner. */
export interface AccessPart {
    readonly owner: Owner;
    readonly gates?: readonly Gate[];
    readonly expiries?: readonly Expiry[];
    readonly unread?: readonly UnreadResource[];
}

export interface ParsedResource<State> {
    readonly resource: StoredResource;
    readonly owner: Owner;
    readonly state: State;
}

export interface ParsedResources<State> {
    readonly parsed: readonly ParsedResource<State>[];
    /** One part for each resource that could not be parsed. */
    readonly unread: readonly AccessPart[];
}

export function filterByToken<T extends StoredResource>(resources: readonly T[], token: string): T[] {
    const types = toEngineTypes(token);
    return resources.filter(({ type }) => types.includes(type));
}

/** Parses the outputs of all resources of one type. */
export function parseResources<State>(
    resources: readonly StoredResource[],
    token: string,
    schema: z.ZodType<State>,
): ParsedResources<State> {
    const parsed: ParsedResource<State>[] = [];
    const unread: AccessPart[] = [];
    for (const resource of filterByToken(resources, token)) {
        const result = schema.safeParse(resource.outputs);
        if (result.success) parsed.push({ resource, owner: findOwner(resource), state: result.data });
        else {
            const keys = result.error.issues.map(({ path }) => path[0]);
            const faulty = Object.entries(resource.outputs ?? {}).filter(([key]) => keys.includes(key));
            unread.push(toUnreadPart(resource, hasEncrypted(faulty)));
        }
    }
    return { parsed, unread };
}

export function toUnreadPart(resource: StoredResource, isEncrypted: boolean): AccessPart {
    return { owner: findOwner(resource), unread: [{ name: resource.name, isEncrypted }] };
}

export function findOwner({ type, name, parent, naming }: StoredResource): Owner {
    const component = parent === undefined ? undefined : parseComponentUrn(parent);
    if (component !== undefined) return { ...component, ...(naming && { naming }) };
    return { id: `${type}::${name}`, type: type.slice(type.lastIndexOf(":") + 1), name };
}

/** Returns undefined unless the URN is that of a component of this package. */
export function parseComponentUrn(urn: string): Owner | undefined {
    const type = parseUrn(urn).types.split("$").at(-1) ?? "";
    const prefix = `${PACKAGE}:index:`;
    if (!type.startsWith(prefix)) return undefined;
    return { id: urn, type: type.slice(prefix.length), name: parseResourceName(urn) };
}
