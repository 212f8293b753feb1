/** Finds the capabilities that a test file covers, from its folder and its text. It runs no test. */
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { COMPONENT_TYPES } from "../../provider/catalogue";

/** A file that is in no capability's folder belongs to "shared". */
export const CAPABILITIES = [
    "outscale",
    "pki",
    "vault",
    "kubernetes",
    "aws",
    "ssh",
    "cloudhsm",
    "fleet",
    "shared",
] as const;
export type Capability = (typeof CAPABILITIES)[number];

/** Each component with its capability, which is that of its folder in `components/`. */
export const COMPONENT_OWNERS: ReadonlyMap<string, Capability> = new Map(
    Object.keys(COMPONENT_TYPES).map((name) => {
        const folder = name.replaceAll(/\B[A-Z]/g, "-$&").toLowerCase();
        return [name, CAPABILITIES.find((each) => existsSync(join("components", each, folder))) ?? "shared"];
    }),
);

/** A test that imports one of these lists goes through every component, resource or command. */
const LISTS = new Map<string, readonly Capability[]>([
    ["provider/catalogue.ts", [...COMPONENT_OWNERS.values()]],
    ["provider/registry.ts", [...COMPONENT_OWNERS.values()]],
    ["cli/commands.ts", CAPABILITIES],
]);

interface Source {
    /** The capabilities whose components the file names, or which it reaches through one of `LISTS`. */
    readonly named: readonly Capability[];
    /** The files that it imports, and the programs in `examples/` and `test/fixtures/` whose paths it has. */
    readonly used: readonly string[];
}

const sources = new Map<string, Source>();

/** Returns the first capability among the path's folders. */
export function findOwner(path: string): Capability {
    const names = path.split("/").flatMap((folder) => CAPABILITIES.filter((name) => name === folder));
    return names[0] ?? "shared";
}

/**
 * A test covers the capability of its folder, and those whose components it names. A test of "shared" also covers those
 * whose sources it imports, and those that its helpers name, because a sweep takes its components from them.
 */
export function findCovered(test: string): ReadonlySet<Capability> {
    const owner = findOwner(test);
    const { named, used } = readSource(test);
    if (owner !== "shared") return new Set([owner, ...named.filter((name) => name !== "shared")]);
    const imported = used
        .filter((path) => !isHelper(path))
        .map((path) => findOwner(path.replace(/\.ts$/, "")));
    return new Set([owner, ...imported, ...listWithHelpers(test).flatMap((path) => readSource(path).named)]);
}

/** Returns a pattern for jest's `-t` that leaves out each test whose title names only other capabilities' components. */
export function createTitlePattern(capabilities: readonly Capability[]): RegExp {
    const own = [...COMPONENT_OWNERS].flatMap(([name, owner]) =>
        capabilities.includes(owner) ? [name] : [],
    );
    return new RegExp([`^(?![^]*(${[...COMPONENT_OWNERS.keys()].join("|")}))`, ...own].join("|"), "i");
}

function listWithHelpers(test: string): readonly string[] {
    const found = new Set([test]);
    // The loop also visits what it adds.
    for (const path of found) for (const helper of readSource(path).used.filter(isHelper)) found.add(helper);
    return [...found];
}

function isHelper(path: string): boolean {
    return /^(test|examples)\//.test(path);
}

function readSource(path: string): Source {
    const source = sources.get(path) ?? parseSource(path);
    sources.set(path, source);
    return source;
}

function parseSource(path: string): Source {
    // Comments and imported types run nothing.
    const code = readFileSync(path, "utf8").replaceAll(/^ *(\/\*[^]*?\*\/|\/\/.*|import type [^;]*)/gm, "");
    const paths = [...code.matchAll(/(?<=["`])(\.\.?|examples|test\/fixtures)\/[\w./-]+/g)];
    const used = paths.flatMap(([text]) => listFiles(join(text.startsWith(".") ? dirname(path) : ".", text)));
    const words = new Set(code.match(/\w+/g));
    const owners = [...COMPONENT_OWNERS].flatMap(([name, owner]) => (words.has(name) ? [owner] : []));
    return { named: [...owners, ...used.flatMap((file) => LISTS.get(file) ?? [])], used };
}

/** Returns the module at a path, or all programs in a folder of examples or fixtures. */
function listFiles(path: string): readonly string[] {
    if (/^(examples|test\/fixtures)\b/.test(path) && statSync(path, { throwIfNoEntry: false })?.isDirectory())
        return globSync(join(path, "**/*.ts"), { exclude: ["**/node_modules"] });
    const candidates = [path, `${path}.ts`, join(path, "index.ts")];
    return candidates.filter((file) => file.endsWith(".ts") && existsSync(file));
}
