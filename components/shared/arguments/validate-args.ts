/** Checks the names and types of a component's arguments at run time, for untyped programs and for outputs. */
import { suggestName } from "../../../provider/shared/text/suggest-name";
import type { CheckFailure } from "../../../provider/engine/resource";
import { ARGUMENTS } from "../../../generated/component-arguments";
import type { ArgumentSpec, ArgumentSpecs, ValueSpec } from "./description";
import { isDeferred, isObject } from "./type-guards";
import { quoteArgument, spellArgument } from "../../../provider/shared/text/naming";

export function describeArgs(type: string): ValueSpec & { readonly of: ArgumentSpecs } {
    const specs = ARGUMENTS[type];
    if (specs === undefined) throw new Error(`${type} is not described: run \`npm run reference\``);
    return { kind: "object", of: specs };
}

/** Finds missing, unknown and wrongly typed arguments, and returns all arguments without their nulls. */
export function inspectArgs(type: string, args: unknown): { normalized: unknown; failures: CheckFailure[] } {
    const spec = describeArgs(type);
    const normalized = normalizeValue(args, spec);
    const failures: CheckFailure[] = [];
    const reason = `${args === undefined ? "They are missing. " : ""}Give the arguments as one object.`;
    if (isObject(normalized)) checkObject(normalized, spec.of, "", failures);
    else failures.push({ property: "args", reason });
    return { normalized, failures };
}

function checkObject(
    value: Readonly<Record<string, unknown>>,
    specs: ArgumentSpecs,
    prefix: string,
    failures: CheckFailure[],
): void {
    const names = Object.keys(specs);
    for (const [name, argument] of Object.entries(specs)) {
        const item = value[name];
        const property = `${prefix}${name}`;
        if (item !== undefined) checkArgument(item, argument, property, failures);
        else if (argument.required)
            failures.push({ property, reason: `It is missing. ${argument.remedy ?? ""}`.trim() });
    }
    // Only suggest arguments that are unset. An argument that is already set was probably not misspelt.
    const unsetNames = names.filter((name) => value[name] === undefined);
    for (const [name, item] of Object.entries(value)) {
        if (item === undefined || names.includes(name)) continue;
        // Unknown names from Python programs stay in snake case, so compare them without underscores.
        const suggestion = suggestName(name.replaceAll("_", ""), unsetNames);
        const advice =
            suggestion === undefined
                ? `Remove it, or use one of: ${names.map(spellArgument).join(", ")}.`
                : `Did you mean ${quoteArgument(suggestion)}?`;
        failures.push({ property: `${prefix}${name}`, reason: `Unknown argument. ${advice}` });
    }
}

function checkArgument(value: unknown, argument: ArgumentSpec, path: string, failures: CheckFailure[]): void {
    if (!isDeferred(value)) {
        checkValue(value, argument, path, failures);
    } else if (argument.plain === true) {
        const hasInputs = Object.values(argument.of ?? {}).some(({ plain }) => plain !== true);
        const advice = hasInputs ? "Give a plain object, with outputs as its properties." : argument.remedy;
        const reason = `It is an output, which may be unknown during a preview. ${advice ?? "Give it as a plain value."}`;
        failures.push({ property: path, reason });
    }
}

const TYPE_ADVICE = {
    text: "Give a string.",
    object: "Give an object.",
    list: "Give a list.",
    table: "Give an object, with keys of your choice.",
} as const;

/** Returns a suffix for the advice in an error, if the user passed a string instead of a number or a boolean. */
export function formatUnquoteHint(value: unknown): string {
    return typeof value === "string" ? ", without quotes" : "";
}

function checkValue(value: unknown, spec: ArgumentSpec, path: string, failures: CheckFailure[]): void {
    const { kind, of: properties, each: itemSpec = {}, remedy } = spec;
    if (kind === undefined || isDeferred(value)) return;
    if (!matchesKind(value, spec)) {
        const isDisallowedString = typeof value === "string" && kind === "text";
        const problem = isDisallowedString ? "" : "It has the wrong type. ";
        const reason = remedy === undefined ? formatTypeAdvice(spec, value) : `${problem}${remedy}`;
        failures.push({ property: path, reason });
    } else if (Array.isArray(value)) {
        for (const [index, item] of value.entries())
            checkArgument(item, itemSpec, `${path}[${index}]`, failures);
    } else if (kind === "table") {
        for (const [key, item] of Object.entries(value as object))
            if (itemSpec.kind !== "text" || (item ?? undefined) !== undefined)
                checkArgument(item, itemSpec, `${path}["${key}"]`, failures);
    } else if (properties !== undefined && isObject(value)) {
        const failureCount = failures.length;
        checkObject(value, properties, `${path}.`, failures);
        if (failures.length === failureCount) checkVariants(value, spec, path, failures);
    }
}

