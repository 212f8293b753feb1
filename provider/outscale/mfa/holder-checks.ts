/** Checks AccountMfa's planned rules against the certificates in use: who stays keeps access, and who leaves loses it. */
import { z } from "zod";
import { parseValidItems } from "../../engine/declarations";
import { hasUnknown } from "../../engine/inputs";
import { hasExpired } from "../../pki/clients/history";
import { tryParseCertificate } from "../../pki/x509/parsed-certificate";
import { formatField, MAX_NAMES } from "../../shared/access/table";
import { formatUnprotectedWarning } from "../../shared/access/text";
import { joinNamesTruncated } from "../../shared/text/join-names";
import { UNKNOWN, type CheckFailure } from "../../engine/resource";
import { computeLockoutToken, confirmsLosses } from "../../shared/access/removals";
import { formatUnconfirmedLosses } from "../certificates/handover";
import type { AccessRule, Authority } from "../lockout/access-decision";
import { asArray, type CheckedPlan } from "../plan/api-access-plan";
import { parsePlannedRule } from "../lockout/planned-access";
import { LockoutError, findLockouts } from "../lockout/protection";
import { formatLockoutOverride, type Lockout, type RefusedChange } from "../lockout/refusal-text";
import { parseHolders, parseIdentities, type DeclaredPlan, type PlanFacts } from "./plan-facts";
import type { PlanHints } from "./hints";
import type { SavedOutputs } from "./saved-outputs";
import { nameArgument } from "../../shared/text/naming";

/** Fails if the default of `onlyClients` would shut out holders of the user's CA whom the program does not know. */
export function checkUnlistedHolders({
    hints,
    oldInputs,
    stored,
    savedOutputs,
}: DeclaredPlan): readonly CheckFailure[] {
    if (hints.isMade || hints.onlyClients !== undefined || !hints.rules.some((rule) => rule.namesClients))
        return [];
    const admitsAnyName =
        savedOutputs?.lastDeployment.rules.some(
            (rule) => rule.authorityPems.length > 0 && rule.cns.length === 0,
        ) ??
        (Object.keys(oldInputs).length > 0 && stored?.onlyClients !== true);
    if (!admitsAnyName) return [];
    const reason = [
        `This change might lock out holders of your CA's certificates who are not in ${nameArgument("clients")}.`,
        ...formatField("The reason:", [
            `the deployed rules admit them, and ${nameArgument("onlyClients")} is true by default`,
        ]),
        ...formatField("To fix it:", [
            `add every holder to ${nameArgument("clients")}, and set ${nameArgument("onlyClients", "true")}`,
            `or set ${nameArgument("onlyClients", "false")}, which admits removed clients too`,
        ]),
    ].join("\n");
    return [{ property: "onlyClients", reason }];
}

/** Finds the certificates of the clients whom this update removes, and whom a planned rule still admits. */
function findAdmittedLeavers({ checked, removedHolders, hints, certificates, now }: PlanFacts) {
    // An unknown list of common names would count as admitting any.
    const names = parseValidItems(z.object({ cns: z.unknown().optional() }), checked.rules);
    if (hints.onlyClients === false || hasUnknown(names)) return { listed: [], shared: [] };
    const admitted = certificates.list.filter(
        (item) =>
            item.status === "removed" &&
            item.isRefused !== true &&
            !hasExpired(item, now) &&
            removedHolders.some(({ name }) => name === item.holder),
    );
    const current = new Set(parseHolders(checked.holders).map(({ commonName }) => commonName));
    return {
        listed: admitted.filter(({ commonName }) => !current.has(commonName)),
        shared: admitted.filter(({ commonName }) => current.has(commonName)),
    };
}

/** Fails if a rule still admits a removed client. `allowLockout` confirms a common name that another client needs. */
export function checkRemovedHolders(facts: PlanFacts): readonly CheckFailure[] {
    const { listed, shared } = findAdmittedLeavers(facts);
    const { isConfirmed, token } = confirmRemoval("the clients", shared.map(identifyCertificate), facts);
    const admitted = listed.length > 0 || isConfirmed ? listed : shared;
    if (admitted.length === 0) return [];
    const names = joinNamesTruncated([...new Set(admitted.map(({ holder }) => holder))], MAX_NAMES);
    const [fix, override] =
        admitted === listed
            ? [
                  `take their common names out of ${nameArgument("cns")} in ${nameArgument("rules")}, and leave no ${nameArgument("cns")} empty`,
                  `set ${nameArgument("onlyClients", "false")}`,
              ]
            : [
                  `give the client who shares their common name another ${nameArgument("commonName")}, or certificate`,
                  formatLockoutOverride(token),
              ];
    const reason = [
        `This change takes ${names} out of ${nameArgument("clients")}, but a rule would still admit them.`,
        ...formatField("To fix it:", [fix]),
        ...formatField("If you mean it:", [override]),
    ].join("\n");
    return [{ property: "rules", reason }];
}

function identifyCertificate({ holder, serialNumber }: { holder: string; serialNumber: string }): string {
    return `${holder} ${serialNumber}`;
}

/** The value keeps the given one's parts: an update may know of more than its preview, and a change may need two. */
export function confirmRemoval(from: string, items: readonly string[], { hints }: DeclaredPlan) {
    const removal = { from, items: [...new Set(items)], fix: [] };
    return {
        isConfirmed: confirmsLosses(hints.allowLockout, removal, 0),
        token: computeLockoutToken([removal], 0, hints.allowLockout),
    };
}

