/**
 * Describes who gains and loses access in a run of the AccountMfa component. Compares the planned rules with the live
 * account or, offline, with the outputs that the component saved in its last finished deployment.
 */
import { toAccessRule, type ApiRule } from "../lockout/account-access";
import type { Ca } from "../api/objects";
import { getAuthorityNames, joinNotes, toRuleSummary } from "../plan/api-access-plan";
import { insertAccountLine } from "../../shared/access/account-line";
import { EVERYBODY, formatSection } from "../../shared/access/table";
import { describeRule, filterUnknownRules } from "../lockout/protection";
import { toApiRule, matchesCriteria, type RecordedRule } from "../rule/recorded-rule";
import { isSameApiRule } from "../rule/rule-criteria";
import {
    type EarlierAccess,
    findAddedAccess,
    applyRenewals,
    summarizeAccess,
    formatAccessTable,
    type AccessSources,
    type RuleSummary,
    type AccessSummary,
    type UnmanagedAccess,
} from "../plan/access-summary";
import type { PlanHints } from "./hints";
import type { SavedOutputs } from "./saved-outputs";
import { hasExpired, readAuthorityId, type CertificateList } from "../../pki/clients/history";
import { fingerprintSha1 } from "../../pki/x509/pem";
import { describeEarlierAccess } from "../certificates/earlier-access";
import type { UpdatedList } from "../certificates/update-list";
import { acceptsCertificate, type CertificateRule } from "../certificates/admission";

/** The account before the run has changed anything. */
export interface LiveAccount {
    readonly rules: readonly ApiRule[];
    readonly cas: readonly Ca[];
}

/** Data from the check of ApiAccessPlan, the child resource that validates the rules before any is changed. */
export interface PlanSnapshot {
    readonly hints: PlanHints;
    readonly planned: AccessSources<RuleSummary>;
    /** The access summary in ApiAccessPlan's state. The deployment that stored the summary may have failed. */
    readonly storedSummary: AccessSummary | undefined;
    readonly savedOutputs: SavedOutputs | undefined;
    /** The default rules that the component has deleted, also in a deployment that did not finish. */
    readonly deletedDefaultRules: readonly RecordedRule[];
    /** Undefined in a preview without credentials. */
    readonly live: LiveAccount | undefined;
    /** The new fingerprints of renewed authorities, by old fingerprint. */
    readonly renewals: ReadonlyMap<string, string>;
    /** The line that names the account below a heading. */
    readonly accountLine: string | undefined;
    readonly certificates: UpdatedList;
    /** The certificates of protected clients that are not confirmed, although the update ends their earlier ones. */
    readonly unconfirmed: CertificateList;
    readonly footnote: string | undefined;
    readonly now: Date;
}

export interface AccessChange {
    /** The full access table; undefined if there is nothing to report. */
    readonly table: string | undefined;
    /** A shorter table with only the added access. */
    readonly additions: string | undefined;
}

/** The access that exists before the change. */
interface Baseline {
    /** The component's rules and authorities, if deployed. */
    readonly managed: Pick<PlanSnapshot["planned"], "rules" | "authorities"> | undefined;
    /** The callers that the default rules (those that an account comes with) admit before and after the change. */
    readonly defaultCallers: { readonly before: readonly string[]; readonly after: readonly string[] };
    readonly unmanagedRules: readonly RuleSummary[];
    /** Descriptions of the unmanaged rules that the user has not acknowledged in `knownRules`. */
    readonly unknownDescriptions: readonly string[];
}

