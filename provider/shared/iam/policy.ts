/** Normalises AWS policy documents. AWS may reorder lists, and unwrap those with one item. */
import { canonicalJson } from "../canonical-json";
import { tryParseJson } from "../json";

/** @param document an object or JSON text. An empty text means no policy. */
export function parseStatements(document: unknown): unknown {
    const policy: unknown = typeof document === "string" ? tryParseJson(document) : document;
    const hasStatements = typeof policy === "object" && policy !== null && "Statement" in policy;
    return normalizeLists(hasStatements ? policy.Statement : []);
}

/** Turns every value into a sorted list without duplicates, and drops the statements' labels. */
export function normalizeLists(value: unknown): unknown[] {
    const items = (Array.isArray(value) ? value : [value]).map((item: unknown) => {
        if (typeof item !== "object" || item === null) return String(item);
        const entries = Object.entries(item).filter(([key]) => key !== "Sid");
        return Object.fromEntries(entries.map(([key, part]) => [key, normalizeLists(part)]));
    });
    const byJson = new Map(items.map((item) => [canonicalJson(item), item]));
    return [...byJson.keys()].sort().map((json) => byJson.get(json));
}
