/**
 * Extends ApiAccessProof for AccountMfa's final proof, the last lock-out check of a deployment (docs/adr/0022). After
 * the check, the proof prints who has access, and deletes the rules that were dropped from the program. Pulumi itself
 * would not delete those rules under `retainOnDelete`. Only the final proof has `inputs.component`.
 */
import { z } from "zod";
import { parseValidItems } from "../../engine/declarations";
import { hasUnknown } from "../../engine/inputs";
import {
    NOTHING_CHANGED,
    UNKNOWN,
    type CheckResult,
    type ResourceType,
    type UncheckedInputs,
} from "../../engine/resource";
import type { AccessResult, Message } from "../../shared/access/result";
import { readRules, removeCa } from "../rule/rule-calls";
import { deleteRuleSafely } from "../rule/safe-changes";
import { readAccess, type ApiContext } from "../lockout/account-access";
import { apiAccessProof, proveAccess, type ProofInputs, type ProofState } from "../plan/api-access-proof";
import { filterUndeclaredRules } from "../rule/api-access-rule-record";
import { CACHED, type OutscaleApi } from "../api/client";
import { removeTrialObjects } from "../lockout/self-lockout";
import { dropDeletedRules, type FormerRule } from "../plan/former-rules";
import { getResourceApi } from "../lockout/fallback-certificates";
import { describeRule, type ProtectedIdentity } from "../lockout/protection";
import { toApiRule, matchesCriteria, type RecordedRule } from "../rule/recorded-rule";
import { dropConfirmedLockouts } from "../run-state";
import { restoreRules } from "../rule/retired-api-access-rule";
import { describeAccessChange, usesCas } from "./access-change";
import { getComponentRun, listRuleIds, type ComponentRun } from "./component-run";
import { findLeftovers, reopenUnfinished } from "./leftovers";
import { readHints, type Hints } from "./hints";
import { describeHandovers } from "../certificates/handover";
import { classifyRules } from "../plan/declared-rule";

const PARTIAL_RUN_NOTE =
    "This run skips part of the component, so old access might remain until a full `pulumi up`.";

export const accountMfaProof: ResourceType<ProofInputs, ProofState, OutscaleApi> = {
    ...apiAccessProof,

    checkInRun(inputs, oldInputs, context) {
        const hints = readHints(inputs);
        if (hints !== undefined) return checkFinalProof(inputs, oldInputs, hints, context);
        // This is not the final proof, which has hints (extra inputs from AccountMfa). Record this earlier proof's rule
        // ids anyway, in case the last deployment failed between the two proofs.
        const component = typeof inputs.plan === "string" ? getComponentRun(inputs.plan, context) : undefined;
        if (component !== undefined) recordRuleIds(component, inputs, oldInputs);
        return Promise.resolve(checkProof(inputs, oldInputs, component, context.now()));
    },

    async drift(id, state, inputs, context) {
        const diff = (await apiAccessProof.drift?.(id, state, inputs, context)) ?? NOTHING_CHANGED;
        if (inputs.component === undefined || diff.changed.length > 0) return diff;
        // Report a change if there are dropped rules or leftovers, so that Pulumi calls `update`, which deletes them.
        const component = getComponentRun(inputs.component, context);
        const dropped = isCompleteRun(component)
            ? [...(await findDroppedRules(inputs, component, context)), ...component.leftoverCaIds]
            : [];
        if (dropped.length > 0) return { changed: ["otherRules"], replaces: [] };
        printReport(component, context);
        return diff;
    },

    async create(inputs, context) {
        if (inputs.component === undefined) return apiAccessProof.create(inputs, context);
        const component = getComponentRun(inputs.component, context);
        const { protect: last = [], restores = [] } = component.savedOutputs?.lastDeployment ?? {};
        const protect = dropConfirmedLockouts(last, context);
        const proven = await proveAccess(inputs, protect, context);
        const state = await finishDeployment(proven, { protect, restores }, component, context);
        return { id: "proof", state };
    },

    async update(id, before, inputs, context) {
        if (inputs.component === undefined) return apiAccessProof.update(id, before, inputs, context);
        const protect = dropConfirmedLockouts(before.protect, context);
        const state = await apiAccessProof.update(id, { ...before, protect }, inputs, context);
        const previous = { protect, restores: before.restores?.flat() ?? [] };
        return finishDeployment(state, previous, getComponentRun(inputs.component, context), context);
    },

    async delete(id, state, context) {
        if (state.restores === undefined) await reopenUnfinished(state.plan, context);
        await apiAccessProof.delete(id, state, context);
    },
};