/** @param managedIds the ids of the rules that the component manages, or is about to delete */
export function describeAccessChange(snapshot: PlanSnapshot, managedIds: ReadonlySet<string>): AccessChange {
    const { planned, live, now } = snapshot;
    const baseline = live ? getLiveBaseline(snapshot, live, managedIds) : getOfflineBaseline(snapshot);
    const { defaultCallers, unmanagedRules, unknownDescriptions } = baseline;
    const after = summarizeAccess({ ...planned, stays: defaultCallers.after }, undefined, now);
    const wasOpen = defaultCallers.before.includes(EVERYBODY);
    const closes = wasOpen && !defaultCallers.after.includes(EVERYBODY);
    // Cockpit, without a rule of its own, has been getting in like everybody else.
    const ruleless = snapshot.hints.defaultRules
        .filter(({ criteria = {} }) => closes && !live?.rules.some((rule) => matchesCriteria(rule, criteria)))
        .map(({ who }) => who);
    const callers = [...defaultCallers.before, ...ruleless];
    const before = summarizeBaseline(baseline, callers, snapshot, after);
    const earlier = describeEarlier(snapshot, unmanagedRules);
    const unmanaged: UnmanagedAccess = { rules: unmanagedRules, unknownRules: unknownDescriptions, earlier };
    const lostCallers = callers.filter((who) => !defaultCallers.after.includes(who));
    const table = formatAccessTable(after, before, planned.rules, lostCallers, unmanaged);
    const heading = wasOpen ? "This update adds rules for:" : "This update grants access to:";
    const additions = formatSection(heading, findAddedAccess(after, before));
    return {
        table: table && joinNotes(insertAccountLine(table, snapshot.accountLine), snapshot.footnote),
        additions: insertAccountLine(joinNotes(...additions), snapshot.accountLine),
    };
}

/** Replaces the fingerprints of the rules' authorities by the key identifiers that the list of certificates has. */
function identifyIssuers(
    rules: readonly RuleSummary[],
    { savedOutputs, renewals }: PlanSnapshot,
): readonly CertificateRule[] {
    const ids = new Map(
        (savedOutputs?.authorityPems ?? []).map((pem) => [
            renewals.get(fingerprintSha1(pem)) ?? fingerprintSha1(pem),
            readAuthorityId(pem),
        ]),
    );
    return rules.map((rule) => ({ ...rule, issuers: rule.issuers.map((id) => ids.get(id) ?? id) }));
}

function describeEarlier(snapshot: PlanSnapshot, unmanagedRules: readonly RuleSummary[]): EarlierAccess {
    const { certificates, unconfirmed, hints, now } = snapshot;
    return {
        ...describeEarlierAccess(
            certificates,
            identifyIssuers(unmanagedRules, snapshot),
            hints.isMade ? "made" : "given",
            now,
        ),
        losses: unconfirmed.map(({ holder }) => ({
            who: holder,
            how: "with earlier certificates, which they may still use",
        })),
    };
}

/** Finds the removed clients whose certificates have not expired, and are accepted by one of the rules. */
function findFormerHolders(snapshot: PlanSnapshot, summaries: readonly RuleSummary[]) {
    const rules = identifyIssuers(summaries, snapshot);
    return snapshot.certificates.list
        .filter(
            (item) =>
                item.status === "removed" &&
                !hasExpired(item, snapshot.now) &&
                rules.some((rule) => acceptsCertificate(rule, item)),
        )
        .map(({ holder, commonName }) => ({ name: holder, commonName }));
}

function summarizeBaseline(
    { managed }: Baseline,
    stays: string[],
    snapshot: PlanSnapshot,
    after: AccessSummary,
) {
    const { storedSummary, savedOutputs, live, renewals, now } = snapshot;
    // Older releases saved no rules in the outputs, so offline the stored summary is the best source.
    if (live === undefined && savedOutputs !== undefined && savedOutputs.lastDeployment === undefined)
        return storedSummary;
    if (managed === undefined) return undefined;
    const rules = managed.rules.map((rule) => withRenewedIssuers(rule, snapshot));
    const holders = [...(storedSummary?.holders ?? after.holders), ...findFormerHolders(snapshot, rules)];
    return applyRenewals(summarizeAccess({ ...managed, rules, holders, stays }, undefined, now), renewals);
}

