/**
 * Describes who gains and loses access in a run of the AccountMfa component. Compares the planned rules with the live
 * account or, offline, with the outputs that the component saved in its last finished deployment.
 */
import type { UncheckedInputs } from "../../engine/resource";
import { hasExpired, type CertificateList } from "../../pki/clients/history";
import { readValidityPeriod } from "../../pki/x509/chain";
import { fingerprintSha1 } from "../../pki/x509/pem";
import type { AccessResult } from "../../shared/access/result";
import { EVERYBODY, formatRows } from "../../shared/access/table";
import type { Ca } from "../api/objects";
import { admitsFrom, toCertificateRule } from "../certificates/admission";
import type { UnconfirmedLoss } from "../certificates/handover";
import { NEW_GENERATION, type UpdatedList } from "../certificates/update-list";
import { toAccessRule, type ApiRule } from "../lockout/account-access";
import { describeRule, filterUnknownRules } from "../lockout/protection";
import { compareAccess, TITLE } from "../plan/access-table";
import type { CheckedPlan } from "../plan/api-access-plan";
import type { Comparison, OtherRule } from "../plan/callers";
import {
    describeAuthorities,
    describeMissingAuthority,
    listUnknownHolders,
    readPlannedRules,
    toDefaultRule,
    type ComparedRule,
} from "../plan/planned-rules";
import type { Policy } from "../policy/trusted-session";
import { UNREAD_POLICY } from "../policy/undeclared-session";
import { matchesCriteria, toApiRule, type RecordedRule } from "../rule/recorded-rule";
import { isSameApiRule } from "../rule/rule-criteria";
import { readPlanList, type StoredPlan } from "../upgrade-state";
import type { PlanHints } from "./hints";
import type { SavedOutputs } from "./saved-outputs";
import { nameArgument } from "../../shared/text/naming";

/** The account before the run has changed anything. */
export interface LiveAccount {
    readonly rules: readonly ApiRule[];
    readonly cas: readonly Ca[];
    /** Undefined in a preview that may not read it. */
    readonly policy: Policy | undefined;
}

/** Data from the check of ApiAccessPlan, the child resource that validates the rules before any is changed. */
export interface PlanSnapshot {
    readonly hints: PlanHints;
    readonly inputs: UncheckedInputs;
    /** The checked inputs, with the last certificate of each CA that is being renewed. */
    readonly renewed: CheckedPlan;
    /** The access summary in ApiAccessPlan's state. The deployment that stored the summary may have failed. */
    readonly stored: StoredPlan | null;
    readonly savedOutputs: SavedOutputs | undefined;
    /** The default rules that the component has deleted, also in a deployment that did not finish. */
    readonly deletedDefaultRules: readonly RecordedRule[];
    /** Undefined in a preview without credentials. */
    readonly live: LiveAccount | undefined;
    /** Whether the preview has credentials, and failed to read the account with them. */
    readonly isOffline: boolean;
    /** Names the account below a heading. */
    readonly account: string | undefined;
    readonly certificates: UpdatedList;
    readonly unconfirmed: readonly UnconfirmedLoss[];
    readonly footnote: string | undefined;
    readonly now: Date;
}

/** The account's rules before the change, and the default rules (those that an account comes with) after it. */
interface Baseline {
    readonly managed: readonly ComparedRule[];
    readonly defaults: Record<"before" | "after", readonly ComparedRule[]>;
    readonly others: readonly OtherRule[];
}

/** Checks whether the component has a CA before or after the run. No call for CAs is made otherwise. */
export function usesCas(plan: Pick<PlanSnapshot, "hints" | "savedOutputs"> | undefined): boolean {
    return plan?.hints.isWithoutCertificates !== true || (plan.savedOutputs?.caIds.length ?? 0) > 0;
}

/** @param managedIds the ids of the rules that the component manages, or is about to delete */
export function describeAccessChange(
    snapshot: PlanSnapshot,
    managedIds: ReadonlySet<string>,
): AccessResult | undefined {
    const { account, footnote, live, isOffline } = snapshot;
    const table =
        compareAccess(buildComparison(snapshot, managedIds)) ?? (isOffline ? { title: TITLE } : undefined);
    if (table === undefined) return undefined;
    // Other people's rules can only alter what a change does. A pull request's preview usually has no key to read them.
    const isUnsure = live === undefined && (isOffline || (table.rows ?? []).length > 0);
    return {
        ...table,
        account,
        unknown: [
            ...(isUnsure ? ["the account's live rules, which could not be read"] : []),
            ...(live !== undefined && live.policy === undefined ? [UNREAD_POLICY] : []),
            ...(table.unknown ?? []),
        ],
        notes: [...(table.notes ?? []), ...(footnote === undefined ? [] : [footnote])],
    };
}

