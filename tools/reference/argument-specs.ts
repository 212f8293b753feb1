/**
 * Generates the specs against which components validate their arguments at runtime. In a spec, `plain` forbids a Pulumi
 * output, and `remedy` is the advice in error messages. `of` holds an object's properties, `either` a union's variants,
 * and `each` the entries of a list or map ("table").
 */
import { findArgumentNames } from "./argument-names";
import { checkTags, inheritTags, isOmissible } from "./argument-tags";
import type { ComponentInfo } from "./components";
import type { Argument, Shape, Tags } from "./shape";

/** Returns the text of generated/component-arguments.ts, which components/shared/arguments/validate-args.ts imports. */
export function renderArgumentSpecs(
    components: readonly Pick<ComponentInfo, "name" | "arguments">[],
    names: ReadonlySet<string>,
): string {
    const specs = Object.fromEntries(
        components.map(({ name, arguments: args }) => [name, buildSpecs(args, {})]),
    );
    const code = JSON.stringify(specs).replaceAll(/(?<="remedy":)"(?:[^"\\]|\\.)*"/g, (literal) =>
        renderRemedy(String(JSON.parse(literal)), names),
    );
    return [
        "/* oxlint-disable max-lines */",
        "/** The arguments of each component. Written by `npm run reference` from their types; not to be changed by hand. */",
        'import type { ArgumentSpecs } from "../components/shared/arguments/description";',
        'import { spellArgument } from "../provider/shared/text/naming";',
        "",
        `export const ARGUMENTS: Readonly<Record<string, ArgumentSpecs>> = ${code};`,
        "",
    ].join("\n");
}

/** Returns an expression in which each argument's name is spelt for the program's language. */
function renderRemedy(remedy: string, names: ReadonlySet<string>): string {
    const found = findArgumentNames(remedy, names);
    if (found.length === 0) return JSON.stringify(remedy);
    const escape = (text: string): string => text.replaceAll(/[\\`]|\$\{/g, "\\$&");
    let [template, end] = ["", 0];
    for (const { 0: name, index } of found) {
        template += `${escape(remedy.slice(end, index))}\${spellArgument("${name}")}`;
        end = index + name.length;
    }
    return `\`${template}${escape(remedy.slice(end))}\``;
}

/** Builds the specs of an object's properties. A required property without a `@remedy` inherits `parentRemedy`. */
function buildSpecs(
    args: Readonly<Record<string, Argument>>,
    parentTags: Tags,
    parentRemedy?: string,
): object {
    return Object.fromEntries(
        Object.entries(args).map(([name, argument]) => [
            name,
            buildSpec(name, argument, parentTags, parentRemedy),
        ]),
    );
}

function buildSpec(name: string, argument: Argument, parentTags: Tags, parentRemedy?: string): object {
    checkTags(name, argument);
    const tags = inheritTags(argument.tags, parentTags);
    const { shape, isRequired, isPlain } = argument;
    const remedy = argument.remedy ?? (isRequired ? parentRemedy : undefined);
    if (isRequired && remedy === undefined)
        throw new Error(`${name}: add a @remedy tag that tells users what to do if it is missing.`);
    return {
        ...(isRequired && { required: true }),
        ...(isPlain && { plain: true }),
        ...(isOmissible(argument, tags) && { omissible: true }),
        ...(remedy !== undefined && { remedy }),
        ...buildValueSpec(shape, tags, argument.remedy),
    };
}

function buildValueSpec(shape: Shape, tags: Tags, remedy?: string): object {
    switch (shape.kind) {
        case "object":
            return {
                kind: "object",
                of: buildSpecs(shape.properties, tags, remedy),
                ...(shape.either.length > 0 && { either: shape.either }),
            };
        case "list":
            return {
                kind: "list",
                each: { ...buildValueSpec(shape.of, tags, remedy), ...(shape.allPlain && { plain: true }) },
            };
        case "table": {
            // Forbid outputs only for entries that are objects or text. Components forward the others.
            const isPlain = shape.allPlain && ["object", "text"].includes(shape.of.kind);
            return {
                kind: "table",
                each: { ...buildValueSpec(shape.of, tags, remedy), ...(isPlain && { plain: true }) },
            };
        }
        case "text":
            return { kind: "text", ...(shape.values !== undefined && { values: shape.values }) };
        case "boolean":
            return { kind: "boolean" };
        case "number":
        case "other":
            return {};
    }
}
