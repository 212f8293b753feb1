/** Gathers the facts for the checks of AccountMfa's plan: first from the program, then from the account and the state. */
import { z } from "zod";
import { readCommonName } from "../../pki/x509/chain";
import { parseValidItems } from "../../engine/declarations";
import { hasUnknown } from "../../engine/inputs";
import { UNKNOWN, type CheckFailure, type UncheckedInputs } from "../../engine/resource";
import { parseResources } from "../../engine/state/stored-resources";
import { withFallbackCertificates, type ApiContext, type ApiRule } from "../lockout/account-access";
import { asArray, formatOperatorNote, validatePlan, type CheckedPlan } from "../plan/api-access-plan";
import { describeAccount } from "../binding/account-heading";
import { CACHED, isRefusedByRules, type OutscaleApi } from "../api/client";
import { NO_EVIDENCE } from "../binding/evidence";
import { runIfOnline } from "../binding/online";
import { verifyAccount } from "../binding/verify-account";
import { readPolicyForPlan } from "../policy/account-record";
import { findUndeclaredSession } from "../policy/undeclared-session";
import { getRunState, listRunCertificates } from "../run-state";
import { holderSchema, type Holder } from "../plan/access-summary";
import { usesCas, type LiveAccount, type PlanSnapshot } from "./access-change";
import { listRuleIds, type ComponentRun } from "./component-run";
import type { Hints, PlanHints } from "./hints";
import { findGenerationPem, type SavedOutputs } from "./saved-outputs";
import { checkOwnAccess, findOwnCertificates, type OwnAccess, type OwnCertificates } from "./own-certificate";
import { matchesCriteria, recordedRuleSchema } from "../rule/recorded-rule";
import { findSessionObstacles } from "./session-obstacles";
import { explainExpiredAuthority } from "../certificates/expired-authority";
import { findUnconfirmedLosses, findUnlistedNames } from "../certificates/handover";
import { filterChildren, toCertificateRules, updateCertificateList } from "../certificates/update-list";
import { addStackCertificates } from "../binding/stack-records";
import { fingerprintSha1 } from "../../pki/x509/pem";
import { warnOfRemovedCalls } from "../ca/ca";
import type { ModeReview } from "../policy/secure-mode";
import type { Policy } from "../policy/trusted-session";
import { checkOwnAddress } from "../lockout/planned-address";
import { parsePlannedRule } from "../lockout/planned-access";
import { reviewPlannedMode } from "./planned-mode";
import { listNamedCas, readCas, readCasIfOffered, readRules } from "../rule/rule-calls";
import { storedPlanSchema, type StoredPlan } from "../upgrade-state";

/** What the program declares, compared with the plan's last inputs. */
export interface DeclaredPlan {
    readonly component: string;
    readonly hints: PlanHints;
    readonly inputs: UncheckedInputs;
    readonly oldInputs: UncheckedInputs;
    readonly stored: StoredPlan | null;
    /** The normalised inputs. Use them only if there are no `failures`. */
    readonly checked: CheckedPlan;
    readonly failures: readonly CheckFailure[];
    readonly clients: unknown;
    readonly deployed: Hints["deployed"];
    readonly removedHolders: readonly Holder[];
    /** The clients' names, if they are protected because the program has no `protect`. */
    readonly protectedByDefault: readonly string[] | undefined;
    readonly savedOutputs: SavedOutputs | undefined;
}

export interface PlanFacts extends DeclaredPlan, PlanSnapshot {
    readonly ownAccess: OwnAccess;
    readonly sessionObstacles: readonly string[];
    readonly ownAddress: readonly CheckFailure[];
    readonly modeReview: ModeReview;
    readonly undeclaredSession: readonly CheckFailure[];
}

const SESSION_FOOTNOTE =
    "In the trusted session, only calls that manage access need a certificate.\n" +
    "For all others, any access key is enough, from the addresses above.";

const retiredSchema = z.object({ restores: z.array(recordedRuleSchema) });

