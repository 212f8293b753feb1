/**
 * Implements the ApiAccessProof resource, which verifies on the live account that the program's access rules alone
 * admit every caller in `protect`. A proof with `restores` is a final proof: it is deployed last and destroyed first,
 * and destroying it restores the rules that the program deleted (docs/adr/0022).
 */
import { z } from "zod";
import { findChangedProperties } from "../../engine/changes";
import { parseValidItems } from "../../engine/declarations";
import { PortcullisError } from "../../shared/errors";
import { checkInputs, hasUnknown } from "../../engine/inputs";
import { NOTHING_CHANGED, UNKNOWN, type Context, type ResourceType } from "../../engine/resource";
import { toAccessRule, readAccess, withoutRule, type AccountAccess } from "../lockout/account-access";
import { decideAccess, type AccessRule } from "../lockout/access-decision";
import { CACHED, type OutscaleApi } from "../api/client";
import { toApiRule, recordedRuleSchema } from "../rule/recorded-rule";
import {
    listDeclaredAuthorities,
    listKnownAuthorities,
    getProtectedIdentities,
    getStillProtected,
} from "../lockout/protected-identities";
import { getResourceApi, getApiForRefresh, getProbeCertificate } from "../lockout/fallback-certificates";
import { PROOF_TOKEN } from "./plan-inputs";
import { findFormerRules, type FormerRule } from "./former-rules";
import { probeAccess } from "../lockout/probe";
import { classifyRules, declaredRuleSchema } from "./declared-rule";
import { toCheckFailures, findPlannedLockout, findProbeFailures } from "../lockout/planned-access";
import {
    describeLockout,
    describeRule,
    withPreviousCertificates,
    LockoutError,
    findLockouts,
    filterUnknownRules,
    type ProtectedIdentity,
} from "../lockout/protection";
import type { Lockout } from "../lockout/refusal-text";
import { findRetirements, restoreRules } from "../rule/retired-api-access-rule";
import { getRunState } from "../run-state";
import { OTHER_RULES_TITLE } from "./access-table";
import { isSameSet } from "../rule/rule-equality";
import { storedCertificates } from "../stored-certificates";
import { clientCertificateSchema, protectionOrPlanFields } from "../schemas";
import { readValidityPeriod } from "../../pki/x509/chain";
import { nameArgument, quoteArgument } from "../../shared/text/naming";

const UNMANAGED_RULES_TITLE = `The account has rules that this program does not manage. Delete them, or list them in ${quoteArgument("knownRules")}:`;

const DIFF_KEYS = ["rules", "probe", "protect", "protectPrevious", "clientCertificates", "restores"] as const;

const schema = z.object({
    rules: z.array(declaredRuleSchema),
    /** The certificate for a test call to the API. Default: the ApiAccessPlan's first certificate, or else no call. */
    probe: clientCertificateSchema.optional(),
    /** Whether each protected identity must be admitted with the certificate of the last deployment as well. */
    protectPrevious: z.boolean().default(true),
    /** The retired rules: rules that the program has deleted, and that destroying this proof restores. */
    restores: z.array(z.array(recordedRuleSchema)).optional(),
    /** Ids of rules that the program does not manage and that may stay. */
    knownRules: z.array(z.string()).optional(),
    ...protectionOrPlanFields,
});

export interface ProofInputs extends Readonly<z.output<typeof schema>> {
    /** Rules that this proof listed in earlier deployments. Set by `check`, not by the program. */
    readonly leftRules?: readonly FormerRule[];
    /** The name of the AccountMfa whose final proof this is. Set by `check`, not by the program. */
    readonly component?: string;
}

export interface ProofState extends ProofInputs {
    /** When the proof passed, ISO 8601. */
    readonly provenAt: string;
    /** Whether only a declared certificate rule could have admitted the test call, which proves that the rule works. */
    readonly conclusive: boolean;
    /** Descriptions of the account's undeclared rules, which admit callers too. */
    readonly otherRules: string[];
    /** Set by a refresh that found undeclared rules, or found a declared rule missing. */
    readonly refreshed?: RefreshResult | undefined;
}

