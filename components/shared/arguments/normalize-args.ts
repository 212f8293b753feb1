/** Normalises a component's arguments: drops undefined properties, and the nulls that untyped programs pass. */
import type { ValueSpec } from "./description";
import { isObject } from "./type-guards";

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
