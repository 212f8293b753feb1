/**
 * Prepares the component arguments that a program in another language sends. Any argument may arrive as a Pulumi
 * output. An argument is "plain" if the component's constructor needs its actual value, so plain arguments are awaited
 * first.
 */
import * as pulumi from "@pulumi/pulumi";
import { ARGUMENTS } from "../../generated/component-arguments";
import type { ArgumentSpec } from "../../components/shared/arguments/description";
import { isObject } from "../../components/shared/arguments/type-guards";
import { throwIfFailures } from "../../provider/shared/invalid-args";
import { isPlainObject } from "../../provider/shared/text/mask-arguments";
import { NO_VALUE, type CheckFailure } from "../../provider/engine/resource";
import { findTypeProperties, WHEN_SIGNED, type Schema, type TypeSpec } from "./schema";
import { inspectOutput } from "../../provider/engine/classes/internals";

const ANY_TYPE = "pulumi.json#/Any";
const UNKNOWN_VALUE_MESSAGE =
    "is not known yet. Give it as a plain value, or add this component once the resource that it comes from is deployed.";

export interface ResolvedArgs {
    readonly args: pulumi.Inputs;
    /** The resources that the awaited outputs came from. */
    readonly dependsOn: readonly pulumi.Resource[];
    /** The secret strings that were unwrapped because the component needs them as plain values, by argument path. */
    readonly secretTexts: ReadonlyMap<string, string>;
}

/** The state that is shared while traversing the arguments. */
interface Context {
    readonly schema: Schema;
    readonly dependsOn: Set<pulumi.Resource>;
    readonly secretTexts: Map<string, string>;
    /** The keys of all maps found in the arguments. */
    readonly mapKeys: Set<string>;
    readonly failures: CheckFailure[];
}

/** A location in the arguments, with the types expected there. */
interface Position {
    readonly path: string;
    /** The type in the package schema. Undefined for an unknown name, which the component rejects. */
    readonly schemaType: TypeSpec | undefined;
    /** The component's own validation rules for the value. They may be partial, or differ from `schemaType`. */
    readonly argumentSpec: ArgumentSpec | undefined;
    /** Whether the value is part of a secret output that was awaited. */
    readonly isSecret: boolean;
    /** Whether the value is part of any output that was awaited. */
    readonly isInOutput: boolean;
}

/**
 * Awaits each output, at any depth, where the component's constructor needs a plain value. Other outputs are passed
 * through. If an awaited output was secret, each of its parts that may be an output is wrapped as a secret again.
 * @throws PortcullisError (InvalidInput) with the path of each needed value that is missing or not known yet.
 */
export async function resolveArgs(
    schema: Schema,
    type: string,
    name: string,
    inputs: pulumi.Inputs,
): Promise<ResolvedArgs> {
    const [, , componentName = ""] = type.split(":");
    const context: Context = {
        schema,
        dependsOn: new Set(),
        secretTexts: new Map(),
        mapKeys: new Set(),
        failures: [],
    };
    const args = await resolveEntries(inputs, context, (property) => ({
        path: property,
        schemaType: getOwnEntry(schema.resources[type]?.inputProperties, property),
        argumentSpec: getOwnEntry(ARGUMENTS[componentName], property),
        isSecret: false,
        isInOutput: false,
    }));
    throwIfFailures(componentName, name, context.failures);
    // Pulumi never encrypts map keys, so a string that equals one (such as a client's name) is not treated as secret.
    const secretTexts = [...context.secretTexts].filter(
        ([, text]) => text !== "" && !context.mapKeys.has(text),
    );
    return { args, dependsOn: [...context.dependsOn], secretTexts: new Map(secretTexts) };
}

/**
 * Reads the argument `whenSigned`, which is a certificate authority's `stage` output. Returns true for "signed", and
 * false for "requests" (the authority's CSRs still await signing).
 * @throws Error if the value is not known yet, or is anything else.
 */
export async function isSigned(stage: unknown): Promise<boolean> {
    const awaited = await awaitOutput(stage);
    if (awaited === undefined) throw new Error(`${WHEN_SIGNED} ${UNKNOWN_VALUE_MESSAGE}`);
    const { value } = awaited;
    if (value === "signed" || value === "requests") return value === "signed";
    throw new Error(
        `${WHEN_SIGNED} cannot be ${JSON.stringify(value)}. Set it to the stage of an OfflineAuthority or a VaultPki.`,
    );
}

