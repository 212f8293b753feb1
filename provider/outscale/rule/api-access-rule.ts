/** Implements the ApiAccessRule resource, which admits callers to an OUTSCALE account by certificate and address. */
import { z } from "zod";
import { findChangedProperties } from "../../engine/changes";
import { parseValidItems } from "../../engine/declarations";
import { checkInputs, isKnown } from "../../engine/inputs";
import {
    NOTHING_CHANGED,
    UNKNOWN,
    type CheckFailure,
    type Planned,
    type PlannedInputs,
    type ResourceType,
} from "../../engine/resource";
import { deleteRuleSafely, updateRuleSafely } from "./safe-changes";
import { createRule, readRules } from "./rule-calls";
import { runIfOnline } from "../binding/online";
import type { ApiContext, ApiRule } from "../lockout/account-access";
import { checkOwnAddress } from "../lockout/planned-address";
import { CACHED, type CallOptions, type OutscaleApi } from "../api/client";
import { getApiForDeletion, isStillDeclared } from "../lockout/deletion";
import { findDocumentationFailures } from "../lockout/documentation-addresses";
import { getProtectedForDeletion, getProtectedIdentities } from "../lockout/protected-identities";
import { getResourceApi, getApiForRefresh } from "../lockout/fallback-certificates";
import { assertRestorable } from "../policy/limits";
import {
    toCriteria,
    isSameApiRule,
    findNarrowedCriteria,
    findWidenedCriteria,
    hasSameCriteria,
    type DescribedCriteria,
    type RuleCriteria,
} from "./rule-criteria";
import { describeRuleChange } from "./rule-table";
import { criteriaComparators } from "./rule-equality";
import { callerFields, protectionOrPlanFields, stringSetSchema, NO_PROTECTION } from "../schemas";
import { findReusableObject } from "../adoption";
import type { Takeover } from "../takeover";
import { assertNotWidened, assertNoUnseenWidening, reviewAdoption } from "./adopted-rule-widening";
import { toWarnings } from "../../shared/access/result";
import { nameArgument } from "../../shared/text/naming";

const schema = z.object({
    caIds: stringSetSchema(z.string().min(1)),
    ...callerFields,
    /** Common names by client name. If set, `check` derives `cns` from it. */
    holders: z.record(z.string(), z.string()).optional(),
    description: z.string().default(""),
    /** Whether to adopt an existing rule with the same criteria, whatever its description. */
    adopt: z.boolean().default(false),
    /** The id of a rule to adopt, and to update to these inputs. */
    adoptId: z.string().optional(),
    /** Whether adopting may make the rule admit more callers than it does now. */
    widen: z.boolean().default(false),
    /** Whether narrowing replaces the rule, so that the old one is deleted at the end of the deployment. */
    replaceToNarrow: z.boolean().default(false),
    ...protectionOrPlanFields,
});

export type ApiAccessRuleInputs = Readonly<Omit<z.output<typeof schema>, keyof RuleCriteria>> & RuleCriteria;

export interface ApiAccessRuleState extends ApiAccessRuleInputs {
    readonly ruleId: string;
    /** The original criteria of an adopted rule. Destroy restores them instead of deleting the rule. */
    readonly found?: DescribedCriteria | undefined;
    /** The criteria that this resource gave an adopted rule. Present only after a refresh that found others. */
    readonly applied?: RuleCriteria | undefined;
}

const RULE_PROPERTIES = ["caIds", "cns", "ipRanges", "description"] as const;
const OPTION_PROPERTIES = ["replaceToNarrow", "protect", "clientCertificates"] as const;

