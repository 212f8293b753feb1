/**
 * Extends the ApiAccessPlan resource, which checks the intended API access rules before any rule is changed, for the
 * AccountMfa component. To detect a lock-out, the extended check also reads the live account and the outputs of the
 * last finished deployment. The component passes those outputs, and facts about itself, in extra inputs called hints
 * (docs/adr/0022).
 */
import { fingerprintSha1 } from "../../pki/x509/pem";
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
    formatOperatorNote,
    joinNotes,
    asArray,
    getAccessSources,
    buildStoredSummary,
    formatEmptyProtectNote,
    validatePlan,
    type CheckedPlan,
} from "../plan/api-access-plan";
import { insertAccountLine } from "../../shared/access/account-line";
import { parseHeading } from "../../shared/access/table";
import { describeAccount, lookUpAccount } from "../binding/account-heading";
import { isRefusedByRules, type ClientCertificate, type OutscaleApi } from "../api/client";
import { NO_EVIDENCE } from "../binding/evidence";
import { connectIfPossible, runIfOnline } from "../binding/online";
import { chooseAccountIdToRecord, isRealAccountId, verifyAccount } from "../binding/verify-account";
import { READ_CACHE_MS } from "../read-cache";
import { getRunState } from "../run-state";
import { applyRenewals, accessSummarySchema } from "../plan/access-summary";
import { describeAccessChange, type LiveAccount, type PlanSnapshot } from "./access-change";
import { getComponentRun, initComponentRun } from "./component-run";
import {
    findRemovedHolders,
    checkPreviousCertificates,
    checkRemovedHolders,
    warnAboutUnprotected,
} from "./holder-checks";
import { readHints, type Hints, type PlanHints } from "./hints";
import { findGenerationPem, hasSameKey, type SavedOutputs } from "./saved-outputs";
import { keepPreviousOperator, parseClientCertificates } from "./operator";
import { canForgetFormerKeys, checkOwnAccess, findOwnCertificates, listOtherRules } from "./own-certificate";
import { concealSummary, listSecretValues, revealSummary } from "./secret-summary";
import {
    completePlanState,
    hasListChanged,
    type AccountMfaPlanInputs,
    type AccountMfaPlanState,
} from "./plan-state";
import { explainExpiredAuthority } from "../certificates/expired-authority";
import { findUnconfirmedLosses, formatUnconfirmedLosses } from "../certificates/handover";
import { toCertificateRules, updateCertificateList } from "../certificates/update-list";
import { loadStackCertificates } from "../binding/stack-records";

