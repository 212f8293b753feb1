/** Builds, words, subtracts and merges entries whose conditions have several values, without multiplying them out. */
import { canonicalJson } from "../canonical-json";
import { groupBy, sortBy } from "../group-by";
import {
    listAlternatives,
    listExceptions,
    readCondition,
    type Alternative,
    type Condition,
    type Entry,
    type Phrase,
} from "./gate";

export const SHORT_KEY_LENGTH = 8;
/** Any other attribute is a claim, and goes by its own name. */
const LABELS = new Map([
    ["clientId", "client"],
    ["signingKey", "key"],
    ["sessionName", "session name"],
    ["sourceIdentity", "source identity"],
    ["signInRegion", "sign-in page"],
]);

/** Returns the condition that any of the alternatives meets. It does not depend on their order. */
export function toAnyOf(alternatives: readonly Alternative[]): Condition {
    const distinct = new Map(alternatives.map((each) => [identifyAlternative(each), each]));
    const anyOf = sortBy([...distinct.values()], (each) => [readCondition(each), ...listExceptions(each)]);
    return (anyOf.length === 1 ? anyOf[0] : undefined) ?? { anyOf };
}

export function identifyAlternative(alternative: Alternative): string {
    if ("equals" in alternative) return `=${alternative.equals}`;
    return JSON.stringify([
        Object.hasOwn(alternative, "like"),
        readCondition(alternative),
        listExceptions(alternative),
    ]);
}

/** Returns words such as "client aws or cli". They follow the condition when `restrictEntry` changes it. */
export function describeCondition(attribute: string, condition: Condition): Phrase {
    const alternatives = listAlternatives(condition);
    const values = alternatives.map((each) => {
        const value = readCondition(each)?.replace(/^\?\*$/, "*") ?? "";
        if (attribute === "signingKey") return value.slice(0, SHORT_KEY_LENGTH);
        const text = [value, ...listExceptions(each)].join(" except ");
        return text !== value && alternatives.length > 1 ? `(${text})` : text;
    });
    const label = alternatives.some((each) => "within" in each) ? "from" : LABELS.get(attribute);
    return [`${label ?? attribute} ${values.join(" or ")}`, attribute];
}

/** Returns the entry with other alternatives for one of its conditions. */
export function restrictEntry(entry: Entry, attribute: string, alternatives: readonly Alternative[]): Entry {
    const [former, condition] = [entry.conditions[attribute], toAnyOf(alternatives)];
    const words = former && describeCondition(attribute, former)[0];
    return {
        ...entry,
        how: entry.how.map((phrase) =>
            phrase[0] === words ? describeCondition(attribute, condition) : phrase,
        ),
        conditions: { ...entry.conditions, [attribute]: condition },
    };
}

/**
 * Returns the combinations of an entry's values that none of the others lists, or the entry itself if that is all of
 * them. Values are compared as they are written, so a wider pattern takes nothing away.
 */
export function subtractEntries(entry: Entry, others: readonly Entry[]): readonly Entry[] {
    return others.reduce((parts, other) => parts.flatMap((part) => subtractEntry(part, other)), [entry]);
}

function subtractEntry(entry: Entry, other: Entry): readonly Entry[] {
    const lists = Object.keys({ ...entry.conditions, ...other.conditions }).map((attribute) => {
        const listed = new Set(listAlternatives(other.conditions[attribute]).map(identifyAlternative));
        const own = groupBy(listAlternatives(entry.conditions[attribute]), (each) =>
            listed.has(identifyAlternative(each)),
        );
        return { attribute, common: own.get(true) ?? [], rest: own.get(false) ?? [] };
    });
    if (lists.some(({ common }) => common.length === 0)) return [entry];
    const parts: Entry[] = [];
    let remaining = entry;
    for (const { attribute, common, rest } of lists.filter((list) => list.rest.length > 0)) {
        parts.push(restrictEntry(remaining, attribute, rest));
        remaining = restrictEntry(remaining, attribute, common);
    }
    return parts;
}

/** Joins the entries that differ only in the value of one condition, for each attribute in turn. */
export function mergeAlternatives(entries: readonly Entry[]): Entry[] {
    const roles = [...new Set(entries.map(({ role }) => role))];
    const merge = (all: readonly Entry[], attribute: string): readonly Entry[] => {
        const identify = ({ how, role, conditions: { [attribute]: own, ...others }, ...entry }: Entry) => {
            const words = own && describeCondition(attribute, own)[0];
            const texts = how.map(([text]) => (text === words ? null : text));
            return canonicalJson([entry, texts, others, own === undefined, roles.indexOf(role)]);
        };
        return [...groupBy(all, identify).values()].map((same) => {
            const alternatives = same.flatMap(({ conditions }) => listAlternatives(conditions[attribute]));
            return alternatives.length > 1 ? restrictEntry(same[0], attribute, alternatives) : same[0];
        });
    };
    return [...groupBy(entries, ({ who, groups }) => JSON.stringify([who, groups])).values()].flatMap(
        (own: readonly Entry[]) =>
            own.length === 1
                ? own
                : [...new Set(own.flatMap(({ conditions }) => Object.keys(conditions)))].reduce(merge, own),
    );
}