export const apiAccessRule: ResourceType<ApiAccessRuleInputs, ApiAccessRuleState, OutscaleApi> = {
    token: "outscale:ApiAccessRule",
    schema,

    check(inputs) {
        const { inputs: checked, failures } = checkInputs(schema, inputs, findInvalidCombinations);
        const { holders } = checked;
        if (holders === undefined || failures.length > 0) return { inputs: checked, failures };
        const cns = isKnown<Record<string, string>>(holders) ? [...new Set(Object.values(holders))] : UNKNOWN;
        return { inputs: { ...checked, cns }, failures };
    },

    async checkInRun(inputs, lastInputs, context) {
        const result = apiAccessRule.check(inputs, context.now(), lastInputs);
        const { caIds, ipRanges } = result.inputs;
        if (result.failures.length > 0) return result;
        const isByAddress = caIds !== UNKNOWN && caIds.length === 0;
        const failures = [
            ...(isByAddress ? findDocumentationFailures("ipRanges", ipRanges, context) : []),
            ...(await checkNarrowing(lastInputs, result.inputs, context)),
        ];
        // An adoption says for itself what it changes.
        const isAdoption = Object.keys(lastInputs).length === 0 && inputs.adoptId !== undefined;
        const note =
            failures.length > 0 || isAdoption
                ? undefined
                : describeRuleChange(lastInputs, result.inputs, context);
        return { ...result, failures, note };
    },

    diff(state, inputs) {
        const properties = [...RULE_PROPERTIES, ...OPTION_PROPERTIES];
        const changed = findChangedProperties(state, inputs, properties, criteriaComparators);
        // An adopted rule is always updated in place, because destroy must restore it.
        const wasAdopted = state.found !== undefined || state.adoptId !== undefined;
        const replacesToNarrow = inputs.replaceToNarrow === true && !wasAdopted;
        // Pulumi deletes a replaced rule last, so the old rule stays until the deployment has checked for a lock-out
        // (docs/adr/0004). That check ignores removed clients, so removing a client's name needs no replacement.
        const narrowed = findNarrowedCriteria(state, inputs).filter(
            (criterion) => criterion !== "cns" || !keepsCommonNames(state.holders, inputs.holders),
        );
        return { changed, replaces: replacesToNarrow ? narrowed : [] };
    },

    /** Detects what the state lacks: a change by hand, or by an update that did not finish. */
    async drift(id, state, inputs, context) {
        const live = await readRule(getResourceApi(context, inputs, state), id, CACHED);
        if (live === undefined) return { changed: ["ruleId"], replaces: ["ruleId"] };
        return isSameApiRule(live, inputs) ? NOTHING_CHANGED : { changed: RULE_PROPERTIES, replaces: [] };
    },

    async create(inputs, context) {
        const api = getResourceApi(context, inputs);
        const { ApiAccessRules } = await api.call("ReadApiAccessRules", {});
        const reusable = findReusableRule(inputs, ApiAccessRules, api);
        if (reusable !== undefined) {
            const { object: live, isAdopted } = reusable;
            const id = live.ApiAccessRuleId;
            if (!inputs.widen) assertNotWidened(live, inputs);
            api.claimedIds.add(id);
            // A rule that is reused but not adopted was created by an interrupted run: there is nothing to restore.
            if (!isAdopted) return { id, state: { ...inputs, ruleId: id } };
            if (!isSameApiRule(live, inputs)) {
                const protection = { previous: [], current: getProtectedIdentities(context, inputs) };
                await updateRuleSafely(id, protection, inputs, { ...context, client: api });
            }
            return { id, state: { ...inputs, ruleId: id, found: toCriteria(live) } };
        }
        const created = await createRule(api, inputs, ApiAccessRules);
        api.claimedIds.add(created.ApiAccessRuleId);
        return { id: created.ApiAccessRuleId, state: { ...inputs, ruleId: created.ApiAccessRuleId } };
    },

    prepareImport(id) {
        const criteria = { caIds: [], cns: [], ipRanges: [], description: "" };
        const options = { adopt: false, widen: false, replaceToNarrow: false, ...NO_PROTECTION };
        return { id, state: { ...criteria, ...options, ruleId: id } };
    },

    async read(id, state, context) {
        const api = await getApiForRefresh(context, state);
        const live = await readRule(api, id, CACHED);
        if (live === undefined) return undefined;
        const { applied = { caIds: state.caIds, cns: state.cns, ipRanges: state.ipRanges }, ...kept } = state;
        const isChanged = state.found !== undefined && !hasSameCriteria(toCriteria(live), applied);
        return { id, state: { ...kept, ...toCriteria(live), ...(isChanged && { applied }) } };
    },

    async update(id, state, inputs, context) {
        const api = getResourceApi(context, inputs, state);
        const { changed } = apiAccessRule.diff(state, inputs, context.now());
        const live = await readRule(api, id);
        const hasDrifted = live !== undefined && !isSameApiRule(live, inputs);
        if (hasDrifted || RULE_PROPERTIES.some((property) => changed.includes(property))) {
            // The owner of an adopted rule may have narrowed it since the last refresh.
            if (state.found !== undefined && live !== undefined) assertNoUnseenWidening(live, state, inputs);
            const protection = { previous: state.protect, current: getProtectedIdentities(context, inputs) };
            await updateRuleSafely(id, protection, inputs, { ...context, client: api });
        }
        return { ...inputs, ruleId: id, ...(state.found === undefined ? {} : { found: state.found }) };
    },

    async delete(id, state, context) {
        const api = getApiForDeletion(context, state);
        // Another resource has created or reused this rule in this run, so only the state entry is deleted.
        if (api.claimedIds.has(id)) return;
        const declared = parseValidItems(schema, context.declared.listInputs(apiAccessRule.token));
        if (state.found === undefined && declared.some(({ adoptId }) => adoptId === id)) return;
        const rules = declared.length === 0 ? [] : await readRules(api);
        if (isStillDeclared(findRule(rules, id), rules, declared, isSameApiRule)) return;
        const apiContext = { ...context, client: api };
        const protectedCallers = await getProtectedForDeletion(id, state, apiAccessRule.token, apiContext);
        if (state.found !== undefined) {
            const live = await readRule(api, id);
            if (live === undefined) return;
            const widens = findWidenedCriteria(toCriteria(live), state.found).length > 0;
            const isChanged = [state.applied ?? state, state.found].every(
                (known) => !hasSameCriteria(toCriteria(live), known),
            );
            const isRestored = !isChanged && (!widens || !context.declared.hasProgram);
            const protection = { previous: protectedCallers, current: protectedCallers, isUndeclared: true };
            if (isRestored && widens) await assertRestorable({ ...state.found, ruleId: id }, api);
            if (isRestored) await updateRuleSafely(id, protection, state.found, apiContext);
            const outcome = isRestored
                ? `has its original criteria again${widens ? ", which admit more callers" : ""}`
                : `keeps its present criteria, because ${isChanged ? "somebody has changed them outside this stack" : "the original ones would admit more callers"}`;
            return context.log?.(
                toWarnings([
                    `The adopted access rule ${id} is not deleted, and ${outcome}. Change or delete it in OUTSCALE.`,
                ]),
            );
        }
        await deleteRuleSafely(id, { current: protectedCallers }, apiContext);
    },
};

