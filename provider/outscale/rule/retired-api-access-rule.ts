/** Implements the RetiredApiAccessRule resource. To retire a rule is to delete it now, and restore it on destroy. */
import { z } from "zod";
import { ANY_IPV4 } from "../../shared/ranges";
import { PortcullisError } from "../../shared/errors";
import { findChangedProperties } from "../../engine/changes";
import { parseValidItems, type Declarations } from "../../engine/declarations";
import { checkInputs } from "../../engine/inputs";
import { NOTHING_CHANGED, PartialFailure, type ResourceType } from "../../engine/resource";
import { deleteRuleSafely } from "./safe-changes";
import { createRule, readRules } from "./rule-calls";
import type { ApiContext, ApiRule } from "../lockout/account-access";
import { filterUndeclaredRules } from "./api-access-rule-record";
import { isTrialObject } from "../lockout/self-lockout";
import { BY_KEY_ALONE, EVERYBODY, formatSection, type AccessEntry } from "../../shared/access/table";
import {
    matchesCriteria,
    recordedRuleSchema,
    searchCriteriaSchema,
    toApiRule,
    toRecordedRule,
    type RecordedRule,
} from "./recorded-rule";
import { findRetiredRules } from "../run-state";
import { CACHED, type ClientCertificate, type OutscaleApi } from "../api/client";
import { getApiForDeletion, notRestoredError } from "../lockout/deletion";
import { getProtectedIdentities } from "../lockout/protected-identities";
import { getProbeCertificate, getResourceApi, getApiForRefresh } from "../lockout/fallback-certificates";
import { PROOF_TOKEN } from "../plan/plan-inputs";
import { assertRestorable } from "../policy/limits";
import { probeAccess } from "../lockout/probe";
import { isSameApiRule, isSameRule } from "./rule-criteria";
import type { ProtectedIdentity } from "../lockout/protection";
import { protectionOrPlanFields } from "../schemas";
import { nameArgument, nameSetting } from "../../shared/text/naming";

const schema = z.object({
    /** The rule as ApiAccessRuleRecord found it; absent if the account had none. */
    record: z.optional<z.ZodType<RecordedRule>>(recordedRuleSchema),
    /** The search criteria for the rule. They identify the rule even if `record` is absent. */
    criteria: z.strictObject(searchCriteriaSchema.shape).default({}),
    /** The id of the ApiAccessProof that must pass before the rule is deleted. */
    proof: z.string().optional(),
    /** Ids of rules to keep, even if they match the criteria. */
    knownRules: z.array(z.string()).optional(),
    ...protectionOrPlanFields,
});

export type RetiredInputs = Readonly<z.output<typeof schema>>;

export interface RetiredState extends RetiredInputs {
    /** The rules that this resource has retired, and that `delete` restores. */
    readonly restores: readonly RecordedRule[];
    /** Set by a refresh: the ids of matching rules that someone has created since. */
    readonly reopenedBy?: readonly string[] | undefined;
}

export const retiredApiAccessRule: ResourceType<RetiredInputs, RetiredState, OutscaleApi> = {
    token: "outscale:RetiredApiAccessRule",
    schema,

    check: (inputs) => checkInputs(schema, inputs),

    diff(state, inputs) {
        const properties = ["record", "criteria", "protect", "clientCertificates"] as const;
        const changed = findChangedProperties(state, inputs, properties);
        const knownIds: readonly unknown[] = Array.isArray(inputs.knownRules) ? inputs.knownRules : [];
        const isReopened = state.reopenedBy?.some((id) => !knownIds.includes(id)) === true;
        return { changed: isReopened ? [...changed, "restores"] : changed, replaces: [] };
    },

    /** Detects that the rule is back, as after an interrupted `destroy`, or that a matching rule was created. */
    async drift(_id, state, inputs, context) {
        const liveRules = await readRules(getResourceApi(context, inputs, state));
        const isBack = state.restores.some((record) => findLiveRule(liveRules, record) !== undefined);
        const isReopened = isBack || findMatchingRules(liveRules, inputs, context).length > 0;
        return isReopened ? { changed: ["restores"], replaces: [] } : NOTHING_CHANGED;
    },

    async create(inputs, context) {
        const liveRules = inputs.plan === undefined ? [] : await readRules(getResourceApi(context, inputs));
        // All rules that match at creation are retired, and restored on destroy.
        const matching = findMatchingRules(liveRules, inputs, context).map(toRecordedRule);
        // Also include the rules that this resource retired before it was replaced, or removed from the state.
        const retiredEarlier = findRetiredRules(inputs.plan, context).filter((rule) =>
            matchesCriteria(toApiRule(rule), inputs.criteria),
        );
        const restores = [inputs.record, ...matching, ...retiredEarlier].reduce(addRecord, []);
        const state = { ...inputs, restores };
        await retireRules(state, [], context);
        return { id: inputs.record?.ruleId ?? "none", state };
    },

    async read(id, { reopenedBy: _last, ...state }, context) {
        const api = await getApiForRefresh(context, state);
        const liveRules = await readRules(api, CACHED);
        // Report the resource as deleted if the rule is back, so that the next run retires it again.
        const isBack = state.restores.some((record) => findLiveRule(liveRules, record) !== undefined);
        if (isBack) return undefined;
        // Ignore the stored `knownRules`: the program's may be newer, and `diff` applies those.
        const matching = findMatchingRules(liveRules, { ...state, knownRules: [] }, context);
        const reopenedBy = matching.map(({ ApiAccessRuleId }) => ApiAccessRuleId);
        return { id, state: reopenedBy.length === 0 ? state : { ...state, reopenedBy } };
    },

    async update(_id, state, inputs, context) {
        // Keep the earlier records: their rules were already deleted when the newer record was made.
        const next = { ...inputs, restores: addRecord(state.restores, inputs.record) };
        await retireRules(next, state.protect, context);
        return next;
    },

    delete: (_id, state, context) =>
        restoreRules(state.restores, { ...context, client: getApiForDeletion(context, state) }),
};

