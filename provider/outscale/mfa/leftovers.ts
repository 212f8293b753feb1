/** Finds the rules and CAs that an interrupted update of AccountMfa has created, and that the state does not have. */
import { z } from "zod";
import { parseValidItems } from "../../engine/declarations";
import { exportPendingCreates, exportStack } from "../../engine/state/stack-export";
import { toEngineTypes } from "../../engine/engine-names";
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
    const declaredCas = parseValidItems(caSchema, context.declared.listInputs("outscale:Ca"));
    const isOwn = ({ Description }: { readonly Description: string }): boolean =>
        declaredCas.some((ca) => ca.plan === component && isSiblingDescription(ca, Description));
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