export const accountMfaPlan: ResourceType<AccountMfaPlanInputs, AccountMfaPlanState, OutscaleApi> = {
    ...apiAccessPlan,
    checkInRun(inputs, oldInputs, context) {
        const hints = readHints(inputs);
        return hints?.plan === undefined
            ? checkPlainPlan(inputs, oldInputs, context)
            : checkPlan(inputs, revealSummary(oldInputs), { ...hints, plan: hints.plan }, context);
    },
    verify({ formerCertificates = [] }, _inputs, context) {
        // After a failed deployment, the account may admit only these, and no resource's inputs have them.
        getRunState(context).certificates.push(...formerCertificates);
        return Promise.resolve();
    },
    diff(state, inputs, now) {
        // Only an update replaces the outputs, in which an older release left secret values in plain text.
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
    create: (inputs, context) =>
        apiAccessPlan.create(completePlanState(withRegion(inputs, context), undefined, context), context),
    async drift(_id, state, _inputs, context) {
        const canForget = await canForgetFormerKeys(state, context);
        return canForget ? { changed: ["formerCertificates"], replaces: [] } : NOTHING_CHANGED;
    },
    async update(id, state, inputs, context) {
        const current = withRegion(inputs, context);
        const next = await apiAccessPlan.update(id, state, current, context);
        return completePlanState((await canForgetFormerKeys(next, context)) ? current : next, state, context);
    },
};

/** Records the region for `portcullis status`. It is no input, because a preview may have no settings. */
function withRegion(
    inputs: AccountMfaPlanInputs,
    context: ApiContext,
): AccountMfaPlanInputs & { location?: object } {
    const region = connectIfPossible(context)?.origin.region;
    const { accountId } = getRunState(context);
    return isRealAccountId(accountId) ? { ...inputs, location: { accountId, region } } : inputs;
}

/** Checks a plan that a program declares without AccountMfa, and names the account if it prints a table. */
async function checkPlainPlan(
    inputs: UncheckedInputs,
    oldInputs: UncheckedInputs,
    context: ApiContext,
): Promise<CheckResult<AccountMfaPlanInputs>> {
    const result = apiAccessPlan.check(inputs, context.now(), oldInputs);
    if (parseHeading(result.note?.split("\n")[0] ?? "") === undefined) return result;
    await lookUpAccount(context, [inputs, oldInputs].flatMap(parseClientCertificates));
    return { ...result, note: insertAccountLine(result.note, describeAccount(context)) };
}

async function checkPlan(
    { secretSummary, certificateList: clients, ...rawInputs }: UncheckedInputs,
    oldInputs: UncheckedInputs,
    hints: Hints & { readonly plan: PlanHints },
    context: ApiContext,
): Promise<CheckResult<AccountMfaPlanInputs>> {
    const secrets = listSecretValues(secretSummary, oldInputs.secretSummary);
    for (const secret of secrets) context.declared.secrets.add(secret);
    const renameFailures = await initComponentRun(hints, context);
    if (renameFailures.length > 0) return { inputs: {}, failures: renameFailures };
    // `isMade` is true if the component creates the certificate authority itself, and false if the user supplies it.
    if (context.declared.isDeployment && hints.plan.isMade && lacksAuthority(rawInputs))
        return { inputs: {}, failures: [{ property: "authority", reason: AUTHORITY_EXCLUDED_REASON }] };
    const now = context.now();
    const componentRun = getComponentRun(hints.component, context);
    const { savedOutputs } = componentRun;
    // A holder is a client that holds a certificate.
    const removedHolders = findRemovedHolders(rawInputs, oldInputs, savedOutputs);
    const isFromOlderRelease = Object.keys(oldInputs).length > 0 && oldInputs.onlyClients === undefined;
    const isOnlyClientsByDefault = hints.plan.isMade && hints.plan.onlyClients === undefined;
    // Older releases created rules without common names. Such rules are kept until a client is removed, because only a
    // list of names can shut that client out.
    const keepsLegacyRules = isOnlyClientsByDefault && isFromOlderRelease && removedHolders.length === 0;
    const onlyClients = keepsLegacyRules ? undefined : (hints.plan.onlyClients ?? hints.plan.isMade);
    componentRun.keepsLegacyRules = keepsLegacyRules;
    const effectiveInputs = keepsLegacyRules ? withoutClientNames(rawInputs, hints.plan) : rawInputs;
    // The operator is the client whose certificate Pulumi presents.
    const inputs = keepPreviousOperator(effectiveInputs, oldInputs, hints);
    const { inputs: planned, failures } = validatePlan(inputs, now);
    if (failures.length > 0) return { inputs: {}, failures, declaredInputs: planned };
    const runState = getRunState(context);
    runState.certificates.push(...[inputs, rawInputs, oldInputs].flatMap(parseClientCertificates));
    // Until a deployment has saved its outputs, only the plan's state has a replaced key that Pulumi may need.
    if (oldInputs.component !== undefined && savedOutputs?.lastDeployment === undefined)
        await loadStackCertificates(context);
    runState.preventsSelfLockout = true;
    const own = findOwnCertificates(hints.plan, context);
    const mayBeRenewed = own?.mayBeRenewed ?? hasUnknown(planned.clientCertificates);
    const liveAccount = await readAccount(
        oldInputs,
        own?.certificates ?? [],
        mayBeRenewed,
        savedOutputs,
        context,
    );

    const renewedPlan = assumeRenewals(planned, hints.plan, savedOutputs);
    const refusals = [
        ...checkRemovedHolders(planned, removedHolders, hints.plan),
        ...checkPreviousCertificates(
            renewedPlan,
            { savedOutputs, live: liveAccount, hints: hints.plan, now },
            oldInputs,
        ),
    ];
    if (refusals.length > 0) return { inputs: {}, failures: refusals, declaredInputs: planned };
    const otherRules = listOtherRules(liveAccount, hints.plan, componentRun.ruleIds, context);
    const { probe, warning, failure } = own ? checkOwnAccess(own, renewedPlan, otherRules, now) : {};
    if (failure !== undefined) return { inputs: {}, failures: [failure], declaredInputs: planned };
    if (probe !== undefined) {
        runState.certificates.push(probe);
        runState.ownCertificate = probe;
    }

    const {
        component,
        plan: { inUse, isMade },
    } = hints;
    const certificates = await updateCertificateList(
        { component, clients, inUse, isMade, rules: renewedPlan.rules, oldInputs, savedOutputs },
        context,
    );
    // Releases before 0.3.0 saved only the authorities.
    const lastRules = toCertificateRules(
        savedOutputs?.lastDeployment?.rules ?? [{ authorityPems: savedOutputs?.authorityPems }],
    );
    const unconfirmed = findUnconfirmedLosses(certificates, lastRules, planned.protect, now);
    // A program without `inUse` has no way to confirm a hand-over, and must keep working.
    if (unconfirmed.length > 0 && inUse !== undefined && !hasUnknown(inUse))
        return {
            inputs: {},
            failures: [{ property: "inUse", reason: formatUnconfirmedLosses(unconfirmed, true) }],
            declaredInputs: planned,
        };

    const renewals = findRenewals(renewedPlan, savedOutputs);
    const summaryInState = accessSummarySchema.safeParse(oldInputs).data;
    const storedSummary = summaryInState && applyRenewals(summaryInState, renewals);
    const snapshot: PlanSnapshot = {
        hints: { ...hints.plan, onlyClients },
        planned: getAccessSources(renewedPlan),
        storedSummary,
        savedOutputs,
        live: liveAccount,
        renewals,
        certificates,
        unconfirmed,
        accountLine: describeAccount(context),
        footnote: formatOperatorNote(planned, now),
        now,
    };
    componentRun.planSnapshot = snapshot;
    // Here, a deployment prints only who gains access. The full table of changes is printed after the last lock-out
    // check, which a failing deployment may never reach.
    const note = context.declared.isDeployment
        ? describeAccessChange(snapshot, componentRun.ruleIds).additions
        : joinNotes(formatEmptyProtectNote(planned, oldInputs), warning && `warning: ${warning}`);
    for (const text of warnAboutUnprotected(renewedPlan, snapshot)) context.log?.(text);
    if (unconfirmed.length > 0) context.log?.(formatUnconfirmedLosses(unconfirmed, false));
    const access = buildStoredSummary(planned, undefined, inputs);
    const summary = {
        ...access,
        certificateList: hasUnknown([access, clients, inUse]) ? UNKNOWN : certificates.list,
    } as const;
    const toStore: CheckResult<AccountMfaPlanInputs>["inputs"] = {
        clientCertificates: planned.clientCertificates,
        ...concealSummary(summary, secrets),
        component,
        onlyClients,
        accountId: getAccountIdToStore(oldInputs, context),
    };
    // The other resources of this run test the rules with Pulumi's own certificate. It is not stored.
    const declaredInputs = probe === undefined ? planned : { ...planned, clientCertificates: [probe] };
    return { inputs: toStore, failures: [], declaredInputs, note };
}

/**
 * Reads the account's rules and certificate authorities. Returns undefined if the account is unreachable. If the rules
 * refuse the call, a preview fails, unless the deployment may present a renewed certificate (`mayBeRenewed`).
 */
function readAccount(
    oldInputs: UncheckedInputs,
    ownCertificates: readonly ClientCertificate[],
    mayBeRenewed: boolean,
    savedOutputs: SavedOutputs | undefined,
    context: ApiContext,
): Promise<LiveAccount | undefined> {
    const accountId = typeof oldInputs.accountId === "string" ? oldInputs.accountId : undefined;
    const read = async (online: ApiContext): Promise<LiveAccount | undefined> => {
        const clientCertificates = [...getRunState(online).certificates, ...ownCertificates];
        const api = withFallbackCertificates(online.client, { clientCertificates });
        try {
            await verifyAccount(api, { ...NO_EVIDENCE, accountId }, false, online);
            const options = { maxAgeMs: READ_CACHE_MS };
            const { ApiAccessRules } = await api.call("ReadApiAccessRules", {}, options);
            const { Cas } = await api.call("ReadCas", {}, options);
            const fingerprints = new Map(Cas.map((ca) => [ca.CaId, ca.CaFingerprint]));
            return { rules: ApiAccessRules, fingerprints };
        } catch (error) {
            const expired = explainExpiredAuthority(error, savedOutputs, online.now());
            if (expired !== undefined) throw expired;
            // The rules refuse a new stack if the account already requires other certificates. A later resource reports
            // that error, so the deployment continues here.
            if (isRefusedByRules(error) && online.declared.isDeployment) return undefined;
            throw error;
        }
    };
    return runIfOnline(context, read, ({ cause }) => isRefusedByRules(cause) && !mayBeRenewed);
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

type Rule = Readonly<Record<string, unknown>>;

/** A generation is one of the successive certificate authorities that the component creates. */
const AUTHORITY_EXCLUDED_REASON =
    "This run leaves out the new generation, which the rules need. Run `pulumi up` without `--target` and `--exclude`.";

/** Checks whether `--target` or `--exclude` skips a new authority, whose certificate is then missing. */
function lacksAuthority({ rules }: UncheckedInputs): boolean {
    return listAuthorityPems(rules).some((pem) => pem === null || pem === undefined);
}

function listAuthorityPems(rules: unknown): readonly unknown[] {
    return asArray(rules).flatMap((rule) => asArray((rule as Rule).authorityPems));
}

/** Applies `change` to each rule and its hint. The hints list the rules in the same order as the inputs. */
function mapRules<Inputs extends { readonly rules?: unknown }>(
    inputs: Inputs,
    { rules }: PlanHints,
    change: (rule: Rule, hint: PlanHints["rules"][number]) => Rule,
): Inputs {
    // AccountMfa's rules are always objects, even if their fields are unknown.
    const changed = asArray(inputs.rules).map((rule, index) =>
        rules[index] ? change(rule as Rule, rules[index]) : rule,
    );
    return Array.isArray(inputs.rules) ? { ...inputs, rules: changed } : inputs;
}

/** Removes the common names (`cns`) from each rule that takes them from the component's `clients` argument. */
function withoutClientNames(inputs: UncheckedInputs, hints: PlanHints): UncheckedInputs {
    return mapRules(inputs, hints, ({ cns, ...rule }, { namesClients }) =>
        namesClients ? rule : { ...rule, cns },
    );
}

/**
 * In a preview, the certificate of an authority that is being renewed is unknown. Substitutes the authority's previous
 * certificate, which is equivalent because a renewal keeps the key.
 */
function assumeRenewals(
    planned: CheckedPlan,
    hints: PlanHints,
    savedOutputs: SavedOutputs | undefined,
): CheckedPlan {
    if (savedOutputs === undefined) return planned;
    return mapRules(planned, hints, (rule, { authority }) => {
        if (authority === undefined || !hasUnknown(rule.authorityPems)) return rule;
        const previousPem = hints.isMade ? findGenerationPem(savedOutputs, authority) : undefined;
        return previousPem === undefined ? rule : { ...rule, authorityPems: [previousPem] };
    });
}

/** Maps the old fingerprints of renewed authorities to their new ones. */
function findRenewals(
    { rules }: CheckedPlan,
    savedOutputs: SavedOutputs | undefined,
): ReadonlyMap<string, string> {
    const accepted = listAuthorityPems(rules).filter((pem) => typeof pem === "string");
    const renewals = new Map<string, string>();
    for (const oldPem of savedOutputs?.authorityPems ?? []) {
        const newPem = accepted.find((pem) => hasSameKey(pem, oldPem));
        if (newPem !== undefined) renewals.set(fingerprintSha1(oldPem), fingerprintSha1(newPem));
    }
    return renewals;
}
