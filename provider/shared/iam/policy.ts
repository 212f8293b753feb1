/** Normalises AWS policy documents. AWS may reorder lists, and unwrap those with one item. */
import { canonicalJson } from "../canonical-json";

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
