/** Generates Pulumi's package schema, which programs in other languages need to use this package. */
import ts from "typescript";
import { RESOURCE_TYPES, type TypeDeclaration } from "../../provider/catalogue";
import type { ComponentInfo } from "./components";
import { findInputMismatches } from "./inputs";
import type { TypedProperty } from "./outputs";
import type { ResourceInfo } from "./resources";
import { COMPONENT_MODULE, SchemaTypeConverter, type PropertySpec } from "./schema-types";
import type { Sources } from "./sources";

/** The Pulumi package name, which is the first part of every type token. */
export const PACKAGE = "portcullis";

/** Returns the schema as JSON. The plugin adds the version at runtime, so that a release does not change the schema. */
export function renderPackageSchema(
    sources: Sources,
    components: readonly ComponentInfo[],
    resources: readonly ResourceInfo[],
): string {
    const converter = new SchemaTypeConverter(sources, PACKAGE);
    const entries = [
        ...resources.map((resource) => convertResource(resource, sources, converter)),
        ...components.map((component) => convertComponent(component, sources, converter)),
    ];
    const namedTypes = converter.getNamedTypes();
    const collision = entries.find(([token]) => token in namedTypes);
    // Python's SDK would generate the same `…Args` class for a type and a resource that share a token.
    if (collision !== undefined)
        throw new Error(`${collision[0]} is a type and a resource: rename the type.`);
    return JSON.stringify({
        name: PACKAGE,
        // With this namespace, the generated Python SDK is named `pulumi_portcullis`, and likewise for other languages.
        // Without it, the SDK of a plugin installed from a Git URL would be named after the repository's owner.
        namespace: "pulumi",
        displayName: "Portcullis",
        description: "Declare who has access to a cloud account, and check each change for lock-outs.",
        license: "Apache-2.0",
        // Use a token's middle part unchanged as the module name: `outscale` in `portcullis:outscale:Ca`.
        meta: { moduleFormat: "(.*)" },
        types: namedTypes,
        resources: Object.fromEntries(entries),
        language: {
            nodejs: { respectSchemaVersion: true },
            python: { respectSchemaVersion: true, pyproject: { enabled: true } },
        },
    });
}

function convertComponent(
    component: ComponentInfo,
    sources: Sources,
    converter: SchemaTypeConverter,
): [string, object] {
    const { name, comment, declaration, arguments: args, outputs } = component;
    const token = `${PACKAGE}:${COMPONENT_MODULE}:${name}`;
    const [kindArgument] = findSuperArguments(declaration);
    if (kindArgument?.getText().includes(`type: "${token}"`) !== true)
        throw new Error(`${name} must pass the type "${token}" to super().`);
    const inputs = converter.attachTypes([getArgsType(declaration, sources)], args);
    const location = { module: COMPONENT_MODULE, name };
    const spec = buildResourceSpec({ comment, inputs, outputs }, location, converter);
    return [token, { isComponent: true, ...spec }];
}

function convertResource(
    resource: ResourceInfo,
    sources: Sources,
    converter: SchemaTypeConverter,
): [string, object] {
    const { name, token, comment, outputs } = resource;
    const [module = ""] = token.split(":");
    const inputs = readProviderInputs(resource, sources, converter);
    const providerOutputs = Object.entries(outputs).filter(([output]) => isProviderOutput(resource, output));
    // A resource's outputs in the schema are its whole state: its inputs, and the outputs that the provider sets.
    const state = { ...inputs, ...Object.fromEntries(providerOutputs) };
    const spec = buildResourceSpec({ comment, inputs, outputs: state }, { module, name }, converter);
    const { secrets }: TypeDeclaration = RESOURCE_TYPES[token];
    // The provider encrypts what `secrets` lists, so a resource's own properties need no `@secret` tag.
    const setSecretFlags = (properties: PropertySpecs): PropertySpecs =>
        Object.fromEntries(
            Object.entries(properties).map(([key, property]) => [
                key,
                { ...property, ...(secrets.includes(key) ? { secret: true } : {}) },
            ]),
        );
    const inputProperties = setSecretFlags(spec.inputProperties);
    return [`${PACKAGE}:${token}`, { ...spec, inputProperties, properties: setSecretFlags(spec.properties) }];
}

