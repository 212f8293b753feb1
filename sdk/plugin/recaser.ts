/** Converts argument names in messages to the casing of the program's language: `dnsNames` to `dns_names`. */
import { PLUGIN_SETTINGS } from "../../provider/engine/plugin-settings";
import { findTypeProperties, WHEN_SIGNED, type Schema, type TypeSpec } from "./schema";

export interface Recaser {
    /** Converts an argument path, such as `clients["ada"].commonName`. */
    recasePath(path: string): string;
    /**
     * Converts the argument names in a message about a call with these `inputs`. A word that the user wrote in `inputs`
     * stays unchanged, unless it is in backticks.
     */
    recaseMessage(text: string, inputs: unknown): string;
    /** Converts only what is in backticks. For tables and logs, which also quote states and services. */
    recaseLogLine(text: string): string;
}

const snakeCase = (name: string): string => name.replace(/(?<=[a-z0-9])[A-Z]+/g, "_$&").toLowerCase();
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
const PATH = String.raw`[A-Za-z]\w*(?:${STEP})*`;
/**
 * Matches a quoted string, code in backticks (`\x60`), or a path that is not part of a file name, URL, flag or setting.
 */
const MESSAGE_TOKEN = new RegExp(
    String.raw`${QUOTED}|\x60[^\x60\n]*\x60|(?<![\w./:@$=\\-])${PATH}(?![\w/@=-])`,
    "g",
);
/** Matches an argument path in backticks, with an optional value. Other code in backticks is left unchanged. */
const ARGUMENT_CODE = new RegExp(String.raw`^\x60(${PATH})(: .*)?\x60$`);

/** Creates a converter for the project's `runtime`, or returns undefined if that language uses camelCase. */
export function createRecaser(runtime: string | undefined, schema: Schema): Recaser | undefined {
    const recase = CASING_BY_RUNTIME.get(runtime ?? "");
    if (recase === undefined) return undefined;
    const propertyIndex = indexProperties(schema);
    const recasePath = (text: string): string => formatPath(parsePath(text, propertyIndex, schema), recase);

    // `userWords` holds the words that the user wrote in the inputs. Without them, only code is converted.
    const rewrite = (text: string, userWords: ReadonlySet<string> | undefined): string =>
        text.replace(MESSAGE_TOKEN, (token: string, offset: number) => {
            if (token.startsWith('"')) return token;
            if (token.startsWith("`")) {
                const [, name, value = ""] = ARGUMENT_CODE.exec(token) ?? [];
                return name === undefined ? token : `\`${recasePath(name)}${rewrite(value, new Set())}\``;
            }
            if (userWords === undefined) return token;
            const [before, after] = [text.slice(0, offset), text.slice(offset + token.length)];
            const steps = parsePath(token, propertyIndex, schema);
            const isInPlace = isFailurePath(before, after) || isPropertyOfExample(before, after);
            if (!isInPlace && userWords.has(token)) return token;
            if (steps.length > 1) return isArgumentPath(steps, isInPlace) ? formatPath(steps, recase) : token;
            // A single camelCase word counts as an argument name, unless it names a plugin setting. Plugin settings
            // belong to the stack's configuration, so they have the same name in every language.
            const isArgumentName =
                isInPlace || (/[A-Z]/.test(token) && !Object.hasOwn(PLUGIN_SETTINGS, token));
            return isArgumentName ? formatPath(steps, recase) : token;
        });

    return {
        recasePath,
        recaseMessage: (text, inputs) => rewrite(text, new Set(collectUserWords(inputs, propertyIndex))),
        recaseLogLine: (text) => rewrite(text, undefined),
    };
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

interface Step {
    /** The step's text, including its dot or brackets. */
    readonly text: string;
    /** "property" is a name in the schema. "entry" is an array index or a map key. Only properties are converted. */
    readonly kind: "property" | "entry" | "unknown";
}

/** Splits a path into steps, and uses the schema to distinguish property names from map keys. */
function parsePath(path: string, propertyIndex: PropertyIndex, schema: Schema): readonly Step[] {
    const [root = "", ...rest] = path.match(new RegExp(String.raw`^\w+|${STEP}|.+`, "g")) ?? [];
    // The types that the path can have after the steps so far.
    let specs = propertyIndex.get(root) ?? [];
    const steps: Step[] = [{ text: root, kind: propertyIndex.has(root) ? "property" : "unknown" }];
    for (const text of rest) {
        const variants = specs.flatMap((spec) => spec.oneOf ?? spec);
        const properties = variants
            .flatMap((spec) => Object.entries(findTypeProperties(schema, spec) ?? {}))
            .flatMap(([name, spec]) => (text === `.${name}` ? spec : []));
        const entries = variants.flatMap(
            (spec) => (/^\[\d*\]/.test(text) ? spec.items : spec.additionalProperties) ?? [],
        );
        specs = properties.length > 0 ? properties : entries;
        steps.push({
            text,
            kind: properties.length > 0 ? "property" : entries.length > 0 ? "entry" : "unknown",
        });
    }
    return steps;
}

function formatPath(steps: readonly Step[], recase: (name: string) => string): string {
    return steps.map(({ text, kind }) => (kind === "property" ? text.replace(/\w+/, recase) : text)).join("");
}

/**
 * Distinguishes a path such as `saml.metadata` from a host (dnsNames.example.org) or a file name (issuer.pem).
 * @param isInPlace whether it stands where an argument's path does, and so may end in a misspelt name
 */
function isArgumentPath(steps: readonly Step[], isInPlace: boolean): boolean {
    if (steps.some(({ text }) => text.startsWith("["))) return true;
    const last = steps.at(-1);
    if (last?.kind === "property") return true;
    // A file's extension has neither an underscore nor a capital letter.
    if (last?.kind === "unknown") return isInPlace && /[_A-Z]/.test(last.text);
    return isInPlace || steps.some(({ text, kind }) => kind === "property" && /[A-Z]/.test(text));
}

/** Returns whether the text around a token makes it the path in a validation error: `- clients: It is missing.` */
function isFailurePath(before: string, after: string): boolean {
    return before.endsWith("\n  - ") && after.startsWith(": ") && before.includes(" is refused");
}

/**
 * Returns whether the text around a token makes the token a property name in an example, as in "{ path, name }". A name
 * whose value is an object, as in "{ ada: {} }", counts as a map key instead.
 */
function isPropertyOfExample(before: string, after: string): boolean {
    return /\{ (?:[^{}\n]*, )?$/.test(before) && /^(?:,| \}|: (?!\{))/.test(after);
}

/** Collects the words that the user chose: map keys, and the words in strings. */
function collectUserWords(value: unknown, propertyIndex: PropertyIndex, isMap = false): readonly string[] {
    if (typeof value === "string") return value.match(/\w+(?:\.[\w-]+)*/g) ?? [];
    if (typeof value !== "object" || value === null) return [];
    return Object.entries(value).flatMap(([key, child]) => {
        // Pulumi serializes a map that is an output or a secret as a wrapper object, with the map under `value`.
        if (isMap && key === "value") return collectUserWords(child, propertyIndex, true);
        const holdsMap =
            !isMap && (propertyIndex.get(key) ?? []).some((spec) => spec.additionalProperties !== undefined);
        return [...(isMap ? [key] : []), ...collectUserWords(child, propertyIndex, holdsMap)];
    });
}