function formatTypeAdvice(spec: ValueSpec, value: unknown): string {
    const { kind = "object", values, either: variants = [] } = spec;
    if (kind === "object" && variants.length > 0) return `Give an object: ${formatVariants(variants)}.`;
    if (kind === "boolean") return `Give true or false${formatUnquoteHint(value)}.`;
    if (values === undefined) return TYPE_ADVICE[kind];
    const quoted = values.map((allowed) => `"${allowed}"`);
    return `Give ${[quoted.slice(0, -1).join(", "), ...quoted.slice(-1)].filter((text) => text !== "").join(" or ")}.`;
}

function matchesKind(value: unknown, { kind, values, plain }: ArgumentSpec): boolean {
    switch (kind) {
        case "text":
            if (typeof value === "string") return values?.includes(value) ?? true;
            // Pulumi accepts more for a free-text input: a number is read as text, and null as unset.
            return plain !== true && values === undefined && (value === null || typeof value !== "object");
        case "boolean":
            return typeof value === "boolean";
        case "list":
            return Array.isArray(value);
        case "object":
        case "table":
            return isObject(value);
        case undefined:
            return true;
    }
}

type Variant = NonNullable<ValueSpec["either"]>[number];

/** Checks that an object of a union type has all required properties of one variant, and none that this one lacks. */
function checkVariants(
    value: Readonly<Record<string, unknown>>,
    { either: variants = [], remedy }: ArgumentSpec,
    path: string,
    failures: CheckFailure[],
): void {
    const isSet = (name: string): boolean => value[name] !== undefined;
    const listForeign = (variant: Variant) => Object.keys(value).filter((name) => !(name in variant));
    const matching = variants.filter((variant) => matchesVariant(value, variant));
    if (variants.length === 0 || matching.some((variant) => listForeign(variant).length === 0)) return;
    const chosen = matching.at(-1);
    if (chosen !== undefined) {
        for (const name of listForeign(chosen)) {
            const other = variants.find((variant) => name in variant) ?? {};
            const [needed] = listRequired(other);
            const own = listRequired(chosen).find((each) => !(each in other)) ?? listRequired(chosen)[0];
            const reason =
                own === undefined
                    ? `Only valid with ${quoteArgument(String(needed))}. Set that too, or remove ${quoteArgument(name)}.`
                    : `Cannot be combined with the given ${quoteArgument(own)}. Remove or change one of them.`;
            failures.push({ property: `${path}.${name}`, reason });
        }
        return;
    }
    const [closest = [], ...otherCandidates] = variants
        .map(listRequired)
        .filter((names) => names.some(isSet));
    const missing = otherCandidates.length === 0 ? closest.filter((name) => !isSet(name)) : [];
    for (const name of missing) failures.push({ property: `${path}.${name}`, reason: "It is missing." });
    if (missing.length > 0) return;
    const advice = remedy ?? `Give ${formatVariants(variants)}.`;
    failures.push({ property: path, reason: `It is incomplete. ${advice}` });
}

function listRequired(variant: Variant): readonly string[] {
    return Object.keys(variant).filter((name) => variant[name] !== false);
}

function formatVariants(variants: readonly Variant[]): string {
    return variants
        .map((variant) => `{ ${listRequired(variant).map(spellArgument).join(", ")} }`)
        .join(" or ");
}

function matchesVariant(value: Readonly<Record<string, unknown>>, variant: Variant): boolean {
    return listRequired(variant).every((name) => {
        const [actual, expected] = [value[name], variant[name]];
        return actual !== undefined && (expected === true || actual === expected || isDeferred(actual));
    });
}

export function normalizeValue(value: unknown, { of: properties, each: itemSpec }: ValueSpec): unknown {
    if (Array.isArray(value) && itemSpec !== undefined)
        return value.map((item) => normalizeValue(item, itemSpec));
    if (!isObject(value) || (properties ?? itemSpec) === undefined) return value;
    const entries = Object.entries(value).flatMap(([name, item]) => {
        const spec =
            properties !== undefined && Object.hasOwn(properties, name) ? properties[name] : itemSpec;
        // An unknown name keeps its null, so that validation can report the name.
        const isOmitted = item === undefined || (item === null && spec !== undefined);
        return properties !== undefined && isOmitted
            ? []
            : [[name, normalizeValue(item, spec ?? {})] as const];
    });
    return Object.fromEntries(entries);
}
