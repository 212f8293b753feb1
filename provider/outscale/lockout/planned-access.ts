/** Checks, before any change, that the planned access rules admit Pulumi itself and every caller in `protect`. */
import { z } from "zod";
import {
    UNKNOWN,
    type CheckFailure,
    type Planned,
    type PlannedInputs,
    type Unknown,
} from "../../engine/resource";
import { parseValidItems } from "../../engine/declarations";
import { holderSchema } from "../plan/access-summary";
import { decideAccess, type AccessRule } from "./access-decision";
import { declaredRuleSchema, type DeclaredRule } from "../plan/declared-rule";
import { withPreviousCertificates, LockoutError, findLockouts, type ProtectedIdentity } from "./protection";
import type { Lockout, RefusedChange } from "./refusal-text";
import { pemSchema, identitySchema, type ProtectionInputs } from "../schemas";
import { nameArgument } from "../../shared/text/naming";

const unknownSchema = z.custom<Unknown>((value) => value === UNKNOWN);
const pemsSchema = z.union([unknownSchema, z.array(z.union([unknownSchema, pemSchema]))]).default([]);
const ruleSchema = declaredRuleSchema.omit({ ruleId: true }).extend({ authorityPems: pemsSchema }).loose();

/** The planned rules, and the identities that they must admit. */
export interface PlannedAccess {
    readonly rules: DeclaredRule[];
    readonly protect: ProtectionInputs["protect"];
}

/** The rules and identities of the last deployment; empty before the first one. */
export type PreviousAccess = { readonly [Key in keyof PlannedAccess]?: PlannedAccess[Key] | undefined };

/**
 * Returns an error if the planned rules certainly refuse a protected identity, with its planned or previous
 * certificate. Previous certificates matter because users receive the new ones only after the deployment. Unknown
 * values are checked later, by the deployment.
 */
export function findPlannedLockout(
    planned: PlannedInputs<PlannedAccess> & { readonly holders?: unknown },
    previous: PreviousAccess,
    now: Date,
    wording: Pick<RefusedChange, "assurance" | "protectedByDefault">,
): LockoutError | undefined {
    if (planned.rules === UNKNOWN || planned.protect === UNKNOWN) return undefined;
    const rules = planned.rules.map(parsePlannedRule);
    const identities = parseValidItems(identitySchema, planned.protect);
    const currentLockouts = [
        ...identities.map((identity) => ({ identity, after: decideAccess(rules, identity, now) })),
        ...decideUnissued(planned.protect, planned.holders, rules, now),
    ].filter(({ after }) => after.verdict === "refused");
    const refusedNames = new Set(currentLockouts.map(({ identity }) => identity.name));
    const { protect: oldProtect = [], rules: oldRules = [] } = previous;
    const oldIdentities = [
        // The result starts with `identities`. Keep only the rest: copies with previous certificates.
        ...withPreviousCertificates(oldProtect, identities).slice(identities.length),
        ...planned.protect.flatMap((identity) => findIdentityBeforeReissue(identity, oldProtect)),
    ];
    const previousLockouts = findLockouts(oldRules.map(parsePlannedRule), rules, oldIdentities, now).filter(
        ({ identity, after }) => after.verdict === "refused" && !refusedNames.has(identity.name),
    );
    const lockedOut = [...currentLockouts, ...previousLockouts];
    if (lockedOut.length === 0) return undefined;
    return new LockoutError({ lockouts: lockedOut, previousLockouts, remaining: rules, ...wording });
}

const unissuedSchema = z.object({
    name: z.string(),
    certificatePem: unknownSchema,
    sourceIp: z.string().optional(),
});

