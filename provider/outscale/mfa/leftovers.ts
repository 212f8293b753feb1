/** Finds the rules and CAs that an interrupted update of AccountMfa has created, and that the state does not have. */
import { z } from "zod";
import { parseValidItems } from "../../engine/declarations";
import { exportPendingCreates, exportStack } from "../../engine/state/stack-export";
import { toEngineTypes } from "../../engine/engine-names";
import { filterByToken } from "../../engine/state/stored-resources";
import { loadStackCertificates, readStack } from "../binding/stack-records";
import { getApiForDeletion } from "../lockout/deletion";
import { PLAN_TOKEN, PROOF_TOKEN } from "../plan/plan-inputs";
import { recordedRuleSchema } from "../rule/recorded-rule";
import { restoreRules } from "../rule/retired-api-access-rule";
import { NO_PROTECTION } from "../schemas";
import { isSiblingDescription } from "../ca/siblings";
import type { ApiContext, ApiRule } from "../lockout/account-access";
import { filterUndeclaredRules } from "../rule/api-access-rule-record";
import { isSameApiRule, toCriteria } from "../rule/rule-criteria";
import { getComponentRun, listRuleIds } from "./component-run";

interface LeftoverIds {
    readonly ruleIds: readonly string[];
    readonly caIds: readonly string[];
}

const RULE_TOKEN = "outscale:ApiAccessRule";
const NONE: LeftoverIds = { ruleIds: [], caIds: [] };
const caSchema = z.object({ plan: z.string(), description: z.string() });
const listSchema = z.array(z.string()).default([]);
/** The common names may be secret, and the other fields tell the rule apart. */
const ruleSchema = z.object({ description: z.string(), caIds: listSchema, ipRanges: listSchema });

/**
 * A rule is the component's if it names only CAs of the state, and has the default description of one of its rules, or
 * the inputs of a pending create. After a lost state, the rules of the former CA therefore stay, and admit its holders.
 */
export async function findLeftovers(component: string, context: ApiContext): Promise<LeftoverIds> {
    const run = getComponentRun(component, context);
    const { live, hints } = run.planSnapshot ?? {};
    if (live === undefined || hints === undefined) return NONE;
    const siblings = parseValidItems(
        caSchema,
        ["outscale:Ca", RULE_TOKEN].flatMap((token) => context.declared.listInputs(token)),
    );
    const isOwn = ({ Description }: { readonly Description: string }): boolean =>
        siblings.some((ca) => ca.plan === component && isSiblingDescription(ca, Description));
    const ownCaIds = live.cas.filter(isOwn).map(({ CaId }) => CaId);
    const listed = new Set([...listRuleIds(run), ...hints.knownRules]);
    const rules = filterUndeclaredRules(live.rules, context.declared)
        .filter(({ ApiAccessRuleId }) => !listed.has(ApiAccessRuleId))
        .filter((rule) => isOwn(rule) || rule.CaIds.some((id) => ownCaIds.includes(id)));
    const declaredRules = parseValidItems(ruleSchema, context.declared.listInputs(RULE_TOKEN));
    const currentRules = [...live.rules.map(toCriteria), ...declaredRules];
    const unusedCaIds = ownCaIds.filter((id) => !currentRules.some(({ caIds }) => caIds.includes(id)));
    // The usual run needs no export.
    if (rules.length + unusedCaIds.length === 0) return NONE;

    const [resources, pending] = await Promise.all([exportStack(context), exportPendingCreates(context)]);
    // The export may lack what this update has created or reused.
    const heldIds = new Set([...resources.map(({ id }) => id), ...context.client.claimedIds]);
    const ruleTypes = toEngineTypes(RULE_TOKEN);
    const pendingRules = parseValidItems(
        ruleSchema,
        pending.filter(({ type }) => ruleTypes.includes(type)).map(({ inputs }) => inputs),
    );
    const isPending = (rule: ApiRule): boolean =>
        pendingRules.some((inputs) => isSameApiRule(rule, { ...inputs, cns: rule.Cns }));
    return {
        ruleIds: rules
            .filter((rule) => rule.CaIds.every((id) => heldIds.has(id)) && (isOwn(rule) || isPending(rule)))
            .map(({ ApiAccessRuleId }) => ApiAccessRuleId)
            .filter((id) => !heldIds.has(id)),
        caIds: unusedCaIds.filter((id) => !heldIds.has(id)),
    };
}

/**
 * Restores the default rules when a component is removed whose first update did not finish. That may have deleted one
 * without storing it, and has left no final proof. Call it for the first proof, which is deleted before the rules.
 */
export async function reopenUnfinished(plan: string | undefined, context: ApiContext): Promise<void> {
    const { declared } = context;
    const hasFinalProof = declared.listDeleted(PROOF_TOKEN).some((proof) => "restores" in proof);
    if (plan === undefined || hasFinalProof || declared.list(PLAN_TOKEN).length > 0) return;
    const records = filterByToken(await readStack(context), "outscale:ApiAccessRuleRecord")
        .filter(({ outputs }) => outputs.plan === plan)
        .map(({ outputs }) => outputs.found);
    await loadStackCertificates(context);
    const client = getApiForDeletion(context, NO_PROTECTION);
    await restoreRules(parseValidItems(recordedRuleSchema, records), { ...context, client });
}
