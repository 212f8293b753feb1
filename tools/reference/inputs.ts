/** Checks that the input types of a resource's class match its provider's separately written zod schema. */
import { z } from "zod";
import { REGISTRY } from "../../provider/registry";
import { RESOURCE_TYPES, type TypeToken, type TypeDeclaration } from "../../provider/catalogue";
import type { Argument, Shape } from "./shape";

type Schema = z.core.JSONSchema.JSONSchema;
type Arguments = Readonly<Record<string, Argument>>;

/** Returns a message for each mismatch. @param args the inputs that the resource's class passes to its provider */
export function findInputMismatches(token: TypeToken, args: Arguments): readonly string[] {
    const schema = z.toJSONSchema(REGISTRY[token].type.schema, { io: "input", unrepresentable: "any" });
    // The input named by `labelInput` gets a default before the provider validates it, so programs may omit it.
    const { labelInput }: TypeDeclaration = RESOURCE_TYPES[token];
    const required = (schema.required ?? []).filter((name) => name !== labelInput);
    return compareObject(args, { ...schema, required }, "").map((mismatch) => `${token}: ${mismatch}`);
}

function compareObject(args: Arguments, schema: Schema, pathPrefix: string): readonly string[] {
    const schemaProperties = schema.properties ?? {};
    const names = new Set([...Object.keys(args), ...Object.keys(schemaProperties)]);
    return [...names].flatMap((name) => {
        const path = `${pathPrefix}${name}`;
        const argument = args[name];
        const property = schemaProperties[name];
        if (argument === undefined) return [`only the provider accepts ${path}`];
        if (property === undefined) return [`only the class accepts ${path}`];
        const isWronglyOptional = !argument.isRequired && (schema.required?.includes(name) ?? false);
        const messages = isWronglyOptional ? [`only the provider requires ${path}`] : [];
        if (typeof property === "boolean") return messages;
        const { shape, comment } = argument;
        return [
            ...messages,
            ...compareValue(shape, property, path),
            ...checkComment(comment, property, path),
        ];
    });
}

function compareValue(shape: Shape, schema: Schema, path: string): readonly string[] {
    const { type, items, additionalProperties: entrySchema } = schema;
    const values = schema.enum ?? (schema.const === undefined ? [] : [schema.const]);
    const providerType = values.length > 0 ? values.join(" | ") : String(type);
    const mismatch = [`${path} is ${shape.text} for the class, but ${providerType} for the provider`];
    switch (shape.kind) {
        case "text": {
            const hasSameValues = String([...(shape.values ?? [])].sort()) === String([...values].sort());
            return type === "string" && hasSameValues ? [] : mismatch;
        }
        case "number":
            return type === "integer" || type === "number" || schema.anyOf !== undefined ? [] : mismatch;
        case "boolean":
            return type === "boolean" ? [] : mismatch;
        case "list":
            if (type !== "array") return mismatch;
            return isSchema(items) ? compareValue(shape.of, items, `${path}[]`) : [];
        case "table":
            if (type !== "object" || !isSchema(entrySchema)) return mismatch;
            return compareValue(shape.of, entrySchema, `${path}.*`);
        case "object":
            // `either` lists the variants of a union. Unions are not compared.
            if (shape.either.length > 0) return [];
            return type === "object" ? compareObject(shape.properties, schema, `${path}.`) : mismatch;
        case "other":
            return [];
    }
}

function isSchema(schema: unknown): schema is Schema {
    return typeof schema === "object" && schema !== null && !Array.isArray(schema);
}

/** Returns a message for each limit or default that the doc comment omits. Limits of 0 and 1 are exempt. */
function checkComment(comment: string, schema: Schema, path: string): readonly string[] {
    const { default: defaultValue, minimum, maximum, maxLength, minItems, maxItems } = schema;
    const limits = [minimum, maximum, maxLength, minItems, maxItems].filter(
        (limit) => limit !== undefined && limit > 1 && limit < Number.MAX_SAFE_INTEGER,
    );
    const hasDefault =
        typeof defaultValue === "number" || (typeof defaultValue === "string" && defaultValue !== "");
    return [...limits, ...(hasDefault ? [defaultValue] : [])]
        .filter((value) => !comment.includes(String(value)))
        .map((value) => `the comment of ${path} does not mention ${String(value)}`);
}
