/** Compares what entries allow. Rights are compared as texts with wildcards: nothing here evaluates a policy. */
import { canonicalJson } from "../canonical-json";
import { conditionsOverlap } from "./coverage";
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

/** Compares an entry's rights with those of the planned entry that admits its callers, if there is one. */
export function compareRights(entry: Entry, after: readonly Entry[]): RightsChange | undefined {
    const readEnd = ({ notAfter = "9999" }: Entry): number => Date.parse(notAfter);
    const [next] = after
        .filter(({ conditions }) => conditionsOverlap(conditions, entry.conditions))
        .sort((a, b) => readEnd(b) - readEnd(a));
    if (next === undefined) return undefined;
    const lost = [
        ...listLostRights(entry, next),
        ...(readEnd(next) < readEnd(entry) ? [`after ${String(next.notAfter)}`] : []),
    ];
    const gained = [
        ...subtract(subtract(next.rights, entry.rights), entry.otherRights),
        ...subtract(entry.limits, next.limits).map((limit) => `no longer limited by ${limit}`),
        ...(readEnd(next) > readEnd(entry) ? [`also after ${String(entry.notAfter)}`] : []),
    ];
    if (lost.length + gained.length === 0) return undefined;
    return { entry: next.isSecret === true ? { ...entry, isSecret: true } : entry, lost, gained };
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