interface RefreshResult {
    /** The value of `otherRules` when the proof passed. */
    readonly provenOtherRules: readonly string[];
    readonly hasDrifted: boolean;
}

export const apiAccessProof: ResourceType<ProofInputs, ProofState, OutscaleApi> = {
    token: PROOF_TOKEN,
    schema,
    storage: storedCertificates,

    check(inputs, now, oldInputs) {
        const { inputs: planned, failures } = checkInputs(schema, inputs, (planned) => {
            // If the proof belongs to an ApiAccessPlan, that resource has already checked the rules for lockouts.
            if (planned.plan !== undefined) return [];
            const parsedOldInputs = schema.partial().safeParse(oldInputs);
            const previous =
                planned.protectPrevious !== false && parsedOldInputs.success ? parsedOldInputs.data : {};
            const lockout = findPlannedLockout(planned, previous, now, {
                assurance: "Their access has not changed.",
            });
            return lockout === undefined ? findProbeFailures(planned, now) : toCheckFailures(lockout);
        });
        const formerRules = findFormerRules(oldInputs, planned.rules);
        if (formerRules.length === 0) return { inputs: planned, failures };
        // A rule whose id is still unknown may turn out to be one of the former rules.
        const leftRules = hasUnknown(planned.rules) ? UNKNOWN : formerRules;
        return { inputs: { ...planned, leftRules }, failures };
    },

    diff(state, inputs) {
        const changed: string[] = findChangedProperties(state, inputs, DIFF_KEYS);
        const knownIds = Array.isArray(inputs.knownRules) ? inputs.knownRules : [];
        const unexpectedRules = filterUnknownRules(state.otherRules, knownIds);
        // The diff lists unexpected rules after a refresh, or when a standalone final proof is updated. In other cases
        // they are reported elsewhere: the program prints a warning, and AccountMfa prints its own table.
        const isStandaloneFinalUpdate =
            inputs.restores !== undefined && inputs.component === undefined && changed.length > 0;
        const { refreshed } = state;
        if (refreshed !== undefined && (refreshed.hasDrifted || unexpectedRules.length > 0))
            changed.push("otherRules");
        if (unexpectedRules.length === 0 || (!isStandaloneFinalUpdate && refreshed === undefined))
            return { changed, replaces: [] };
        const title = isStandaloneFinalUpdate ? OTHER_RULES_TITLE : UNMANAGED_RULES_TITLE;
        return {
            changed,
            replaces: [],
            note: [title, ...unexpectedRules.map((rule) => `  ${rule}`)].join("\n"),
        };
    },

    create: async (inputs, context) => ({ id: "proof", state: await proveAccess(inputs, [], context) }),
    update: (_id, state, inputs, context) =>
        proveAccess(inputs, inputs.protectPrevious ? state.protect : [], context, state),

    async read(id, { refreshed, ...state }, context) {
        if (state.restores === undefined) return { id, state };
        const { rules } = await readAccess(await getApiForRefresh(context, state), [], CACHED);
        const { missing, others } = classifyRules(rules, state.rules);
        const otherRules = others.map(describeRule);
        const provenOtherRules = refreshed?.provenOtherRules ?? state.otherRules;
        const hasDrifted = missing.length > 0 || !isSameSet(otherRules, provenOtherRules);
        const next = { ...state, otherRules: hasDrifted ? otherRules : [...provenOtherRules] };
        if (!hasDrifted && others.length === 0) return { id, state: next };
        return { id, state: { ...next, refreshed: { provenOtherRules, hasDrifted } } };
    },

    /** Detects rules that someone has created or deleted since the proof passed. */
    async drift(_id, state, inputs, context) {
        if (inputs.restores === undefined) return NOTHING_CHANGED;
        const { rules } = await readAccess(getResourceApi(context, inputs, state), []);
        const { missing, others } = classifyRules(rules, inputs.rules, listRuleIdsToDelete(inputs, state));
        const isUnchanged = missing.length === 0 && isSameSet(others.map(describeRule), state.otherRules);
        return isUnchanged ? NOTHING_CHANGED : { changed: ["otherRules"], replaces: [] };
    },

    async delete(_id, state, context) {
        if (state.restores === undefined || hasSuccessor(state, context)) return;
        const api = getResourceApi(context, state);
        await api.runExclusively(async () => {
            const knownPems = [...listKnownAuthorities(context, state), ...listDeclaredAuthorities(context)];
            assertSafeToDestroy(state, await readAccess(api, knownPems), context);
            await restoreRules((state.restores ?? []).flat(), { ...context, client: api });
        });
    },
};

