/** Validates a resource's inputs with a zod schema, and accepts values that are still unknown in a preview. */
import { z } from "zod";
import { suggestName } from "../shared/text/suggest-name";
import {
    NO_VALUE,
    NO_VALUE_MARKER,
    UNKNOWN,
    type CheckFailure,
    type CheckResult,
    type Planned,
    type PlannedInputs,
} from "./resource";
import { quoteArgument, spellArgument } from "../shared/text/naming";

export function hasUnknown(value: unknown): boolean {
    if (value === UNKNOWN) return true;
    return typeof value === "object" && value !== null && Object.values(value).some(hasUnknown);
}

/** Returns whether a value is fully known, and narrows its type if so. */
export function isKnown<T>(value: Planned<T> | T): value is T {
    return !hasUnknown(value);
}

/**
 * Checks inputs against an object schema, property by property. The schema normalises each fully known property. A
 * partly unknown property is left unchanged, and only its known parts are validated.
 * @param crossCheck validates rules that involve several properties; it runs only if each property is valid
 */
export function checkInputs<Shape extends z.ZodRawShape>(
    schema: z.ZodObject<Shape>,
    inputs: unknown,
    crossCheck: (inputs: PlannedInputs<z.output<z.ZodObject<Shape>>>) => readonly CheckFailure[] = () => [],
): CheckResult<z.output<z.ZodObject<Shape>>> {
    const rawInputs = z.record(z.string(), z.unknown()).parse(inputs);
    const declaredNames = Object.keys(schema.shape);
    // Names that start with "__" are internal to Pulumi, such as `__provider`.
    const failures: CheckFailure[] = Object.keys(rawInputs)
        .filter((property) => !declaredNames.includes(property) && !property.startsWith("__"))
        .map((property) => ({
            property,
            reason: `Unknown input. ${formatUnknownNameAdvice(property, declaredNames)}`,
        }));
    const normalised: Record<string, unknown> = {};
    for (const property of declaredNames) {
        const value = rawInputs[property];
        const missing = findMissingOutputs(value, [property]);
        failures.push(
            ...missing.map((path) => ({ property: formatPath(rawInputs, path), reason: NO_VALUE })),
        );
        if (missing.length > 0) {
            normalised[property] = UNKNOWN;
            continue;
        }
        const parsed = z.safeParse(schema.shape[property] as z.ZodType, value, { error: formatIssue });
        if (parsed.success) {
            if (parsed.data !== undefined) normalised[property] = parsed.data;
            continue;
        }
        if (value !== undefined) normalised[property] = value;
        for (const { path, message } of parsed.error.issues) {
            if (isUnknownAt(value, path)) continue;
            failures.push({ property: formatPath(rawInputs, [property, ...path]), reason: message });
        }
    }
    // The cast is safe: every property is either normalised by the schema or left as it was passed.
    const result = normalised as PlannedInputs<z.output<z.ZodObject<Shape>>>;
    return { inputs: result, failures: failures.length > 0 ? failures : crossCheck(result) };
}

function findMissingOutputs(value: unknown, path: readonly PropertyKey[]): (readonly PropertyKey[])[] {
    if (typeof value !== "object" || value === null) return value === NO_VALUE_MARKER ? [path] : [];
    return Object.entries(value).flatMap(([key, part]) =>
        findMissingOutputs(part, [...path, Array.isArray(value) ? Number(key) : key]),
    );
}

function formatUnknownNameAdvice(name: string, declaredNames: readonly string[]): string {
    const suggestion = suggestName(name, declaredNames);
    if (suggestion !== undefined) return `Did you mean ${quoteArgument(suggestion)}?`;
    return `Remove it, or use one of: ${declaredNames.map(spellArgument).join(", ")}.`;
}

const TYPE_DESCRIPTIONS: Readonly<Record<string, string>> = {
    string: "a string",
    number: "a number",
    boolean: "true or false",
    array: "a list",
    object: "an object with its properties by name",
};

/** Returns the message for an issue that has no custom message in the schema. It never quotes an input's value. */
export function formatIssue(issue: z.core.$ZodRawIssue): string | undefined {
    if (issue.code === "invalid_type") {
        const problem = issue.input === undefined ? "It is missing." : "It has the wrong type.";
        return `${problem} Give ${TYPE_DESCRIPTIONS[issue.expected] ?? issue.expected}.`;
    }
    if (issue.code === "unrecognized_keys") {
        const declaredNames = issue.inst instanceof z.ZodObject ? Object.keys(issue.inst.shape) : [];
        const suggestions = issue.keys.flatMap((key) => suggestName(key, declaredNames) ?? []);
        const advice =
            suggestions.length === issue.keys.length
                ? `Did you mean ${suggestions.map((name) => quoteArgument(name)).join(", ")}?`
                : "Remove it, or correct its name.";
        return `It has unknown properties: ${issue.keys.map((key) => `"${key}"`).join(", ")}. ${advice}`;
    }
    if (issue.code === "too_small" && issue.origin === "string") return "It must not be empty.";
    return undefined;
}

/** Returns whether the value at the path, or one of its ancestors, is unknown. */
export function isUnknownAt(value: unknown, [step, ...rest]: readonly PropertyKey[]): boolean {
    return value === UNKNOWN || (step !== undefined && isUnknownAt(getProperty(value, step), rest));
}

export function getProperty(value: unknown, key: PropertyKey): unknown {
    return typeof value === "object" && value !== null ? Reflect.get(value, key) : undefined;
}

/** Formats a path, such as `rules[2].cns`, or `rules[2] "office".cns` if the list item has a `name`. */
function formatPath(value: unknown, path: readonly PropertyKey[]): string {
    let current = value;
    let text = "";
    for (const step of path) {
        current = getProperty(current, step);
        const isItem = typeof step === "number";
        text += isItem ? `[${step}]${formatItemName(current)}` : `.${String(step)}`;
    }
    return text.replace(/^\./, "");
}

function formatItemName(item: unknown): string {
    const name = getProperty(item, "name");
    return typeof name === "string" && name !== "" ? ` "${name}"` : "";
}
