/** Parses YAML that users wrote. Errors never quote a value from the input. */
import {
    Composer,
    isAlias,
    isCollection,
    isMap,
    isNode,
    isPair,
    isScalar,
    Lexer,
    Parser,
    type Document,
    type Node,
    type SchemaOptions,
} from "yaml";
import { duplicateKeyError, InputRefused, MAX_DEPTH, MAX_YAML_VALUES, tooDeepError } from "./limits";

/**
 * Parses YAML into plain values. `subject` names the input in errors, such as "The file a.yaml".
 * @throws InputRefused for a syntax error, a duplicate key, an invalid alias, or input that exceeds a limit
 */
export function parseYaml(text: string, subject: string): unknown {
    return yamlDocumentToValue(parseYamlDocument(text, subject), text, subject);
}

/** Parses YAML into a document that keeps its comments and aliases. */
export function parseYamlDocument(
    text: string,
    subject: string,
    options: SchemaOptions = {},
): Document.Parsed {
    // The composer's check for duplicate keys takes quadratic time, so `resolveAliases` checks them instead.
    const composer = new Composer({ ...options, uniqueKeys: false, logLevel: "error" });
    const [document, secondDocument] = composer.compose(parseTokens(text, subject), true, text.length);
    const syntaxError = (offset: number, code: string): InputRefused => {
        const reason = `is not valid YAML at line ${getLineNumber(text, offset)} (${code})`;
        return new InputRefused(subject, reason, "Correct its syntax.");
    };
    if (document === undefined) throw syntaxError(0, "NO_DOCUMENT");
    const [error] = document.errors;
    if (error !== undefined) throw syntaxError(error.pos[0], error.code);
    if (secondDocument !== undefined) throw syntaxError(secondDocument.range[0], "MULTIPLE_DOCS");
    return document;
}

/** Converts a document to plain values. It modifies the document, replacing each alias with its target node. */
export function yamlDocumentToValue(document: Document, text: string, subject: string): unknown {
    resolveAliases(document.contents, text, subject);
    try {
        return document.toJS();
    } catch {
        throw new InputRefused(subject, "has an invalid merge", "Use `<<` only with mappings.");
    }
}

/** Returns the 1-based number of the line that contains `offset`. */
export function getLineNumber(text: string, offset: number): number {
    return text.slice(0, offset).split("\n").length;
}

/** Checks the depth as it goes: on a very deep document, the library's `parseDocument` can abort the process. */
function* parseTokens(text: string, subject: string): ReturnType<Parser["end"]> {
    const parser = new Parser();
    for (const token of new Lexer().lex(text)) {
        for (const parsed of parser.next(token)) {
            yield parsed;
            if (parsed.type === "error") return;
        }
        // Besides the open collections, the stack holds two entries: the document and the current scalar.
        if (parser.stack.length > MAX_DEPTH + 2) throw tooDeepError(subject);
    }
    yield* parser.end();
}

interface ResolvedNode {
    readonly node: unknown;
    /** The node's number of values and its depth, with all aliases expanded. */
    readonly values: number;
    readonly depth: number;
}

/**
 * Replaces each alias with its target. Also rejects duplicate keys, and documents that expand beyond the limits. The
 * library's `maxAliasCount` counts an anchor's uses, so it would refuse a fleet whose accounts share one.
 */
function resolveAliases(root: unknown, text: string, subject: string): void {
    const anchors = new Map<string, ResolvedNode>();
    const getLine = (node: Node): number => getLineNumber(text, node.range?.[0] ?? 0);
    const resolve = (node: unknown): ResolvedNode => {
        if (isAlias(node)) {
            const target = anchors.get(node.source);
            if (target !== undefined) return target;
            const remedy = "Check the name after `*`: it must be defined with `&` further up.";
            throw new InputRefused(subject, `has an invalid alias at line ${getLine(node)}`, remedy);
        }
        let [valueCount, depth] = [1, 0];
        const resolveChild = (child: unknown): unknown => {
            const resolvedChild = resolve(child);
            valueCount += resolvedChild.values;
            depth = Math.max(depth, resolvedChild.depth + 1);
            return resolvedChild.node;
        };
        if (isCollection(node)) {
            node.items.forEach((item, index, items) => {
                if (!isPair(item)) items[index] = resolveChild(item);
                else {
                    item.key = resolveKey(item.key);
                    item.value = resolveChild(item.value);
                }
            });
        }
        if (isMap(node)) rejectDuplicateKeys(node.items.map(({ key }) => key));
        if (valueCount > MAX_YAML_VALUES) {
            const reason = `has more than ${MAX_YAML_VALUES.toLocaleString("en-US")} values with its aliases expanded`;
            throw new InputRefused(subject, reason);
        }
        if (depth > MAX_DEPTH) throw tooDeepError(subject);
        const resolved = { node, values: valueCount, depth };
        if (isNode(node) && node.anchor !== undefined) anchors.set(node.anchor, resolved);
        return resolved;
    };
    const resolveKey = (key: unknown): unknown => {
        const { node } = resolve(key);
        if (!isCollection(node)) return node;
        const reason = `has a list or a mapping as a key at line ${getLine(node)}`;
        throw new InputRefused(subject, reason, "Put text that begins with { or [ in quotes.");
    };
    const rejectDuplicateKeys = (keys: readonly unknown[]): void => {
        const seen = new Set<unknown>();
        for (const key of keys.filter((item) => isScalar(item))) {
            // Each merge key (`<<`) has a unique symbol as its value, so several are allowed.
            const name = typeof key.value === "symbol" ? key.value : String(key.value);
            if (seen.has(name)) throw duplicateKeyError(subject, String(name), getLine(key));
            seen.add(name);
        }
    };
    resolve(root);
}