/** Lists only the added access, or returns undefined if there is none. */
export function formatAdditions(snapshot: PlanSnapshot, managedIds: ReadonlySet<string>): string | undefined {
    const comparison = buildComparison(snapshot, managedIds);
    const gains = compareAccess(comparison)?.rows?.filter(({ sign }) => sign === "+") ?? [];
    if (gains.length === 0) return undefined;
    return [
        isOpen(comparison.before.rules) ? "This update adds rules for:" : "This update grants access to:",
        ...(snapshot.account === undefined ? [] : [`  (${snapshot.account})`]),
        ...formatRows(gains),
    ].join("\n");
}

function buildComparison(snapshot: PlanSnapshot, managedIds: ReadonlySet<string>): Comparison {
    const { hints, inputs, live, savedOutputs, stored, certificates, unconfirmed, now } = snapshot;
    const planned = readPlannedRules(snapshot.renewed.rules);
    const pems = [...planned.pems, ...(savedOutputs?.authorityPems ?? [])];
    const { managed, defaults, others } = live
        ? getLiveBaseline(snapshot, live, managedIds, pems)
        : getOfflineBaseline(snapshot);
    const closes = isOpen(defaults.before) && !isOpen(defaults.after);
    // Cockpit, without a rule of its own, has been getting in like everybody else.
    const ruleless = hints.defaultRules
        .filter(
            ({ criteria = {} }) =>
                closes && live?.rules.some((rule) => matchesCriteria(rule, criteria)) !== true,
        )
        .map(({ who }) => toDefaultRule(who));
    // Only the plan knows the name of a CA that a failed deployment has uploaded.
    const uploaded = (live?.cas ?? []).map(
        ({ CaId, CaFingerprint: id }) =>
            [id, describeMissingAuthority(id, stored?.authorities[id] ?? CaId)] as const,
    );
    const hasUnknownDefault = hints.defaultRules.some(({ criteria }) => criteria === undefined);
    const wasDeployed = savedOutputs !== undefined || managed.length > 0;
    return {
        before: {
            rules: [...managed, ...defaults.before, ...ruleless],
            list: wasDeployed ? listFormerCertificates(snapshot, pems) : [],
        },
        after: { rules: [...planned.rules, ...defaults.after], list: certificates.list },
        // Any of them may be the default rule.
        others: hasUnknownDefault ? others.map((rule) => ({ ...rule, isDefault: true })) : others,
        authorities: new Map([
            ...uploaded,
            // If the component makes its CAs, one that is not known yet is a new generation.
            ...(hints.isMade ? [["", describeMissingAuthority(NEW_GENERATION)] as const] : []),
            ...describeAuthorities(pems),
        ]),
        kind: hints.isMade ? "made" : "given",
        unknown: [
            ...(hasUnknownDefault ? [nameArgument("defaultRule")] : []),
            ...listUnknownHolders(inputs.holders),
        ],
        unconfirmed: unconfirmed.map(({ holder }) => holder),
        now,
    };
}

/** Whether an access key alone works from anywhere. */
function isOpen(rules: readonly ComparedRule[]): boolean {
    return admitsFrom(
        rules.map((rule) => toCertificateRule(rule, new Map())),
        undefined,
    );
}

/** Lists the certificates of the last deployment's clients, and those of removed ones that have not expired. */
function listFormerCertificates(
    { stored, certificates: { list }, now }: PlanSnapshot,
    pems: readonly string[],
): CertificateList {
    const held = stored ? readPlanList(stored, pems) : list.filter(({ status }) => status === "current");
    const names = new Set(held.map(({ holder }) => holder));
    return [
        ...held,
        ...list.filter(({ status, holder }) => status === "removed" && !names.has(holder)),
    ].filter((item) => item.status === "current" || !hasExpired(item, now));
}

