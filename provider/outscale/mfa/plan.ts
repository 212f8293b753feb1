/** Extends ApiAccessPlan for AccountMfa: its check also reads the live account and the last deployment (docs/adr/0022). */
import { isUnchanged } from "../../engine/changes";
import { findChangedProperties } from "../../engine/changes";
import { hasUnknown } from "../../engine/inputs";
import {
    NOTHING_CHANGED,
    UNKNOWN,
    type CheckResult,
    type ResourceType,
    type UncheckedInputs,
} from "../../engine/resource";
import { withFallbackCertificates, type ApiContext } from "../lockout/account-access";
import {
    apiAccessPlan,
    checkDeclaredPlan,
    buildStoredSummary,
    formatEmptyProtectNote,
} from "../plan/api-access-plan";
import { parseClientCertificates } from "../plan/plan-inputs";
import { toWarnings, type Message } from "../../shared/access/result";
import { CONFIRMED_LOCKOUT, MAX_NAMES } from "../../shared/access/table";
import { ignoreIf } from "../../shared/errors";
import { joinNamesTruncated } from "../../shared/text/join-names";
import { describeAccount, lookUpAccount } from "../binding/account-heading";
import { isRefusedByRules, type OutscaleApi } from "../api/client";
import { connectIfPossible, runIfOnline } from "../binding/online";
import { chooseAccountIdToRecord, isRealAccountId } from "../binding/verify-account";
import { readPolicyForPlan } from "../policy/account-record";
import { findUndeclaredSession } from "../policy/undeclared-session";
import { getRunState } from "../run-state";
import { formatAdditions } from "./access-change";
import { getComponentRun, initComponentRun, listRuleIds } from "./component-run";
import { reviewEarlierCertificates, warnAboutUnprotected } from "./holder-checks";
import { readHints, type Hints, type PlanHints } from "./hints";
import { canForgetFormerKeys } from "./own-certificate";
import { concealSummary, listSecretValues, revealSummary } from "./secret-summary";
import {
    completePlanState,
    hasListChanged,
    type AccountMfaPlanInputs,
    type AccountMfaPlanState,
} from "./plan-state";
import { checkProgram, runChecks } from "./plan-checks";
import { gatherFacts, parseDeclaredPlan, type PlanFacts } from "./plan-facts";
import { nameArgument } from "../../shared/text/naming";

export const accountMfaPlan: ResourceType<AccountMfaPlanInputs, AccountMfaPlanState, OutscaleApi> = {
    ...apiAccessPlan,
    checkInRun(inputs, oldInputs, context) {
        const hints = readHints(inputs);
        return hints?.plan === undefined
            ? checkPlainPlan(inputs, oldInputs, context)
            : checkPlan(inputs, revealSummary(oldInputs), { ...hints, plan: hints.plan }, context);
    },
    verify(state, _inputs, context) {
        shareFormerCertificates(state, context);
        return Promise.resolve();
    },
    diff(state, inputs, now) {
        // Only an update replaces the outputs, which must not keep a value that has become secret.
        const secretChanges = findChangedProperties(state, inputs, ["secretSummary"]);
        return {
            changed: [
                ...apiAccessPlan.diff(state, inputs, now).changed,
                ...secretChanges,
                ...(hasListChanged(state, inputs) ? ["certificateList"] : []),
            ],
            replaces: [],
        };
    },
    create(inputs, context) {
        const state = completePlanState(withRegion(inputs, context), undefined, context);
        return apiAccessPlan.create(shareFormerCertificates(state, context), context);
    },
    async drift(_id, state, _inputs, context) {
        const canForget = await canForgetFormerKeys(state, context);
        return canForget ? { changed: ["formerCertificates"], replaces: [] } : NOTHING_CHANGED;
    },
    async update(id, state, inputs, context) {
        const current = withRegion(inputs, context);
        const next = await apiAccessPlan.update(id, state, current, context);
        const kept = (await canForgetFormerKeys(next, context)) ? current : next;
        return shareFormerCertificates(completePlanState(kept, state, context), context);
    },
};

/** After a failed deployment, the account may admit only these, and no resource's inputs have them. */
function shareFormerCertificates(state: AccountMfaPlanState, context: ApiContext): AccountMfaPlanState {
    getRunState(context).planCertificates.push(...(state.formerCertificates ?? []));
    return state;
}

/** Records the region for `portcullis status`. It is no input, because a preview may have no settings. */
function withRegion(
    inputs: AccountMfaPlanInputs,
    context: ApiContext,
): AccountMfaPlanInputs & { location?: object } {
    const region = connectIfPossible(context)?.origin.region;
    const { accountId } = getRunState(context);
    return isRealAccountId(accountId) ? { ...inputs, location: { accountId, region } } : inputs;
}

