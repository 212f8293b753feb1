/** Reads each resource's doc comment, arguments, outputs, secrets and import path from the TypeScript sources. */
import { dirname, sep } from "node:path";
import ts from "typescript";
import { RESOURCE_TYPES, type TypeToken, type TypeDeclaration } from "../../provider/catalogue";
import { readOutput, type TypedProperty } from "./outputs";
import type { Argument } from "./shape";
import { PUBLIC_MODULES, type Sources } from "./sources";

export interface ResourceInfo {
    readonly name: string;
    readonly token: TypeToken;
    readonly comment: string;
    /** The resource's import path; absent if the resource is internal to components. */
    readonly importInfo?: ImportInfo | undefined;
    readonly arguments: Readonly<Record<string, Argument>>;
    readonly outputs: Readonly<Record<string, TypedProperty>>;
    /** Arguments and outputs that are encrypted in state, whatever the program passes. */
    readonly secrets: readonly string[];
    /** The names of the components that create resources of this type. */
    readonly createdBy: readonly string[];
    readonly declaration: ts.ClassDeclaration;
}

export interface ImportInfo {
    readonly module: string;
    /** The name to import: a class, or a namespace such as `outscale`. */
    readonly importName: string;
    /** The expression for the class after that import, such as `outscale.Ca`. */
    readonly qualifiedName: string;
}

/** A resource that programs can declare. */
export type ImportableResource = ResourceInfo & { readonly importInfo: ImportInfo };

export function isImportable(resource: ResourceInfo): resource is ImportableResource {
    return resource.importInfo !== undefined;
}

/** Returns all resources, sorted by name. */
export function readResources(sources: Sources): readonly ResourceInfo[] {
    const importsBySymbol = indexExports(sources);
    const creators = indexCreators(sources);
    return sources.classes.provider
        .flatMap((declaration) => readResource(declaration, sources, importsBySymbol, creators) ?? [])
        .sort((left, right) => left.name.localeCompare(right.name));
}

function readResource(
    declaration: ts.ClassDeclaration,
    sources: Sources,
    importsBySymbol: ReadonlyMap<ts.Symbol, ImportInfo>,
    creators: ReadonlyMap<string, ReadonlySet<string>>,
): ResourceInfo | undefined {
    const { program, reader } = sources;
    const checker = program.getTypeChecker();
    const { name } = declaration;
    const symbol = name && checker.getSymbolAtLocation(name);
    const constructorNode = declaration.members.find(ts.isConstructorDeclaration);
    const token = constructorNode && findTypeToken(constructorNode);
    if (name === undefined || symbol === undefined || token === undefined) return undefined;
    const [, argsParameter] = constructorNode?.parameters ?? [];
    const shape = argsParameter && reader.readShape(checker.getTypeAtLocation(argsParameter));
    if (shape?.kind !== "object") throw new Error(`The arguments of ${name.text} are not an object.`);
    const outputs = Object.fromEntries(
        declaration.members
            .filter((member) => ts.isPropertyDeclaration(member))
            .filter((member) => (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private) === 0)
            .map((member) => [member.name.getText(), readOutput(member, sources)]),
    );
    const { secrets, needsProtect }: TypeDeclaration = RESOURCE_TYPES[token];
    if ("protect" in shape.properties && !needsProtect)
        throw new Error(`Set \`needsProtect\` for ${token} in provider/catalogue.ts.`);
    return {
        name: name.text,
        token,
        comment: reader.readComment(symbol),
        importInfo: importsBySymbol.get(symbol),
        arguments: shape.properties,
        outputs,
        secrets: secrets.filter((secret) => secret in shape.properties || secret in outputs),
        createdBy: [...(creators.get(name.text) ?? [])].sort(),
        declaration,
    };
}

/** Returns the resource type, such as "pki:CertificateAuthority", that the constructor passes to `super`. */
function findTypeToken(constructorNode: ts.ConstructorDeclaration): TypeToken | undefined {
    const superArgument = /\bsuper\(\s*"([^"]+)"/.exec(constructorNode.getText())?.[1];
    return (Object.keys(RESOURCE_TYPES) as TypeToken[]).find((token) => token === superArgument);
}

/** Maps the symbol of each public export, including the members of exported namespaces, to its import path. */
export function indexExports({ root, program }: Sources): ReadonlyMap<ts.Symbol, ImportInfo> {
    const checker = program.getTypeChecker();
    const resolveAlias = (symbol: ts.Symbol): ts.Symbol =>
        (symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);
    const importsBySymbol = new Map<ts.Symbol, ImportInfo>();
    for (const [module, file] of Object.entries(PUBLIC_MODULES)) {
        const source = program.getSourceFile(`${root}${sep}${file}`);
        const moduleSymbol = source && checker.getSymbolAtLocation(source);
        for (const exported of moduleSymbol ? checker.getExportsOfModule(moduleSymbol) : []) {
            const importName = exported.name;
            const target = resolveAlias(exported);
            importsBySymbol.set(target, { module, importName, qualifiedName: importName });
            if ((target.flags & ts.SymbolFlags.ValueModule) === 0) continue;
            for (const member of checker.getExportsOfModule(target)) {
                const qualifiedName = `${importName}.${member.name}`;
                importsBySymbol.set(resolveAlias(member), { module, importName, qualifiedName });
            }
        }
    }
    return importsBySymbol;
}

/** Maps each class name to the components that instantiate it, by searching their folders for `new X(` or `create(X,`. */
function indexCreators({ program, classes }: Sources): ReadonlyMap<string, ReadonlySet<string>> {
    const creators = new Map<string, Set<string>>();
    for (const { name, parent } of classes.components) {
        if (name === undefined) continue;
        const folder = `${dirname(parent.getSourceFile().fileName)}/`;
        const files = program.getSourceFiles().filter(({ fileName }) => fileName.startsWith(folder));
        const matches = files.flatMap(({ text }) => [
            ...text.matchAll(/(?:\bnew |\.create\()([A-Z]\w+)[(,]/g),
        ]);
        for (const [, className = ""] of matches)
            creators.set(className, (creators.get(className) ?? new Set()).add(name.text));
    }
    return creators;
}
