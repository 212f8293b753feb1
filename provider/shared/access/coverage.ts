/** Decides whether the callers that one entry of a gate admits are also admitted by other entries. */
import { identifyAlternative, restrictEntry } from "./alternatives";
import { canonicalJson } from "../canonical-json";
import { groupBy } from "../group-by";
import { memoize, memoizeWeak } from "../memo";
import { containsRange, coversRange, isRange, parseRange, rangesOverlap } from "../ranges";
import {
    listAlternatives,
    listEntries,
    listExceptions,
    readExactValue,
    type Alternative,
    type Condition,
    type Entry,
    type Gate,
} from "./gate";
import { containsPattern, parsePattern, patternsOverlap, toLiteralPattern, type Pattern } from "./patterns";

export type Conditions = Entry["conditions"];

/** How many of the callers in question are admitted. */
export type Coverage = "all" | "some" | "none";

/** Returns a function that tells how far the entries admit the callers that meet the given conditions. */
export function createCoverageCheck(entries: readonly Entry[]): (target: Conditions) => Coverage {
    // Most entries are unchanged between two deployments, and are found here without a search.
    const identical = new Set(entries.map(({ conditions }) => canonicalJson(conditions)));
    return (target) => {
        if (identical.has(canonicalJson(target))) return "all";
        const overlapping = listOverlapping(entries, target);
        const parts = splitEntry({ who: "", how: [], conditions: target }, overlapping);
        const results = parts.map(({ conditions }): Coverage => {
            const candidates = overlapping
                .map((each) => each.conditions)
                .filter((each) => conditionsOverlap(each, conditions));
            if (candidates.length === 0) return "none";
            return coversTarget(candidates, conditions) ? "all" : "some";
        });
        return results.reduce((result, next) => (result === next ? result : "some"));
    };
}

/**
 * Splits entries so that the others treat all combinations of a part's values alike: each lists them all, or admits
 * them all, or some callers of each, or none. A removed client ID thus becomes a part, with the other lists whole.
 */
export function splitEntries(entries: readonly Entry[], others: readonly Entry[]): Entry[] {
    return entries.flatMap((entry) =>
        hasAlternatives(entry) ? splitEntry(entry, listOverlapping(others, entry.conditions)) : entry,
    );
}

/** Splits the entries of each gate by those of the other gate with its id. */
export function splitGates(gates: readonly Gate[], others: readonly Gate[]): Gate[] {
    return gates.map((gate) => ({
        ...gate,
        entries: splitEntries(gate.entries, listEntries(others, gate.id)),
    }));
}

export function hasAlternatives({ conditions }: Entry): boolean {
    return Object.values(conditions).some((condition) => "anyOf" in condition);
}

/** @param others those that overlap the entry */
function splitEntry(entry: Entry, others: readonly Entry[]): readonly Entry[] {
    for (const [attribute, condition] of Object.entries(entry.conditions)) {
        if (!("anyOf" in condition)) continue;
        // The subjects of a role have the same lists.
        const lists = [...new Set(others.flatMap(({ conditions }) => conditions[attribute] ?? []))];
        const tests = lists.map(createRelationTest);
        const groups = [
            ...groupBy(condition.anyOf, (each) => tests.map((test) => test(each)).join()).values(),
        ];
        if (groups.length === 1) continue;
        return groups.flatMap((group) => {
            const part = restrictEntry(entry, attribute, group);
            return splitEntry(
                part,
                others.filter(({ conditions }) => conditionsOverlap(conditions, part.conditions)),
            );
        });
    }
    return [entry];
}

/** Returns a function whose result is equal for the alternatives that the condition treats alike. */
function createRelationTest(condition: Condition): (alternative: Alternative) => string {
    const listed = new Set(listAlternatives(condition).map(identifyAlternative));
    return (alternative) => {
        if (listed.has(identifyAlternative(alternative))) return "listed";
        if (!overlaps(condition, alternative)) return "none";
        if (contains(condition, alternative)) return "all";
        // Several ranges may cover one such range together, and not the next.
        return "within" in alternative ? alternative.within : "some";
    };
}

/** For each attribute, the positions of a list's entries by the one value that they demand, if any. */
const indexEntries = memoizeWeak((entries: readonly Entry[]) =>
    memoize((attribute) =>
        groupBy([...entries.keys()], (position) => readExactValue(entries[position]?.conditions[attribute])),
    ),
);

