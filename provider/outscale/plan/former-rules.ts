/**
 * Tracks the access rules that an ApiAccessProof ("proof") used to list (`leftRules` in its state). A proof verifies
 * that the identities in `protect` can reach the API. Each former rule is stored with the names of the identities that
 * were protected then. Even after a crash, this shows which identities the user has since removed.
 */
import { z } from "zod";
import type { UncheckedInputs } from "../../engine/resource";

export interface FormerRule {
    readonly ruleId: string;
    readonly protect: readonly string[];
}

/** More than any deployment deletes. Dropping older entries is safe: their identities just stay protected. */
const MAX_FORMER_RULES = 50;

const ruleSchema = z.object({ ruleId: z.string().optional(), isKept: z.boolean().default(false) });
const proofSchema = z.object({
    component: z.string().optional(),
    rules: z.array(ruleSchema).default([]),
    protect: z.array(z.object({ name: z.string() })).default([]),
    leftRules: z.array(z.object({ ruleId: z.string(), protect: z.array(z.string()) })).default([]),
});

/** Returns the rules that a proof listed in its last deployment or earlier, from its unvalidated previous inputs. */
function listPreviousRules(oldInputs: unknown): readonly FormerRule[] {
    const { success, data } = proofSchema.safeParse(oldInputs);
    if (!success) return [];
    // AccountMfa's rules take the identities from its plan, so a list of all clients for each would only fill the state.
    const protectedNames = data.component !== undefined ? [] : data.protect.map(({ name }) => name);
    // `isKept` marks a rule that belongs to someone else, and is never deleted.
    const managedIds = data.rules.filter(({ isKept }) => !isKept).flatMap(({ ruleId }) => ruleId ?? []);
    return [...data.leftRules, ...managedIds.map((ruleId) => ({ ruleId, protect: protectedNames }))];
}

/** Returns the rules that the proof listed before and that are missing from its current, unvalidated `rules`. */
export function findFormerRules(oldInputs: unknown, rules: unknown): FormerRule[] {
    const ids = listRuleIds(rules);
    return listPreviousRules(oldInputs)
        .filter(({ ruleId }) => !ids.includes(ruleId))
        .slice(-MAX_FORMER_RULES);
}

/**
 * Returns a proof's previous inputs without the former rules that the account no longer has. It drops them only when
 * a rule is added: the preview then leaves `leftRules` unknown, so it agrees with the update even if it ran offline.
 * @param liveIds the ids of the account's rules, if they could be read
 */
export function dropDeletedRules(
    oldInputs: UncheckedInputs,
    rules: unknown,
    liveIds: readonly string[] | undefined,
): UncheckedInputs {
    const old = proofSchema.safeParse(oldInputs).data;
    if (old === undefined || liveIds === undefined) return oldInputs;
    const oldIds = listRuleIds(old.rules);
    if (listRuleIds(rules).every((id) => id === undefined || oldIds.includes(id))) return oldInputs;
    return { ...oldInputs, leftRules: old.leftRules.filter(({ ruleId }) => liveIds.includes(ruleId)) };
}

function listRuleIds(rules: unknown): readonly (string | undefined)[] {
    return Array.isArray(rules) ? rules.map((rule) => ruleSchema.safeParse(rule).data?.ruleId) : [];
}

/** Checks whether the proof protected the named identity while it listed the rule. */
export function wasProtectedWithRule(oldInputs: unknown, ruleId: string, name: string): boolean {
    return listPreviousRules(oldInputs).some((rule) => rule.ruleId === ruleId && rule.protect.includes(name));
}
