/**
 * Computes which identities would lose access to an OUTSCALE account if an access rule or a CA were removed.
 * An access decision has two sets of addresses. From `admitted` addresses, access is certain. `possible` adds the
 * addresses from which access depends on an unknown CA.
 */
import { memoizeWeak } from "../../../provider/shared/memo";
import { coversAllRanges, containsRange, type AddressRange } from "../../../provider/shared/ranges";
import {
    evaluateRule,
    listRanges,
    combineEvaluations,
    type AccessDecision,
    type AccessRule,
    type Identity,
    type RuleEvaluation,
} from "../../../provider/outscale/lockout/access-decision";
import type { Loss, RuleReport } from "./report";

/** The access that one identity has under the current rules. */
export interface IdentityAccess {
    readonly identity: Identity;
    readonly decision: Omit<AccessDecision, "rules">;
    /** The rules that admit the identity, or may admit it. Only a change to one of these can reduce its access. */
    readonly matchingRules: readonly MatchingRule[];
}

interface MatchingRule {
    readonly rule: AccessRule;
    readonly evaluation: RuleEvaluation;
}

/** Returns each identity's access, and each rule's verdicts. It goes rule by rule, the order in which a report is read. */
export function evaluateAccess(
    rules: readonly AccessRule[],
    identities: readonly Identity[],
    at: Date,
): { readonly accesses: readonly IdentityAccess[]; readonly verdicts: readonly RuleReport["verdicts"][] } {
    const matches = identities.map((identity) => ({
        identity,
        isAnywhere: identity.sourceIp === undefined,
        matchingRules: new Array<MatchingRule>(),
    }));
    const verdicts = rules.map((rule) => {
        // A rule without a CA treats all who may call from anywhere alike.
        const shared = rule.authorities.length === 0 && {
            rule,
            evaluation: evaluateRule(rule, { name: "" }, at),
        };
        return matches.map(({ identity, isAnywhere, matchingRules }) => {
            const match =
                isAnywhere && shared ? shared : { rule, evaluation: evaluateRule(rule, identity, at) };
            const { verdict, reason } = match.evaluation;
            if (verdict !== "refused") matchingRules.push(match);
            return { identity: identity.name, verdict, reason };
        });
    });
    const accesses = matches.map(({ identity, matchingRules }) => {
        const evaluations = matchingRules.map(({ evaluation }) => evaluation);
        return { identity, matchingRules, decision: combineEvaluations(evaluations, identity) };
    });
    return { accesses, verdicts };
}

/**
 * Returns an entry for each identity that would lose access, by the same criteria as the provider's lock-out check.
 * @param change returns the rule after the change: undefined if it is deleted, the same object if it is unchanged
 */
export function findLosses(
    accesses: readonly IdentityAccess[],
    change: (rule: AccessRule) => AccessRule | undefined,
    at: Date,
): readonly Loss[] {
    const changeOnce = memoizeWeak(change);
    return accesses.flatMap(({ identity, decision: before, matchingRules }) => {
        const changedRules = matchingRules.map(({ rule }) => changeOnce(rule));
        if (changedRules.every((rule, index) => rule === matchingRules[index]?.rule)) return [];
        const evaluationsAfter = matchingRules
            .map(({ rule, evaluation }, index) => {
                const changed = changedRules[index];
                return changed === rule ? evaluation : changed && evaluateRule(changed, identity, at);
            })
            .filter((evaluation) => evaluation !== undefined);
        const after = combineEvaluations(evaluationsAfter, identity);
        if (coversAllRanges(after.admitted, before.possible)) return [];
        const isCertain = !coversAllRanges(after.possible, before.admitted);
        return { identity: identity.name, effect: classifyLoss(isCertain, after.possible.length > 0) };
    });
}

/** Returns the losses from deleting each rule, by rule id. Faster than calling `findLosses` for every rule. */
export function findLossesByRule(accesses: readonly IdentityAccess[]): ReadonlyMap<string, readonly Loss[]> {
    const lossesById = new Map<string, Loss[]>();
    for (const { identity, decision, matchingRules } of accesses) {
        const evaluations = matchingRules.map(({ evaluation }) => evaluation);
        const admittingEvaluations = evaluations.filter(({ verdict }) => verdict === "admitted");
        const areAllVerdictsCertain = admittingEvaluations.length === evaluations.length;
        const neededForAdmitted = findIndispensableRules(admittingEvaluations);
        const neededForPossible = areAllVerdictsCertain
            ? neededForAdmitted
            : findIndispensableRules(evaluations);
        // If some addresses are only possibly admitted, deleting any matching rule counts as a possible loss.
        const hasUncertainAddresses =
            !areAllVerdictsCertain && !coversAllRanges(decision.admitted, decision.possible);
        const ruleIds = new Set(evaluations.map(({ ruleId }) => ruleId));
        for (const id of hasUncertainAddresses ? ruleIds : neededForAdmitted) {
            const isCertain = neededForAdmitted.has(id) && neededForPossible.has(id);
            const ruleLosses = lossesById.get(id) ?? [];
            ruleLosses.push({
                identity: identity.name,
                effect: classifyLoss(isCertain, ruleIds.size > 1),
            });
            lossesById.set(id, ruleLosses);
        }
    }
    return lossesById;
}

function classifyLoss(isCertain: boolean, hasAccessLeft: boolean): Loss["effect"] {
    if (!isCertain) return "uncertain";
    return hasAccessLeft ? "narrowed" : "lockedOut";
}

/** Returns the id of each rule that covers an address that no other rule covers. */
function findIndispensableRules(evaluations: readonly RuleEvaluation[]): ReadonlySet<string> {
    const allRanges = listRanges(evaluations);
    const rulesCoveringAll = evaluations.filter(({ ranges }) =>
        ranges.some((range) => allRanges.every((other) => containsRange(range, other))),
    );
    // Fast path for the common case: if two rules each cover all the addresses, no rule is indispensable.
    if (new Set(rulesCoveringAll.map(({ ruleId }) => ruleId)).size > 1) return new Set();
    const edges = evaluations
        .flatMap(({ ruleId: id, ranges }) => ranges.flatMap((range) => toEdges(id, range)))
        .sort((left, right) => (left.at < right.at ? -1 : left.at > right.at ? 1 : 0));
    const indispensableIds = new Set<string>();
    // Sweep the range edges in address order, and count each rule's ranges that cover the current address.
    const openRanges = new Map<string, number>();
    edges.forEach(({ id, at, step }, index) => {
        const count = (openRanges.get(id) ?? 0) + step;
        if (count === 0) openRanges.delete(id);
        else openRanges.set(id, count);
        // Wait for the last edge at this address. If only one rule then covers it, that rule is indispensable.
        if (openRanges.size === 1 && edges[index + 1]?.at !== at)
            for (const soleId of openRanges.keys()) indispensableIds.add(soleId);
    });
    return indispensableIds;
}

function toEdges(id: string, { first, last }: AddressRange) {
    return [
        { id, at: first, step: 1 },
        { id, at: last + 1n, step: -1 },
    ];
}
