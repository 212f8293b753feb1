/** Builds the package schema that the plugin serves, from generated/schema.json, the version and the settings. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PLUGIN_SETTINGS } from "../../provider/engine/plugin-settings";
import { mapValues } from "../../provider/shared/group-by";

// package.json and schema.json are cast without validation. Both ship with this package and are covered by tests, and
// loading a validation library would add 10% to the plugin's startup time.
export const VERSION = (JSON.parse(readFileSync(findPackageJson(), "utf8")) as { readonly version: string })
    .version;

/**
 * The name of an extra argument of every component, which delays the component until a CA's certificate is signed.
 * TypeScript programs pass a callback to the CA's `whenSigned` method instead, which other languages cannot do.
 */
export const WHEN_SIGNED = "whenSigned";
const whenSignedProperty = {
    type: "string",
    description:
        'The component declares nothing until this is "signed". Set it to the `stage` of the OfflineAuthority or VaultPki whose certificates it needs.',
};

/** A type in Pulumi's package schema. */
export interface TypeSpec {
    readonly type?: string;
    readonly $ref?: string;
    readonly items?: TypeSpec;
    readonly additionalProperties?: TypeSpec;
    readonly oneOf?: readonly TypeSpec[];
    /** Whether the component's constructor needs the value itself, and so cannot accept an output. */
    readonly plain?: boolean;
}

export type Properties = Readonly<Record<string, TypeSpec>>;

export interface ObjectSpec {
    readonly properties: Properties;
    readonly required: readonly string[];
}

interface ResourceSpec extends ObjectSpec {
    readonly isComponent?: boolean;
    readonly inputProperties: Properties;
}

export interface Schema {
    readonly types: Readonly<Record<string, ObjectSpec>>;
    readonly resources: Readonly<Record<string, ResourceSpec>>;
}

/** Reads the generated schema. Unlike the served schema, it marks the arguments that must be plain values (`plain`). */
export function readGeneratedSchema(): Schema {
    return JSON.parse(readFileSync(join(__dirname, "../../generated/schema.json"), "utf8")) as Schema;
}

/** Returns the properties of the object type that `$ref` refers to, or undefined for any other type. */
export function findTypeProperties({ types }: Schema, { $ref }: TypeSpec): Properties | undefined {
    return types[$ref?.replace("#/types/", "") ?? ""]?.properties;
}

/**
 * Returns the schema as JSON, for the Pulumi engine. All `plain` flags are removed, so that generated SDKs accept
 * outputs for every argument. The plugin awaits those outputs before it constructs a component.
 */
export function buildServedSchema(): string {
    const configVariables = mapValues(PLUGIN_SETTINGS, ({ description, secret }) => ({
        type: "string",
        description,
        ...(secret && { secret }),
    }));
    const { resources, ...otherFields } = readGeneratedSchema();
    const servedSchema = {
        ...otherFields,
        version: VERSION,
        resources: mapValues(resources, (resource) => {
            const extraInputs = resource.isComponent === true ? { [WHEN_SIGNED]: whenSignedProperty } : {};
            return { ...resource, inputProperties: { ...resource.inputProperties, ...extraInputs } };
        }),
        config: { variables: configVariables },
        provider: { inputProperties: configVariables },
    };
    return JSON.stringify(servedSchema, (key, value: unknown) =>
        key === "plain" && value === true ? undefined : value,
    );
}

/** Returns the path of package.json. Built files are one folder deeper (in dist/) than their sources. */
function findPackageJson(): string {
    const folder = join(__dirname, "../..");
    return join(folder, folder.endsWith("dist") ? ".." : "", "package.json");
}