/**
 * Returns the ids of the rules that this deployment deletes at its end. Rules that an earlier deployment should have
 * deleted are excluded: they were retained or failed to delete, and count as undeclared rules.
 */
function listRuleIdsToDelete(inputs: ProofInputs, oldState: ProofState | undefined): readonly string[] {
    const overdueIds = new Set(oldState?.leftRules?.map(({ ruleId }) => ruleId));
    return (inputs.leftRules ?? []).map(({ ruleId }) => ruleId).filter((id) => !overdueIds.has(id));
}

const finalProofSchema = z.object({
    rules: z.array(z.object({ ruleId: z.string().optional(), isKept: z.boolean().optional() })),
    leftRules: z.array(z.object({ ruleId: z.string() })).default([]),
    restores: z.array(z.unknown()),
});

/** Checks whether the program declares another final proof for the same rules, which means that the rules stay. */
function hasSuccessor({ rules }: ProofState, { declared }: Context<OutscaleApi>): boolean {
    // `isKept` marks a rule that someone else manages.
    const managedIds = new Set(rules.filter(({ isKept }) => isKept !== true).map(({ ruleId }) => ruleId));
    return parseValidItems(finalProofSchema, declared.listInputs(PROOF_TOKEN))
        .flatMap((proof) => [...proof.rules, ...proof.leftRules])
        .some(({ ruleId }) => ruleId !== undefined && managedIds.has(ruleId));
}

/**
 * Throws if deleting the program's rules, and restoring the retired ones, would lock out a protected identity. This
 * runs before any rule is deleted, because the list of protected identities is deleted with this proof.
 */
function assertSafeToDestroy(
    { rules, restores = [], protect }: ProofState,
    { rules: liveRules, getAuthority }: AccountAccess,
    context: Context<OutscaleApi>,
): void {
    const managedIds = rules.filter(({ isKept }) => isKept !== true).flatMap(({ ruleId }) => ruleId ?? []);
    const restored = restores
        .flat()
        // Skip a rule that a RetiredApiAccessRule resource keeps deleted. Such a resource has a `record` of the rule.
        .filter((rule) => findRetirements(rule, context.declared).every(({ record }) => record === undefined))
        .map((rule) => toAccessRule(toApiRule(rule), getAuthority));
    const remainingRules = [...managedIds.reduce(withoutRule, liveRules), ...restored];
    const identities = getStillProtected({ protect, restores }, context);
    const lockedOut = findLockouts(liveRules, remainingRules, identities, context.now());
    if (lockedOut.length === 0) return;
    throw new LockoutError({
        action: "delete the rules of this program",
        lockouts: lockedOut,
        remaining: remainingRules,
        assurance: "It was not made.",
        isUndeclared: true,
    });
}

/** Ends a failed proof's error. "Nothing was changed" would be wrong: steps that only add access may have run. */
const ASSURANCE = "Nothing that depends on this proof has been changed.";

const MISSING_RULE_NOTE = "A declared rule is missing from the account: run `pulumi refresh` to check.";