/** Decides for those whose certificates are still to be issued, by common name and address alone. */
function decideUnissued(protect: unknown, holders: unknown, rules: AccessRule[], now: Date): Lockout[] {
    const names = new Map(parseValidItems(holderSchema, holders).map((each) => [each.name, each.commonName]));
    return parseValidItems(unissuedSchema, protect).flatMap(({ name, sourceIp }) => {
        const identity = { name, sourceIp, plannedName: names.get(name) };
        return names.has(name) ? { identity, after: decideAccess(rules, identity, now) } : [];
    });
}

/** The planned rules, and the probe: the certificate that Pulumi will present in later runs. */
export type RulesAndProbe = PlannedInputs<{ rules: DeclaredRule[]; probe?: object | undefined }>;

/** Returns the rules that may admit the probe certificate from some address; undefined if either input is unknown. */
function findAdmittingRules({ rules, probe }: RulesAndProbe, now: Date): AccessRule[] | undefined {
    const parsed = z.object({ certificatePem: pemSchema }).safeParse(probe);
    if (rules === UNKNOWN || !parsed.success) return undefined;
    const identity = { name: "the certificate for the test call", ...parsed.data };
    const mayAdmit = (rule: AccessRule) => decideAccess([rule], identity, now).possible.length > 0;
    return rules.map(parsePlannedRule).filter(mayAdmit);
}

/** Returns a warning if the probe is admitted only by rules that check no certificate, just the IP address. */
export function formatAddressOnlyNote(planned: RulesAndProbe, now: Date): string | undefined {
    const isAddressRule = (rule: AccessRule) => rule.authorities.length === 0 && rule.pending !== true;
    if (findAdmittingRules(planned, now)?.every(isAddressRule) !== true) return undefined;
    return [
        "No rule admits the certificate that Pulumi deploys with, so later runs only",
        `work from addresses that need no certificate. To avoid that, set ${nameArgument("operator")}`,
        "to a client that a rule admits.",
    ].join("\n");
}

/** Returns a failure if no planned rule admits the probe, since Pulumi could never deploy with it again. */
export function findProbeFailures(planned: RulesAndProbe, now: Date): readonly CheckFailure[] {
    if (findAdmittingRules(planned, now)?.length !== 0) return [];
    const reason =
        "No planned rule admits this certificate, so the next deployment would be locked out. Use a client " +
        `that a rule admits (${nameArgument("operator")} of AccountMfa), or keep a rule for an address (${nameArgument("backupIpRanges")}).`;
    return [{ property: "probe", reason }];
}

export function toCheckFailures(refusal: LockoutError | undefined): readonly CheckFailure[] {
    return refusal === undefined ? [] : [{ property: "rules", reason: refusal.message }];
}

/** If the identity's new certificate is still unknown, returns the identity with its previous certificate. */
function findIdentityBeforeReissue(
    identity: Planned<ProtectedIdentity>,
    previous: readonly ProtectedIdentity[],
): readonly ProtectedIdentity[] {
    if (identity === UNKNOWN || identity.certificatePem !== UNKNOWN || identity.sourceIp === UNKNOWN)
        return [];
    const before = previous.find(({ name }) => name === identity.name);
    return before?.certificatePem === undefined ? [] : [{ ...before, sourceIp: identity.sourceIp }];
}

/** Converts a declared rule for `decideAccess`. Its name serves as the id, since the rule may not exist yet. */
export function parsePlannedRule(rule: unknown): AccessRule {
    const parsed = ruleSchema.safeParse(rule);
    if (!parsed.success) {
        return { id: "a rule not known yet", authorities: [], cns: [], ipRanges: [], pending: true };
    }
    const { name, authorityPems, cns, ipRanges } = parsed.data;
    const pems = Array.isArray(authorityPems) ? authorityPems : [UNKNOWN];
    const authorities = pems.map((pem, index) => ({
        id: `CA ${index + 1}`,
        // An unknown certificate is left out, which makes the verdict `undetermined`.
        ...(typeof pem === "string" ? { certificatePem: pem } : {}),
    }));
    return { id: `"${name}"`, authorities, cns, ipRanges };
}
