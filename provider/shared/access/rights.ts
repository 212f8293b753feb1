/** Compares what entries allow. Rights are compared as texts with wildcards: nothing here evaluates a policy. */
import { canonicalJson } from "../canonical-json";
import { conditionsOverlap, createCoverageCheck } from "./coverage";
import type { Entry } from "./gate";
import { matchesAny } from "./patterns";

/** Returns the entry as a caller who must still get in: one who has rights needs to keep some. */
export function toCaller(entry: Entry): Entry {
    if (entry.rights === undefined) return entry;
    const hasRights = { equals: String(entry.rights.length > 0) };
    return { ...entry, conditions: { ...entry.conditions, hasRights } };
}

/** Returns the entry as a rule that admits callers. Without rights, it is no way in for one who had some. */
export function toRule(entry: Entry): Entry {
    if (entry.rights?.length === 0) return toCaller(entry);
    return entry.hasAllRights === true ? withoutPolicy(entry) : entry;
}

/** Vault's gates have an entry for each policy of a caller. Without that condition, those entries are equal. */
export function withoutPolicy(entry: Entry): Entry {
    const { policy: _policy, ...conditions } = entry.conditions;
    return { ...entry, conditions };
}

/** Returns a text that is equal for entries that admit the same callers with the same rights, for as long. */
export function identifyEntry({ conditions, rights = [], limits = [], notAfter }: Entry): string {
    return canonicalJson([conditions, rights, limits, notAfter]);
}

export interface RightsChange {
    /** Today's entry. It is secret if its successor is. */
    readonly entry: Entry;
    readonly lost: readonly string[];
    readonly gained: readonly string[];
}

/** Finds what an entry's callers lose, by the planned entry that admits them for longest, if there is one. */
export function findLostRights(entry: Entry, after: readonly Entry[]): RightsChange | undefined {
    const [next] = listOverlapping(entry, after).sort((a, b) => readEnd(b) - readEnd(a));
    if (next === undefined) return undefined;
    return toChange(entry, next, "lost", [
        ...listLostRights(entry, next),
        ...(readEnd(next) < readEnd(entry) ? [`after ${String(next.notAfter)}`] : []),
    ]);
}

/** Finds what an entry's callers gain by each added entry, unless another of today's gives them that already. */
export function findGainedRights(
    entry: Entry,
    added: readonly Entry[],
    before: readonly Entry[],
): RightsChange[] {
    return listOverlapping(entry, added).flatMap((next) => {
        const givesAsMuch = (other: Entry): boolean =>
            listGainedRights(other, next).length === 0 &&
            [entry, next].some(({ conditions }) => createCoverageCheck([other])(conditions) === "all");
        if (listOverlapping(next, before).some(givesAsMuch)) return [];
        return toChange(entry, next, "gained", listGainedRights(entry, next)) ?? [];
    });
}

function listGainedRights(entry: Entry, next: Entry): readonly string[] {
    const rights = subtract(subtract(next.rights, entry.rights), entry.otherRights);
    return [
        ...rights,
        // IAM's conditions and exceptions follow " with". No row shows the loss of a right that a wider one includes.
        ...subtract(entry.rights, next.rights)
            .filter((right) => right.includes(" with ") && isImplied(right, rights))
            .map((right) => `no longer only ${right}`),
        ...subtract(entry.limits, next.limits).map((limit) => `no longer limited by ${limit}`),
        ...(readEnd(next) > readEnd(entry)
            ? [`also after ${String(entry.notAfter)}, until ${next.notAfter ?? "it is revoked"}`]
            : []),
    ];
}

function toChange(
    entry: Entry,
    next: Entry,
    part: "lost" | "gained",
    names: readonly string[],
): RightsChange | undefined {
    if (names.length === 0) return undefined;
    return {
        entry: next.isSecret === true ? { ...entry, isSecret: true } : entry,
        lost: [],
        gained: [],
        [part]: names,
    };
}

function listOverlapping(entry: Entry, others: readonly Entry[]): Entry[] {
    return others.filter(({ conditions }) => conditionsOverlap(conditions, entry.conditions));
}

function readEnd({ notAfter = "9999" }: Entry): number {
    return Date.parse(notAfter);
}

/** Lists the rights that `next` lacks, and the limits that only it has. */
export function listLostRights(entry: Entry, next: Entry): readonly string[] {
    return [
        ...(next.hasAllRights === true
            ? []
            : subtract(entry.rights, next.rights).filter((right) => !isImplied(right, next.rights))),
        ...subtract(next.limits, entry.limits).map((limit) => `limited by ${limit}`),
    ];
}

function subtract(items: readonly string[] = [], others: readonly string[] = []): readonly string[] {
    const known = new Set(others.map(normalizeRight));
    return items.filter((item) => !known.has(normalizeRight(item)));
}

function isImplied(right: string, rights: readonly string[] = []): boolean {
    return matchesAny(rights.map(normalizeRight), normalizeRight(right));
}

/** IAM ignores the case of the action in `<action> on <resource>`. */
function normalizeRight(right: string): string {
    return right.replace(/\S+(?= on )/, (action) => action.toLowerCase());
}
