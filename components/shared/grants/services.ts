/** Defines how a gate asks AWS or Vault for the objects of its grants. Each capability implements that. */
import { setImmediate as nextTurn } from "node:timers/promises";
import type * as pulumi from "@pulumi/pulumi";
import { fetchProvider, toProvider } from "../../../provider/engine/classes/internals";
import { memoize } from "../../../provider/shared/memo";
import { resolveUrn } from "../arguments/plain-values";
import { digestValue } from "./grant-values";
import type { Grant } from "./grants";

export type Properties = Readonly<Record<string, unknown>>;

export interface FoundGrant {
    /** As the resource's outputs have them, as far as a provider's function returns them. */
    readonly properties: Properties;
    /** The shell command that deletes the object. Only a type that admits somebody needs one. */
    readonly remove?: string;
}

export interface GrantKind {
    /** The inputs that tell one object from another. */
    readonly naming: readonly string[];
    /** Whether a second create fails, so that no update can take the object over. */
    readonly isUnique?: true;
    /**
     * Resolves to undefined without an answer, as in a preview that lacks the provider's settings.
     * @param child the resource's name, from which Pulumi generates the object's if the values have none
     */
    readonly find: (values: Properties, child: string) => Promise<readonly FoundGrant[] | undefined>;
}

/** Returns the kinds by type. They may remember the service's answers. */
export type Service = (opts: pulumi.InvokeOptions) => Readonly<Record<string, GrantKind | undefined>>;
/** By the provider's package. */
export type Services = Readonly<Record<string, Service | undefined>>;
export type FindKind = (type: string) => Promise<GrantKind | undefined>;

export function connectServices(
    services: Services,
    parent: pulumi.Resource,
    grants: readonly Grant[],
): FindKind {
    const connect = memoize(async (name) => {
        const own = grants.filter(({ type }) => type.startsWith(`${name}:`));
        // A transform may choose the provider, which the engine names for a child that it has registered.
        const urn = await Promise.race([
            ...own.map(({ resource }) => resolveUrn(resource.urn)),
            nextTurn(""),
        ]);
        const chosen = urn === "" ? undefined : await fetchProvider(urn).catch(() => undefined);
        return services[name]?.({ parent, provider: chosen ? toProvider(chosen) : own[0]?.opts.provider });
    });
    return async (type) => (await connect(type.replace(/:.*/, "")))?.[type];
}

export function isSameObject(
    { naming }: Pick<GrantKind, "naming">,
    one: Properties,
    other: Properties,
): boolean {
    return naming.every((key) => digestValue(one[key]) === digestValue(other[key]));
}
