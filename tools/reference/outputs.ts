/** Reads the type and doc comment of an output property of a component or resource class. */
import ts from "typescript";
import type { Argument } from "./shape";
import type { Sources } from "./sources";

/** An argument or output, with its TypeScript types. A property of a union can have one type per variant. */
export interface TypedProperty extends Argument {
    readonly types: readonly ts.Type[];
    /** Whether its doc comment has the tag `@secret`. */
    readonly isSecret: boolean;
}

/** Describes an output by the type of its resolved value. */
export function readOutput(member: ts.PropertyDeclaration, { program, reader }: Sources): TypedProperty {
    const checker = program.getTypeChecker();
    if (member.type === undefined) throw new Error(`${member.getText()}: add a type annotation.`);
    // Read `T` from the syntax of `pulumi.Output<T>`, because the compiler expands `Output<boolean>` into a union.
    const unionMembers = ts.isUnionTypeNode(member.type) ? member.type.types : [member.type];
    const [valueNode] = unionMembers.flatMap((node) =>
        ts.isTypeReferenceNode(node) && node.typeName.getText() === "pulumi.Output"
            ? (node.typeArguments ?? [])
            : [],
    );
    const type = checker.getTypeFromTypeNode(unwrapReadonly(valueNode ?? member.type, checker));
    // An optional output is declared as `Output<T | undefined>` or as `Output<T> | undefined`, so look at both levels.
    const possibleTypes = [
        ...(type.isUnion() ? type.types : [type]),
        ...unionMembers.map((node) => checker.getTypeFromTypeNode(node)),
    ];
    const symbol = checker.getSymbolAtLocation(member.name);
    return {
        shape: reader.readShape(type),
        isRequired: !possibleTypes.some(({ flags }) => (flags & ts.TypeFlags.Undefined) !== 0),
        // The next four fields only apply to arguments.
        isPlain: false,
        remedy: undefined,
        tags: {},
        file: "",
        comment: symbol === undefined ? "" : reader.readComment(symbol),
        types: [type],
        // For a secret output, the Java and C# generators set an option that components lack (pulumi/pulumi#11545).
        // A component's output is secret by its value, and a resource's by the `secrets` of its type.
        isSecret: false,
    };
}

/**
 * Strips `Readonly<…>` from a type, even if a type alias contains it. For a map with generic keys, `Readonly` would
 * hide the type of the values.
 */
function unwrapReadonly(node: ts.TypeNode, checker: ts.TypeChecker): ts.TypeNode {
    if (!ts.isTypeReferenceNode(node)) return node;
    const [typeArgument] = node.typeArguments ?? [];
    if (node.typeName.getText() === "Readonly" && typeArgument !== undefined)
        return unwrapReadonly(typeArgument, checker);
    const alias = checker.getSymbolAtLocation(node.typeName)?.declarations?.find(ts.isTypeAliasDeclaration);
    const unwrapped = alias === undefined ? node : unwrapReadonly(alias.type, checker);
    // If the alias contained no `Readonly`, keep the reference to the alias.
    return unwrapped === alias?.type ? node : unwrapped;
}
