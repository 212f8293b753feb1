/** Reduces the TypeScript types of arguments and outputs to simple shapes, for the reference generator. */
import ts from "typescript";

/**
 * A simplified type, without `Input` or `Output` wrappers. `text` is its TypeScript notation, a "table" is a map with
 * user-defined keys, and `of` is the shape of a table's or list's entries.
 */
export type Shape =
    | { readonly kind: "number" | "boolean" | "other"; readonly text: string }
    /** A string. `values` lists the allowed values, if they are restricted. */
    | { readonly kind: "text"; readonly values: readonly string[] | undefined; readonly text: string }
    /** `allPlain` is true if the entries must be plain values, rather than Pulumi outputs or promises. */
    | { readonly kind: "table"; readonly of: Shape; readonly allPlain: boolean; readonly text: string }
    | { readonly kind: "list"; readonly of: Shape; readonly allPlain: boolean; readonly text: string }
    | {
          readonly kind: "object";
          readonly properties: Readonly<Record<string, Argument>>;
          /** One entry per union variant. It maps each required property to its string literal, or else to `true`. */
          readonly either: readonly Readonly<Record<string, string | boolean>>[];
          readonly text: string;
      };

export interface Argument {
    readonly shape: Shape;
    readonly isRequired: boolean;
    /** Whether the value must not be a Pulumi output or a promise. The doc tag `@eventual` allows both. */
    readonly isPlain: boolean;
    /** The doc comment, without its tags. */
    readonly comment: string;
    /** The text of the `@remedy` tag: the advice to show if the argument is missing or has the wrong type. */
    readonly remedy: string | undefined;
    /** The tags in its comments, and in that of its interface. */
    readonly tags: Tags;
    /** The file that declares it. Empty if it has no declaration. */
    readonly file: string;
}

/** The text of each tag, by the tag's name. */
export type Tags = Readonly<Record<string, string>>;

const MAX_DEPTH = 8;

export class ShapeReader {
    readonly #checker: ts.TypeChecker;

    constructor(program: ts.Program) {
        this.#checker = program.getTypeChecker();
    }