const namedSchema = z.looseObject({ name: z.string() });
const ruleSchema = namedSchema.extend({
    ruleId: z.unknown().optional(),
    isKept: z.unknown().optional(),
});
const ruleIdSchema = z.object({ ruleId: z.string() });
const parseRules = (list: unknown) => parseValidItems(ruleSchema, list);

function checkProof(
    inputs: UncheckedInputs,
    oldInputs: UncheckedInputs,
    component: ComponentRun | undefined,
    now: Date,
): CheckResult<ProofInputs> {
    const liveIds = component?.planSnapshot?.live?.rules.map(({ ApiAccessRuleId }) => ApiAccessRuleId);
    return apiAccessProof.check(inputs, now, dropDeletedRules(oldInputs, inputs.rules, liveIds));
}

async function checkFinalProof(
    inputs: UncheckedInputs,
    oldInputs: UncheckedInputs,
    hints: Hints,
    context: ApiContext,
): Promise<CheckResult<ProofInputs>> {
    const component = getComponentRun(hints.component, context);
    const protect = dropConfirmedLockouts(parseValidItems(namedSchema, oldInputs.protect), context);
    const result = checkProof(inputs, { ...oldInputs, protect }, component, context.now());
    if (result.failures.length > 0) return result;
    recordRuleIds(component, inputs, oldInputs);
    const leftovers = await findLeftovers(hints.component, context);
    for (const id of leftovers.ruleIds) component.listedRuleIds.add(id);
    component.leftoverCaIds = leftovers.caIds;
    const { planSnapshot } = component;
    const table = planSnapshot && describeAccessChange(planSnapshot, listRuleIds(component));
    const { isDeployment } = context.declared;
    component.report = [
        table && !isCompleteRun(component) ? describePartialRun(table, isDeployment) : table,
        planSnapshot && describeHandovers(planSnapshot.certificates, planSnapshot.now),
    ].filter((message) => message !== undefined);
    const note = isDeployment ? undefined : takeReport(component);
    const leftRules = addSavedFormerRules(result.inputs, component);
    const checked: typeof result.inputs = { ...result.inputs, ...(leftRules && { leftRules }) };
    return { ...result, inputs: { ...checked, component: hints.component }, note };
}

/** A partial preview lists who gains access. A partial deployment does not: ApiAccessPlan has printed that. */
function describePartialRun(table: AccessResult, isDeployment: boolean): Message {
    if (isDeployment) return PARTIAL_RUN_NOTE;
    const rows = table.rows?.filter(({ sign }) => sign === "+") ?? [];
    const unknown = [...(table.unknown ?? []), "who loses access"];
    return { ...table, rows, unchanged: 0, unknown, notes: [PARTIAL_RUN_NOTE] };
}

/** Records the ids of current and former (`leftRules`) rules, except kept default rules, which are not managed. */
function recordRuleIds(run: ComponentRun, inputs: UncheckedInputs, oldInputs: UncheckedInputs): void {
    const former = parseValidItems(ruleIdSchema, oldInputs.leftRules);
    const rules = [...parseRules(inputs.rules), ...parseRules(oldInputs.rules)];
    const managed = rules.filter(({ isKept }) => isKept !== true);
    for (const { ruleId } of [...managed, ...former])
        if (typeof ruleId === "string") run.listedRuleIds.add(ruleId);
}