/** Re-creates the retired rules that are missing, except those that another resource of the program retires. */
export async function restoreRules(restores: readonly RecordedRule[], context: ApiContext): Promise<void> {
    const { client: api, declared } = context;
    for (const record of restores) {
        const liveRules = await readRules(api);
        if (findLiveRule(liveRules, record) !== undefined) continue;
        const retirements = findRetirements(record, declared);
        // A resource that replaces this one has no `record`, because the rule was already deleted. It still restores
        // the rule on destroy if the saved outputs of its AccountMfa component list the rule.
        const willRestore = (other: RetiredInputs) =>
            other.record !== undefined || wasRetiredEarlier(record, other, context);
        if (retirements.some(willRestore)) continue;
        const conflict = "retires it under another name, and that resource found it already deleted";
        if (retirements.length > 0)
            throw notRestoredError(`The access rule ${record.ruleId} "${record.description}"`, conflict);
        await assertRestorable(record, api);
        await restoreRule(record, liveRules, context);
    }
}

/** Re-creates the rule. Prints a notice first, because the call may take effect even if the run is killed. */
async function restoreRule(
    record: RecordedRule,
    rules: readonly ApiRule[],
    { client, log, sleep }: ApiContext,
): Promise<void> {
    log?.(formatSection("This run restores access for:", listAccessEntries(record)).join("\n"));
    // Give Pulumi time to print the notice, which it does in the background.
    if (log !== undefined) await sleep(200);
    await createRule(client, record, rules);
}

/** Checks whether a finished deployment of AccountMfa has already retired the rule. */
function wasRetiredEarlier(record: RecordedRule, { plan }: RetiredInputs, context: ApiContext): boolean {
    return findRetiredRules(plan, context).some((rule) => isSameRule(rule, record));
}

function listAccessEntries({ description, caIds, ipRanges }: RecordedRule): readonly AccessEntry[] {
    const how = `${caIds.length === 0 ? BY_KEY_ALONE : "with a certificate"} (${description})`;
    const ranges = ipRanges.length === 0 ? [ANY_IPV4] : ipRanges;
    return ranges.map((range) => ({ who: range === ANY_IPV4 ? EVERYBODY : range, how }));
}

function addRecord(records: readonly RecordedRule[], record?: RecordedRule): readonly RecordedRule[] {
    if (record === undefined) return records;
    if (records.some((other) => other.ruleId === record.ruleId || isSameRule(other, record))) return records;
    return [...records, record];
}

/**
 * Finds live rules that match the criteria, except those that the program declares, is about to delete, or lists in
 * `knownRules`. Returns nothing unless `plan` names an ApiAccessPlan resource: only that resource ensures that everyone
 * who needs access keeps it when these rules are deleted.
 */
function findMatchingRules(
    rules: readonly ApiRule[],
    { criteria, plan, knownRules = [] }: RetiredInputs,
    { declared }: ApiContext,
): readonly ApiRule[] {
    if (plan === undefined || Object.keys(criteria).length === 0) return [];
    // In a refresh no program runs, but the proof's state has already been read.
    const proofs = parseValidItems(proofSchema, [
        ...declared.listInputs(PROOF_TOKEN),
        ...declared.listStates(PROOF_TOKEN),
    ]);
    const managedRules = proofs.flatMap((proof) => [...proof.rules, ...proof.leftRules]);
    const excludedIds = new Set([...managedRules.map(({ ruleId }) => ruleId), ...knownRules]);
    return filterUndeclaredRules(rules, declared).filter(
        (rule) => matchesCriteria(rule, criteria) && !excludedIds.has(rule.ApiAccessRuleId),
    );
}

const ruleIdSchema = z.object({ ruleId: z.string().optional() });
/** The rules that an ApiAccessProof lists now (`rules`), and listed in earlier deployments (`leftRules`). */
const proofSchema = z.object({ rules: z.array(ruleIdSchema), leftRules: z.array(ruleIdSchema).default([]) });

/**
 * Finds the program's RetiredApiAccessRule resources that retire this rule. If such a resource exists, restoring the
 * rule would reopen the account, and nothing would close the account again.
 */