/** Runs the proof. `previousIdentities` holds the protected identities of the last finished deployment. */
export async function proveAccess(
    inputs: ProofInputs,
    previousIdentities: readonly ProtectedIdentity[],
    context: Context<OutscaleApi>,
    oldState?: ProofState,
): Promise<ProofState> {
    const client = getResourceApi(context, inputs);
    const protect = getProtectedIdentities(context, inputs);
    const probe = getProbeCertificate(context, inputs);
    const previousPems = previousIdentities.flatMap((identity) => identity.authorityPems);
    const knownPems = [...listKnownAuthorities(context, inputs), ...previousPems];
    const { rules: liveRules } = await readAccess(client, knownPems);
    const idsToDelete = listRuleIdsToDelete(inputs, oldState);
    const { declared, missing, others } = classifyRules(liveRules, inputs.rules, idsToDelete);
    const undeclared = liveRules.filter((rule) => !declared.includes(rule));
    const now = context.now();
    const assurance = missing.length > 0 ? `${MISSING_RULE_NOTE} ${ASSURANCE}` : ASSURANCE;
    // An expired certificate gets in only by an address, such as one that OUTSCALE Support has admitted for a recovery.
    const unexpired = previousIdentities.filter(
        ({ certificatePem: pem }) => pem === undefined || readValidityPeriod(pem).notAfter > now,
    );
    const withOldCertificates = withPreviousCertificates(unexpired, protect).slice(protect.length);
    // AccountMfa retires no rule after its final proof, so an old certificate cannot lose what others' rules give it.
    const rulesAtRisk =
        inputs.component === undefined ? liveRules : liveRules.filter((rule) => !others.includes(rule));
    const previousLockouts = findLockouts(rulesAtRisk, declared, withOldCertificates, now);
    const lockouts = [...findLockouts(liveRules, declared, protect, now), ...previousLockouts];
    if (lockouts.length > 0) {
        const action = "rely on the declared rules alone";
        const { protectedByDefault } = getRunState(context);
        throw new LockoutError({
            action,
            lockouts,
            previousLockouts,
            remaining: declared,
            assurance,
            protectedByDefault,
        });
    }
    for (const identity of protect) {
        const decision = decideAccess(declared, identity, now);
        if (decision.verdict !== "admitted") throw notAdmittedError({ identity, after: decision }, declared);
    }
    let conclusive = false;
    if (probe !== undefined) {
        const identity = { name: "the certificate for the test call", certificatePem: probe.certificatePem };
        // The declared rules must also admit Pulumi's next run from some address. The test call cannot show this,
        // because a rule that is about to be deleted may admit the call.
        const decision = decideAccess(declared, identity, now);
        if (decision.possible.length === 0) throw notAdmittedError({ identity, after: decision }, declared);
        await makeTestCall(client.withOnlyCertificate(probe), context);
        const mayAdmit = (rule: AccessRule) => decideAccess([rule], identity, now).possible.length > 0;
        conclusive =
            liveRules.every(({ authorities }) => authorities.length > 0) && !undeclared.some(mayAdmit);
    }
    return { ...inputs, provenAt: now.toISOString(), conclusive, otherRules: others.map(describeRule) };
}

function notAdmittedError(lockout: Lockout, declared: readonly AccessRule[]): PortcullisError {
    return new PortcullisError({
        code: "ProofFailed",
        problem: `The declared rules do not admit everyone in ${nameArgument("protect")}: ${describeLockout(lockout)} Declared rules on the account: ${declared.map(describeRule).join("; ") || "none"}.`,
        remedy: `Correct the rule, the CA or the certificate, then run again. ${ASSURANCE}`,
    });
}

async function makeTestCall(api: OutscaleApi, context: Context<OutscaleApi>): Promise<void> {
    const refusal = await probeAccess(api, context);
    if (refusal === undefined) return;
    throw new PortcullisError({
        code: "ProofFailed",
        problem: "A call with the client certificate was refused by the access rules.",
        remedy:
            "Check that the certificate reaches the API (no proxy may terminate TLS), and that the rules admit " +
            "the address that calls come from (behind a proxy, the proxy's), then run again. " +
            ASSURANCE,
        cause: refusal,
    });
}