    public readComment(symbol: ts.Symbol): string {
        return ts.displayPartsToString(symbol.getDocumentationComment(this.#checker)).trim();
    }

    public readShape(type: ts.Type): Shape {
        return this.#buildShape(this.#unwrap(type), 0);
    }

    #buildShape(members: readonly ts.Type[], depth: number): Shape {
        const text = this.#formatType(members);
        const [first] = members;
        if (first === undefined || depth > MAX_DEPTH) return { kind: "other", text };
        const allHaveFlag = (flag: ts.TypeFlags): boolean =>
            members.every(({ flags }) => (flags & flag) !== 0);
        if (allHaveFlag(ts.TypeFlags.StringLike))
            return { kind: "text", values: listStringLiterals(members), text };
        if (allHaveFlag(ts.TypeFlags.NumberLike)) return { kind: "number", text };
        if (allHaveFlag(ts.TypeFlags.BooleanLike)) return { kind: "boolean", text };
        if (!members.every((part) => this.#isPlainObject(part))) return { kind: "other", text };
        const arrayItemType = this.#getArrayItemType(first);
        const entryType = arrayItemType ?? this.#getMapValueType(first);
        if (members.length === 1 && entryType !== undefined) {
            const entryShape = this.#buildShape(this.#unwrap(entryType), depth + 1);
            return {
                kind: arrayItemType === undefined ? "table" : "list",
                of: entryShape,
                allPlain: !acceptsOutput(entryType),
                text,
            };
        }
        if (
            members.some(
                (part) => (this.#getArrayItemType(part) ?? this.#getMapValueType(part)) !== undefined,
            )
        )
            return { kind: "other", text };
        const either = members.length === 1 ? [] : members.map((part) => this.#readVariant(part));
        return { kind: "object", properties: this.#mergeProperties(members, depth), either, text };
    }

    #readVariant(variant: ts.Type): Readonly<Record<string, string | boolean>> {
        return Object.fromEntries(
            variant.getApparentProperties().map((property): [string, string | boolean] => {
                if (isOptional(property)) return [property.name, false];
                const type = this.#checker.getTypeOfSymbol(property);
                return [property.name, type.isStringLiteral() ? type.value : true];
            }),
        );
    }

    /** Merges a union's properties. Each is required if every variant requires it. */
    #mergeProperties(members: readonly ts.Type[], depth: number): Readonly<Record<string, Argument>> {
        const propertiesByVariant = members.map(
            (part) => new Map(part.getApparentProperties().map((property) => [property.name, property])),
        );
        const names = new Set(propertiesByVariant.flatMap((properties) => [...properties.keys()]));
        return Object.fromEntries(
            [...names].map((name) => {
                const symbols = propertiesByVariant.flatMap((properties) => properties.get(name) ?? []);
                const declaredTypes = symbols.map((symbol) => this.#checker.getTypeOfSymbol(symbol));
                const valueTypes = declaredTypes.flatMap((type) => this.#unwrap(type));
                const interfaces = members
                    .filter((_, index) => propertiesByVariant[index]?.has(name))
                    .flatMap((member) => member.getSymbol() ?? [])
                    .filter(({ flags }) => (flags & ts.SymbolFlags.Interface) !== 0);
                const tags = readTags([...symbols, ...interfaces]);
                const comments = symbols.map((symbol) => this.readComment(symbol));
                const argument: Argument = {
                    shape: this.#buildShape([...new Set(valueTypes)], depth + 1),
                    isRequired: symbols.length === members.length && !symbols.some(isOptional),
                    isPlain: !declaredTypes.some(acceptsOutput) && !("eventual" in tags),
                    comment: comments.find((text) => text !== "") ?? "",
                    remedy: tags.remedy,
                    tags,
                    file: symbols[0]?.declarations?.[0]?.getSourceFile().fileName ?? "",
                };
                return [name, argument];
            }),
        );
    }

    /** Returns a type's union members, without `undefined` and without `Input` or `Output` wrappers. */
    #unwrap(type: ts.Type): readonly ts.Type[] {
        const outputValue = getOutputValue(type, this.#checker);
        if (outputValue !== undefined) return this.#unwrap(outputValue);
        const members = (type.isUnion() ? type.types : [type])
            .map(resolveTypeParameter)
            .map(simplifyOpenString);
        return members.filter(
            (part) => (part.flags & ts.TypeFlags.Undefined) === 0 && !isPromiseOrOutput(part),
        );
    }

    #isPlainObject(type: ts.Type): boolean {
        if (type.isIntersection()) return type.types.every((part) => this.#isPlainObject(part));
        if ((type.flags & ts.TypeFlags.Object) === 0 || type.getCallSignatures().length > 0) return false;
        return this.#getArrayItemType(type) !== undefined || !type.isClass();
    }

    #getArrayItemType(type: ts.Type): ts.Type | undefined {
        return this.#checker.isArrayType(type)
            ? this.#checker.getTypeArguments(type as ts.TypeReference)[0]
            : undefined;
    }

    #getMapValueType(type: ts.Type): ts.Type | undefined {
        if (type.isIntersection())
            return type.types.map((part) => this.#getMapValueType(part)).find((entry) => entry !== undefined);
        if (type.aliasSymbol?.name === "Record") return type.aliasTypeArguments?.[1];
        return type.getStringIndexType();
    }

    #formatType(members: readonly ts.Type[]): string {
        const texts = members.map((part) =>
            this.#checker.typeToString(part, undefined, ts.TypeFormatFlags.NoTruncation),
        );
        const distinct = new Set(texts.map((text) => text.replaceAll("pulumi.", "")));
        if (!distinct.has("true") || !distinct.has("false")) return [...distinct].join(" | ");
        return [...distinct]
            .filter((text) => text !== "true" && text !== "false")
            .concat("boolean")
            .join(" | ");
    }
}

/** Returns the `T` of `Output<T>`, also for an optional property, whose type has lost that alias. */
export function getOutputValue(type: ts.Type, checker: ts.TypeChecker): ts.Type | undefined {
    if (type.aliasSymbol?.name === "Output") return type.aliasTypeArguments?.[0];
    const defined = type.getNonNullableType();
    const instances = (defined.isUnion() ? defined.types : [defined]).map((member) =>
        member.isIntersection() ? member.types.find(isPromiseOrOutput) : undefined,
    );
    const instance = instances.find((each) => each !== undefined);
    return instance && checker.getTypeArguments(instance as ts.TypeReference)[0];
}

/** Replaces a type parameter with its constraint. */
export function resolveTypeParameter(type: ts.Type): ts.Type {
    return (type.isTypeParameter() ? type.getConstraint() : undefined) ?? type;
}

/** Reduces `string & Record<never, never>`, the idiom for "any string" beside suggested values, to `string`. */
function simplifyOpenString(type: ts.Type): ts.Type {
    const members = type.isIntersection() ? type.types : [];
    return members.find((part) => (part.flags & ts.TypeFlags.String) !== 0) ?? type;
}

function listStringLiterals(members: readonly ts.Type[]): readonly string[] | undefined {
    const values = members.flatMap((part) => (part.isStringLiteral() ? [part.value] : []));
    return values.length === members.length ? values : undefined;
}

function isOptional(symbol: ts.Symbol): boolean {
    return (symbol.flags & ts.SymbolFlags.Optional) !== 0;
}

export function isPromiseOrOutput(type: ts.Type): boolean {
    return ["Promise", "OutputInstance"].includes(type.getSymbol()?.name ?? "");
}

/** Returns whether the type accepts an output or a promise, whose value may be unknown in a preview. */
function acceptsOutput(type: ts.Type): boolean {
    const isAnything = (type.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) !== 0;
    return (
        isAnything ||
        type.aliasSymbol?.name === "Output" ||
        (type.isUnion() ? type.types : [type]).some(isPromiseOrOutput)
    );
}

/**
 * Reads the tags in doc comments, and in a comment after the declaration on its last line, which users never see. If several
 * symbols have a tag, the first one's text counts.
 */
function readTags(symbols: readonly ts.Symbol[]): Tags {
    const tags = symbols.flatMap((symbol) => [
        ...symbol.getJsDocTags().map(({ name, text }) => [name, ts.displayPartsToString(text)]),
        ...(symbol.declarations ?? []).flatMap(readTrailingTags),
    ]);
    return Object.fromEntries(
        tags.toReversed().map(([name = "", text = ""]) => [name, text.replaceAll(/\s+/g, " ").trim()]),
    );
}

function readTrailingTags(declaration: ts.Declaration): readonly (readonly string[])[] {
    const { text } = declaration.getSourceFile();
    const comment = /^.*? \/\/ (@.*)/.exec(text.slice(declaration.end))?.[1] ?? "";
    return [...comment.matchAll(/@(\w+)(.*?)(?= @\w|$)/g)].map((match) => match.slice(1));
}
