/** Keeps an adopted access rule, which existed before Pulumi managed it, from admitting other callers unnoticed. */
import { PortcullisError } from "../../shared/errors";
import { describeRule } from "../lockout/protection";
import { toCriteria, findNarrowedCriteria, findWidenedCriteria } from "./rule-criteria";
import type { Criterion, RuleCriteria } from "./rule-criteria";
import type { ApiRule } from "../lockout/account-access";

/**
 * Throws if the declared criteria would narrow the rule that is being adopted, or widen it without `widen`. A preview
 * cannot show this change, because the rule is not in the Pulumi state yet.
 */
export function assertSameCallers(live: ApiRule, declared: RuleCriteria & { readonly widen: boolean }): void {
    const widened = declared.widen ? [] : findWidenedCriteria(toCriteria(live), declared);
    const admitsNobody = live.CaIds.length + live.IpRanges.length === 0;
    const isWider = widened.length > 0 || admitsNobody;
    const changed = isWider ? widened : findNarrowedCriteria(toCriteria(live), declared);
    const [firstCriterion] = changed;
    if (firstCriterion === undefined) return;
    const { ApiAccessRuleId: id } = live;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        property: firstCriterion,
        problem:
            `Refused to adopt the access rule ${id}: it would admit ${isWider ? "more" : "less"} than it does now, because of ` +
            `${formatCriterionNames(changed)}. Now: ${formatRule(id, toCriteria(live))}; declared: ${formatRule(id, declared)}.`,
        remedy:
            `Declare it as it is now (${changed.map((criterion) => formatArgument(criterion, toCriteria(live))).join(", ")}), ` +
            `${isWider ? "or set `widen: true` to let it admit more" : "and narrow it in a later deployment, whose preview shows that"}. Nothing has been changed.`,
    });
}

/**
 * Throws if an update would widen an adopted rule in a way that the preview did not show. This happens if someone has
 * narrowed the rule since the last refresh.
 */
export function assertNoUnseenWidening(live: ApiRule, stored: RuleCriteria, declared: RuleCriteria): void {
    const previewed = findWidenedCriteria(stored, declared);
    const widened = findWidenedCriteria(toCriteria(live), declared);
    const unseen = widened.filter((criterion) => !previewed.includes(criterion));
    const [firstCriterion] = unseen;
    if (firstCriterion === undefined) return;
    const { ApiAccessRuleId: id } = live;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        property: firstCriterion,
        problem:
            `Refused to change the adopted access rule ${id}: somebody has changed it, and it would admit more than it does ` +
            `now, because of ${formatCriterionNames(unseen)}. Now: ${formatRule(id, toCriteria(live))}; declared: ${formatRule(id, declared)}.`,
        remedy: "Run `pulumi refresh`: the next preview then shows the difference. This change was not made.",
    });
}

function formatCriterionNames(criteria: readonly Criterion[]): string {
    return criteria.map((criterion) => `\`${criterion}\``).join(" and ");
}

function formatRule(id: string, { caIds, cns, ipRanges }: RuleCriteria): string {
    return describeRule({ id, authorities: caIds.map((authority) => ({ id: authority })), cns, ipRanges });
}

function formatArgument(criterion: Criterion, live: RuleCriteria): string {
    return `\`${criterion}: ${JSON.stringify(live[criterion])}\``;
}
