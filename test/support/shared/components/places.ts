/** Declares a resource below wrappers, with the aliases that lead from its former place to its present one. */
import * as pulumi from "@pulumi/pulumi";

export interface Wrapper {
    /** Stays the same when the wrapper is renamed or gets another type. */
    readonly id: number;
    readonly type: string;
    readonly name: string;
}

export interface Place {
    /** The outermost comes first. */
    readonly wrappers: readonly Wrapper[];
    /** A name that begins with "-" follows that of the parent, and so is renamed with it. */
    readonly name: string;
}

export type AliasStyle = "option" | "transformation" | "transform";

/** Declares the wrappers. Returns the name and the options of the resource below them. */
export function enterPlace(
    place: Place,
    former = place,
    style: AliasStyle = "option",
): [string, pulumi.ComponentResourceOptions] {
    const declared = new Map<number | undefined, pulumi.Resource>();
    const buildOptions = (name: string, change: pulumi.Alias, parent?: Wrapper, formerParent?: Wrapper) => {
        const alias = {
            ...change,
            ...(parent?.id !== formerParent?.id && { parent: declared.get(formerParent?.id) }),
        };
        const resource = declared.get(parent?.id);
        return { ...(resource && { parent: resource }), ...toAliasOptions(name, alias, style) };
    };
    for (const [index, { id, type, name }] of place.wrappers.entries()) {
        const formerIndex = former.wrappers.findIndex((each) => each.id === id);
        const old = former.wrappers[formerIndex] ?? { type, name };
        const parent = place.wrappers[index - 1];
        const change = {
            ...(old.name !== name && { name: old.name }),
            ...(old.type !== type && { type: old.type }),
        };
        const opts = buildOptions(
            name,
            change,
            parent,
            formerIndex < 0 ? parent : former.wrappers[formerIndex - 1],
        );
        declared.set(id, new pulumi.ComponentResource(type, name, {}, opts));
    }
    const [parent, formerParent] = [place.wrappers.at(-1), former.wrappers.at(-1)];
    const [name, formerName] = [resolveName(place), resolveName(former)];
    const needsNoAlias =
        name === formerName || (place.name === former.name && parent?.id === formerParent?.id);
    return [name, buildOptions(name, needsNoAlias ? {} : { name: formerName }, parent, formerParent)];
}

function resolveName({ wrappers, name }: Place): string {
    return name.startsWith("-") ? `${wrappers.at(-1)?.name ?? "top"}${name}` : name;
}

function toAliasOptions(
    name: string,
    alias: pulumi.Alias,
    style: AliasStyle,
): pulumi.ComponentResourceOptions {
    if (Object.keys(alias).length === 0) return {};
    const addAlias = (args: Pick<pulumi.ResourceTransformArgs, "name" | "props" | "opts">) =>
        args.name === name
            ? { props: args.props, opts: { ...args.opts, aliases: [...(args.opts.aliases ?? []), alias] } }
            : undefined;
    return {
        option: { aliases: [alias] },
        transformation: { transformations: [addAlias] },
        transform: { transforms: [addAlias] },
    }[style];
}

export const REFACTORINGS = ["rename", "new parent", "new type"] as const;

/** @param level the index of a wrapper, or their number for the resource itself, which cannot change its type */
export function refactor(
    { wrappers, name }: Place,
    kind: (typeof REFACTORINGS)[number],
    level: number,
): Place {
    const id = wrappers.length;
    if (kind === "new parent")
        return {
            wrappers: wrappers.toSpliced(level, 0, { id, type: `team:index:W${id}`, name: `w${id}` }),
            name,
        };
    const wrapper = wrappers[level];
    if (wrapper === undefined) return { wrappers, name: `${name}x` };
    const changed = kind === "rename" ? { name: `n${wrapper.name}` } : { type: `${wrapper.type}V2` };
    return { wrappers: wrappers.with(level, { ...wrapper, ...changed }), name };
}

export function createPlace(depth: number, name: string): Place {
    return {
        wrappers: Array.from({ length: depth }, (_, id) => ({
            id,
            type: `team:index:W${id}`,
            name: `w${id}`,
        })),
        name,
    };
}