function getOfflineBaseline({ hints, planned, savedOutputs, deletedDefaultRules }: PlanSnapshot): Baseline {
    const willReturn = ({ isKept, criteria }: PlanHints["defaultRules"][number]): boolean =>
        isKept && deletedDefaultRules.some((rule) => criteria && matchesCriteria(toApiRule(rule), criteria));
    const rules = savedOutputs?.lastDeployment?.rules;
    const managedRules = rules?.filter(({ isKept }) => isKept !== true) ?? [];
    const wasKept = ({ name }: { readonly name: string }): boolean =>
        rules?.some((rule) => rule.isKept === true && rule.name === name) === true;
    const existing = hints.defaultRules.filter(
        (rule) => (!savedOutputs || wasKept(rule)) && !willReturn(rule),
    );
    const authorities = getAuthorityNames(managedRules);
    return {
        managed: rules && { rules: managedRules.map(toRuleSummary), authorities },
        defaultCallers: { before: existing.map(({ who }) => who), after: planned.stays },
        unmanagedRules: [],
        unknownDescriptions: filterUnknownRules(savedOutputs?.otherRules ?? [], hints.knownRules),
    };
}

function getLiveBaseline(snapshot: PlanSnapshot, live: LiveAccount, ruleIds: ReadonlySet<string>): Baseline {
    const { hints, storedSummary, savedOutputs, deletedDefaultRules } = snapshot;
    const isKnown = ({ ApiAccessRuleId }: ApiRule): boolean => hints.knownRules.includes(ApiAccessRuleId);
    const managedRules = live.rules.filter((rule) => ruleIds.has(rule.ApiAccessRuleId) && !isKnown(rule));
    const otherRules = live.rules.filter((rule) => !managedRules.includes(rule));
    const isOlderRelease = savedOutputs !== undefined && savedOutputs.lastDeployment === undefined;
    // `knownRules` exempts a rule from deletion, unless it is a deleted default rule that has reappeared.
    const isExemptFromDeletion = (rule: ApiRule): boolean =>
        isKnown(rule) && !deletedDefaultRules.some((record) => isSameApiRule(rule, record));
    const defaults = hints.defaultRules.map(({ who, isKept, criteria }) => {
        const isMatch = (rule: ApiRule): boolean =>
            criteria !== undefined && matchesCriteria(rule, criteria) && !isExemptFromDeletion(rule);
        const matches = otherRules.filter(isMatch);
        // Older releases did not save the deleted rules: assume that a rule missing from the summary was deleted.
        const seemsDeleted = isOlderRelease && !storedSummary?.opens.some((entry) => entry.who === who);
        const wasDeleted = deletedDefaultRules.map(toApiRule).some(isMatch) || seemsDeleted;
        // `isKept` means that the program asks to keep this default rule. If deleted earlier, it is restored.
        return { who, matches, stays: isKept && (matches.length > 0 || wasDeleted) };
    });
    const unmanaged = otherRules.filter((rule) => !defaults.some(({ matches }) => matches.includes(rule)));
    const describeApiRule = (rule: ApiRule): string => describeRule(toAccessRule(rule));
    const summarizeRule = (rule: ApiRule): RuleSummary => ({
        // Only rules that admit by IP address are shown by name, and "backup" is the component's only such rule.
        name: "backup",
        asksForCertificate: rule.CaIds.length > 0,
        issuers: rule.CaIds.map((id) => live.cas.find(({ CaId }) => CaId === id)?.CaFingerprint ?? id),
        cns: [...rule.Cns],
        ipRanges: [...rule.IpRanges],
    });
    const rules = managedRules.map(summarizeRule);
    const savedNames = getAuthorityNames([{ authorityPems: savedOutputs?.authorityPems }]);
    const isAccepted = ([id]: [string, string]) => rules.some(({ issuers }) => issuers.includes(id));
    const accepted = Object.entries({ ...savedNames, ...storedSummary?.authorities }).filter(isAccepted);
    const before = defaults.filter(({ matches }) => matches.length > 0).map(({ who }) => who);
    const isNew = savedOutputs === undefined && managedRules.length === 0;
    return {
        managed: isNew ? undefined : { rules, authorities: Object.fromEntries(accepted) },
        defaultCallers: { before, after: defaults.filter(({ stays }) => stays).map(({ who }) => who) },
        unmanagedRules: unmanaged.map((rule) => withRenewedIssuers(summarizeRule(rule), snapshot)),
        unknownDescriptions: unmanaged.filter((rule) => !isKnown(rule)).map(describeApiRule),
    };
}

function withRenewedIssuers(rule: RuleSummary, { renewals }: PlanSnapshot): RuleSummary {
    return { ...rule, issuers: rule.issuers.map((id) => renewals.get(id) ?? id) };
}
