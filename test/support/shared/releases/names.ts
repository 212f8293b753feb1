/** Lists the names that programs and scripts can use today: exports, arguments, outputs, commands and flags. */
import { readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { Command } from "commander";
import ts from "typescript";
import { z } from "zod";
import { FLAGS, SWITCHES } from "../../../../cli/aws/credentials/flags";
import { runProgram } from "../../../../cli/commands";
import { buildServedSchema } from "../../../../sdk/plugin/schema";

export const KINDS = ["exports", "members", "arguments", "outputs", "commands", "flags"] as const;

/** The names of one kind that a subpath, a class or a command has. */
export interface NameGroup {
    readonly owner: string;
    readonly kind: (typeof KINDS)[number];
    /** A nested argument or output is a path, such as "roles.subjects". */
    readonly names: readonly string[];
}

const ROOT = resolve(__dirname, "../../../..");
const manifestSchema = z.object({
    exports: z.record(z.string(), z.union([z.string(), z.object({ types: z.string() })])),
});

/** Of other packages only these say what a name of this one takes; the rest has a hundred times its declarations. */
const READ = /^\.|^zod(\/|$)|^@pulumi\/pulumi(\/|$)/;

export async function listNames(): Promise<readonly NameGroup[]> {
    return [...listExports(), ...listProperties(), ...listCommands(await program())];
}

export interface EntryPoint {
    /** The subpath as a program imports it. */
    readonly owner: string;
    /** A namespace's exports have its name in front, as in "pki.ClientCertificate". */
    readonly exported: readonly (readonly [string, ts.Symbol])[];
    readonly checker: ts.TypeChecker;
}

/** Compiles each subpath of package.json. */
export function listEntryPoints(): EntryPoint[] {
    const manifest = manifestSchema.parse(JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")));
    const subpaths = Object.entries(manifest.exports).flatMap(([path, target]) => {
        if (typeof target === "string") return [];
        const source = target.types.replace(/^\.\/dist\//, "").replace(/\.d\.ts$/, ".ts");
        return [{ name: join("pulumi-portcullis", path), file: join(ROOT, source) }];
    });
    const { program, checker } = compile(subpaths.map(({ file }) => file));
    const listModule = (module: ts.Symbol, prefix: string): (readonly [string, ts.Symbol])[] =>
        checker.getExportsOfModule(module).flatMap((alias) => {
            const isAlias = (alias.flags & ts.SymbolFlags.Alias) !== 0;
            const symbol = isAlias ? checker.getAliasedSymbol(alias) : alias;
            const name = `${prefix}${alias.name}`;
            const isModule = (symbol.flags & ts.SymbolFlags.ValueModule) !== 0;
            return isModule ? listModule(symbol, `${name}.`) : [[name, symbol] as const];
        });
    return subpaths.map(({ name: owner, file }) => {
        const source = program.getSourceFile(file);
        const module = source && checker.getSymbolAtLocation(source);
        if (module === undefined) throw new Error(`${owner} is no module.`);
        return { owner, exported: listModule(module, ""), checker };
    });
}

/** Lists what each subpath exports, and the methods, options and fields of those types. */
function listExports(): NameGroup[] {
    return listEntryPoints().flatMap(({ owner, exported, checker }): NameGroup[] => {
        // The schema has the arguments, by their paths.
        const members = exported
            .filter(([name, { flags }]) => (flags & ts.SymbolFlags.Type) !== 0 && !name.endsWith("Args"))
            .flatMap(([, symbol]) => listMembers(checker.getDeclaredTypeOfSymbol(symbol)));
        return [
            { owner, kind: "exports", names: exported.map(([name]) => name) },
            { owner, kind: "members", names: members },
        ];
    });
}

function compile(files: readonly string[]): { program: ts.Program; checker: ts.TypeChecker } {
    const options: ts.CompilerOptions = {
        target: ts.ScriptTarget.ES2022,
        lib: ["lib.es2023.d.ts"],
        module: ts.ModuleKind.Node16,
        moduleResolution: ts.ModuleResolutionKind.Node16,
        strict: true,
        esModuleInterop: true,
        skipLibCheck: true,
        types: [],
    };
    const host = ts.createCompilerHost(options);
    const cache = ts.createModuleResolutionCache(ROOT, (name) => name, options);
    host.resolveModuleNameLiterals = (literals, containing, redirected) =>
        literals.map(({ text }) =>
            READ.test(text)
                ? ts.resolveModuleName(text, containing, options, host, cache, redirected)
                : { resolvedModule: undefined },
        );
    host.resolveTypeReferenceDirectiveReferences = (references) =>
        references.map(() => ({ resolvedTypeReferenceDirective: undefined }));
    const program = ts.createProgram(files, options, host);
    return { program, checker: program.getTypeChecker() };
}

export function isOwn(file: ts.SourceFile): boolean {
    return !file.fileName.includes("/node_modules/") && !relative(ROOT, file.fileName).startsWith("..");
}

/** Lists the public properties and methods that this package declares for a type. */
function listMembers(type: ts.Type): string[] {
    const hidden = ts.ModifierFlags.Private | ts.ModifierFlags.Protected;
    const isPublic = ({ declarations: [declaration] = [] }: ts.Symbol): boolean =>
        declaration !== undefined &&
        isOwn(declaration.getSourceFile()) &&
        (ts.getCombinedModifierFlags(declaration) & hidden) === 0;
    return (type.isUnion() ? type.types : [type])
        .flatMap((each) => each.getProperties().filter(isPublic))
        .map(({ name }) => name);
}

const propertiesSchema = z.record(z.string(), z.unknown()).default({});
const typeSchema = z.object({ inputProperties: propertiesSchema, properties: propertiesSchema });
const packageSchema = z.object({
    provider: typeSchema,
    resources: z.record(z.string(), typeSchema),
    types: z.record(z.string(), typeSchema),
});

/** Lists the arguments and outputs of each class, from the schema that all languages share. */
function listProperties(): NameGroup[] {
    const { provider, resources, types } = packageSchema.parse(JSON.parse(buildServedSchema()));
    const listPaths = (properties: Readonly<Record<string, unknown>>): string[] =>
        Object.entries(properties).flatMap(([name, property]) => {
            const tokens = JSON.stringify(property).match(/(?<="\$ref":"#\/types\/)[^"]+/g) ?? [];
            const nested = tokens.flatMap((token) => listPaths(types[token]?.properties ?? {}));
            return [name, ...nested.map((path) => `${name}.${path}`)];
        });
    return Object.entries({ ...resources, Provider: provider }).flatMap(([token, type]): NameGroup[] => {
        const owner = token.slice(token.lastIndexOf(":") + 1);
        return [
            { owner, kind: "arguments", names: listPaths(type.inputProperties) },
            { owner, kind: "outputs", names: listPaths(type.properties) },
        ];
    });
}

/** The whole command, caught where it would read its arguments. */
async function program(): Promise<Command> {
    const parse = Object.getOwnPropertyDescriptor(Command.prototype, "parseAsync");
    const caught: Command[] = [];
    Command.prototype.parseAsync = function (this: Command) {
        caught.push(this);
        return Promise.resolve(this);
    };
    try {
        await runProgram();
    } finally {
        if (parse) Object.defineProperty(Command.prototype, "parseAsync", parse);
    }
    const [found] = caught;
    if (found === undefined) throw new Error("The command reads its arguments in another way.");
    return found;
}

function listCommands(command: Command, above = ""): NameGroup[] {
    const owner = `${above}${command.name()}`;
    // That command reads its arguments without commander.
    const flags =
        owner === "portcullis credentials"
            ? Object.keys({ ...FLAGS, ...SWITCHES }).map((flag) => `--${flag}`)
            : command.options.flatMap(({ long, short, envVar }) =>
                  [long, short, envVar].filter((name) => name !== undefined),
              );
    return [
        { owner, kind: "flags", names: flags },
        { owner, kind: "commands", names: command.commands.map((each) => each.name()) },
        ...command.commands.flatMap((each) => listCommands(each, `${owner} `)),
    ];
}
