/** Converts TypeScript types into the types of Pulumi's package schema, in which object types must have names. */
import ts from "typescript";
import type { TypedProperty } from "./outputs";
import { sortUnion } from "./markdown";
import { isPromiseOrOutput, resolveTypeParameter, type Argument, type Shape, getOutputValue } from "./shape";
import type { Sources } from "./sources";

export interface TypeSpec {
    readonly type?: "string" | "integer" | "boolean" | "array" | "object";
    readonly $ref?: string;
    readonly items?: TypeSpec;
    readonly additionalProperties?: TypeSpec;
    readonly oneOf?: readonly TypeSpec[];
    /** Set if the component's constructor needs the value itself, and so cannot accept an output. */
    readonly plain?: true;
}

export interface PropertySpec extends TypeSpec {
    readonly description?: string;
    readonly secret?: true;
}

export interface ObjectSpec {
    readonly description?: string;
    readonly properties: Readonly<Record<string, PropertySpec>>;
    readonly required: readonly string[];
}

/** The place in the schema where a type is used. */
interface UseSite {
    /** The schema module, such as `outscale`, or `index` for components. */
    readonly module: string;
    /** The name to use if the type is an anonymous object. */
    readonly name: string;
    readonly isInput: boolean;
}

type ObjectShape = Shape & { readonly kind: "object" };

const ANY_TYPE: TypeSpec = { $ref: "pulumi.json#/Any" };
/** The schema module that contains all components. */
export const COMPONENT_MODULE = "index";

/** Converts types, and collects the named object types that they refer to. */
export class SchemaTypeConverter {
    readonly #namedTypes = new Map<string, ObjectSpec & { readonly type: "object" }>();
    readonly #checker: ts.TypeChecker;

    constructor(
        private readonly sources: Sources,
        private readonly packageName: string,
    ) {
        this.#checker = sources.program.getTypeChecker();
    }

