/** Loads each component's zod schema, and checks that it only names arguments that the component's types have. */
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { z } from "zod";
import type { ComponentInfo } from "./components";
import type { Shape } from "./shape";

/** @throws Error that names the first schema that cannot load, or that has an unknown key */
export function checkSchemas(components: readonly ComponentInfo[]): void {
    for (const { declaration, arguments: properties } of components) {
        const file = join(dirname(declaration.getSourceFile().fileName), "schema.ts");
        // The cast is safe: a module is an object.
        const load = (): object => createRequire(file)(file) as object;
        checkSchemaModule(file, load, { kind: "object", properties, either: [], text: "" });
    }
}

export function checkSchemaModule(file: string, load: () => object, shape: Shape): void {
    let unknownKeys: readonly string[];
    try {
        unknownKeys = listSchemas(load()).flatMap((schema) => listUnknownKeys(schema, shape, ""));
    } catch (error) {
        throw new Error(`${file} cannot load: ${String(error)}`, { cause: error });
    }
    if (unknownKeys.length > 0)
        throw new Error(`${file}: remove ${unknownKeys.join(", ")} from the schema, or add it to args.ts.`);
}

/** Each export called `…Schema` is the component's schema, or a function that creates it. */
function listSchemas(module: object): readonly z.ZodType[] {
    const schemas = Object.entries(module)
        .filter(([name]) => name.endsWith("Schema"))
        .map(([, value]): unknown => (isFactory(value) ? value("example", new Date(), {}) : value))
        .filter((schema) => schema instanceof z.ZodType);
    if (schemas.length === 0) throw new Error("it exports no `…Schema`, and no `create…Schema`.");
    return schemas;
}

/** A factory takes the component's name. Any further parameter is the time, or the arguments before their validation. */
function isFactory(value: unknown): value is (name: string, ...others: readonly object[]) => unknown {
    return typeof value === "function";
}

function listUnknownKeys(schema: z.core.$ZodType, shape: Shape, prefix: string): readonly string[] {
    if (
        schema instanceof z.ZodOptional ||
        schema instanceof z.ZodNullable ||
        schema instanceof z.ZodDefault ||
        schema instanceof z.ZodPrefault
    )
        return listUnknownKeys(schema.unwrap(), shape, prefix);
    if (schema instanceof z.ZodArray && shape.kind === "list")
        return listUnknownKeys(schema.element, shape.of, `${prefix}*.`);
    if (schema instanceof z.ZodRecord && shape.kind === "table")
        return listUnknownKeys(schema.valueType, shape.of, `${prefix}*.`);
    if (!(schema instanceof z.ZodObject) || shape.kind !== "object") return [];
    return Object.entries<z.core.$ZodType>(schema.shape).flatMap(([name, field]) => {
        const argument = shape.properties[name];
        return argument ? listUnknownKeys(field, argument.shape, `${prefix}${name}.`) : `${prefix}${name}`;
    });
}
