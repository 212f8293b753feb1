/**
 * Describes who gains and loses access in a run of the AccountMfa component. Compares the planned rules with the live
 * account or, offline, with the outputs that the component saved in its last finished deployment.
 */
import { toAccessRule, type ApiRule } from "../lockout/account-access";
import type { Ca } from "../api/objects";
import { asArray, joinNotes, type CheckedPlan } from "../plan/api-access-plan";
import { insertAccountLine } from "../../shared/access/account-line";
import { EVERYBODY, formatSection } from "../../shared/access/table";
import { describeRule, filterUnknownRules } from "../lockout/protection";
import { toApiRule, matchesCriteria, type RecordedRule } from "../rule/recorded-rule";
import { isSameApiRule } from "../rule/rule-criteria";
import { listHolders, type AccessSummary } from "../plan/access-summary";
import { findGains, formatAccessTable } from "../plan/access-table";
import {
    describeAccess,
    describeAuthorities,
    readPlannedRules,
    type Authorities,
} from "../plan/planned-entries";
import { toCertificateRule } from "../stored-access/certificates";
import type { NamedRule } from "../stored-access/gate";
import type { PlanHints } from "./hints";
import type { SavedOutputs } from "./saved-outputs";
import { hasExpired, type CertificateList } from "../../pki/clients/history";
import { describeEarlierAccess } from "../certificates/earlier-access";
import type { UnconfirmedLoss } from "../certificates/handover";
import type { UpdatedList } from "../certificates/update-list";
import type { StoredPlan } from "../upgrade-state";

/** The account before the run has changed anything. */
export interface LiveAccount {
    readonly rules: readonly ApiRule[];
    readonly cas: readonly Ca[];
}

/** Data from the check of ApiAccessPlan, the child resource that validates the rules before any is changed. */
export interface PlanSnapshot {
    readonly hints: PlanHints;
    /** The checked inputs, with the last certificate of each CA that is being renewed. */
    readonly renewed: CheckedPlan;
    /** The access summary in ApiAccessPlan's state. The deployment that stored the summary may have failed. */
    readonly stored: StoredPlan | null;
    readonly savedOutputs: SavedOutputs | undefined;
    /** The default rules that the component has deleted, also in a deployment that did not finish. */
    readonly deletedDefaultRules: readonly RecordedRule[];
    /** Undefined in a preview without credentials. */
    readonly live: LiveAccount | undefined;
    /** The line that names the account below a heading. */
    readonly accountLine: string | undefined;
    readonly certificates: UpdatedList;
    readonly unconfirmed: readonly UnconfirmedLoss[];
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
    /** The component's rules, with the fingerprints of their CAs. */
    readonly managedRules: readonly NamedRule[];
    /** The callers that the default rules (those that an account comes with) admit before and after the change. */
    readonly defaultCallers: { readonly before: readonly string[]; readonly after: readonly string[] };
    readonly unmanagedRules: readonly NamedRule[];
    /** Descriptions of the unmanaged rules that the user has not acknowledged in `knownRules`. */
    readonly unknownDescriptions: readonly string[];
}

/** @param managedIds the ids of the rules that the component manages, or is about to delete */
export function describeAccessChange(snapshot: PlanSnapshot, managedIds: ReadonlySet<string>): AccessChange {
    const { hints, live, savedOutputs, stored, certificates, unconfirmed, now } = snapshot;
    const baseline = live ? getLiveBaseline(snapshot, live, managedIds) : getOfflineBaseline(snapshot);
    const { managedRules, defaultCallers, unmanagedRules, unknownDescriptions } = baseline;
    const wasOpen = defaultCallers.before.includes(EVERYBODY);
    const closes = wasOpen && !defaultCallers.after.includes(EVERYBODY);
    // Cockpit, without a rule of its own, has been getting in like everybody else.
    const ruleless = hints.defaultRules
        .filter(({ criteria = {} }) => closes && !live?.rules.some((rule) => matchesCriteria(rule, criteria)))
        .map(({ who }) => who);
    const planned = readPlannedRules(snapshot.renewed.rules);
    const pems = [...planned.pems, ...(savedOutputs?.authorityPems ?? [])];
    const authorities = nameAuthorities(pems, stored);
    const describe = (rules: readonly NamedRule[], list: CertificateList, callers: readonly string[]) =>
        // The generations of the component's own CA are one way in.
        describeAccess(
            rules,
            authorities,
            hints.isMade ? list.map(({ issuer: _issuer, ...item }) => item) : list,
            callers,
        );
    const current = certificates.list.filter(({ status }) => status === "current");
    const after = describe(planned.rules, current, defaultCallers.after);
    const wasDeployed = savedOutputs !== undefined || managedRules.length > 0;
    const formerHolders = wasDeployed ? listFormerHolders(snapshot, pems) : [];
    const before = describe(managedRules, formerHolders, [...defaultCallers.before, ...ruleless]);
    const accepting = unmanagedRules.map((rule) => toCertificateRule(rule, authorities));
    const how = "with earlier certificates, which they may still use";
    const comparison = {
        before,
        after,
        isMade: hints.isMade,
        unmanaged: describe(unmanagedRules, [], []).entries,
        unknownRules: unknownDescriptions,
        earlier: {
            ...describeEarlierAccess(certificates, accepting, hints.isMade ? "made" : "given", now),
            losses: unconfirmed.map(({ holder }) => ({ who: holder, how })),
        },
    };
    const table = formatAccessTable(comparison);
    const heading = wasOpen ? "This update adds rules for:" : "This update grants access to:";
    const additions = formatSection(heading, [...findGains(comparison)]);
    return {
        table: table && joinNotes(insertAccountLine(table, snapshot.accountLine), snapshot.footnote),
        additions: insertAccountLine(joinNotes(...additions), snapshot.accountLine),
    };
}