async function resolveValue(value: unknown, position: Position, context: Context): Promise<unknown> {
    const { path, schemaType, argumentSpec, isSecret, isInOutput } = position;
    if (value === undefined || value === null) return value;
    const awaited = await awaitOutput(value);
    const hasNoValue = awaited !== undefined && (awaited.value ?? undefined) === undefined;
    if (hasNoValue && isLeftOut(argumentSpec, schemaType)) {
        for (const resource of awaited.resources) context.dependsOn.add(resource);
        return undefined;
    }
    if (schemaType?.plain !== true && argumentSpec?.plain !== true) {
        if (isSecret) return pulumi.secret(value);
        // Where an empty list means "any", the component accepts a plain one, and refuses one from an output.
        return isInOutput && containsEmptyList(value) ? pulumi.output(value) : value;
    }
    if (awaited?.value === undefined || awaited.value === null) {
        // It can stay an output if its type is Any, or if the component's own rules do not require a plain value.
        const acceptsOutput =
            schemaType?.$ref === ANY_TYPE || (argumentSpec !== undefined && argumentSpec.plain !== true);
        if (acceptsOutput) return pulumi.output(value);
        context.failures.push({ property: path, reason: awaited ? NO_VALUE : `It ${UNKNOWN_VALUE_MESSAGE}` });
        return undefined;
    }
    for (const resource of awaited.resources) context.dependsOn.add(resource);
    const origin = {
        isSecret: isSecret || awaited.isSecret,
        isInOutput: isInOutput || pulumi.Output.isInstance(value),
    };
    return resolveChildren(awaited.value, { ...position, ...origin }, context);
}

/** Whether the plugin omits a property whose output has no value. Otherwise the component decides, or it is refused. */
function isLeftOut(spec: ArgumentSpec | undefined, schemaType: TypeSpec | undefined): boolean {
    return spec?.omissible === true && (spec.plain === true || schemaType?.plain === true);
}

function containsEmptyList(value: unknown): boolean {
    if (Array.isArray(value)) return value.length === 0 || value.some(containsEmptyList);
    return isPlainObject(value) && Object.values(value).some(containsEmptyList);
}

async function resolveChildren(value: unknown, position: Position, context: Context): Promise<unknown> {
    const { path, schemaType = {}, argumentSpec, isSecret } = position;
    const isAny = schemaType.$ref === ANY_TYPE;
    const entrySchemaType = isAny ? schemaType : (schemaType.items ?? schemaType.additionalProperties);
    // `argumentSpec.each` describes the entries of a list or map. It may lack the `plain` flag, so copy that flag from
    // the schema.
    const entryArgumentSpec = argumentSpec?.each && {
        ...argumentSpec.each,
        ...(entrySchemaType?.plain === true && { plain: true as const }),
    };
    const getEntryPosition = (subscript: string): Position => ({
        ...position,
        path: `${path}[${subscript}]`,
        schemaType: entrySchemaType,
        argumentSpec: entryArgumentSpec,
    });
    if (Array.isArray(value)) {
        const resolved: unknown[] = [];
        for (const [index, item] of value.entries())
            resolved.push(await resolveValue(item, getEntryPosition(String(index)), context));
        return resolved;
    }
    // A map: all entries have the same type.
    if (isObject(value) && entrySchemaType !== undefined) {
        for (const key of Object.keys(value)) context.mapKeys.add(key);
        return resolveEntries(value, context, (key) => getEntryPosition(`"${key}"`));
    }
    // An object with named properties, which `argumentSpec.of` describes.
    if (isObject(value)) {
        const properties = (schemaType.oneOf ?? [schemaType])
            .map((variant) => findTypeProperties(context.schema, variant))
            .find((candidate) => candidate !== undefined);
        return resolveEntries(value, context, (name) => ({
            ...position,
            path: `${path}.${name}`,
            schemaType: getOwnEntry(properties, name),
            argumentSpec: getOwnEntry(argumentSpec?.of, name),
        }));
    }
    if (isSecret && isAny) return pulumi.secret(value);
    if (isSecret && typeof value === "string") context.secretTexts.set(path, value);
    return value;
}

/** Resolves an object's entries sequentially, so that failures are reported in the order of the arguments. */
async function resolveEntries(
    value: Readonly<Record<string, unknown>>,
    context: Context,
    getPosition: (key: string) => Position,
): Promise<Record<string, unknown>> {
    const resolved: [string, unknown][] = [];
    for (const [key, entry] of Object.entries(value))
        resolved.push([key, await resolveValue(entry, getPosition(key), context)]);
    return Object.fromEntries(resolved);
}

function getOwnEntry<Entry>(
    record: Readonly<Record<string, Entry>> | undefined,
    name: string,
): Entry | undefined {
    return record !== undefined && Object.hasOwn(record, name) ? record[name] : undefined;
}

/** Returns the value of an output or of a plain value, or undefined if the value is not known yet. */
async function awaitOutput(value: unknown) {
    if (pulumi.isUnknown(value)) return undefined;
    if (!pulumi.Output.isInstance(value)) return { value, isSecret: false, resources: [] };
    const output = inspectOutput<unknown>(value);
    if (!(await output.isKnown)) return undefined;
    return {
        value: await output.promise(),
        isSecret: await pulumi.isSecret(value),
        resources: output.resources(),
    };
}
