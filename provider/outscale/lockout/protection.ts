/** Finds the callers that a change of OUTSCALE access rules would lock out, and describes them for errors. */
import { canonicalJson } from "../../shared/canonical-json";
import { PortcullisError } from "../../shared/errors";
import { groupBy } from "../../shared/group-by";
import { coversAllRanges } from "../../shared/ranges";
import { decideAccess, type AccessRule, type Identity, type RuleVerdict } from "./access-decision";
import { formatRefusal, type Lockout, type RefusedChange } from "./refusal-text";

/** A caller of the API that no change may lock out. */
export interface ProtectedIdentity extends Identity {
    /** Certificates of the authorities that may have issued `certificatePem`. The API never returns CA certificates. */
    readonly authorityPems: readonly string[];
}

/**
 * Returns the identities that the change would or might lock out, from any of their addresses. Uncertainty counts
 * against the change: an undetermined verdict is treated as admitted before the change, and as refused after it.
 */
export function findLockouts(
    before: readonly AccessRule[],
    after: readonly AccessRule[],
    identities: readonly Identity[],
    at: Date,
): readonly Lockout[] {
    const changedIds = findChangedRuleIds(before, after);
    return identities.flatMap((identity) => {
        const decisionBefore = decideAccess(before, identity, at);
        // The identity loses nothing if all rules that may admit it are unchanged.
        const possiblyAdmitting = decisionBefore.rules.filter(({ verdict }) => verdict !== "refused");
        if (!possiblyAdmitting.some(({ ruleId }) => changedIds.has(ruleId))) return [];
        const decisionAfter = decideAccess(after, identity, at);
        // Compare addresses, not verdicts: an identity admitted from only some addresses can still lose those.
        if (coversAllRanges(decisionAfter.admitted, decisionBefore.possible)) return [];
        return [{ identity, after: decisionAfter }];
    });
}

/** Returns the ids of the rules that the change deletes, or whose criteria it changes. */
function findChangedRuleIds(before: readonly AccessRule[], after: readonly AccessRule[]): Set<string> {
    const remaining = new Set(after);
    const afterById = groupBy(after, ({ id }) => id);
    const isChanged = (rule: AccessRule): boolean => {
        // Fast path: untouched rules are the same objects in both lists.
        if (remaining.has(rule)) return false;
        return !afterById.get(rule.id)?.some((other) => serializeCriteria(other) === serializeCriteria(rule));
    };
    return new Set(before.filter(isChanged).map(({ id }) => id));
}

function serializeCriteria({ description: _description, ...criteria }: AccessRule): string {
    return canonicalJson(criteria);
}

/**
 * Returns the current identities, followed by a copy with the previous certificate for each identity whose certificate
 * has changed. Users receive their new certificates only when this deployment ends.
 */
export function withPreviousCertificates(
    previous: readonly ProtectedIdentity[],
    current: readonly ProtectedIdentity[],
): readonly ProtectedIdentity[] {
    const withOldCertificate = current.flatMap((identity) => {
        const before = previous.find((candidate) => candidate.name === identity.name);
        if (before?.certificatePem === undefined || before.certificatePem === identity.certificatePem)
            return [];
        const { certificatePem, authorityPems } = before;
        return [{ ...identity, certificatePem, authorityPems }];
    });
    return [...current, ...withOldCertificate];
}

/** Thrown instead of making a change that would lock out protected identities. */
export class LockoutError extends PortcullisError {
    public readonly lockouts: readonly Lockout[];
    /** The rules that would remain after the change. */
    public readonly remaining: readonly AccessRule[];

    constructor(change: RefusedChange) {
        super({ code: "Lockout", ...formatRefusal(change) });
        this.name = "LockoutError";
        this.lockouts = change.lockouts;
        this.remaining = change.remaining;
    }
}

/** A message lists this many reasons, then "and N more rules". */
const MAX_REASONS = 6;

/** Explains why the rules refuse the identity. If there are too many reasons, certificate problems come first. */
export function describeLockout({ identity, after }: Lockout): string {
    const omittedCount = after.rules.length - MAX_REASONS;
    const isCertificateProblem = ({ verdict, fault }: RuleVerdict): boolean =>
        verdict === "undetermined" || fault !== undefined;
    const rest = after.rules.filter((rule) => !isCertificateProblem(rule));
    const ordered = omittedCount > 0 ? [...after.rules.filter(isCertificateProblem), ...rest] : after.rules;
    const reasons = [
        ...ordered.slice(0, MAX_REASONS).map(({ ruleId, reason }) => `${ruleId}: ${reason}`),
        ...(omittedCount > 0 ? [`and ${omittedCount} more rules`] : []),
    ].join("; ");
    const outcome = after.verdict === "undetermined" ? "might not be admitted" : "would not be admitted";
    return `the protected identity ${describeIdentity(identity)} ${outcome}${reasons === "" ? "" : ` (${reasons})`}.`;
}

export function describeIdentity(identity: Identity): string {
    const from = identity.sourceIp === undefined ? "from any IPv4 address" : `from ${identity.sourceIp}`;
    return `"${identity.name}" (${from}, ${identity.certificatePem === undefined ? "without a" : "with its"} client certificate)`;
}

/** Formats a rule for messages. The text starts with the rule's id. */
export function describeRule(rule: AccessRule): string {
    const parts = [
        rule.authorities.length > 0 ? `CA ${rule.authorities.map(({ id }) => id).join(" or ")}` : "",
        rule.cns.length > 0 ? `CN ${rule.cns.join(" or ")}` : "",
        rule.ipRanges.length > 0 ? `IP ${rule.ipRanges.join(" or ")}` : "",
    ].filter((part) => part !== "");
    const title = rule.description === undefined || rule.description === "" ? "" : ` "${rule.description}"`;
    return `${rule.id}${title} [${parts.join(", ")}]`;
}

/** Takes texts from `describeRule`, and returns those whose rule ids are not in `knownIds`. */
export function filterUnknownRules(descriptions: readonly string[], knownIds: readonly string[]): string[] {
    return descriptions.filter((rule) => !knownIds.includes(rule.split(" ", 1)[0] ?? ""));
}
