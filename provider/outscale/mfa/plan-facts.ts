/** Gathers the facts for the checks of AccountMfa's plan: first from the program, then from the account and the state. */
import { z } from "zod";
import { readCommonName } from "../../pki/x509/chain";
import { parseValidItems } from "../../engine/declarations";
import { hasUnknown } from "../../engine/inputs";
import type { CheckFailure, UncheckedInputs } from "../../engine/resource";
import { parseResources } from "../../engine/stored-resources";
import { withFallbackCertificates, type ApiContext, type ApiRule } from "../lockout/account-access";
import {
    formatOperatorNote,
    asArray,
    joinNotes,
    validatePlan,
    type CheckedPlan,
} from "../plan/api-access-plan";
import { describeAccount } from "../binding/account-heading";
import { isRefusedByRules, type OutscaleApi } from "../api/client";
import { NO_EVIDENCE } from "../binding/evidence";
import { runIfOnline } from "../binding/online";
import { verifyAccount } from "../binding/verify-account";
import { READ_CACHE_MS } from "../read-cache";
import { listRunCertificates } from "../run-state";
import { accessSummarySchema, holderSchema, type Holder } from "../plan/access-summary";
import type { LiveAccount, PlanSnapshot } from "./access-change";
import { listRuleIds, type ComponentRun } from "./component-run";
import type { Hints, PlanHints } from "./hints";
import { findGenerationPem, type SavedOutputs } from "./saved-outputs";
import { keepPreviousOperator } from "./operator";
import { checkOwnAccess, findOwnCertificates, type OwnAccess, type OwnCertificates } from "./own-certificate";
import { matchesCriteria, recordedRuleSchema } from "../rule/recorded-rule";
import { findSessionObstacles } from "./session-obstacles";
import { explainExpiredAuthority } from "../certificates/expired-authority";
import { findUnconfirmedLosses } from "../certificates/handover";
import { filterChildren, toCertificateRules, updateCertificateList } from "../certificates/update-list";
import { addStackCertificates, loadStackCertificates } from "../binding/stack-records";

/** What the program declares, compared with the plan's last inputs. */
export interface DeclaredPlan {
    readonly component: string;
    readonly hints: PlanHints;
    readonly inputs: UncheckedInputs;
    readonly oldInputs: UncheckedInputs;
    /** The normalised inputs. Use them only if there are no `failures`. */
    readonly checked: CheckedPlan;
    readonly failures: readonly CheckFailure[];
    readonly clients: unknown;
    readonly deployed: Hints["deployed"];
    readonly removedHolders: readonly Holder[];
    /** Whether the rules stay without common names, as 0.1.0 and 0.2.0 made them. Removing a client ends that. */
    readonly keepsLegacyRules: boolean;
    /** The clients' names, if they are protected because the program has no `protect`. */
    readonly protectedByDefault: readonly string[] | undefined;
    readonly savedOutputs: SavedOutputs | undefined;
}

export interface PlanFacts extends DeclaredPlan, PlanSnapshot {
    readonly ownAccess: OwnAccess;
    readonly sessionObstacles: readonly string[];
}

const retiredSchema = z.object({ restores: z.array(recordedRuleSchema) });

export function parseDeclaredPlan(
    { certificateList: clients, ...given }: UncheckedInputs,
    oldInputs: UncheckedInputs,
    hints: Hints & { readonly plan: PlanHints },
    { savedOutputs }: ComponentRun,
    now: Date,
): DeclaredPlan {
    const { component, plan, deployed } = hints;
    const removedHolders = findRemovedHolders(given, oldInputs, savedOutputs);
    const hasLegacyRules = Object.keys(oldInputs).length > 0 && oldInputs.onlyClients === undefined;
    const isOnlyClientsByDefault = plan.isMade && plan.onlyClients === undefined;
    const keepsLegacyRules = isOnlyClientsByDefault && hasLegacyRules && removedHolders.length === 0;
    const effective = keepsLegacyRules ? withoutClientNames(given, plan) : given;
    const inputs = keepPreviousOperator(effective, oldInputs, hints);
    const protectedByDefault =
        plan.setsProtect === false ? parseIdentities(inputs.protect).map(({ name }) => name) : undefined;
    const { inputs: checked, failures } = validatePlan(inputs, now, protectedByDefault);
    const changes = { clients, deployed, removedHolders, keepsLegacyRules, protectedByDefault, savedOutputs };
    return { component, hints: plan, inputs, oldInputs, checked, failures, ...changes };
}