type PropertySpecs = Readonly<Record<string, PropertySpec>>;
type TypedProperties = Readonly<Record<string, TypedProperty>>;

function buildResourceSpec(
    { comment, inputs, outputs }: { comment: string; inputs: TypedProperties; outputs: TypedProperties },
    location: { readonly module: string; readonly name: string },
    converter: SchemaTypeConverter,
) {
    const inputSpec = converter.convertObject(inputs, comment, { ...location, isInput: true });
    const outputSpec = converter.convertObject(outputs, "", { ...location, isInput: false });
    return {
        description: inputSpec.description,
        inputProperties: inputSpec.properties,
        // `inputSpec.required` leaves out an input declared as `name: T | undefined`, although programs must pass that
        // input. `isRequired` does include it.
        requiredInputs: Object.keys(inputSpec.properties).filter((name) => inputs[name]?.isRequired),
        properties: outputSpec.properties,
        required: outputSpec.required,
    };
}

/**
 * Returns the inputs that a resource's constructor passes to `super`, and so to the provider. An input normally takes
 * its type and comment from the constructor argument of the same name. An input that has a different comment of its own
 * keeps its own type and comment.
 * @throws Error if the inputs do not match the provider's validation schema.
 */
export function readProviderInputs(
    { name, token, arguments: args, declaration }: ResourceInfo,
    sources: Sources,
    converter: SchemaTypeConverter,
): TypedProperties {
    const [, , inputsArgument] = findSuperArguments(declaration);
    const type = inputsArgument && sources.program.getTypeChecker().getTypeAtLocation(inputsArgument);
    const shape = type && sources.reader.readShape(type);
    if (type === undefined || shape?.kind !== "object")
        throw new Error(`The inputs that ${name} passes to its provider are not an object.`);
    const commentedInputs = Object.entries(shape.properties).map(([key, input]) => [
        key,
        { ...input, comment: input.comment || (args[key]?.comment ?? "") },
    ]);
    const mismatches = findInputMismatches(token, Object.fromEntries(commentedInputs) as typeof args);
    if (mismatches.length > 0) throw new Error(mismatches.join("\n"));
    const classArguments = converter.attachTypes([getArgsType(declaration, sources)], args);
    const providerInputs = converter.attachTypes([type], shape.properties);
    return Object.fromEntries(
        Object.entries(providerInputs).map(([key, property]) => {
            const argument = classArguments[key];
            const hasOwnComment = property.comment !== "" && property.comment !== argument?.comment;
            return [key, argument === undefined || hasOwnComment ? property : argument];
        }),
    );
}

/** Returns the arguments of the constructor's `super(…)` call. */
function findSuperArguments(declaration: ts.ClassDeclaration): readonly ts.Expression[] {
    const constructorNode = declaration.members.find(ts.isConstructorDeclaration);
    const [call] = (constructorNode?.body?.statements ?? []).flatMap((statement) =>
        ts.isExpressionStatement(statement) &&
        ts.isCallExpression(statement.expression) &&
        statement.expression.expression.kind === ts.SyntaxKind.SuperKeyword
            ? statement.expression
            : [],
    );
    return call?.arguments ?? [];
}

function getArgsType(declaration: ts.ClassDeclaration, { program }: Sources): ts.Type {
    const args = declaration.members.find(ts.isConstructorDeclaration)?.parameters[1];
    if (args === undefined) throw new Error(`${declaration.name?.text} takes no arguments.`);
    return program.getTypeChecker().getTypeAtLocation(args);
}

/**
 * Returns true if the provider sets the output, and false if the class computes it. The provider's outputs are
 * `declare` fields, which TypeScript flags as `Ambient`.
 */
function isProviderOutput({ declaration }: ResourceInfo, output: string): boolean {
    return declaration.members.some(
        (member) =>
            member.name?.getText() === output &&
            (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Ambient) !== 0,
    );
}