/**
 * Fails if the planned rules refuse a certificate that a protected identity may still use, unless `allowLockout`
 * confirms the loss of exactly these certificates.
 * @returns also the names whose lock-out is confirmed
 */
export function reviewEarlierCertificates(facts: PlanFacts): {
    readonly failures: readonly CheckFailure[];
    readonly confirmed: readonly string[];
} {
    const refused = findPreviousLockouts(facts);
    const unconfirmed = hasUnknown(facts.hints.inUse) ? [] : facts.unconfirmed;
    const losses = [
        ...unconfirmed.flatMap(({ holder, lost }) => lost.map((serialNumber) => ({ holder, serialNumber }))),
        ...(refused?.lockouts ?? []).map(({ identity: { name, certificatePem = "" } }) => ({
            holder: name,
            serialNumber: tryParseCertificate(certificatePem)?.serialNumber ?? "",
        })),
    ];
    const { isConfirmed, token } = confirmRemoval("the account", losses.map(identifyCertificate), facts);
    if (losses.length === 0 || isConfirmed)
        return { failures: [], confirmed: [...new Set(losses.map(({ holder }) => holder))] };
    const reason = refused
        ? new LockoutError({ ...refused, token }).message
        : formatUnconfirmedLosses(unconfirmed, token);
    return { failures: [{ property: "rules", reason }], confirmed: [] };
}

/** Finds the protected identities whose certificates of the last finished deployment the planned rules refuse. */
function findPreviousLockouts(facts: PlanFacts): RefusedChange | undefined {
    const { renewed: planned, savedOutputs, live, hints, stored, now } = facts;
    // Without `clients`, the addresses take their place, and Pulumi's own is checked before a rule goes.
    if (savedOutputs === undefined || hints.isWithoutCertificates === true) return undefined;
    const remaining = listRemainingRules(planned, hints);
    const ruleStillExists = (id: string | undefined): boolean =>
        live?.rules.some((rule) => rule.ApiAccessRuleId === id) ?? true;
    // One client may leave as another comes. If all do, nobody is left whose certificate is known to be in use.
    const isTotal = facts.removedHolders.length > 0 && facts.removedHolders.length === stored?.holders.length;
    const { rules, protect } = savedOutputs.lastDeployment;
    const before = rules
        .filter(({ ruleId, authorityPems }) => authorityPems.length > 0 && ruleStillExists(ruleId))
        .map(parsePlannedRule);
    const identities = isTotal
        ? protect.filter(({ certificatePem }) => certificatePem !== undefined)
        : listPreviousIdentities(planned, savedOutputs);
    const lockedOut = findLockouts(before, remaining, identities, now).filter(
        ({ after }) => after.verdict === "refused",
    );
    if (lockedOut.length === 0 || (isTotal && lockedOut.length < identities.length)) return undefined;
    const isRefusedByCommonName = ({ after }: Lockout) =>
        after.rules.some(({ isNameRefused }) => isNameRefused);
    const authorityArgument = hints.isMade
        ? `${nameArgument("authority.keepPrevious", "true")} and one generation at a time`
        : `the old CA in ${nameArgument("authority.certificates")}`;
    const namesRemedy = isTotal
        ? `one of today's ${nameArgument("clients")} beside the new ones`
        : `${nameArgument("onlyClients", "false")}, or their old common names in ${nameArgument("cns")}`;
    const overlapArgument = lockedOut.every(isRefusedByCommonName) ? namesRemedy : authorityArgument;
    const assurance = "Their access has not changed.";
    return { lockouts: lockedOut, previousLockouts: lockedOut, remaining, assurance, overlapArgument };
}

/** If the component creates the authorities, one whose certificate is unknown is new, and issued no previous certificate. */
function listRemainingRules({ rules }: CheckedPlan, { isMade }: PlanHints): readonly AccessRule[] {
    return asArray(rules)
        .map(parsePlannedRule)
        .map((rule) => (isMade ? markUnknownAuthoritiesGone(rule) : rule));
}

/** Warns about those who leave `protect`, and whom the planned rules admit from fewer addresses, or not at all. */
export function warnAboutUnprotected(facts: PlanFacts): readonly string[] {
    const { renewed: planned, savedOutputs, hints, now } = facts;
    const last = savedOutputs?.lastDeployment;
    if (last === undefined || !hints.setsProtect || planned.protect === UNKNOWN) return [];
    const names = new Set(parseIdentities(planned.protect).map(({ name }) => name));
    const leavers = last.protect.filter(({ name }) => !names.has(name));
    const remaining = listRemainingRules(planned, hints);
    const lockouts = findLockouts(last.rules.map(parsePlannedRule), remaining, leavers, now);
    const losers = lockouts.map(({ identity }) => identity.name);
    return formatUnprotectedWarning(losers, "the account");
}

function listPreviousIdentities({ protect }: CheckedPlan, { lastDeployment }: SavedOutputs) {
    return parseIdentities(protect).flatMap(({ name, sourceIp }) => {
        const certificatePem = lastDeployment.protect.find((old) => old.name === name)?.certificatePem;
        if (certificatePem === undefined || sourceIp === UNKNOWN) return [];
        return [{ name, certificatePem, sourceIp: typeof sourceIp === "string" ? sourceIp : undefined }];
    });
}

function markUnknownAuthoritiesGone(rule: AccessRule): AccessRule {
    const markIfUnknown = (ca: Authority) => (ca.certificatePem === undefined ? { ...ca, gone: true } : ca);
    return { ...rule, authorities: rule.authorities.map(markIfUnknown) };
}
