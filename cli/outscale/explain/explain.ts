/** Builds the access report of an OUTSCALE account: who each rule admits, and who would lose access without it. */
import { readCommonName, readValidityPeriod } from "../../../provider/pki/x509/chain";
import { fingerprintSha1 } from "../../../provider/pki/x509/pem";
import {
    toAccountAccess,
    withoutAuthority,
    type ApiRule,
} from "../../../provider/outscale/lockout/account-access";
import { ANY_IPV4 } from "../../../provider/shared/ranges";
import {
    decideAccess,
    type AccessDecision,
    type AccessRule,
    type Identity,
} from "../../../provider/outscale/lockout/access-decision";
import type { ApiAccessPolicy, Ca } from "../../../provider/outscale/api/objects";
import { describeRule, type ProtectedIdentity } from "../../../provider/outscale/lockout/protection";
import { explainKeys } from "./keys";
import type { OwnedKey } from "../../../provider/outscale/access-key/account-keys";
import { findLosses, findLossesByRule, evaluateAccess } from "./losses";
import type { AccessReport, AccessSource, CertificateSummary } from "./report";
import { explainPolicy } from "./trusted-session";

/** The known configuration of an account, read from the API or a stack's state, in the API's format. */
export interface AccountSnapshot {
    readonly source: AccessSource;
    readonly rules: readonly ApiRule[];
    /** The names of planned rules that are missing from `rules`, because a preview does not show their criteria. */
    readonly unknownRules?: readonly string[];
    /** An empty `CaFingerprint` means unknown. If a rule names a CA that is not in this list, the CA was deleted. */
    readonly cas: readonly Ca[];
    readonly keys?: readonly OwnedKey[] | undefined;
    readonly policy?: ApiAccessPolicy | undefined;
    /** The id of the access key that read the account. */
    readonly callingKey?: string | undefined;
    /** Messages about data that could not be read. */
    readonly notes: readonly string[];
}

/** The identities to report on, and the CA certificates needed to evaluate them. */
export interface AccessQuery {
    /** Each identity has a unique name. */
    readonly identities: readonly ProtectedIdentity[];
    /** CA certificates (PEM) in addition to those of the identities. Matched to the account's CAs by fingerprint. */
    readonly authorityPems: readonly string[];
}

/** Builds the report for the time `at`, without any API call, by the same logic as the provider's lock-out check. */
export function explainAccess(snapshot: AccountSnapshot, query: AccessQuery, at: Date): AccessReport {
    const { identities } = query;
    const pems = [...query.authorityPems, ...identities.flatMap(({ authorityPems }) => authorityPems)];
    const { rules, getAuthority } = toAccountAccess(snapshot.rules, snapshot.cas, pems);
    const { accesses: accessByIdentity, verdicts } = evaluateAccess(rules, identities, at);
    const lossesByRuleId = findLossesByRule(accessByIdentity);

    const unknownCas = snapshot.cas.filter(
        ({ CaId }) =>
            getAuthority(CaId).certificatePem === undefined && findRulesNamingCa(rules, CaId).length > 0,
    );
    // A trusted session waives a rule's certificate, but not its addresses.
    const waived = (snapshot.policy?.RequireTrustedEnv === true ? rules : []).map((rule) => ({
        ...rule,
        authorities: [],
        ipRanges:
            rule.authorities.length > 0 && rule.ipRanges.length === 0 ? [ANY_IPV4, "::/0"] : rule.ipRanges,
    }));
    const applySession = ({ verdict, by }: Pick<AccessDecision, "verdict" | "by">, identity: Identity) => {
        const inSession = verdict === "refused" ? decideAccess(waived, identity, at).by : [];
        return inSession.length > by.length
            ? { verdict: "sessionOnly" as const, by: inSession }
            : { verdict, by };
    };
    return {
        version: 1,
        source: snapshot.source,
        at: at.toISOString(),
        identities: accessByIdentity.map(({ identity, decision }) => ({
            name: identity.name,
            sourceIp: identity.sourceIp ?? null,
            certificate: summariseCertificatePem(identity.certificatePem),
            ...applySession(decision, identity),
        })),
        rules: rules.map((rule, index) => ({
            id: rule.id,
            description: rule.description ?? "",
            caIds: rule.authorities.map(({ id }) => id),
            cns: rule.cns,
            ipRanges: rule.ipRanges,
            summary: describeRule(rule),
            verdicts: verdicts[index] ?? [],
            without: lossesByRuleId.get(rule.id) ?? [],
            // A stack's state may lack some of the account's rules, so it cannot prove that only one rule exists.
            isLast: snapshot.source.kind === "account" && rules.length === 1,
        })),
        authorities: snapshot.cas.map((ca) => ({
            id: ca.CaId,
            description: ca.Description,
            fingerprint: ca.CaFingerprint === "" ? null : ca.CaFingerprint,
            certificate: summariseCertificatePem(getAuthority(ca.CaId).certificatePem),
            rules: findRulesNamingCa(rules, ca.CaId),
            without: findLosses(accessByIdentity, (rule) => withoutAuthority([rule], ca.CaId)[0], at),
        })),
        keys: snapshot.keys
            ? explainKeys(
                  snapshot.keys,
                  snapshot.callingKey,
                  at,
                  snapshot.policy?.RequireTrustedEnvSecureMode,
              )
            : null,
        policy: snapshot.policy
            ? explainPolicy(snapshot.policy, rules, snapshot.keys ?? [], accessByIdentity, at)
            : null,
        notes: [...snapshot.notes, ...describeMissingInput(query, unknownCas)],
    };
}

/** Adds a placeholder for each other CA that the rules name, so that it does not look deleted. */
export function addPlaceholderCas(known: readonly Ca[], rules: readonly ApiRule[]): readonly Ca[] {
    const ids = [...new Set(rules.flatMap(({ CaIds }) => CaIds))].filter(
        (id) => !known.some(({ CaId }) => CaId === id),
    );
    return [...known, ...ids.map((CaId) => ({ CaId, CaFingerprint: "", Description: "" }))];
}

function findRulesNamingCa(rules: readonly AccessRule[], caId: string): readonly string[] {
    return rules.filter(({ authorities }) => authorities.some(({ id }) => id === caId)).map(({ id }) => id);
}

function summariseCertificatePem(pem: string | undefined): CertificateSummary | null {
    if (pem === undefined) return null;
    const { notBefore, notAfter } = readValidityPeriod(pem);
    return {
        commonName: readCommonName(pem) ?? null,
        notBefore: notBefore.toISOString(),
        notAfter: notAfter.toISOString(),
        fingerprint: fingerprintSha1(pem),
    };
}

/** Returns notes on missing input that limits the report: no identities, or unknown CA certificates. */
function describeMissingInput({ identities }: AccessQuery, unknownCas: readonly Ca[]): readonly string[] {
    if (identities.length === 0) {
        return [
            "No identities were given, so the report cannot say who is admitted. Add some with --identity or --identities.",
        ];
    }
    if (!identities.some(({ certificatePem }) => certificatePem !== undefined)) return [];
    return unknownCas.map(({ CaId, CaFingerprint }) => {
        const fingerprintNote = CaFingerprint === "" ? "" : ` (SHA-1 ${CaFingerprint})`;
        return (
            `The certificate of ${CaId}${fingerprintNote} is unknown, and the API never returns it. Give its PEM file ` +
            `with --authority to evaluate the rules that name it.`
        );
    });
}