export async function gatherFacts(
    plan: DeclaredPlan,
    run: ComponentRun,
    context: ApiContext,
): Promise<PlanFacts> {
    const { hints, checked, oldInputs, savedOutputs } = plan;
    const last = savedOutputs?.lastDeployment;
    const now = context.now();
    const children = filterChildren(plan.deployed ?? [], plan.component);
    // Until a deployment has saved its outputs, only the plan's state has a replaced key that Pulumi may need.
    if (oldInputs.component !== undefined && last === undefined) {
        if (plan.deployed === undefined) await loadStackCertificates(context);
        else addStackCertificates(children, context);
    }
    const own = findOwnCertificates(hints, context);
    const live = await readAccount(plan, own, savedOutputs, context);
    const renewed = assumeRenewals(checked, hints, savedOutputs);
    const ruleIds = new Set([...listRuleIds(run), ...(hints.session?.ruleIds ?? [])]);
    const otherRules = live?.rules.filter((rule) => isLeftAlone(rule, hints, ruleIds));
    // The component's own rules wait for this check, so a rule that is declared already is somebody else's.
    const hasDeclaredRules = context.declared.list("outscale:ApiAccessRule").length > 0;
    const sources = { ...plan, inUse: hints.inUse, isMade: hints.isMade, rules: renewed.rules };
    const certificates = await updateCertificateList(sources, context);
    // Releases before 0.3.0 saved only the authorities.
    const lastRules = toCertificateRules(last?.rules ?? [{ authorityPems: savedOutputs?.authorityPems }]);
    const retired = parseResources(children, "outscale:RetiredApiAccessRule", retiredSchema).parsed;
    return {
        ...plan,
        renewed,
        ownAccess: own ? checkOwnAccess(own, renewed, hasDeclaredRules ? undefined : otherRules, now) : {},
        sessionObstacles:
            hints.session && live && otherRules
                ? await findSessionObstacles(hints.session, otherRules, { ...context, client: live.api })
                : [],
        storedSummary: accessSummarySchema.safeParse(oldInputs).data,
        deletedDefaultRules: [...(last?.restores ?? []), ...retired.flatMap(({ state }) => state.restores)],
        live,
        certificates,
        unconfirmed: findUnconfirmedLosses(certificates, lastRules, checked.protect, now),
        accountLine: describeAccount(context),
        footnote: joinNotes(formatOperatorNote(checked, now), hints.footnote),
        now,
    };
}

function isLeftAlone(rule: ApiRule, { defaultRules, knownRules }: PlanHints, ownIds: Set<string>): boolean {
    const isRetired = defaultRules.some(
        (each) => !each.isKept && each.criteria && matchesCriteria(rule, each.criteria),
    );
    return knownRules.includes(rule.ApiAccessRuleId) || (!isRetired && !ownIds.has(rule.ApiAccessRuleId));
}

/**
 * Reads the account's rules and certificate authorities. Returns undefined if the account is unreachable. If the rules
 * refuse the call, a preview fails, unless the deployment may present a renewed certificate.
 */
function readAccount(
    { checked, oldInputs }: DeclaredPlan,
    own: OwnCertificates | undefined,
    savedOutputs: SavedOutputs | undefined,
    context: ApiContext,
): Promise<(LiveAccount & { readonly api: OutscaleApi }) | undefined> {
    const accountId = typeof oldInputs.accountId === "string" ? oldInputs.accountId : undefined;
    const read = async (online: ApiContext) => {
        const clientCertificates = [...listRunCertificates(online), ...(own?.certificates ?? [])];
        const api = withFallbackCertificates(online.client, { clientCertificates });
        try {
            await verifyAccount(api, { ...NO_EVIDENCE, accountId }, false, online);
            const options = { maxAgeMs: READ_CACHE_MS };
            const { ApiAccessRules } = await api.call("ReadApiAccessRules", {}, options);
            const { Cas } = await api.call("ReadCas", {}, options);
            return { rules: ApiAccessRules, cas: Cas, api };
        } catch (error) {
            const expired = explainExpiredAuthority(error, savedOutputs, online.now());
            if (expired !== undefined) throw expired;
            // If the account already requires other certificates, the upload of the CA explains that.
            if (isRefusedByRules(error) && online.declared.isDeployment) return undefined;
            throw error;
        }
    };
    const mayBeRenewed = own?.mayBeRenewed ?? hasUnknown(checked.clientCertificates);
    return runIfOnline(context, read, ({ cause }) => isRefusedByRules(cause) && !mayBeRenewed);
}

const identitySchema = z.object({
    name: z.string(),
    certificatePem: z.unknown().optional(),
    sourceIp: z.unknown().optional(),
});
export const parseIdentities = (list: unknown) => parseValidItems(identitySchema, list);
export const parseHolders = (list: unknown) => parseValidItems(holderSchema, list);

/** Finds the holders that this deployment removes. If the old inputs have no `holders`, compares `protect` instead. */
function findRemovedHolders(
    inputs: UncheckedInputs,
    oldInputs: UncheckedInputs,
    savedOutputs: SavedOutputs | undefined,
): readonly Holder[] {
    const holders = parseHolders(inputs.holders);
    const isRemoved = ({ name }: Holder) => !holders.some((current) => current.name === name);
    if (oldInputs.holders !== undefined) return parseHolders(oldInputs.holders).filter(isRemoved);
    const currentNames = new Set([...holders, ...parseIdentities(inputs.protect)].map(({ name }) => name));
    const oldIdentities = parseIdentities(oldInputs.protect ?? savedOutputs?.lastDeployment?.protect);
    return oldIdentities.flatMap(({ name, certificatePem }) => {
        if (typeof certificatePem !== "string" || currentNames.has(name)) return [];
        return [{ name, commonName: readCommonName(certificatePem) ?? "" }];
    });
}

type Rule = Readonly<Record<string, unknown>>;

export function listAuthorityPems(rules: unknown): readonly unknown[] {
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

/** A preview does not know the new certificate of a renewed CA. Its last one has the same key, and so stands in. */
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