export function parseDeclaredPlan(
    { certificateList: clients, ...inputs }: UncheckedInputs,
    oldInputs: UncheckedInputs,
    hints: Hints & { readonly plan: PlanHints },
    { savedOutputs }: ComponentRun,
    now: Date,
): DeclaredPlan {
    const { component, plan, deployed } = hints;
    const stored = storedPlanSchema.parse(oldInputs);
    const removedHolders = findRemovedHolders(inputs, stored, savedOutputs);
    const protectedByDefault = plan.setsProtect
        ? undefined
        : parseIdentities(inputs.protect).flatMap(({ name, sourceIp }) =>
              sourceIp === undefined ? name : [],
          );
    const { inputs: checked, failures } = validatePlan(inputs, now, protectedByDefault);
    const changes = { clients, deployed, removedHolders, protectedByDefault, savedOutputs };
    return { component, hints: plan, inputs, oldInputs, stored, checked, failures, ...changes };
}

export async function gatherFacts(
    plan: DeclaredPlan,
    run: ComponentRun,
    context: ApiContext,
): Promise<PlanFacts> {
    const { hints, checked, oldInputs, savedOutputs } = plan;
    const last = savedOutputs?.lastDeployment;
    const now = context.now();
    const children = filterChildren(plan.deployed, plan.component);
    // Until a deployment has saved its outputs, only the plan's state has a replaced key that Pulumi may need.
    if (oldInputs.component !== undefined && last?.clientCertificates[0] === undefined)
        addStackCertificates(children, context);
    const own = findOwnCertificates(hints, context);
    const live = await readAccount(plan, own, savedOutputs, context);
    const renewed = assumeRenewals(checked, hints, savedOutputs);
    const ruleIds = new Set([...listRuleIds(run), ...(hints.session?.ruleIds ?? [])]);
    const otherRules = live?.rules.filter((rule) => isLeftAlone(rule, hints, ruleIds));
    // The component's own rules wait for this check, so a rule that is declared already is somebody else's.
    const hasDeclaredRules = context.declared.list("outscale:ApiAccessRule").length > 0;
    const sources = { ...plan, inUse: hints.inUse, isMade: hints.isMade, rules: renewed.rules };
    const certificates = updateCertificateList(sources, context);
    const lastRules = toCertificateRules(last?.rules);
    const isNarrowedUnasked = hints.onlyClients === undefined && (plan.stored?.onlyClients ?? null) === null;
    const retired = parseResources(children, "outscale:RetiredApiAccessRule", retiredSchema).parsed;
    const { isWithoutCertificates = false } = hints;
    const planned = asArray(checked.rules).map(parsePlannedRule);
    const online = live && { ...context, client: live.api };
    return {
        ...plan,
        renewed,
        ownAccess: own ? checkOwnAccess(own, renewed, hasDeclaredRules ? undefined : otherRules, now) : {},
        sessionObstacles: await listSessionObstacles(hints, live?.policy, otherRules, online),
        ownAddress: isWithoutCertificates
            ? await checkOwnAddress("addresses", planned, live, otherRules, online)
            : [],
        modeReview: await reviewPlannedMode(plan, live, online),
        // Without certificates, a trusted session has nothing to waive.
        undeclaredSession:
            hints.hasSession ||
            isWithoutCertificates ||
            (hints.secureMode === false && live?.policy?.secureMode === true)
                ? []
                : await findUndeclaredSession(live?.policy, context, `${plan.component}-policy`),
        deletedDefaultRules: [...(last?.restores ?? []), ...retired.flatMap(({ state }) => state.restores)],
        live,
        isOffline: getRunState(context).isOffline,
        certificates,
        unconfirmed: [
            ...findUnconfirmedLosses(certificates, lastRules, checked.protect, now),
            ...(isNarrowedUnasked ? findUnlistedNames(certificates, lastRules, checked.protect, now) : []),
        ],
        account: describeAccount(context),
        footnote: buildFootnote(plan, live?.policy, now),
        now,
    };
}

async function listSessionObstacles(
    { session, hasSession, secureMode }: PlanHints,
    live: Policy | undefined,
    otherRules: readonly ApiRule[] | undefined,
    online: ApiContext | undefined,
): Promise<readonly string[]> {
    const staysOn = secureMode === true && live?.secureMode === true;
    if (!session || staysOn || !online || !otherRules) return [];
    // Only the trusted session is known to need a CA in every rule.
    const needsCas = hasSession === true && (secureMode ?? live?.secureMode) !== true;
    return findSessionObstacles(session, needsCas ? otherRules : undefined, online);
}