/** Checks a plan that a program declares without AccountMfa, and reads the account if it prints a table. */
async function checkPlainPlan(
    inputs: UncheckedInputs,
    oldInputs: UncheckedInputs,
    context: ApiContext,
): Promise<CheckResult<AccountMfaPlanInputs>> {
    const { note = [], ...result } = checkDeclaredPlan(inputs, context.now(), oldInputs);
    if (note.some((message) => typeof message !== "string")) {
        const clientCertificates = [inputs, oldInputs].flatMap(parseClientCertificates);
        await lookUpAccount(context, clientCertificates);
        const policy = await runIfOnline(context, ({ client, declared }) => {
            const api = withFallbackCertificates(client, { clientCertificates });
            // The resources that need the account explain why its rules refuse Pulumi.
            return readPolicyForPlan(api, declared.isDeployment).catch(ignoreIf(isRefusedByRules));
        });
        const failures = await findUndeclaredSession(policy, context);
        if (failures.length > 0) return { ...result, failures };
    }
    const nameAccount = (message: Message): Message =>
        typeof message === "string" ? message : { ...message, account: describeAccount(context) };
    return { ...result, note: note.map(nameAccount) };
}

async function checkPlan(
    { secretSummary, ...inputs }: UncheckedInputs,
    oldInputs: UncheckedInputs,
    hints: Hints & { readonly plan: PlanHints },
    context: ApiContext,
): Promise<CheckResult<AccountMfaPlanInputs>> {
    const secrets = listSecretValues(secretSummary, oldInputs.secretSummary);
    for (const secret of secrets) context.declared.secrets.add(secret);
    const renames = await initComponentRun(hints, context);
    const run = getComponentRun(hints.component, context);
    const plan = parseDeclaredPlan(inputs, oldInputs, hints, run, context.now());
    const mistakes = renames.length > 0 ? renames : checkProgram(plan, context);
    if (mistakes.length > 0) return { inputs: {}, failures: mistakes, declaredInputs: plan.checked };

    const runState = getRunState(context);
    runState.planCertificates.push(...[inputs, oldInputs].flatMap(parseClientCertificates));
    runState.isWithoutCertificates = hints.plan.isWithoutCertificates === true;
    const facts = await gatherFacts(plan, run, context);
    const failures = runChecks(facts);
    if (failures.length > 0) return { inputs: {}, failures, declaredInputs: plan.checked };

    run.planSnapshot = facts;
    runState.protectedByDefault = plan.protectedByDefault;
    runState.confirmedLockouts = reviewEarlierCertificates(facts).confirmed;
    // The other resources of this run test the rules with Pulumi's own certificate. It is not stored.
    const { probe } = facts.ownAccess;
    runState.ownCertificate = probe ?? runState.ownCertificate;
    const declaredInputs = { ...plan.checked, ...(probe && { clientCertificates: [probe] }) };
    const stored = buildStoredInputs(facts, secrets, context);
    const note = reportPlan(facts, !isUnchanged(stored, oldInputs), listRuleIds(run), context);
    return { inputs: stored, failures, declaredInputs, note };
}

/** Returns the warnings and notes. The whole table follows the final proof, which an update may not reach. */
function reportPlan(
    facts: PlanFacts,
    isChange: boolean,
    ruleIds: ReadonlySet<string>,
    context: ApiContext,
): readonly Message[] {
    const { checked, oldInputs, ownAccess } = facts;
    const { confirmedLockouts } = getRunState(context);
    const text = `${CONFIRMED_LOCKOUT}: ${joinNamesTruncated(confirmedLockouts, MAX_NAMES)}, until they use their new certificates. Remove ${nameArgument("allowLockout")} after this deployment.`;
    const notes = context.declared.isDeployment
        ? [formatAdditions(facts, ruleIds)]
        : [
              formatEmptyProtectNote(checked, oldInputs),
              (isChange || ownAccess.isExpiry === true) && ownAccess.warning
                  ? { warnings: [ownAccess.warning] }
                  : undefined,
          ];
    return [
        toWarnings(warnAboutUnprotected(facts)),
        { warnings: confirmedLockouts.length === 0 ? [] : [{ text, kind: "confirmedLockout" }] },
        ...[...notes, facts.modeReview.note].filter((note) => note !== undefined),
    ];
}

function buildStoredInputs(
    { component, hints, inputs, oldInputs, checked, clients, certificates }: PlanFacts,
    secrets: readonly string[],
    context: ApiContext,
): CheckResult<AccountMfaPlanInputs>["inputs"] {
    const access = buildStoredSummary(checked, null, inputs);
    const certificateList = hasUnknown([access, clients, hints.inUse]) ? UNKNOWN : certificates.list;
    return {
        clientCertificates: checked.clientCertificates,
        ...concealSummary({ ...access, certificateList }, secrets),
        component,
        onlyClients: hints.onlyClients ?? true,
        accountId: getAccountIdToStore(oldInputs, context),
    };
}

/**
 * Returns the account id to store. If none is stored yet, a preview leaves the id unknown, because `pulumi up --plan`
 * may later run with other credentials.
 */
function getAccountIdToStore(oldInputs: UncheckedInputs, context: ApiContext) {
    const recorded = typeof oldInputs.accountId === "string" ? oldInputs.accountId : undefined;
    if (recorded === undefined && !context.declared.isDeployment) return UNKNOWN;
    const accountId = chooseAccountIdToRecord(recorded, context);
    return isRealAccountId(accountId) ? accountId : undefined;
}