export const ruleTakeover: Takeover<ApiAccessRuleInputs> = {
    findId: async (inputs, api) =>
        findReusableRule(inputs, await readRules(api, CACHED), api)?.object.ApiAccessRuleId,
    async review(inputs, read) {
        const { adoptId } = inputs;
        const live = typeof adoptId === "string" ? await read((api) => readRule(api, adoptId)) : undefined;
        return live && reviewAdoption(live, inputs);
    },
};

/** Lets a preview refuse what the update would. A plan has its own check, and a certificate gets a trial. */
async function checkNarrowing(
    lastInputs: unknown,
    inputs: PlannedInputs<ApiAccessRuleInputs>,
    context: ApiContext,
): Promise<readonly CheckFailure[]> {
    if (context.declared.isDeployment || inputs.plan !== undefined) return [];
    const [last, next] = [schema.safeParse(lastInputs).data, schema.safeParse(inputs).data];
    if (!last?.ipRanges.length || !next || findNarrowedCriteria(last, next).length === 0) return [];
    const failures = await runIfOnline(context, async (online) => {
        const client = getResourceApi(online, next);
        if (client.hasCertificate && next.caIds.length > 0) return [];
        const rules = await readRules(client, CACHED);
        const others = rules.filter((rule) => !isSameApiRule(rule, last));
        const planned = next.caIds.length === 0 ? [next] : [];
        return checkOwnAddress("ipRanges", planned, { rules }, others, { ...online, client });
    });
    return failures ?? [];
}

/** Checks that every client who stays keeps the same common name. */
function keepsCommonNames(before: ApiAccessRuleInputs["holders"], after: Planned<typeof before>): boolean {
    if (before === undefined || after === undefined || !isKnown<typeof before>(after)) return false;
    return Object.entries(before).every(([name, cn]) => !Object.hasOwn(after, name) || after[name] === cn);
}

async function readRule(api: OutscaleApi, id: string, options?: CallOptions): Promise<ApiRule | undefined> {
    return findRule(await readRules(api, options), id);
}

function findRule(rules: readonly ApiRule[], id: string): ApiRule | undefined {
    return rules.find((rule) => rule.ApiAccessRuleId === id);
}

function findInvalidCombinations(inputs: PlannedInputs<ApiAccessRuleInputs>): CheckFailure[] {
    const isEmpty = (list: unknown): boolean => Array.isArray(list) && list.length === 0;
    if (!isEmpty(inputs.caIds)) return [];
    if (inputs.cns !== UNKNOWN && !isEmpty(inputs.cns))
        return [{ property: "cns", reason: `Common names require a CA. Set ${nameArgument("caIds")} too.` }];
    const reason = `A rule needs at least one of ${nameArgument("caIds")} and ${nameArgument("ipRanges")}.`;
    return isEmpty(inputs.ipRanges) ? [{ property: "caIds", reason }] : [];
}

function findReusableRule(inputs: ApiAccessRuleInputs, existing: readonly ApiRule[], api: OutscaleApi) {
    return findReusableObject({
        inputs,
        existing,
        claimed: api.claimedIds,
        getId: (rule) => rule.ApiAccessRuleId,
        isIdentical: (rule) => isSameApiRule(rule, inputs),
        isAdoptable: (rule) => hasSameCriteria(toCriteria(rule), inputs),
        phrases: { kind: "a rule", alike: "these criteria", missing: "such access rule" },
        remedy: `Correct ${nameArgument("adoptId")}, or leave it out to create a rule.`,
    });
}
