/** What programs, states and scripts may rely on, by name: exports and their properties, types of resources, commands and flags. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { Command } from "commander";
import ts from "typescript";
import { z } from "zod";
import { FLAGS, SWITCHES } from "../../../../cli/aws/credentials/flags";
import { runProgram } from "../../../../cli/commands";
import { buildServedSchema } from "../../../../sdk/plugin/schema";
import { RESOURCE_TYPES } from "../../../../provider/catalogue";
import type { Release } from "./releases";

/** One thing that has a name, and what is named within it. */
export interface Named {
    readonly name: string;
    readonly parts: readonly string[];
}

const ROOT = resolve(__dirname, "../../../..");
const manifestForm = z.object({
    exports: z.record(z.string(), z.union([z.string(), z.object({ types: z.string() })])),
});

/** Of other packages only these say what a name of this one takes; the rest has a hundred times its declarations. */
const READ = /^\.|^zod(\/|$)|^@pulumi\/pulumi(\/|$)/;

/** Everything, in the order of the file that holds a release's. */
export async function contract(): Promise<readonly Named[]> {
    return [...exported(), ...resources(), ...pluginTypes(), ...commandsOf(await program())];
}

export function textOf(named: readonly Named[]): string {
    return named.map(({ name, parts }) => `${name}: ${parts.join(", ")}`.trim()).join("\n") + "\n";
}

export function readContract(text: string): readonly Named[] {
    return text
        .trim()
        .split("\n")
        .map((line) => {
            const [name = "", parts = ""] = line.split(/:(?: |$)/, 2);
            return { name, parts: parts === "" ? [] : parts.split(", ") };
        });
}

/**
 * Type and name of each resource that the components of a release's programs declare, with the types of those above it.
 * Under others, it would be replaced, unless those that it had are named as aliases: these follow "was".
 */
export function declared({ folder }: Release): string[] {
    // Mocks would stay in this process.
    const args = [
        "--require",
        require.resolve("tsx/cjs"),
        join(__dirname, "../components/declared.ts"),
        join(folder, "components.ts"),
    ];
    // It ends before what waits for the mocks does, which its exit code complains about.
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
    const lines = stdout.split("\n").filter((line) => /^(was )?portcullis:/.test(line));
    if (lines.length === 0) throw new Error(stderr);
    return lines;
}