/** Lists the entries that admit some caller who meets the conditions. The list is indexed, so it must not change. */
export function listOverlapping(entries: readonly Entry[], target: Conditions): Entry[] {
    const [fewest] = Object.entries(target)
        .flatMap(([attribute, condition]) => {
            if (!("equals" in condition)) return [];
            const index = indexEntries(entries)(attribute);
            return [[index.get(condition.equals) ?? [], index.get(undefined) ?? []] as const];
        })
        .sort(([a, b], [c, d]) => a.length + b.length - c.length - d.length);
    const candidates =
        fewest
            ?.flat()
            .sort((a, b) => a - b)
            .flatMap((position) => entries[position] ?? []) ?? entries;
    return candidates.filter(({ conditions }) => conditionsOverlap(conditions, target));
}

/** Returns whether some caller meets both sets of conditions. */
export function conditionsOverlap(a: Conditions, b: Conditions): boolean {
    return Object.entries(a).every(([attribute, condition]) => {
        const other = b[attribute];
        return other === undefined || overlaps(condition, other);
    });
}

/**
 * One candidate must contain the target, except that several address ranges may share the target's range.
 * @param target a part from `splitEntry`, so that the first of each condition's alternatives stands for all
 */
function coversTarget(candidates: readonly Conditions[], target: Conditions): boolean {
    const containsTarget = (candidate: Conditions, except?: string): boolean =>
        Object.entries(candidate).every(
            ([attribute, condition]) =>
                attribute === except || contains(condition, listAlternatives(target[attribute])[0]),
        );
    if (candidates.some((candidate) => containsTarget(candidate))) return true;
    return Object.entries(target).some(([attribute, condition]) => {
        if (!("within" in condition)) return false;
        const ranges = candidates.flatMap((candidate) => {
            if (!containsTarget(candidate, attribute)) return [];
            return listAlternatives(candidate[attribute]).flatMap((part) =>
                "within" in part ? parseRange(part.within) : [],
            );
        });
        return coversRange(ranges, parseRange(condition.within));
    });
}

function contains(outer: Condition, inner: Alternative | undefined): boolean {
    if ("anyOf" in outer) return outer.anyOf.some((each) => contains(each, inner));
    if (inner && identifyAlternative(outer) === identifyAlternative(inner)) return true;
    if (listExceptions(outer).some((like) => overlaps({ like }, inner ?? { like: "*" }))) return false;
    if (inner === undefined) return "like" in outer && outer.like === "*";
    if ("within" in outer || "within" in inner)
        return (
            "within" in outer &&
            "within" in inner &&
            containsRange(parseRange(outer.within), parseRange(inner.within))
        );
    if ("equals" in outer && "equals" in inner) return outer.equals === inner.equals;
    return containsPattern(toPattern(outer), toPattern(inner));
}

/** A range never overlaps a name: nothing here knows which addresses a security group has, for example. */
function overlaps(a: Condition, b: Condition): boolean {
    if ("anyOf" in a) return a.anyOf.some((each) => overlaps(each, b));
    if ("anyOf" in b) return b.anyOf.some((each) => overlaps(a, each));
    if ("within" in a || "within" in b)
        return "within" in a && "within" in b && rangesOverlap(parseRange(a.within), parseRange(b.within));
    if ("equals" in a && "equals" in b) return a.equals === b.equals;
    const isExcluded = (like: string): boolean =>
        [a, b].some((each) => containsPattern(parsePattern(like), toPattern(each)));
    return patternsOverlap(toPattern(a), toPattern(b)) && ![a, b].flatMap(listExceptions).some(isExcluded);
}

function toPattern(condition: Exclude<Alternative, { within: string }>): Pattern {
    return "equals" in condition ? toLiteralPattern(condition.equals) : parsePattern(condition.like);
}

/** Converts a value that a user wrote, such as an address or a subject, to a condition. */
export function toCondition(attribute: string, value: string): Alternative {
    if (attribute === "address" && isRange(value)) return { within: value };
    return /[*?]/.test(value) ? { like: value } : { equals: value };
}

/** Returns whether the entries together admit every value of one attribute, ignoring their other conditions. */
export function coversAttribute(
    entries: readonly Entry[],
    attribute: string,
    condition: Alternative,
): boolean {
    const candidates = entries.map(({ conditions: { [attribute]: own } }) =>
        own ? { [attribute]: own } : {},
    );
    return coversTarget(candidates, { [attribute]: condition });
}
