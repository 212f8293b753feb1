/** Spells an argument's path as the program's language does: `dnsNames` as `dns_names`. */
import { findTypeProperties, WHEN_SIGNED, type Schema, type TypeSpec } from "./schema";

/** Pulumi adds an underscore to a keyword of Python. */
const snakeCase = (name: string): string =>
    name === "from" ? "from_" : name.replace(/(?<=[a-z0-9])[A-Z]+/g, "_$&").toLowerCase();
const pascalCase = (name: string): string => name.charAt(0).toUpperCase() + name.slice(1);

/** The casing of Pulumi's generated SDKs, by the project's `runtime`. Other languages keep camelCase. */
const CASING_BY_RUNTIME = new Map([
    ["python", snakeCase],
    ["go", pascalCase],
    ["dotnet", pascalCase],
]);

/** The resource options that appear in messages. They are converted like arguments. */
const RESOURCE_OPTIONS = [
    "aliases",
    "deleteBeforeReplace",
    "deletedWith",
    "dependsOn",
    "ignoreChanges",
    "provider",
    "providers",
    "replaceOnChanges",
    "retainOnDelete",
];

const QUOTED = String.raw`"(?:[^"\\\n]|\\.)*"`;
/**
 * One step of a path: `.name`, `["key"]` or `[0]`. An index may be followed by the item's name in quotes:
 * `rules[0] "office".cns`.
 */
const STEP = String.raw`\.[\w*-]+|\[${QUOTED}\]|\[\d*\](?: ${QUOTED}(?=[.[]))?`;
/** A failure may be about a file, such as issuer.pem, whose name starts like a path. */
const FILE_NAME = /^[^"]*(?:\/|\.(?:pem|crl|csr)$)/;

/** Creates the conversion for the project's `runtime`. Map keys and unknown names stay as the user wrote them. */
export function createSpelling(
    runtime: string | undefined,
    readSchema: () => Schema,
): (path: string) => string {
    const recase = CASING_BY_RUNTIME.get(runtime ?? "");
    if (recase === undefined) return (path) => path;
    const schema = readSchema();
    const propertyIndex = indexProperties(schema);
    return (path) => (FILE_NAME.test(path) ? path : recasePath(path, recase, propertyIndex, schema));
}

/** Maps a property name to the types of all properties with that name in the schema. */
type PropertyIndex = ReadonlyMap<string, readonly TypeSpec[]>;

function indexProperties({ resources, types }: Schema): PropertyIndex {
    // Seed the index with the names that are converted even if no resource in the schema declares them.
    const propertyIndex = new Map<string, TypeSpec[]>(
        [WHEN_SIGNED, ...RESOURCE_OPTIONS].map((name) => [name, []]),
    );
    const propertySets = [
        ...Object.values(resources).flatMap((resource) => [resource.inputProperties, resource.properties]),
        ...Object.values(types).map((type) => type.properties),
    ];
    for (const [name, spec] of propertySets.flatMap((properties) => Object.entries(properties)))
        propertyIndex.set(name, [...(propertyIndex.get(name) ?? []), spec]);
    return propertyIndex;
}

/** Converts the steps that the schema has as properties, and so neither an index nor a map key. */
function recasePath(
    path: string,
    recase: (name: string) => string,
    propertyIndex: PropertyIndex,
    schema: Schema,
): string {
    const [root = "", ...rest] = path.match(new RegExp(String.raw`^\w+|${STEP}|[^]+`, "g")) ?? [];
    // The types that the path can have after the steps so far.
    let specs = propertyIndex.get(root) ?? [];
    let result = propertyIndex.has(root) ? recase(root) : root;
    for (const step of rest) {
        const variants = specs.flatMap((spec) => spec.oneOf ?? spec);
        const properties = variants
            .flatMap((spec) => Object.entries(findTypeProperties(schema, spec) ?? {}))
            .flatMap(([name, spec]) => (step === `.${name}` ? spec : []));
        const entries = variants.flatMap(
            (spec) => (/^\[\d*\]/.test(step) ? spec.items : spec.additionalProperties) ?? [],
        );
        specs = properties.length > 0 ? properties : entries;
        result += properties.length > 0 ? step.replace(/\w+/, recase) : step;
    }
    return result;
}
