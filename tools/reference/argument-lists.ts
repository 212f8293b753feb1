/** Generates the lists of arguments that their tags imply: one for the provider, and the others for the tests. */
import { relative } from "node:path";
import {
    checkTags,
    hasNoGain,
    isOmissible,
    listLeaves,
    readLockout,
    type TaggedArgument,
} from "./argument-tags";
import { GATE_TYPES } from "../../provider/catalogue";
import type { ComponentInfo } from "./components";
import type { ResourceInfo } from "./resources";
import type { Argument } from "./shape";

type Arguments = Readonly<Record<string, Argument>>;

/** What the sweeps know about the arguments of a component or a gate, by their paths. */
export interface ArgumentLists {
    /** All arguments, by the file that declares them. */
    readonly files: Readonly<Record<string, readonly string[]>>;
    /** The arguments whose own tag says that they cannot widen access. */
    readonly noGain: readonly string[];
    /** Those that have this from an enclosing argument. A case in the sweep overrides it. */
    readonly noGainInherited: readonly string[];
    /** Only for a gate: the arguments by the value of their `@lockout`. */
    readonly lockout: Readonly<Record<string, readonly string[]>>;
    /** The maps whose keys are only labels. */
    readonly labels: readonly string[];
    /** Valid values, for arguments that refuse just any word or number. */
    readonly samples: Readonly<Record<string, unknown>>;
}

/** Returns the text of generated/resource-limits.ts. @param inputs what each type passes to its provider, by token */
export function renderResourceLimits(inputs: ReadonlyMap<string, Arguments>): string {
    const entries = [...inputs].map(([token, args]) => [token, listLimits(args)] as const);
    const limits = Object.fromEntries(entries.filter(([, names]) => names.length > 0));
    return [
        "/** The inputs that refuse an output without a value. Written by `npm run reference` from their tags. */",
        `export const RESOURCE_LIMITS: Readonly<Record<string, readonly string[]>> = ${JSON.stringify(limits)};`,
        "",
    ].join("\n");
}

function listLimits(args: Arguments): readonly string[] {
    const limits = Object.entries(args).filter(([name, input]) => {
        checkTags(name, input);
        return input.isRequired ? "needsValue" in input.tags : !isOmissible(input, input.tags);
    });
    return limits.map(([name]) => name).sort();
}

/** Returns the text of generated/argument-lists.json. */
export function renderArgumentLists(
    root: string,
    components: readonly Pick<ComponentInfo, "name" | "arguments">[],
    resources: readonly Pick<ResourceInfo, "name" | "arguments">[],
): string {
    const gates = resources.filter(({ name }) => GATE_TYPES.has(name));
    return JSON.stringify(
        Object.fromEntries([
            ...components.map(({ name, arguments: args }) => [
                name,
                buildLists(root, name, listLeaves(args), listLabelMaps(args)),
            ]),
            // The sweeps take a resource's inputs whole.
            ...gates.map(({ name, arguments: args }) => [name, buildLists(root, name, listTop(args), [])]),
        ]),
    );
}

function listTop(args: Arguments): readonly TaggedArgument[] {
    return Object.entries(args).map(([path, argument]) => ({ path, argument, tags: argument.tags }));
}

function listLabelMaps(args: Arguments, prefix = ""): readonly string[] {
    return Object.entries(args).flatMap(([name, { shape, tags }]) => [
        ...("labels" in tags ? [`${prefix}${name}`] : []),
        ...(shape.kind === "object" ? listLabelMaps(shape.properties, `${prefix}${name}.`) : []),
    ]);
}

function buildLists(
    root: string,
    name: string,
    unsorted: readonly TaggedArgument[],
    labels: readonly string[],
): ArgumentLists {
    // For a union of objects, the compiler's order changes with edits to unrelated sources.
    const leaves = unsorted.toSorted((left, right) => left.path.localeCompare(right.path));
    const listPaths = (among: readonly TaggedArgument[]) => among.map(({ path }) => path);
    const groupPaths = (findKey: (leaf: TaggedArgument) => string | undefined) =>
        Object.fromEntries(
            [...Map.groupBy(leaves, findKey)].flatMap(([key, group]) =>
                key === undefined ? [] : [[key, listPaths(group)]],
            ),
        );
    const noGain = leaves.filter(({ tags }) => hasNoGain(tags));
    return {
        files: groupPaths(({ argument }) => relative(root, argument.file).replaceAll("\\", "/")),
        noGain: listPaths(noGain.filter(({ argument }) => hasNoGain(argument.tags))),
        noGainInherited: listPaths(noGain.filter(({ argument }) => !hasNoGain(argument.tags))),
        lockout: GATE_TYPES.has(name) ? groupPaths(({ tags }) => readLockout(tags)) : {},
        labels: labels.toSorted(),
        samples: Object.fromEntries(leaves.flatMap(readSample)),
    };
}

/** The sample of a list or a map is that of one entry. */
function readSample({ path, argument: { tags, shape, file } }: TaggedArgument): readonly [string, unknown][] {
    if (tags.sample === undefined) return [];
    try {
        return [
            [shape.kind === "list" || shape.kind === "table" ? `${path}.*` : path, JSON.parse(tags.sample)],
        ];
    } catch (error) {
        throw new Error(`${file}: follow @sample of ${path} with a value in JSON.`, { cause: error });
    }
}
