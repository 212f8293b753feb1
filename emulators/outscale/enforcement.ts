/**
 * Decides whether OUTSCALE's API access rules admit a caller. At least one rule must match. A rule matches if all its
 * criteria (IP ranges, CAs, common names) do, and a criterion matches if any of its entries does.
 */
import { rangeContains } from "./addresses";
import { parseClientCertificate, readPem, isAcceptedByCa, type ParsedCertificate } from "./certificates";
import type { AccountState, ApiAccessRuleRecord, CaRecord } from "./state/state";

/** A caller, as the API sees it. */
export interface Caller {
    /** An IPv4 or IPv6 address. */
    readonly sourceAddress: string;
    /** The client certificate from the TLS handshake, in DER. */
    readonly certificate?: Buffer | undefined;
    /** The access key that signed the request. Default: the root user's first key. */
    readonly accessKey?: string | undefined;
    /** The request's User-Agent header. It is only logged. */
    readonly userAgent?: string | undefined;
}

/** The part of an account that decides admission. */
export type EnforcedState = Pick<AccountState, "rules" | "cas" | "policy">;

/**
 * The calls that need a client certificate even under the `RequireTrustedEnv` policy (a "trusted session"), which
 * waives the certificate for all other calls. OUTSCALE's API specification marks them `ApiKeyAuthSec`.
 */
const ALWAYS_NEED_CERTIFICATE = new Set([
    "CreateCa",
    "ReadCas",
    "UpdateCa",
    "DeleteCa",
    "CreateApiAccessRule",
    "ReadApiAccessRules",
    "UpdateApiAccessRule",
    "DeleteApiAccessRule",
    "ReadApiAccessPolicy",
    "UpdateApiAccessPolicy",
    "CreateAccessKey",
    "ReadAccessKeys",
    "UpdateAccessKey",
    "DeleteAccessKey",
]);

function matchesCommonName(rule: ApiAccessRuleRecord, leaf: ParsedCertificate): boolean {
    if (rule.Cns.length === 0) return true;
    // A certificate with several common names never matches, since OUTSCALE does not document which one counts.
    const [name, ...otherNames] = leaf.commonNames;
    return name !== undefined && otherNames.length === 0 && rule.Cns.includes(name);
}

function matchesCertificate(
    rule: ApiAccessRuleRecord,
    cas: readonly CaRecord[],
    leaf: ParsedCertificate | undefined,
    now: number,
): boolean {
    if (leaf === undefined || !matchesCommonName(rule, leaf)) return false;
    return cas.some((ca) => {
        if (!rule.CaIds.includes(ca.CaId)) return false;
        const caCertificate = readPem(ca.CaPem);
        return !("unreadable" in caCertificate) && isAcceptedByCa(leaf, caCertificate, now);
    });
}

/** Checks whether any rule admits the caller to the call. IP ranges apply even if the certificate is waived. */
export function isAdmitted(state: EnforcedState, caller: Caller, call: string, now: number): boolean {
    const leaf = parseClientCertificate(caller.certificate);
    const needsCertificate = !state.policy.RequireTrustedEnv || ALWAYS_NEED_CERTIFICATE.has(call);
    return state.rules.some((rule) => {
        // `Cns` lists common names. The API refuses a rule that has `Cns` but no `CaIds`.
        const hasCertificateCriteria = rule.CaIds.length > 0 || rule.Cns.length > 0;
        if (!hasCertificateCriteria && rule.IpRanges.length === 0) return false;
        const isInRange = rule.IpRanges.some((range) => rangeContains(range, caller.sourceAddress));
        if (rule.IpRanges.length > 0 && !isInRange) return false;
        if (!hasCertificateCriteria || !needsCertificate) return true;
        return matchesCertificate(rule, state.cas, leaf, now);
    });
}

/** The longest supported delay between a change and its enforcement. Older history is discarded. */
const MAX_LAG_MS = 3_600_000;

/** Records past rules, CAs and policies, so that enforcement can lag behind changes. */
export class EnforcementHistory {
    private entries: { readonly since: number; readonly state: EnforcedState }[] = [];

    public record(state: EnforcedState, since: number): void {
        const last = this.entries.at(-1);
        if (last !== undefined && last.since === since) this.entries.pop();
        this.entries.push({ since, state });
        const oldestNeededTime = since - MAX_LAG_MS;
        const oldestNeededIndex = this.entries.findLastIndex((entry) => entry.since <= oldestNeededTime);
        if (oldestNeededIndex > 0) this.entries.splice(0, oldestNeededIndex);
    }

    public reset(state: EnforcedState): void {
        this.entries = [{ since: Number.NEGATIVE_INFINITY, state }];
    }

    /** Returns the state that was current at `time`, or the oldest recorded state if `time` is earlier. */
    public at(time: number): EnforcedState | undefined {
        return (this.entries.findLast((entry) => entry.since <= time) ?? this.entries[0])?.state;
    }
}
