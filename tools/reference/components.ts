/** Reads each component's doc comment, arguments, outputs and import path from the TypeScript sources. */
import ts from "typescript";
import { COMPONENTS } from "../../provider/catalogue";
import { readOutput, type TypedProperty } from "./outputs";
import type { Argument } from "./shape";
import type { Sources } from "./sources";
import { indexExports } from "./resources";

export interface ComponentInfo {
    readonly name: string;
    readonly comment: string;
    /** The module that programs import the component from. */
    readonly module: string;
    readonly arguments: Readonly<Record<string, Argument>>;
    readonly outputs: Readonly<Record<string, TypedProperty>>;
    readonly declaration: ts.ClassDeclaration;
}

export function readComponents(sources: Sources): readonly ComponentInfo[] {
    return sources.classes.components
        .flatMap((declaration) => readComponent(declaration, sources) ?? [])
        .sort((left, right) => left.name.localeCompare(right.name));
}

function readComponent(declaration: ts.ClassDeclaration, sources: Sources): ComponentInfo | undefined {
    const { program, reader } = sources;
    const { name, members } = declaration;
    const argsParameter = members.find((member) => ts.isConstructorDeclaration(member))?.parameters[1];
    const symbol = name && program.getTypeChecker().getSymbolAtLocation(name);
    if (name === undefined || argsParameter === undefined || symbol === undefined) return undefined;
    const shape = reader.readShape(program.getTypeChecker().getTypeAtLocation(argsParameter));
    const module = indexExports(sources).get(symbol)?.module;
    const entry = COMPONENTS.get(name.text);
    if (entry === undefined || module !== `pulumi-portcullis/${entry.module}`.replace("/index", ""))
        throw new Error(`Export ${name.text} from sdk/, and name that module in provider/catalogue.ts.`);
    if (/extends\s+GateComponent/.test(declaration.getText()) !== ("removal" in entry && !entry.hasOwnCheck))
        throw new Error(`${name.text} must extend GateComponent and have a \`removal\`, or do neither.`);
    if (shape.kind !== "object") return undefined;
    const outputs = members.filter(
        (member): member is ts.PropertyDeclaration =>
            ts.isPropertyDeclaration(member) && ts.isIdentifier(member.name) && isPublic(member),
    );
    return {
        name: name.text,
        comment: reader.readComment(symbol),
        module,
        arguments: shape.properties,
        outputs: Object.fromEntries(
            outputs.map((member) => [member.name.getText(), readOutput(member, sources)]),
        ),
        declaration,
    };
}

function isPublic(member: ts.PropertyDeclaration): boolean {
    if (ts.getJSDocTags(member).some(({ tagName }) => tagName.text === "internal")) return false;
    return (member.modifiers ?? []).some(({ kind }) => kind === ts.SyntaxKind.PublicKeyword);
}
