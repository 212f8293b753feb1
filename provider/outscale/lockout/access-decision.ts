/** Decides, without calling the API, whether a set of OUTSCALE access rules admits a caller. */
import { verifyClientCertificate, readCommonName } from "../../pki/x509/chain";
import { memoizeWeak } from "../../shared/memo";
import {
    ANY_IPV4,
    coversRange,
    rangesOverlap,
    parseRange,
    intersectRanges,
    type AddressRange,
} from "../../shared/ranges";

/** A certificate authority that a rule refers to. */
export interface Authority {
    /** The name used in messages: `ca-…` if the authority is on the account. */
    readonly id: string;
    /** Absent if the program does not have the certificate: the API never returns it. */
    readonly certificatePem?: string;
    /** Whether the authority was deleted from the account. It then admits nobody. */
    readonly gone?: boolean;
}

/** An API access rule. A caller must match one entry in each non-empty list: authorities, cns and ipRanges. */
export interface AccessRule {
    /** The name used in decisions: `aar-…` if the rule is on the account. */
    readonly id: string;
    /** Only used in messages. */
    readonly description?: string;
    /** The accepted issuers of the caller's certificate. Empty: no certificate is required. */
    readonly authorities: readonly Authority[];
    /** Subject common names, compared exactly; empty: any. */
    readonly cns: readonly string[];
    /** Addresses or CIDR ranges; empty: any. */
    readonly ipRanges: readonly string[];
    /** Whether a part of the rule is still unknown, in a preview. Its verdict is then `undetermined`. */
    readonly pending?: boolean;
}

/** A caller of the API. */
export interface Identity {
    /** The name used in error messages. */
    readonly name: string;
    /** An address, or a range that must be admitted in full. Default: any IPv4 address. */
    readonly sourceIp?: string | undefined;
    /** The client certificate that the caller presents. Default: none. */
    readonly certificatePem?: string | undefined;
    /** The common name of a certificate that is still to be issued, and is taken on trust. "" matches any. */
    readonly plannedName?: string | undefined;
    /** The `id` of that certificate's authority. Default: any. An authority whose `id` is "" matches too. */
    readonly plannedIssuer?: string | undefined;
}

/** `undetermined` means that a rule, or the certificate of an authority, is unknown. */
export type Verdict = "admitted" | "refused" | "undetermined";

/** One rule's verdict on an identity. */
export interface RuleVerdict {
    /** The `id` of the AccessRule. */
    readonly ruleId: string;
    /** The verdict for those addresses of the identity that lie within the rule's ranges. */
    readonly verdict: Verdict;
    /** The reason for the verdict, as a sentence fragment for messages. */
    readonly reason: string;
    /** The problem with the certificate or its authority, if that is the only reason for the refusal. */
    readonly fault?: string;
    /** Set if the rule does not list the certificate's common name. */
    readonly isNameRefused?: true;
}

/** Whether an identity is admitted, by which rules, and from where. */
export interface AccessDecision {
    /** `admitted` only if every address of the identity is admitted. */
    readonly verdict: Verdict;
    /** The ids of the rules that admit the identity from at least some of its addresses. */
    readonly by: readonly string[];
    /** Each rule's verdict, in the order of the rules. */
    readonly rules: readonly RuleVerdict[];
    /** The identity's addresses that are admitted; ranges may overlap. */
    readonly admitted: readonly AddressRange[];
    /** The identity's addresses that are admitted or undetermined. */
    readonly possible: readonly AddressRange[];
}

/**
 * Decides whether the rules admit the identity at the given time. One matching rule is enough, and different rules may
 * admit different parts of the identity's addresses.
 *
 * The check is deliberately as strict as OUTSCALE's user guide ("About API Access Rules"): the rule's authority must
 * have issued the certificate directly, both must be valid, and the certificate must allow client authentication.
 *
 * @throws PortcullisError `InvalidInput` if an address is invalid, or if a rule requires a certificate and the
 * identity's `certificatePem` is set but is not exactly one certificate
 */
export function decideAccess(rules: readonly AccessRule[], identity: Identity, at: Date): AccessDecision {
    const evaluations = rules.map((rule) => evaluateRule(rule, identity, at));
    const verdicts = evaluations.map(({ ranges: _ranges, ...ruleVerdict }) => ruleVerdict);
    return { ...combineEvaluations(evaluations, identity), rules: verdicts };
}