/** Only the plan knows the name of a CA that a failed deployment has uploaded. */
function nameAuthorities(pems: readonly string[], stored: AccessSummary | null): Authorities {
    const named = Object.entries(stored?.authorities ?? {}).map(
        ([key, name]) => [key, { name, id: undefined, key }] as const,
    );
    return new Map([...named, ...describeAuthorities(pems)]);
}

/** Lists the clients of the last deployment, and the removed ones whose certificates have not expired. */
function listFormerHolders(
    { stored, certificates: { list }, now }: PlanSnapshot,
    pems: readonly string[],
): CertificateList {
    const held = stored ? listHolders(stored, pems) : list.filter(({ status }) => status === "current");
    const names = new Set(held.map(({ holder }) => holder));
    return [
        ...held,
        ...list.filter(
            (item) => item.status === "removed" && !hasExpired(item, now) && !names.has(item.holder),
        ),
    ];
}

function getOfflineBaseline({ hints, renewed, savedOutputs, deletedDefaultRules }: PlanSnapshot): Baseline {
    const willReturn = ({ isKept, criteria }: PlanHints["defaultRules"][number]): boolean =>
        isKept && deletedDefaultRules.some((rule) => criteria && matchesCriteria(toApiRule(rule), criteria));
    const rules = savedOutputs?.lastDeployment.rules ?? [];
    const wasKept = ({ name }: { readonly name: string }): boolean =>
        rules.some((rule) => rule.name === name);
    // A rule without an id is only assumed, and must not hide a gain.
    const managedRules = rules.filter(({ ruleId }) => ruleId !== undefined);
    const existing = hints.defaultRules.filter(
        (rule) => (!savedOutputs || wasKept(rule)) && !willReturn(rule),
    );
    return {
        managedRules: readPlannedRules(managedRules).rules,
        defaultCallers: { before: existing.map(({ who }) => who), after: asArray(renewed.stays).map(String) },
        unmanagedRules: [],
        unknownDescriptions: filterUnknownRules(savedOutputs?.otherRules ?? [], hints.knownRules),
    };
}

function getLiveBaseline(snapshot: PlanSnapshot, live: LiveAccount, ruleIds: ReadonlySet<string>): Baseline {
    const { hints, deletedDefaultRules } = snapshot;
    const isKnown = ({ ApiAccessRuleId }: ApiRule): boolean => hints.knownRules.includes(ApiAccessRuleId);
    const managedRules = live.rules.filter((rule) => ruleIds.has(rule.ApiAccessRuleId) && !isKnown(rule));
    const otherRules = live.rules.filter((rule) => !managedRules.includes(rule));
    // `knownRules` exempts a rule from deletion, unless it is a deleted default rule that has reappeared.
    const isExemptFromDeletion = (rule: ApiRule): boolean =>
        isKnown(rule) && !deletedDefaultRules.some((record) => isSameApiRule(rule, record));
    const defaults = hints.defaultRules.map(({ who, isKept, criteria }) => {
        const isMatch = (rule: ApiRule): boolean =>
            criteria !== undefined && matchesCriteria(rule, criteria) && !isExemptFromDeletion(rule);
        const matches = otherRules.filter(isMatch);
        const wasDeleted = deletedDefaultRules.map(toApiRule).some(isMatch);
        // `isKept` means that the program asks to keep this default rule. If deleted earlier, it is restored.
        return { who, matches, stays: isKept && (matches.length > 0 || wasDeleted) };
    });
    const unmanaged = otherRules.filter((rule) => !defaults.some(({ matches }) => matches.includes(rule)));
    const describeApiRule = (rule: ApiRule): string => describeRule(toAccessRule(rule));
    const summarizeRule = (rule: ApiRule): NamedRule => ({
        // Only rules that admit by IP address are shown by name, and "backup" is the component's only such rule.
        name: "backup",
        caIds: rule.CaIds.map((id) => live.cas.find(({ CaId }) => CaId === id)?.CaFingerprint ?? id),
        cns: [...rule.Cns],
        ipRanges: [...rule.IpRanges],
    });
    const before = defaults.filter(({ matches }) => matches.length > 0).map(({ who }) => who);
    return {
        managedRules: managedRules.map(summarizeRule),
        defaultCallers: { before, after: defaults.filter(({ stays }) => stays).map(({ who }) => who) },
        unmanagedRules: unmanaged.map(summarizeRule),
        unknownDescriptions: unmanaged.filter((rule) => !isKnown(rule)).map(describeApiRule),
    };
}
