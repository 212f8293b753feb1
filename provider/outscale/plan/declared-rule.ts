/** Defines an OUTSCALE API access rule as input for the lock-out checks: with CA certificates instead of CA ids. */
import { z } from "zod";
import type { AccessRule } from "../lockout/access-decision";
import { hasSameRanges } from "../rule/rule-equality";
import { pemSchema, ipRangeSchema, stringSetSchema } from "../schemas";

export const declaredRuleSchema = z.strictObject({
    name: z.string().min(1),
    ruleId: z.string().min(1).optional(),
    authorityPems: z.array(pemSchema).default([]),
    /** The common names of the client certificates that the rule admits. */
    cns: stringSetSchema(z.string()),
    ipRanges: stringSetSchema(ipRangeSchema),
    /** Whether the rule is managed outside this program, and so stays when the stack is destroyed. */
    isKept: z.boolean().optional(),
});

export type DeclaredRule = z.output<typeof declaredRuleSchema>;

export interface ClassifiedRules {
    readonly declared: readonly AccessRule[];
    /** The names of declared rules that are not on the account. */
    readonly missing: readonly string[];
    /** The live rules that are not declared, except those about to be deleted. */
    readonly others: readonly AccessRule[];
}

export function classifyRules(
    liveRules: readonly AccessRule[],
    declaredRules: readonly DeclaredRule[],
    idsToDelete: readonly string[] = [],
): ClassifiedRules {
    const declaredIds = new Set(declaredRules.map(({ ruleId }) => ruleId));
    // A kept rule (`isKept`) is one that the program relies on but does not manage. Kept rules are also matched by IP
    // ranges, because a rule gets a new id when it is deleted and restored.
    const keptRules = declaredRules.filter(({ isKept }) => isKept === true);
    const matchesKeptRule = (rule: AccessRule): boolean =>
        rule.authorities.length === 0 &&
        rule.cns.length === 0 &&
        keptRules.some(({ ipRanges }) => ipRanges.length > 0 && hasSameRanges(ipRanges, rule.ipRanges));
    const isDeclared = (rule: AccessRule): boolean => declaredIds.has(rule.id) || matchesKeptRule(rule);
    // If an earlier deployment deleted a kept rule, this deployment restores it, so the rule counts as declared.
    const toRestore = keptRules
        .filter(({ ruleId }) => !liveRules.some((rule) => rule.id === ruleId || matchesKeptRule(rule)))
        .filter(({ ipRanges }) => ipRanges.length > 0)
        .map(({ name, cns, ipRanges }) => ({ id: name, authorities: [], cns, ipRanges }));
    return {
        declared: [...liveRules.filter(isDeclared), ...toRestore],
        missing: declaredRules
            .filter(({ isKept }) => isKept !== true)
            .filter(({ ruleId }) => ruleId !== undefined && !liveRules.some(({ id }) => id === ruleId))
            .map(({ name }) => name),
        others: liveRules.filter((rule) => !isDeclared(rule) && !idsToDelete.includes(rule.id)),
    };
}
