/**
 * Names a component, its arguments and its outputs in messages, as its user knows them. The user of a ProductionVault
 * has the arguments of its parts under other names, or as files.
 *
 * Like a locale, the naming applies to everything that a part runs, now or in a callback. So call these functions when
 * a message is built, and never for a constant. The language holds for the whole process, so a constant may use
 * `spellArgument`, `quoteArgument` and `nameSetting`.
 */
import { AsyncLocalStorage } from "node:async_hooks";

/** The parts of a ProductionVault, by the key of their arguments. Each has the name of the whole and a suffix. */
export const PRODUCTION_PARTS = {
    authority: { type: "OfflineAuthority", suffix: "-authority" },
    cluster: { type: "VaultCluster", suffix: "" },
    initialization: { type: "VaultInitialization", suffix: "-initialization" },
    issuer: { type: "VaultPki", suffix: "-pki" },
    access: { type: "VaultAccess", suffix: "-sign-in" },
} as const;
export type ProductionPart = keyof typeof PRODUCTION_PARTS;

export interface Naming {
    /** The ProductionVault's name. */
    readonly vault: string;
    readonly part: ProductionPart;
    /** What the user sets under the part's key. Without this list, as in `status`, every argument is taken to be there. */
    readonly arguments?: readonly string[];
    /** The files and the top-level arguments that the part's arguments come from. */
    readonly sources?: readonly (readonly [path: string, source: string])[];
}

/** The arguments that ProductionVault reads from its folder. */
const FILE_ARGUMENTS = new Map(
    Object.entries({
        signed: "the signed chain",
        "signed.root": "root-ca.pem",
        "signed.intermediate": "intermediate-ca.pem",
        "signed.server": "vault.pem",
        "signed.issuer": "issuer.pem",
        trustedRoots: "trusted-roots.pem",
        "revocation.lists": "the folder's *.crl files",
        "tls.certificate": "vault.pem",
        "tls.authorities": "trusted-roots.pem",
        "node.authorityPem": "trusted-roots.pem",
    }),
);
/** The arguments that ProductionVault takes elsewhere than under the part's key. */
const MOVED_ARGUMENTS = new Map([
    ["upgrades.address", "address"],
    ["node.dnsNames", "authority.server.dnsNames"],
    ["pgpKeys", "shareHolders"],
]);
const RENAMED_OUTPUTS = { request: "issuerRequest", roots: "caBundle", encryptedShares: "shares" };

interface Language {
    readonly spell: (path: string) => string;
    readonly settingsNamespace: string;
}

/** The language is global, because the plugin loads this module twice: by itself, and in the bundle of sdk/serving.ts. */
const LANGUAGE = Symbol.for("pulumi-portcullis.language");
const globals: typeof globalThis & { [LANGUAGE]?: Language } = globalThis;

/** Replaces TypeScript's names with those of the program that the plugin serves. */
export function setLanguage(language: Language): void {
    globals[LANGUAGE] = language;
}

/** Spells an argument's or an output's path as the program's language does, such as `dns_names` in Python. */
export function spellArgument(path: string): string {
    return globals[LANGUAGE]?.spell(path) ?? path;
}

/** Writes a path as code. Unlike `nameArgument`, it never moves the path below the key of a ProductionVault's part. */
export function quoteArgument(path: string, value?: string): string {
    return `\`${spellArgument(path)}${value === undefined ? "" : `: ${value}`}\``;
}

/** Names one of OUTSCALE's settings by its key in the stack's configuration. */
export function nameSetting(name: string): string {
    return `${globals[LANGUAGE]?.settingsNamespace ?? "outscale"}:${name}`;
}

const current = new AsyncLocalStorage<Naming | undefined>();

/** @param naming undefined for a component or a resource that the user declares */
export function withNaming<T>(naming: Naming | undefined, work: () => T): T {
    return current.run(naming, work);
}

export function getNaming(): Naming | undefined {
    return current.getStore();
}

/** What a component's user has written, such as `authority.privateKeyPem`, by the input of the child that gets it. */
export type ArgumentNames = Readonly<Record<string, string>>;
export const argumentNames = new AsyncLocalStorage<ArgumentNames>();

function toArgument(path: string): string {
    const names = Object.entries(argumentNames.getStore() ?? {});
    const found = names.find(([input]) => path.startsWith(input) && !/^\w/.test(path.slice(input.length)));
    return found === undefined ? path : found[1] + path.slice(found[0].length);
}

/** Chooses between two wordings, where ProductionVault's user has something else to do. */
export function chooseWording(own: string, inProductionVault: string): string {
    return getNaming() === undefined ? own : inProductionVault;
}

export function nameComponent(type: string, name: string): string {
    const naming = getNaming();
    return naming === undefined ? `${type} "${name}"` : `ProductionVault "${naming.vault}"`;
}

/**
 * Names an argument within a sentence: as code, or as a file.
 * @param value shown after the name
 */
export function nameArgument(input: string, value?: string): string {
    const [path, naming] = [toArgument(input), getNaming()];
    const moved = naming && MOVED_ARGUMENTS.get(path);
    if (moved !== undefined) return quoteArgument(moved);
    return (naming && FILE_ARGUMENTS.get(path)) ?? quoteArgument(addPartKey(path, naming), value);
}

/** Names what a failure or a row is about, without backticks. A file, or what is no argument of the part, stays as it is. */
export function nameProperty(input: string): string {
    const [path, naming] = [toArgument(input), getNaming()];
    if (naming?.sources?.some(([, source]) => source === path) === true) return path;
    // A resource adds an item's name to its index.
    const item = path.replace(/(?<=\[\d+\]) ".*"/, "");
    return new Map(naming?.sources).get(item) ?? spellArgument(addPartKey(path, naming));
}

export function nameOutput(name: keyof typeof RENAMED_OUTPUTS): string {
    return quoteArgument(chooseWording(name, RENAMED_OUTPUTS[name]));
}

function addPartKey(path: string, naming: Naming | undefined): string {
    const [argument = ""] = path.split(/[.[]/);
    return naming === undefined || naming.arguments?.includes(argument) === false
        ? path
        : `${naming.part}.${path}`;
}