/** The subpaths of package.json with what each exports, read off the sources of their declarations. */
function exported(): Named[] {
    const manifest = manifestForm.parse(JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")));
    const subpaths = Object.entries(manifest.exports).flatMap(([path, target]) => {
        if (typeof target === "string") return [];
        const source = target.types.replace(/^\.\/dist\//, "").replace(/\.d\.ts$/, ".ts");
        return [{ name: join("pulumi-portcullis", path), file: join(ROOT, source) }];
    });
    const { program, checker } = compile(subpaths.map(({ file }) => file));
    const tokens = new Set<string>();
    for (const source of program.getSourceFiles().filter(isOwn)) {
        for (const [, token = ""] of source.text.matchAll(/"(portcullis:\w+:\w+)"/g)) tokens.add(token);
    }
    return [
        ...subpaths.flatMap(({ name, file }) => {
            const source = program.getSourceFile(file);
            const module = source && checker.getSymbolAtLocation(source);
            if (module === undefined) throw new Error(`${name} is no module.`);
            return exportsOf(name, module, checker);
        }),
        { name: "component types", parts: [...tokens].sort() },
    ];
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

function isOwn(file: ts.SourceFile): boolean {
    return !file.fileName.includes("/node_modules/") && !relative(ROOT, file.fileName).startsWith("..");
}

function exportsOf(place: string, module: ts.Symbol, checker: ts.TypeChecker): Named[] {
    return checker
        .getExportsOfModule(module)
        .sort((one, other) => (one.name < other.name ? -1 : 1))
        .flatMap((alias) => {
            const isAlias = (alias.flags & ts.SymbolFlags.Alias) !== 0;
            const symbol = isAlias ? checker.getAliasedSymbol(alias) : alias;
            const name = `${place} ${alias.name}`;
            if ((symbol.flags & ts.SymbolFlags.ValueModule) !== 0) return exportsOf(name, symbol, checker);
            const isValue = (symbol.flags & ts.SymbolFlags.Value) !== 0 && !isTypeOnly(alias);
            const isType = (symbol.flags & ts.SymbolFlags.Type) !== 0;
            const parts = isType ? partsOf(checker.getDeclaredTypeOfSymbol(symbol), checker) : [];
            return [{ name: `${name}${isValue ? " (value)" : ""}`, parts }];
        });
}

/** `export type { … }`, or `type` before the name. */
function isTypeOnly(alias: ts.Symbol): boolean {
    return (alias.declarations ?? []).some(
        (one) => ts.isExportSpecifier(one) && (one.isTypeOnly || one.parent.parent.isTypeOnly),
    );
}

/** The properties of a type that this package declares, those that may be left out with "?", and the words that each takes. */
function partsOf(type: ts.Type, checker: ts.TypeChecker): string[] {
    const kinds = type.isUnion() ? type.types : [type];
    const parts = kinds.flatMap((kind) => {
        if (kind.isStringLiteral()) return [`"${kind.value}"`];
        // The only property of an alternative, as in `{ jwt } | { appRole }`, is a choice: a new one breaks nobody.
        const isChoice = kinds.length > 1 && kind.getProperties().length === 1;
        return kind.getProperties().flatMap((property) => {
            const [declaration] = property.declarations ?? [];
            if (declaration === undefined || !isOwn(declaration.getSourceFile())) return [];
            const hidden = ts.ModifierFlags.Private | ts.ModifierFlags.Protected;
            if ((ts.getCombinedModifierFlags(declaration) & hidden) !== 0) return [];
            const isOptional = isChoice || (property.flags & ts.SymbolFlags.Optional) !== 0;
            const name = `${property.name}${isOptional ? "?" : ""}`;
            return [
                name,
                ...wordsOf(checker.getTypeOfSymbol(property)).map((word) => `${property.name}="${word}"`),
            ];
        });
    });
    return [...new Set(parts)].sort();
}

function wordsOf(type: ts.Type): string[] {
    return (type.isUnion() ? type.types : [type]).flatMap((one) => (one.isStringLiteral() ? one.value : []));
}

function resources(): Named[] {
    return Object.entries(RESOURCE_TYPES).map(([token, { outputs }]) => ({
        name: `resource ${token}`,
        parts: [...outputs],
    }));
}

const propertiesForm = z.record(z.string(), z.unknown()).default({});
const requiredForm = z.array(z.string()).default([]);
const typeForm = z.object({
    inputProperties: propertiesForm,
    requiredInputs: requiredForm,
    properties: propertiesForm,
    required: requiredForm,
});
const schemaForm = z.object({
    provider: typeForm,
    resources: z.record(z.string(), typeForm),
    types: z.record(z.string(), typeForm),
});

/** What the packages for other languages are generated from: the plugin's resources, object types and settings. */
function pluginTypes(): Named[] {
    const { provider, resources, types } = schemaForm.parse(JSON.parse(buildServedSchema()));
    const marked = (properties: object, required: readonly string[]): string[] =>
        Object.keys(properties).map((name) => (required.includes(name) ? name : `${name}?`));
    return [
        ...Object.entries({ provider, ...resources }).flatMap(([token, type]) => [
            { name: `plugin ${token}`, parts: marked(type.inputProperties, type.requiredInputs) },
            { name: `resource ${token} of the plugin`, parts: Object.keys(type.properties) },
        ]),
        ...Object.entries(types).map(([token, type]) => ({
            name: `plugin ${token}`,
            parts: marked(type.properties, type.required),
        })),
    ];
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

function commandsOf(command: Command, above = ""): Named[] {
    const name = `${above}${command.name()}`;
    const flags = command.options.flatMap((option) => {
        const { long, short, mandatory, required, optional, argChoices = [], envVar } = option;
        const takes = `${required || optional ? "=" : ""}${mandatory ? "" : "?"}`;
        return [
            ...[long, short].flatMap((flag) => (flag ? [`${flag}${takes}`] : [])),
            ...argChoices.map((choice) => `${long ?? ""}="${choice}"`),
            ...(envVar ? [`$${envVar}`] : []),
        ];
    });
    const words = command.registeredArguments.map((word) => `<${word.name()}>${word.required ? "" : "?"}`);
    const own = name === "portcullis credentials" ? credentialsFlags() : flags;
    return [
        { name, parts: [...words, ...own.sort()] },
        ...command.commands.flatMap((one) => commandsOf(one, `${name} `)),
    ];
}

/** That one reads its arguments without commander. */
function credentialsFlags(): string[] {
    return [
        ...Object.keys(FLAGS).map((flag) => `--${flag}=?`),
        ...Object.keys(SWITCHES).map((flag) => `--${flag}?`),
    ];
}

/** What a release promised and is not there now, each by its name. */
export function broken(released: readonly Named[], today: readonly Named[]): string[] {
    const now = new Map(today.map(({ name, parts }) => [name, new Set(parts)]));
    return released.flatMap(({ name, parts }) => {
        const there = now.get(name);
        if (there === undefined) return [`${name} is gone`];
        const isGiven = GIVEN.test(name);
        // Releases recorded `#private` members too, which no program can reach.
        const lost = parts
            .filter((part) => !part.startsWith("#"))
            .filter((part) => !there.has(part) && !(isGiven && there.has(optional(part))));
        const known = new Set(parts);
        const asked = [...there].filter(
            (part) => isGiven && optional(part) !== part && !known.has(part) && !/["$]/.test(part),
        );
        return [
            ...lost.map((part) => `${name}: ${part} is gone`),
            ...asked.map((part) => `${name}: ${part} has to be given now`),
        ];
    });
}

/** What users write: there, something may become optional, and nothing new may be required. */
const GIVEN = /(Args|Options)$|^portcullis( |$)|^plugin /;

function optional(part: string): string {
    return /[?"]/.test(part) ? part : `${part}?`;
}