    /** Returns the object types collected so far, sorted by token. */
    public getNamedTypes(): Readonly<Record<string, object>> {
        return Object.fromEntries([...this.#namedTypes].sort(([left], [right]) => left.localeCompare(right)));
    }

    /** Pairs each argument with its TypeScript types, looked up in `parentTypes`: the enclosing object's types. */
    public attachTypes(
        parentTypes: readonly ts.Type[],
        args: Readonly<Record<string, Argument>>,
    ): Readonly<Record<string, TypedProperty>> {
        const variants = parentTypes.flatMap((type) => this.#unwrap(type).variants);
        return Object.fromEntries(
            Object.entries(args).map(([name, argument]) => {
                const symbols = variants.flatMap((variant) => variant.getProperty(name) ?? []);
                const propertyTypes = symbols.map((symbol) => this.#checker.getTypeOfSymbol(symbol));
                return [name, { ...argument, types: propertyTypes, isSecret: "secret" in argument.tags }];
            }),
        );
    }

    /** Converts an object's properties, except functions, which only TypeScript supports. */
    public convertObject(
        properties: Readonly<Record<string, TypedProperty>>,
        comment: string,
        site: UseSite,
    ): ObjectSpec {
        // Sort by name: for a union of objects, the compiler's order changes with edits to unrelated sources.
        const sorted = Object.entries(properties).sort(([left], [right]) => left.localeCompare(right));
        const supported = sorted.filter(([, { types }]) => !types.some((type) => this.#isFunction(type)));
        const omitted = sorted.filter((entry) => !supported.includes(entry)).map(([name]) => `\`${name}\``);
        const note = `Only in TypeScript, since it is a function: ${omitted.join(", ")}.`;
        const description = omitted.length === 0 ? comment : `${comment}\n\n${note}`;
        return {
            ...(description === "" ? {} : { description }),
            properties: Object.fromEntries(
                supported.map(([name, property]) => [name, this.#convertProperty(name, property, site)]),
            ),
            required: supported
                .filter(([, { isRequired, types }]) => isRequired && !canBeUndefined(types))
                .map(([name]) => name),
        };
    }

    #convertProperty(
        name: string,
        { shape, types, comment, isSecret }: TypedProperty,
        site: UseSite,
    ): PropertySpec {
        const description = [comment, describeAllowedValues(shape, comment)]
            .filter((text) => text !== "")
            .join(" ");
        const propertySite = { ...site, name: `${site.name}${name.charAt(0).toUpperCase()}${name.slice(1)}` };
        return {
            ...this.#convertType(shape, types, propertySite),
            ...(description === "" ? {} : { description }),
            ...(isSecret ? { secret: true } : {}),
        };
    }

    #convertType(shape: Shape, types: readonly ts.Type[], site: UseSite): TypeSpec {
        const unwrapped = types.map((type) => this.#unwrap(type));
        const variants = unwrapped.flatMap((input) => input.variants);
        const isComponentInput = site.isInput && site.module === COMPONENT_MODULE;
        const isPlain = isComponentInput && !unwrapped.some((input) => input.acceptsOutput);
        return { ...this.#convertShape(shape, variants, site), ...(isPlain ? { plain: true } : {}) };
    }

    #convertShape(shape: Shape, variants: readonly ts.Type[], site: UseSite): TypeSpec {
        switch (shape.kind) {
            case "text":
                return { type: "string" };
            case "number":
                // All numbers in this package are integers, and some languages would show the "number" 5 as 5.0.
                return { type: "integer" };
            case "boolean":
                return { type: "boolean" };
            case "list":
                return { type: "array", items: this.#convertElement(shape.of, variants, site) };
            case "table":
                return {
                    type: "object",
                    additionalProperties: this.#convertElement(shape.of, variants, site),
                };
            case "object":
                return this.#convertObjectType(shape, variants, site);
            case "other":
                return this.#convertUnion(variants, site);
        }
    }

    #convertObjectType(shape: ObjectShape, variants: readonly ts.Type[], site: UseSite): TypeSpec {
        // An object with keys that cannot be property names is published as a map.
        if (hasIdentifierKeys(shape)) return { $ref: `#/types/${this.#registerType(shape, variants, site)}` };
        const types = Object.values(this.attachTypes(variants, shape.properties)).flatMap(
            (property) => property.types,
        );
        const entrySite = { ...site, name: toSingular(site.name) };
        return { type: "object", additionalProperties: this.#convertUnion(types, entrySite) };
    }

    /** Converts the element type of a list, or the value type of a map. */
    #convertElement(shape: Shape, variants: readonly ts.Type[], site: UseSite): TypeSpec {
        const listElementTypes = (part: ts.Type): readonly ts.Type[] | ts.Type => {
            if (part.isIntersection()) {
                // Beside a Record, the other parts of an intersection only name some of the keys.
                const records = part.types.filter(({ aliasSymbol }) => aliasSymbol?.name === "Record");
                return (records.length > 0 ? records : part.types).flatMap(listElementTypes);
            }
            if (part.aliasSymbol?.name === "Record") return part.aliasTypeArguments?.[1] ?? [];
            const kind = this.#checker.isArrayType(part) ? ts.IndexKind.Number : ts.IndexKind.String;
            return this.#checker.getIndexTypeOfType(part, kind) ?? [];
        };
        return this.#convertType(shape, variants.flatMap(listElementTypes), {
            ...site,
            name: toSingular(site.name),
        });
    }

    /** Converts a union of different kinds of value into `oneOf`, or into Any if a member cannot be converted. */
    #convertUnion(variants: readonly ts.Type[], site: UseSite): TypeSpec {
        const specs = variants.map((variant) => {
            const shape = this.sources.reader.readShape(variant);
            return shape.kind === "other" ? ANY_TYPE : this.#convertShape(shape, [variant], site);
        });
        const distinctSpecs = [...new Map(specs.map((spec) => [JSON.stringify(spec), spec])).entries()]
            .sort(([left], [right]) => left.localeCompare(right))
            .map(([, spec]) => spec);
        const [first = ANY_TYPE, ...others] = distinctSpecs;
        if (others.length === 0) return first;
        return distinctSpecs.includes(ANY_TYPE) ? ANY_TYPE : { oneOf: distinctSpecs };
    }

    /** Registers a named object type and returns its token. The type's first use provides its description. */
    #registerType(shape: ObjectShape, variants: readonly ts.Type[], site: UseSite): string {
        const [firstVariant] = variants;
        const symbol =
            variants.length === 1 ? (firstVariant?.aliasSymbol ?? firstVariant?.getSymbol()) : undefined;
        const isNamed = symbol !== undefined && /^[A-Z]/.test(shape.text) && !shape.text.includes("<");
        const typeSite = isNamed ? { ...site, ...this.#locateDeclaration(symbol, site) } : site;
        const comment = isNamed ? this.sources.reader.readComment(symbol) : "";
        const token = `${this.packageName}:${typeSite.module}:${typeSite.name}`;
        const properties = this.attachTypes(variants, shape.properties);
        const spec = { ...this.convertObject(properties, comment, typeSite), type: "object" as const };
        const existing = this.#namedTypes.get(token);
        if (existing === undefined) this.#namedTypes.set(token, spec);
        else if (serializeStructure(existing) !== serializeStructure(spec))
            throw new Error(`Two different types would be called ${token}: rename one of them.`);
        return token;
    }

    /** Returns a type's name and schema module: `x` if declared in provider/x/, else the module that uses it. */
    #locateDeclaration(symbol: ts.Symbol, { module }: UseSite): Pick<UseSite, "module" | "name"> {
        const file = symbol.declarations?.[0]?.getSourceFile().fileName ?? "";
        // The Kubernetes API types are shared by several components, and are published in the module `kubernetes`.
        const isKubernetesApi = file.includes("/components/kubernetes/api/");
        const declaringModule = isKubernetesApi ? "kubernetes" : /\/provider\/(\w+)\//.exec(file)?.[1];
        return {
            module: declaringModule === undefined || declaringModule === "shared" ? module : declaringModule,
            name: symbol.name.replace(/Args$/, ""),
        };
    }

    /** Strips `Input`, `Output` and `undefined` from a type. `variants` are the remaining members of the union. */
    #unwrap(type: ts.Type): { readonly variants: readonly ts.Type[]; readonly acceptsOutput: boolean } {
        const outputValue = getOutputValue(type, this.#checker);
        if (outputValue !== undefined) return { ...this.#unwrap(outputValue), acceptsOutput: true };
        const variants = (type.isUnion() ? type.types : [type]).map(resolveTypeParameter);
        return {
            variants: variants.filter(
                (part) => (part.flags & ts.TypeFlags.Undefined) === 0 && !isPromiseOrOutput(part),
            ),
            acceptsOutput: variants.some(isPromiseOrOutput),
        };
    }

    #isFunction(type: ts.Type): boolean {
        return this.#unwrap(type).variants.some((part) => part.getCallSignatures().length > 0);
    }
}

/** Returns whether all keys are valid property names in every language. For example, `vault-key.pem` is not. */
function hasIdentifierKeys({ properties }: ObjectShape): boolean {
    return Object.keys(properties).every((name) => /^\w+$/.test(name));
}

function canBeUndefined(types: readonly ts.Type[]): boolean {
    return types
        .flatMap((type) => (type.isUnion() ? type.types : [type]))
        .some(({ flags }) => (flags & ts.TypeFlags.Undefined) !== 0);
}

/** Returns a sentence that lists a string's allowed values, or "" if there is no list or the comment names them all. */
function describeAllowedValues(shape: Shape, comment: string): string {
    if (shape.kind !== "text") return "";
    const values = sortUnion(shape.text)
        .split(" | ")
        .filter((value) => value.startsWith('"'));
    const needsNoList = values.length === 0 || values.every((value) => comment.includes(value.slice(1, -1)));
    return needsNoList ? "" : `One of ${values.join(", ")}.`;
}

/** Serializes a type for comparison, without descriptions, which may differ between an input and an output. */
function serializeStructure(spec: ObjectSpec): string {
    return JSON.stringify(spec, (key, value: unknown) => (key === "description" ? undefined : value));
}

/** Names a collection's element type: `AccountMfaClients` becomes `AccountMfaClient`. */
function toSingular(name: string): string {
    return name.replace(/ies$/, "y").replace(/(?<!s)s$/, "");
}
