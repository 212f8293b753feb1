/** Reads an OUTSCALE account's access rules, and checks for lock-outs before any call that narrows access. */
import { findHandover } from "../../pki/clients/client-run";
import { formatConfirmation } from "../../pki/clients/earlier";
import { fingerprintSha1 } from "../../pki/x509/pem";
import type { Context } from "../../engine/resource";
import type { AccessRule, Authority } from "./access-decision";
import type { ApiAccessRule, Ca } from "../api/calls";
import type { CallOptions, OutscaleApi } from "../api/client";
import { readCas, readRules } from "../rule/rule-calls";
import { getRunState } from "../run-state";
import type { ProtectionInputs } from "../schemas";
import { withPreviousCertificates, LockoutError, findLockouts, type ProtectedIdentity } from "./protection";

export type ApiContext = Context<OutscaleApi>;
export type ApiRule = ApiAccessRule;

export interface AccountAccess {
    readonly rules: readonly AccessRule[];
    readonly getAuthority: (id: string) => Authority;
}

/** Reads the rules and CAs. The API returns only a CA's fingerprint, which is of no use without `knownPems`. */
export async function readAccess(
    api: OutscaleApi,
    knownPems: readonly string[],
    options?: CallOptions,
): Promise<AccountAccess> {
    if (knownPems.length === 0) {
        const rules = await readRules(api, options);
        return { rules: rules.map((rule) => toAccessRule(rule)), getAuthority: (id) => ({ id }) };
    }
    const [rules, cas] = await Promise.all([readRules(api, options), readCas(api, options)]);
    return toAccountAccess(rules, cas, knownPems);
}

export function toAccountAccess(
    rules: readonly ApiRule[],
    cas: readonly Ca[],
    knownPems: readonly string[],
): AccountAccess {
    const byFingerprint = new Map(knownPems.map((pem) => [fingerprintSha1(pem), pem]));
    const getAuthority = (id: string): Authority => {
        const ca = cas.find((candidate) => candidate.CaId === id);
        if (ca === undefined) return { id, gone: true };
        const certificatePem = byFingerprint.get(ca.CaFingerprint);
        return certificatePem === undefined ? { id } : { id, certificatePem };
    };
    return { getAuthority, rules: rules.map((rule) => toAccessRule(rule, getAuthority)) };
}

export function toAccessRule(rule: ApiRule, getAuthority = (id: string): Authority => ({ id })): AccessRule {
    const { ApiAccessRuleId: id, Description: description, CaIds, Cns: cns, IpRanges: ipRanges } = rule;
    return { id, description, authorities: CaIds.map(getAuthority), cns, ipRanges };
}

export function withoutRule(rules: readonly AccessRule[], id: string): readonly AccessRule[] {
    return rules.filter((rule) => rule.id !== id);
}

/** Simulates deleting an authority: rules still refer to it, but it admits nobody. */
export function withoutAuthority(rules: readonly AccessRule[], id: string): readonly AccessRule[] {
    const markDeleted = (ca: Authority): Authority => (ca.id === id ? { id, gone: true } : ca);
    return rules.map((rule) => {
        if (!rule.authorities.some((ca) => ca.id === id && ca.gone !== true)) return rule;
        return { ...rule, authorities: rule.authorities.map(markDeleted) };
    });
}

/** Returns a client that tries these certificates, in order, if the rules refuse the configured credentials. */
export function withFallbackCertificates(
    api: OutscaleApi,
    ...inputs: readonly Pick<ProtectionInputs, "clientCertificates">[]
): OutscaleApi {
    return inputs
        .flatMap(({ clientCertificates }) => clientCertificates)
        .reduce((client, certificate) => client.withFallbackCertificate(certificate), api);
}

/** The protected identities: the callers that a change must not lock out. */
export interface Protection {
    /** As of the last deployment. */
    readonly previous: readonly ProtectedIdentity[];
    /** As the program declares them now. */
    readonly current: readonly ProtectedIdentity[];
    /** Whether the resource was removed from the program, so the user can no longer edit its `protect` argument. */
    readonly isUndeclared?: boolean;
}

export interface NarrowingChange<Result> extends Protection {
    /** The change in words, for messages, such as "delete the rule aar-…". */
    readonly action: string;
    /** Returns the rules as they would be after the change. */
    readonly simulate: (access: AccountAccess) => readonly AccessRule[];
    readonly execute: () => Promise<Result>;
}

/**
 * Executes the change only if every protected identity stays admitted. Changes run one at a time in this process, each
 * against freshly read rules, so that two changes that are harmless alone cannot combine into a lock-out.
 * @throws LockoutError before anything has been changed.
 */
export function narrowAccess<Result>(context: ApiContext, change: NarrowingChange<Result>): Promise<Result> {
    const { client } = context;
    const { action, previous, current, simulate, isUndeclared = false, execute } = change;
    return client.runExclusively(async () => {
        // Users get new certificates only when the deployment ends, so their previous ones must keep working too.
        const unconfirmed = current.flatMap((identity) => listUnconfirmed(identity, context));
        const identities = [...withPreviousCertificates(previous, current), ...unconfirmed];
        if (identities.length === 0) return execute();
        const knownPems = [...previous, ...current].flatMap((identity) => identity.authorityPems);
        const access = await readAccess(client, knownPems);
        const remaining = simulate(access);
        const lockouts = findLockouts(access.rules, remaining, identities, context.now());
        if (lockouts.length === 0) return execute();
        const currentIdentities = new Set<object>(current);
        const previousLockouts = lockouts.filter(({ identity }) => !currentIdentities.has(identity));
        const confirmations = unconfirmed
            .filter((earlier) => lockouts.some(({ identity }) => identity === earlier))
            .map(({ confirmation }) => confirmation);
        throw new LockoutError({
            action,
            lockouts,
            previousLockouts,
            remaining,
            assurance: "It was not made.",
            isUndeclared,
            confirmations: [...new Set(confirmations)],
            protectedByDefault: getRunState(context).protectedByDefault,
        });
    });
}

/** Returns a copy of the identity for each earlier certificate that its ClientCertificate's holder may still use. */
function listUnconfirmed(identity: ProtectedIdentity, { declared }: ApiContext) {
    const { serialNumber = "", earlierPems = [] } =
        findHandover(identity.certificatePem ?? "", declared) ?? {};
    const confirmation = `once ${identity.name} uses it, ${formatConfirmation(serialNumber)} of the ClientCertificate`;
    return earlierPems.map((certificatePem) => ({ ...identity, certificatePem, confirmation }));
}