export function findRetirements(record: RecordedRule, declared: Declarations): readonly RetiredInputs[] {
    const rule = toApiRule(record);
    return parseValidItems(schema, declared.listInputs(retiredApiAccessRule.token)).filter((retirement) => {
        const { criteria } = retirement;
        const isMatch = Object.keys(criteria).length > 0 && matchesCriteria(rule, criteria);
        return isMatch || retirement.record?.ruleId === record.ruleId;
    });
}

/** Deletes the rules and makes a test call with Pulumi's certificate. If the call is refused, restores the rule. */
async function retireRules(
    state: RetiredState,
    previous: readonly ProtectedIdentity[],
    context: ApiContext,
): Promise<void> {
    const client = getResourceApi(context, state);
    const protect = getProtectedIdentities(context, state);
    const probe =
        state.plan === undefined ? state.clientCertificates[0] : getProbeCertificate(context, state);
    const retireRule = async (rule: ApiRule, liveRules: readonly ApiRule[]): Promise<void> => {
        assertSafeToRetire(rule, liveRules, protect, client);
        await deleteRuleSafely(rule.ApiAccessRuleId, { current: protect, previous }, { ...context, client });
    };
    for (const record of state.restores) {
        const liveRules = await readRules(client);
        const live = findLiveRule(liveRules, record);
        if (live !== undefined) await retireRule(live, liveRules);
        // Test even if the rule was already gone: an interrupted run may have deleted it without the test.
        const wasTested = live === undefined && wasRetiredEarlier(record, state, context);
        if (probe !== undefined && !wasTested) await testOrRestore(record, probe, state, client, context);
    }
    // Delete matching rules that someone has created since. Destroy does not restore these.
    const liveRules = state.plan === undefined ? [] : await readRules(client);
    for (const match of findMatchingRules(liveRules, state, context)) {
        await retireRule(match, liveRules);
        context.log?.(
            `Deleted the matching access rule ${match.ApiAccessRuleId} "${match.Description}", which this program does not manage.`,
        );
    }
}

/** Throws if `protect` is empty, or if the provider could not call the API without the rule. */
function assertSafeToRetire(
    retiring: ApiRule,
    rules: readonly ApiRule[],
    protect: readonly ProtectedIdentity[],
    client: OutscaleApi,
): void {
    const lockoutError = (reason: string, remedy: string): PortcullisError =>
        new PortcullisError({
            code: "Lockout",
            problem: `Refused to retire the access rule ${retiring.ApiAccessRuleId} "${retiring.Description}": ${reason}`,
            remedy: `${remedy} This change was not made.`,
        });
    if (protect.length === 0) {
        throw lockoutError(
            `${nameArgument("protect")} is empty, so nobody is sure to keep access.`,
            `Add at least one identity to ${nameArgument("protect")}.`,
        );
    }
    const remaining = rules.filter((rule) => rule.ApiAccessRuleId !== retiring.ApiAccessRuleId);
    if (!client.hasCertificate && remaining.every((rule) => rule.CaIds.length > 0)) {
        throw lockoutError(
            "every remaining rule requires a client certificate, and the provider has none.",
            `Configure one for the provider (\`${nameSetting("x509CertPath")}\`, \`${nameSetting("x509KeyPath")}\`), or add a backup address to deploy from.`,
        );
    }
}

/** Makes a test call with the certificate, and restores the rule if the call is refused. */
async function testOrRestore(
    record: RecordedRule,
    certificate: ClientCertificate,
    state: RetiredState,
    client: OutscaleApi,
    context: ApiContext,
): Promise<void> {
    let refusal: unknown;
    try {
        refusal = await probeAccess(client.withOnlyCertificate(certificate), context);
        if (refusal === undefined) return;
        await restoreRule(record, await readRules(client), { ...context, client });
    } catch (error) {
        throw new PartialFailure(record.ruleId, state, error);
    }
    throw new PortcullisError({
        code: "ProofFailed",
        problem: `Without the access rule ${record.ruleId} the client certificate was refused, so the rule was restored.`,
        remedy: "Check the rule that should admit the certificate, and that the CA on the account issued it.",
        cause: refusal,
    });
}

/** Finds the recorded rule by its id, or else by its criteria and description. */
function findLiveRule(rules: readonly ApiRule[], record: RecordedRule): ApiRule | undefined {
    const isSame = (rule: ApiRule): boolean => isSameApiRule(rule, record);
    const byId = rules.find((rule) => rule.ApiAccessRuleId === record.ruleId);
    // A trial object is a temporary rule with which the provider tests a change, so it is not the recorded rule.
    if (byId === undefined || isTrialObject(byId)) return rules.find(isSame);
    if (isSame(byId)) return byId;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        problem: `Somebody has changed the access rule ${record.ruleId} since it was recorded.`,
        remedy: "If you still want to retire the rule, record it again: run `pulumi up --replace '**::NAME-record'`, where NAME is this resource's name, as Pulumi prints it above.",
    });
}