function buildFootnote(
    { hints, checked }: DeclaredPlan,
    live: Policy | undefined,
    now: Date,
): string | undefined {
    // The session of an ApiAccessPolicy beside the component outlasts the update too.
    const hasSession = hints.hasSession === true || (live?.requireTrustedEnv === true && !hints.hadSession);
    const notes = [
        formatOperatorNote(checked, now) ?? [],
        hasSession && hints.isWithoutCertificates !== true ? SESSION_FOOTNOTE : [],
        (hints.secureMode ?? live?.secureMode) === true
            ? "In the secure mode, only trusted access keys work."
            : [],
    ].flat();
    return notes.length === 0 ? undefined : notes.join("\n");
}

function isLeftAlone(rule: ApiRule, { defaultRules, knownRules }: PlanHints, ownIds: Set<string>): boolean {
    const isRetired = defaultRules.some(
        (each) => !each.isKept && each.criteria && matchesCriteria(rule, each.criteria),
    );
    return knownRules.includes(rule.ApiAccessRuleId) || (!isRetired && !ownIds.has(rule.ApiAccessRuleId));
}

/**
 * Reads the account's rules, CAs and policy. Returns undefined if the account is unreachable. If the rules
 * refuse the call, a preview fails, unless the deployment may present a renewed certificate.
 */
function readAccount(
    { checked, oldInputs, hints }: DeclaredPlan,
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
            for (const [index, CaId] of savedOutputs?.caIds.entries() ?? []) {
                const pem = savedOutputs?.authorityPems[index];
                if (pem)
                    api.storedCas.set(CaId, { CaId, CaFingerprint: fingerprintSha1(pem), Description: "" });
            }
            const rules = await readRules(api, CACHED);
            const cas = usesCas({ hints, savedOutputs }) ? await readCas(api, CACHED) : listNamedCas(rules);
            if (!hints.isWithoutCertificates && (await readCasIfOffered(api, CACHED)) === undefined)
                warnOfRemovedCalls(online);
            const policy = await readPolicyForPlan(api, online.declared.isDeployment);
            return { rules, cas, policy, api };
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

/** Finds the holders that this deployment removes. Without a stored plan, compares `protect` instead. */
function findRemovedHolders(
    inputs: UncheckedInputs,
    stored: StoredPlan | null,
    savedOutputs: SavedOutputs | undefined,
): readonly Holder[] {
    const holders = parseHolders(inputs.holders);
    const isRemoved = ({ name }: Holder) => !holders.some((current) => current.name === name);
    if (stored !== null) return stored.holders.filter(isRemoved);
    const currentNames = new Set([...holders, ...parseIdentities(inputs.protect)].map(({ name }) => name));
    return (savedOutputs?.lastDeployment.protect ?? []).flatMap(({ name, certificatePem }) => {
        if (certificatePem === undefined || currentNames.has(name)) return [];
        return [{ name, commonName: readCommonName(certificatePem) ?? "" }];
    });
}

type Rule = Readonly<Record<string, unknown>>;

export function listAuthorityPems(rules: unknown): readonly unknown[] {
    return asArray(rules).flatMap((rule) => asArray((rule as Rule).authorityPems));
}

/** A preview does not know the new certificate of a renewed CA. Its last one has the same key, and so stands in. */
function assumeRenewals(
    planned: CheckedPlan,
    hints: PlanHints,
    savedOutputs: SavedOutputs | undefined,
): CheckedPlan {
    if (savedOutputs === undefined || !hints.isMade || planned.rules === UNKNOWN) return planned;
    // The hints list the rules in the same order. The casts are safe: a rule with unknown fields is still an object.
    const rules = asArray(planned.rules).map((rule, index) => {
        const authority = hints.rules[index]?.authority;
        if (authority === undefined || !hasUnknown((rule as Rule).authorityPems)) return rule;
        const previousPem = findGenerationPem(savedOutputs, authority);
        return previousPem === undefined ? rule : { ...(rule as Rule), authorityPems: [previousPem] };
    });
    return { ...planned, rules: rules as CheckedPlan["rules"] };
}
