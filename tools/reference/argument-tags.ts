/** Works out what the tags in comments say about each argument's effect on access (docs/adr/0118). */
import type { Argument, Shape, Tags } from "./shape";

type Arguments = Readonly<Record<string, Argument>>;

const KNOWN_TAGS = new Set(
    "remedy secret eventual neutral noGain omissible lockout needsValue labels sample".split(" "),
);
const LOCKOUT_VALUES = ["entry", "swap", "guarded", "unchecked", "none"];

/** Returns the tags that hold for an argument: its own, and all but `@omissible` of the arguments that enclose it. */
export function inheritTags(own: Tags, enclosing: Tags): Tags {
    const { omissible: _onlyForItself, ...inherited } = enclosing;
    return { ...inherited, ...own };
}

export function isOmissible({ isRequired }: Argument, tags: Tags): boolean {
    return !isRequired && !("needsValue" in tags) && ("omissible" in tags || "neutral" in tags);
}

export function hasNoGain(tags: Tags): boolean {
    return "noGain" in tags || "neutral" in tags;
}

export function readLockout(tags: Tags): string | undefined {
    return tags.lockout ?? ("neutral" in tags ? "none" : undefined);
}

/** @throws Error for a misspelt tag, which would otherwise be ignored */
export function checkTags(name: string, { tags, file }: Argument): void {
    const unknown = Object.keys(tags).find((tag) => !KNOWN_TAGS.has(tag));
    if (unknown !== undefined)
        throw new Error(
            `${file}: ${name} has the tag @${unknown}. Use one of: ${[...KNOWN_TAGS].join(", ")}.`,
        );
    if (tags.lockout !== undefined && !LOCKOUT_VALUES.includes(tags.lockout))
        throw new Error(`${file}: follow @lockout of ${name} with one of: ${LOCKOUT_VALUES.join(", ")}.`);
}

export interface TaggedArgument {
    /** Such as "roles.*.subjects", with `*` for an item or an entry. */
    readonly path: string;
    readonly argument: Argument;
    /** With the inherited tags. */
    readonly tags: Tags;
}

/** Lists the arguments that have no properties of their own, at every depth. */
export function listLeaves(args: Arguments, prefix = "", enclosing: Tags = {}): readonly TaggedArgument[] {
    return Object.entries(args).flatMap(([name, argument]) => {
        const [path, tags] = [`${prefix}${name}`, inheritTags(argument.tags, enclosing)];
        const listBelow = (shape: Shape, below: string): readonly TaggedArgument[] => {
            if (shape.kind === "list" || shape.kind === "table") return listBelow(shape.of, `${below}*.`);
            if (shape.kind !== "object") return [{ path, argument, tags }];
            // A property of a mapped type, such as a Record with fixed keys, has no declaration.
            return listLeaves(shape.properties, below, tags).map((leaf) => ({
                ...leaf,
                argument: { ...leaf.argument, file: leaf.argument.file || argument.file },
            }));
        };
        return listBelow(argument.shape, `${path}.`);
    });
}
