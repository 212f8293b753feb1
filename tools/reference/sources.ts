/** Loads the package's component and resource classes into the TypeScript compiler, for the reference generator. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { ShapeReader } from "./shape";

/** For each top-level folder, the pattern that identifies the files with its component or resource classes. */
const CLASS_PATTERNS = {
    components: /export class [^{]*extends\s+(Gate)?Component\b/,
    provider: /extends\s+DynamicResource/,
} as const;

/** The package's public modules and their source files. */
export const PUBLIC_MODULES = {
    "pulumi-portcullis": "sdk/index.ts",
    "pulumi-portcullis/aws": "sdk/aws.ts",
    "pulumi-portcullis/cloudhsm": "sdk/cloudhsm.ts",
    "pulumi-portcullis/kubernetes": "sdk/kubernetes.ts",
    "pulumi-portcullis/vault": "sdk/vault.ts",
} as const;

export interface Sources {
    readonly root: string;
    readonly program: ts.Program;
    readonly reader: ShapeReader;
    /** The component and resource classes, by top-level folder. */
    readonly classes: Readonly<Record<keyof typeof CLASS_PATTERNS, readonly ts.ClassDeclaration[]>>;
}

/** Parses the sources, which takes a few seconds. @param root the repository's folder */
export function loadSources(root: string): Sources {
    const files = {
        components: findClassFiles(root, "components"),
        provider: findClassFiles(root, "provider"),
        modules: Object.values(PUBLIC_MODULES).map((file) => join(root, file)),
    };
    const config: unknown = ts.readConfigFile(join(root, "tsconfig.json"), (path) =>
        ts.sys.readFile(path),
    ).config;
    const { options } = ts.parseJsonConfigFileContent(config, ts.sys, root);
    const program = ts.createProgram(Object.values(files).flat(), { ...options, noEmit: true });
    const listClasses = (paths: readonly string[]): readonly ts.ClassDeclaration[] =>
        paths.flatMap((path) => program.getSourceFile(path)?.statements ?? []).filter(ts.isClassDeclaration);
    return {
        root,
        program,
        reader: new ShapeReader(program),
        classes: { components: listClasses(files.components), provider: listClasses(files.provider) },
    };
}

function findClassFiles(root: string, folder: keyof typeof CLASS_PATTERNS): readonly string[] {
    return readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
        .map((path) => join(root, folder, path))
        .filter((path) => path.endsWith(".ts") && CLASS_PATTERNS[folder].test(readFileSync(path, "utf8")));
}
