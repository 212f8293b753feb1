/** Compares the lists in OUTSCALE API access rules, ignoring order, duplicates and how IP ranges are written. */
import { isSameJson, type Comparator } from "../../engine/changes";
import { canonicalRange } from "../../shared/ranges";

export function isSameSet(a: readonly string[], b: readonly string[]): boolean {
    return new Set(a).symmetricDifference(new Set(b)).size === 0;
}

export function hasSameRanges(a: readonly string[], b: readonly string[]): boolean {
    return isSameSet(a.map(canonicalRange), b.map(canonicalRange));
}

/** How to compare each criterion of a rule: CA ids, certificate common names (`cns`) and IP ranges. */
export const criteriaComparators: Readonly<Record<"caIds" | "cns" | "ipRanges", Comparator>> = {
    caIds: listComparator(isSameSet),
    cns: listComparator(isSameSet),
    ipRanges: listComparator(hasSameRanges),
};

/** Compares lists of strings with `isSame`, and any other values as JSON. */
function listComparator(isSame: (a: readonly string[], b: readonly string[]) => boolean): Comparator {
    return (before, after) =>
        isStringList(before) && isStringList(after) ? isSame(before, after) : isSameJson(before, after);
}

function isStringList(value: unknown): value is readonly string[] {
    return Array.isArray(value) && value.every((item) => typeof item === "string");
}