/** Adds the rules in the saved outputs to `leftRules` (formerly declared rules). A re-created proof lacks them. */
function addSavedFormerRules(
    { rules, leftRules = [] }: CheckResult<ProofInputs>["inputs"],
    { savedOutputs }: ComponentRun,
): readonly FormerRule[] | typeof UNKNOWN | undefined {
    const listedIds = parseValidItems(ruleIdSchema, [rules, leftRules].flat()).map(({ ruleId }) => ruleId);
    const missingIds = Object.values(savedOutputs?.ruleIds ?? {}).filter((id) => !listedIds.includes(id));
    if (missingIds.length === 0) return undefined;
    if (hasUnknown([rules, leftRules])) return UNKNOWN;
    const added = missingIds.map((ruleId) => ({ ruleId, protect: [] }));
    // The check for unknown values makes this cast safe.
    return [...(leftRules as readonly FormerRule[]), ...added];
}

/** Checks that the run includes the ApiAccessPlan and every rule. `--target` or `--exclude` can omit some. */
function isCompleteRun({ planSnapshot, checkedRules }: ComponentRun): boolean {
    if (planSnapshot === undefined) return false;
    const { rules, defaultRules } = planSnapshot.hints;
    const retired = defaultRules.filter(({ isKept }) => !isKept);
    return [...rules, ...retired].every(({ name }) => checkedRules.has(name));
}

/** Returns the ids of the component's former rules that are still on the account and are no longer needed. */
async function findDroppedRules(
    inputs: ProofInputs,
    component: ComponentRun,
    context: ApiContext,
): Promise<readonly string[]> {
    const api = getResourceApi(context, inputs);
    const liveRules = await readRules(api, CACHED);
    const ruleIds = listRuleIds(component);
    const declaredIds = inputs.rules.map(({ ruleId }) => ruleId);
    const idsToKeep = new Set([...declaredIds, ...(inputs.knownRules ?? []), ...api.claimedIds]);
    // A resource outside the component may have adopted one of the rules.
    return filterUndeclaredRules(liveRules, context.declared)
        .map(({ ApiAccessRuleId }) => ApiAccessRuleId)
        .filter((id) => ruleIds.has(id) && !idsToKeep.has(id));
}

/** Restores deleted default rules that the user now keeps, deletes dropped rules, and prints who has access. */
async function finishDeployment(
    state: ProofState,
    previous: { readonly protect: readonly ProtectedIdentity[]; readonly restores: readonly RecordedRule[] },
    component: ComponentRun,
    context: ApiContext,
): Promise<ProofState> {
    const apiContext = { ...context, client: getResourceApi(context, state) };
    if (isCompleteRun(component)) {
        const defaults = component.planSnapshot?.hints.defaultRules ?? [];
        const keptCriteria = defaults
            .filter(({ isKept }) => isKept)
            .flatMap(({ criteria }) => criteria ?? []);
        const isKeptAgain = (rule: RecordedRule) =>
            keptCriteria.some((criteria) => matchesCriteria(toApiRule(rule), criteria));
        await restoreRules(previous.restores.filter(isKeptAgain), apiContext);
        for (const id of await findDroppedRules(state, component, context))
            await deleteRuleSafely(id, { current: state.protect, previous: previous.protect }, apiContext);
        for (const id of component.leftoverCaIds)
            if (!apiContext.client.claimedIds.has(id)) await removeCa(apiContext.client, id);
        // Delete the temporary rules and authorities that were created to test a change for lock-outs.
        await removeTrialObjects(apiContext.client, usesCas(component.planSnapshot));
    }
    const { rules: liveRules } = await readAccess(apiContext.client, [], CACHED);
    // For a rule that this run excludes, store the live criteria instead of the declared ones.
    const rules = state.rules.map((rule) => {
        if (rule.isKept === true || component.checkedRules.has(rule.name)) return rule;
        const liveRule = liveRules.find(({ id }) => id === rule.ruleId);
        return liveRule ? { ...rule, cns: [...liveRule.cns], ipRanges: [...liveRule.ipRanges] } : rule;
    });
    printReport(component, context);
    return { ...state, rules, otherRules: classifyRules(liveRules, state.rules).others.map(describeRule) };
}

function takeReport(component: ComponentRun): readonly Message[] {
    const { report = [] } = component;
    component.report = [];
    return report;
}

function printReport(component: ComponentRun, { log }: ApiContext): void {
    for (const message of takeReport(component)) log?.(message);
}
