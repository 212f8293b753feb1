/** Reads the rules of a Vault policy, in HCL or in JSON. */
import { canonicalJson } from "../../shared/canonical-json";

export interface PathRule {
    readonly path: string;
    readonly capabilities: readonly string[];
    /** Its further keys, such as `allowed_parameters`, each with its value. */
    readonly constraints: readonly string[];
}

type Value = string | readonly Value[] | Body;
interface Body {
    /** A block with a label, such as `path "a" {}`, is read as `path = { "a" = {} }`. */
    readonly entries: readonly (readonly [key: string, value: Value])[];
}

const TOKEN = /"(?:[^"\\\n]|\\.)*"|#.*|\/\/.*|\/\*[^]*?\*\/|[\w.-]+|\S/g;
const MAX_DEPTH = 20;

/** What the former key `policy` stands for. */
const SHORTHANDS = new Map([
    ["deny", ["deny"]],
    ["read", ["read", "list"]],
    ["write", ["create", "read", "update", "delete", "list"]],
    ["sudo", ["create", "read", "update", "delete", "list", "sudo"]],
]);

class FormError extends Error {}

/** Returns undefined if the text is no policy. */
export function parsePolicyText(text: string): readonly PathRule[] | undefined {
    const tokens = (text.match(TOKEN) ?? []).filter((token) => !/^(#|\/[/*]|,$)/.test(token)).reverse();
    try {
        const root = tokens.at(-1) === "{" ? readValue(tokens, 0) : readBody(tokens, undefined, 0);
        if (tokens.length > 0) return undefined;
        return listEntries(root)
            .flatMap(([key, paths]) => (key === "name" ? [] : key === "path" ? listEntries(paths) : fail()))
            .map(([path, rule]) => toRule(path, listEntries(rule)));
    } catch (error) {
        if (error instanceof FormError) return undefined;
        throw error;
    }
}

function fail(): never {
    throw new FormError();
}

/** Each of these takes its tokens off the end of the list. */
function readWord(tokens: string[]): string {
    const token = tokens.pop() ?? "";
    if (/^".*"$/.test(token)) return token.slice(1, -1).replaceAll(/\\(.)/g, "$1");
    return /^[\w.-]/.test(token) ? token : fail();
}

function readBody(tokens: string[], end: string | undefined, depth: number): Body {
    const entries: (readonly [string, Value])[] = [];
    while (tokens.at(-1) !== end) {
        const key = readWord(tokens);
        const label = /^["\w]/.test(tokens.at(-1) ?? "") ? readWord(tokens) : undefined;
        if (/^[=:]$/.test(tokens.at(-1) ?? "")) tokens.pop();
        const value = readValue(tokens, depth + 1);
        entries.push([key, label === undefined ? value : { entries: [[label, value]] }]);
    }
    tokens.pop();
    return { entries };
}

function readValue(tokens: string[], depth: number): Value {
    if (depth > MAX_DEPTH) fail();
    const start = tokens.at(-1);
    if (start !== "{" && start !== "[") return readWord(tokens);
    tokens.pop();
    if (start === "{") return readBody(tokens, "}", depth);
    const items: Value[] = [];
    while (tokens.at(-1) !== "]") items.push(readValue(tokens, depth + 1));
    tokens.pop();
    return items;
}

function listEntries(value: Value): Body["entries"] {
    if (typeof value === "string") return fail();
    return "length" in value ? value.flatMap(listEntries) : value.entries;
}

function toRule(path: string, entries: Body["entries"]): PathRule {
    const list = (wanted: string): string[] =>
        entries
            .flatMap(([key, value]) => (key === wanted ? value : []))
            .map((each) => (typeof each === "string" ? each : fail()));
    const toPlain = (value: Value): unknown => {
        if (typeof value === "string") return value;
        return "length" in value
            ? value.map(toPlain)
            : Object.fromEntries(value.entries.map(([key, part]) => [key, toPlain(part)]));
    };
    return {
        path: path.replace(/^\//, ""),
        capabilities: [
            ...list("capabilities"),
            ...list("policy").flatMap((name) => SHORTHANDS.get(name) ?? fail()),
        ],
        constraints: entries
            .filter(([key]) => !["capabilities", "policy", "comment"].includes(key))
            .map(([key, value]) => `${key} ${canonicalJson(toPlain(value))}`),
    };
}
