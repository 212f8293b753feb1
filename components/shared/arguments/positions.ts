/** Walks a component's arguments together with their generated description and their zod schema. */
import { z } from "zod";
import { isPlainObject } from "../../../provider/shared/text/mask-arguments";
import type { ArgumentSpec } from "./description";
import { isObject } from "./type-guards";

export interface Position {
    /** The name in messages, such as `roles["admin"].subjects[0]`. Empty for the arguments as a whole. */
    readonly path: string;
    readonly spec: ArgumentSpec;
    /** The schema without its wrappers, if the value has one. */
    readonly schema: z.core.$ZodType | undefined;
    readonly defaultValue?: unknown;
    /** Whether an entry without a value counts as omitted, here and below. */
    readonly allowsNoValue?: boolean;
}

/** Returns the position of a list's item, a map's entry or an object's property. */
export function enterPosition(
    { path, spec, schema, allowsNoValue = false }: Position,
    step: PropertyKey,
): Position {
    const name = String(step);
    const subscript = typeof step === "number" ? `[${name}]` : spec.kind === "table" ? `["${name}"]` : name;
    return unwrapSchema({
        path: joinPath(path, subscript),
        spec: spec.each ?? spec.of?.[name] ?? {},
        schema: getPartSchema(schema, name),
        allowsNoValue,
    });
}

export function joinPath(path: string, rest: string): string {
    return path === "" || rest === "" || rest.startsWith("[") ? `${path}${rest}` : `${path}.${rest}`;
}

/** Copies a list or an object with each part replaced. Visits omitted arguments too. Unknown names stay as they are. */
export function mapParts(
    value: unknown,
    position: Position,
    replace: (part: unknown, position: Position) => unknown,
): unknown {
    if (Array.isArray(value))
        return value.map((item, index) => replace(item, enterPosition(position, index)));
    const { kind, of: properties } = position.spec;
    if (!isObject(value) || (kind === undefined && !isPlainObject(value))) return value;
    const names = new Set([...Object.keys(value), ...Object.keys(properties ?? {})]);
    const entries = [...names].map((name) => {
        const isIgnored = properties !== undefined && !Object.hasOwn(properties, name);
        return [name, isIgnored ? value[name] : replace(value[name], enterPosition(position, name))] as const;
    });
    // The schema must see a map's entry without a value: a selector that loses a label matches more.
    const needsValue = (name: string): boolean =>
        properties === undefined && enterPosition(position, name).allowsNoValue !== true;
    return Object.fromEntries(entries.filter(([name, part]) => part !== undefined || needsValue(name)));
}

function getPartSchema(schema: Position["schema"], name: string): Position["schema"] {
    if (schema instanceof z.ZodArray) return schema.element;
    if (schema instanceof z.ZodRecord) return schema.valueType;
    const shape: z.ZodRawShape = schema instanceof z.ZodObject ? schema.shape : {};
    return Object.hasOwn(shape, name) ? shape[name] : undefined;
}

function unwrapSchema(position: Position): Position {
    const { schema } = position;
    if (schema instanceof z.ZodOptional) return unwrapSchema({ ...position, schema: schema.unwrap() });
    if (schema instanceof z.ZodNullable)
        return unwrapSchema({ ...position, schema: schema.unwrap(), allowsNoValue: true });
    if (schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault)
        return unwrapSchema({ ...position, schema: schema.unwrap(), defaultValue: schema.def.defaultValue });
    return position;
}
