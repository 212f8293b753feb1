/**
 * Keeps an adopted access rule (one that existed before Pulumi managed it) from being widened unnoticed. A rule is
 * widened when it admits more callers than before.
 */
import { isKnown } from "../../engine/inputs";
import type { PlannedInputs } from "../../engine/resource";
import { PortcullisError } from "../../shared/errors";
import { describeRule } from "../lockout/protection";
import {
    toCriteria,
    findNarrowedCriteria,
    findWidenedCriteria,
    type Criterion,
    type RuleCriteria,
} from "./rule-criteria";
import type { ApiRule } from "../lockout/account-access";
import { nameArgument } from "../../shared/text/naming";

/** Throws if the declared criteria would widen the rule that is being adopted. Pulumi's diff cannot show that. */
export function assertNotWidened(live: ApiRule, declared: RuleCriteria): void {
    const widened = findWidenedCriteria(toCriteria(live), declared);
    const [firstCriterion] = widened;
    if (firstCriterion === undefined) return;
    const { ApiAccessRuleId: id } = live;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        property: firstCriterion,
        problem:
            `Refused to adopt the access rule ${id}: it would admit more than it does now, because of ` +
            `${formatCriterionNames(widened)}. Now: ${formatRule(id, toCriteria(live))}; declared: ${formatRule(id, declared)}.`,
        remedy:
            `Declare it as it is now (${widened.map((criterion) => formatArgument(criterion, toCriteria(live))).join(", ")}), or ` +
            `set ${nameArgument("widen", "true")} to let it admit more. Nothing has been changed.`,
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
    return criteria.map((criterion) => nameArgument(criterion)).join(" and ");
}

function formatRule(id: string, { caIds, cns, ipRanges }: RuleCriteria): string {
    return describeRule({ id, authorities: caIds.map((authority) => ({ id: authority })), cns, ipRanges });
}

function formatArgument(criterion: Criterion, live: RuleCriteria): string {
    return nameArgument(criterion, JSON.stringify(live[criterion]));
}

/** Returns a warning if an adoption changes whom the rule admits. It quotes no declared value, which may be secret. */
export function reviewAdoption(
    live: ApiRule,
    planned: PlannedInputs<RuleCriteria & { readonly widen: boolean }>,
): string | undefined {
    const found = toCriteria(live);
    // The update compares what a preview does not know.
    const read = (criterion: Criterion): readonly string[] => {
        const values = planned[criterion];
        return isKnown<readonly string[]>(values) ? values : found[criterion];
    };
    const declared = { caIds: read("caIds"), cns: read("cns"), ipRanges: read("ipRanges") };
    const widened = findWidenedCriteria(found, declared);
    if (planned.widen === false && widened.length > 0)
        return `\`pulumi up\` will refuse to adopt the access rule ${live.ApiAccessRuleId}: it would admit more than it does now, because of ${formatCriterionNames(widened)}. Declare it as it is, or set ${nameArgument("widen", "true")}.`;
    const listDropped = (criterion: Criterion): string =>
        found[criterion].filter((value) => !declared[criterion].includes(value)).join(", ") || "any";
    const changes = [
        ...findNarrowedCriteria(found, declared).map(
            (each) => `narrows ${nameArgument(each)} from ${listDropped(each)}`,
        ),
        ...widened.map((each) => `widens ${nameArgument(each)}`),
    ];
    if (changes.length === 0) return undefined;
    return `Adopting the access rule ${live.ApiAccessRuleId} ${changes.join(", and ")}. \`pulumi destroy\` restores the rule.`;
}
