/** Compares the criteria of OUTSCALE API access rules: whether they are the same, wider or narrower. */
import { isKnown } from "../../engine/inputs";
import type { PlannedInputs } from "../../engine/resource";
import { coversRange, parseRange } from "../../shared/ranges";
import type { ApiAccessRule } from "../api/calls";
import { hasSameRanges, isSameSet } from "./rule-equality";

/** A caller must match one entry of every list. An empty list matches any caller. */
export interface RuleCriteria {
    readonly caIds: readonly string[];
    /** Common names of client certificates. */
    readonly cns: readonly string[];
    readonly ipRanges: readonly string[];
}

export type Criterion = keyof RuleCriteria;

const CRITERIA: readonly Criterion[] = ["caIds", "cns", "ipRanges"];

export type DescribedCriteria = RuleCriteria & { readonly description: string };

export function toCriteria({ CaIds, Cns, IpRanges, Description }: ApiAccessRule): DescribedCriteria {
    return { caIds: CaIds, cns: Cns, ipRanges: IpRanges, description: Description };
}

export function hasSameCriteria(a: RuleCriteria, b: RuleCriteria): boolean {
    return isSameSet(a.caIds, b.caIds) && isSameSet(a.cns, b.cns) && hasSameRanges(a.ipRanges, b.ipRanges);
}

export function isSameRule(a: DescribedCriteria, b: DescribedCriteria): boolean {
    return a.description === b.description && hasSameCriteria(a, b);
}

export function isSameApiRule(rule: ApiAccessRule, expected: DescribedCriteria): boolean {
    return isSameRule(toCriteria(rule), expected);
}

/**
 * Returns the criteria that admit more callers after the change. Each criterion is compared separately, so a rule that
 * is wider in one and narrower in another counts as wider.
 */
export function findWidenedCriteria(before: RuleCriteria, after: RuleCriteria): readonly Criterion[] {
    // Exception to "an empty list matches any caller": a rule with no CA and no IP range admits nobody.
    const admitsNobody = before.caIds.length === 0 && before.ipRanges.length === 0;
    if (admitsNobody) return CRITERIA.filter((criterion) => after[criterion].length > 0);
    return CRITERIA.filter((criterion) => !isWithin(criterion, after[criterion], before[criterion]));
}

/** Returns the criteria that may admit fewer callers after the change, including those that are still unknown. */
export function findNarrowedCriteria(
    before: RuleCriteria,
    after: PlannedInputs<RuleCriteria>,
): readonly Criterion[] {
    return CRITERIA.filter((criterion) => {
        const planned = after[criterion];
        return !isKnown<readonly string[]>(planned) || !isWithin(criterion, before[criterion], planned);
    });
}

/** Checks whether every caller that matches `inner` also matches `outer`. An empty list matches any caller. */
function isWithin(criterion: Criterion, inner: readonly string[], outer: readonly string[]): boolean {
    if (outer.length === 0) return true;
    if (inner.length === 0) return false;
    if (criterion === "ipRanges") {
        const ranges = outer.map(parseRange);
        return inner.every((range) => coversRange(ranges, parseRange(range)));
    }
    return inner.every((item) => outer.includes(item));
}