export function combineEvaluations(
    evaluations: readonly RuleEvaluation[],
    identity: Identity,
): Omit<AccessDecision, "rules"> {
    const source = parseRange(identity.sourceIp ?? ANY_IPV4);
    const notRefusing = evaluations.filter((entry) => entry.verdict !== "refused");
    const admitting = notRefusing.filter((entry) => entry.verdict === "admitted");
    const [admitted, possible] = [listRanges(admitting), listRanges(notRefusing)];
    const verdictIfNotAdmitted = coversRange(possible, source) ? "undetermined" : "refused";
    const verdict = coversRange(admitted, source) ? "admitted" : verdictIfNotAdmitted;
    return { verdict, admitted, possible, by: admitting.map((entry) => entry.ruleId) };
}

/** `flatMap` takes many times longer, which shows in the report on a large account. */
export function listRanges(evaluations: readonly RuleEvaluation[]): AddressRange[] {
    const all: AddressRange[] = [];
    for (const { ranges } of evaluations) for (const range of ranges) all.push(range);
    return all;
}

export interface RuleEvaluation extends RuleVerdict {
    /** The addresses of the identity that the verdict applies to. */
    readonly ranges: readonly AddressRange[];
}

export function evaluateRule(rule: AccessRule, identity: Identity, at: Date): RuleEvaluation {
    const source = parseRange(identity.sourceIp ?? ANY_IPV4);
    const ranges = rule.ipRanges.length === 0 ? [source] : [];
    for (const text of rule.ipRanges) {
        const range = parseRange(text);
        if (rangesOverlap(range, source)) ranges.push(intersectRanges(range, source));
    }
    const conclude = (verdict: Verdict, reason: string) => ({ ruleId: rule.id, verdict, reason, ranges });
    if (rule.pending === true)
        return { ...conclude("undetermined", "the rule is not known until deployment"), ranges: [source] };
    if (rule.authorities.length === 0 && rule.ipRanges.length === 0) {
        return conclude("refused", "the rule names neither a CA nor an address");
    }
    if (ranges.length === 0) {
        return conclude("refused", `${identity.sourceIp ?? ANY_IPV4} is outside ${rule.ipRanges.join(", ")}`);
    }
    const isPartial = rule.ipRanges.length > 0 && !coversRange(ranges, source);
    const addressText = isPartial
        ? `from ${rule.ipRanges.join(", ")} only`
        : "from every address of the identity";
    if (rule.authorities.length === 0) return conclude("admitted", addressText);
    const { plannedName: cn, plannedIssuer } = identity;
    const hasIssuer =
        plannedIssuer === undefined || rule.authorities.some(({ id }) => id === "" || id === plannedIssuer);
    if (cn !== undefined && hasIssuer && (cn === "" || allowsName(rule, cn)))
        return conclude("admitted", addressText);
    if (identity.certificatePem === undefined) return conclude("refused", "the rule requires a certificate");
    return evaluateCertificate(rule, identity, at, addressText, conclude);
}

function allowsName({ cns }: AccessRule, commonName: string | undefined): boolean {
    return cns.length === 0 || (commonName !== undefined && cns.includes(commonName));
}

const readIdentityName = memoizeWeak(({ certificatePem = "" }: Identity) => readCommonName(certificatePem));

function evaluateCertificate(
    rule: AccessRule,
    identity: Identity,
    at: Date,
    addressText: string,
    conclude: (verdict: Verdict, reason: string) => RuleEvaluation,
): RuleEvaluation {
    const { certificatePem = "" } = identity;
    const commonName = readIdentityName(identity);
    if (!allowsName(rule, commonName)) {
        const reason = `the certificate's CN ${commonName ?? "(none)"} is not among ${rule.cns.join(", ")}`;
        return { ...conclude("refused", reason), isNameRefused: true };
    }
    const failures: string[] = [];
    let firstProblem: string | undefined;
    let unknownAuthority: Authority | undefined;
    for (const authority of rule.authorities) {
        if (authority.gone === true) {
            const reason = `${authority.id} is no longer on the account`;
            firstProblem ??= reason;
            failures.push(reason);
            continue;
        }
        if (authority.certificatePem === undefined) {
            unknownAuthority = authority;
            continue;
        }
        const { trusted, reason } = verifyClientCertificate(certificatePem, authority.certificatePem, at);
        if (trusted) return conclude("admitted", `a certificate of ${authority.id}, ${addressText}`);
        firstProblem ??= reason;
        failures.push(`${authority.id}: ${reason ?? "not trusted"}`);
    }
    if (unknownAuthority !== undefined) {
        return conclude("undetermined", `the certificate of ${unknownAuthority.id} is unknown`);
    }
    const refused = conclude("refused", failures.join("; "));
    return firstProblem === undefined ? refused : { ...refused, fault: firstProblem };
}