function getOfflineBaseline({ hints, savedOutputs, deletedDefaultRules }: PlanSnapshot): Baseline {
    const willReturn = ({ isKept, criteria }: PlanHints["defaultRules"][number]): boolean =>
        isKept && deletedDefaultRules.some((rule) => criteria && matchesCriteria(toApiRule(rule), criteria));
    const rules = savedOutputs?.lastDeployment.rules ?? [];
    const wasKept = ({ name }: { readonly name: string }): boolean =>
        rules.some((rule) => rule.name === name);
    const existing = hints.defaultRules.filter(
        (rule) => (!savedOutputs || wasKept(rule)) && !willReturn(rule),
    );
    const kept = hints.defaultRules.filter(({ isKept }) => isKept);
    return {
        // A rule without an id is only assumed, and must not hide a gain.
        managed: readPlannedRules(rules.filter(({ ruleId }) => ruleId !== undefined)).rules,
        defaults: {
            before: existing.map(({ who }) => toDefaultRule(who)),
            after: kept.map(({ who }) => toDefaultRule(who)),
        },
        // The state has only their descriptions, so they admit nobody here.
        others: filterUnknownRules(savedOutputs?.otherRules ?? [], hints.knownRules).map((description) => ({
            name: description,
            description,
            isKnown: false,
            caIds: [],
            cns: [],
            ipRanges: [],
        })),
    };
}

function getLiveBaseline(
    { hints, deletedDefaultRules, savedOutputs, now }: PlanSnapshot,
    live: LiveAccount,
    ruleIds: ReadonlySet<string>,
    pems: readonly string[],
): Baseline {
    const isKnown = ({ ApiAccessRuleId }: ApiRule): boolean => hints.knownRules.includes(ApiAccessRuleId);
    const managedRules = live.rules.filter((rule) => ruleIds.has(rule.ApiAccessRuleId) && !isKnown(rule));
    const otherRules = live.rules.filter((rule) => !managedRules.includes(rule));
    // `knownRules` exempts a rule from deletion, unless it is a deleted default rule that has reappeared.
    const isExemptFromDeletion = (rule: ApiRule): boolean =>
        isKnown(rule) && !deletedDefaultRules.some((record) => isSameApiRule(rule, record));
    const defaults = hints.defaultRules.map(({ name, who, isKept, criteria }) => {
        const isMatch = (rule: ApiRule): boolean =>
            criteria !== undefined && matchesCriteria(rule, criteria) && !isExemptFromDeletion(rule);
        const matches = otherRules.filter(isMatch);
        // `isKept` means that the program asks to keep this default rule. If deleted earlier, it is restored.
        const restored = matches.length > 0 ? [] : deletedDefaultRules.map(toApiRule).filter(isMatch);
        // `defaultRule` may find a rule that does not admit everybody, so its addresses speak for it.
        const toRule = (rule: ApiRule) => ({
            ...convertRule(rule, name, live.cas),
            isDefault: true,
            ...(who !== EVERYBODY && { who }),
        });
        return {
            matches,
            before: matches.map(toRule),
            after: isKept ? [...matches, ...restored].map(toRule) : [],
        };
    });
    // The update renews the component's own CAs, and the hand-over tells of that. It leaves others' copies as they are.
    const expired = pems
        .filter((pem) => readValidityPeriod(pem).notAfter <= now)
        .map((pem) => fingerprintSha1(pem));
    const validCas = live.cas.filter(({ CaFingerprint }) => !expired.includes(CaFingerprint));
    // Only rules that admit by address are shown by name.
    const names = new Map(Object.entries(savedOutputs?.ruleIds ?? {}).map(([name, id]) => [id, name]));
    const findName = ({ ApiAccessRuleId, Description }: ApiRule): string =>
        names.get(ApiAccessRuleId) ?? /-address-(.+)$/.exec(Description)?.[1] ?? "backup";
    return {
        managed: managedRules.map((rule) => convertRule(rule, findName(rule), live.cas)),
        defaults: {
            before: defaults.flatMap(({ before }) => before),
            after: defaults.flatMap(({ after }) => after),
        },
        others: otherRules
            .filter((rule) => !defaults.some(({ matches }) => matches.includes(rule)))
            .map((rule) => ({
                ...convertRule(rule, rule.ApiAccessRuleId, validCas),
                description: describeRule(toAccessRule(rule)),
                isKnown: isKnown(rule),
            })),
    };
}

/** Leaves out the CAs that are not in `cas`. A rule that has no other is left without criteria, and so admits nobody. */
function convertRule({ CaIds, Cns, IpRanges }: ApiRule, name: string, cas: readonly Ca[]): ComparedRule {
    const caIds = cas.filter(({ CaId }) => CaIds.includes(CaId)).map(({ CaFingerprint }) => CaFingerprint);
    return { name, caIds, cns: Cns, ipRanges: caIds.length === 0 && CaIds.length > 0 ? [] : IpRanges };
}
