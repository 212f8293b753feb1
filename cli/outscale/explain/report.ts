/** Defines the access report of an OUTSCALE account, exactly as `portcullis access explain --json` prints it. */
import type { Verdict } from "../../../provider/outscale/lockout/access-decision";

/**
 * Shows who can access an account, and the effect of removing a rule, CA or key. Absent values are null, and times are
 * ISO 8601 in UTC. While `version` is 1, properties may be added, but existing ones keep their name and meaning.
 */
export interface AccessReport {
    readonly version: 1;
    readonly source: AccessSource;
    readonly account?: AccountName;
    /** The time for which access was evaluated. */
    readonly at: string;
    readonly identities: readonly IdentityReport[];
    readonly rules: readonly RuleReport[];
    readonly authorities: readonly AuthorityReport[];
    /** The access keys. Null if the Pulumi state contains none, or if the caller lacks permission to read them. */
    readonly keys: readonly KeyReport[] | null;
    /** Null if the policy is unknown. */
    readonly policy: PolicyReport | null;
    /** Messages about data that was unknown or omitted, and how to supply it. */
    readonly notes: readonly string[];
    /** The unexpired client certificates that the state knows. Present only with `--state`. */
    readonly certificates?: readonly CertificateReport[];
    /** Present only with `--recent-calls`. */
    readonly recentCalls?: RecentCallsReport;
}

/** The origin of the report's data: the live account, an exported Pulumi state, or the account after a preview. */
export type AccessSource =
    | { readonly kind: "account"; readonly endpoint: string; readonly region: string }
    /** `stack` is `<project>/<stack>`, or null for a state without resources. */
    | { readonly kind: "state"; readonly file: string; readonly stack: string | null }
    | { readonly kind: "preview"; readonly file: string };

export interface CertificateReport {
    readonly holder: string;
    /** This and the key are null if an older release recorded only the end. */
    readonly serialNumber: string | null;
    readonly keyFingerprint: string | null;
    readonly notAfter: string;
    readonly status: "current" | "earlier" | "removed";
    /** The ids of the rules that accept it, from their addresses. */
    readonly by: readonly string[];
    /** The ids of the rules that accept it only if it is from a CA whose certificate is not known. */
    readonly undetermined: readonly string[];
}

/** The account that a report is about. A value that is not known is null. */
export interface AccountName {
    readonly id: string | null;
    readonly region: string | null;
    /** Where the access key came from, such as `OSC_ACCESS_KEY`. */
    readonly keySource: string | null;
}

export interface CertificateSummary {
    /** The subject's common name, or null if it cannot be determined. */
    readonly commonName: string | null;
    readonly notBefore: string;
    readonly notAfter: string;
    /** SHA-1 of the DER, lower-case hexadecimal. */
    readonly fingerprint: string;
}

/** A caller whose access is evaluated: a source address with an optional client certificate. */
export interface IdentityReport {
    /** Unique within the report. */
    readonly name: string;
    /** An address or range; null means any IPv4 address. */
    readonly sourceIp: string | null;
    /** The client certificate that the identity presents, or null for none. */
    readonly certificate: CertificateSummary | null;
    /**
     * `admitted` only if every address of the identity is admitted. `sessionOnly` if rules that refuse its certificate,
     * or the lack of one, admit it in the trusted session: for all calls that do not manage access.
     */
    readonly verdict: Verdict | "sessionOnly";
    /** Ids of the rules that admit the identity from all or some of its addresses. */
    readonly by: readonly string[];
}

/** The access that one identity would lose. */
export interface Loss {
    /** The identity's name. */
    readonly identity: string;
    /**
     * `lockedOut`: no address would be admitted any more. `narrowed`: fewer addresses would be admitted. `uncertain`:
     * the effect depends on an unknown certificate.
     */
    readonly effect: "lockedOut" | "narrowed" | "uncertain";
}

export interface RuleReport {
    readonly id: string;
    readonly description: string;
    readonly caIds: readonly string[];
    readonly cns: readonly string[];
    readonly ipRanges: readonly string[];
    /** A summary of the rule's criteria. In contrast, `description` is the text stored with the rule. */
    readonly summary: string;
    /** The rule's verdict on each identity, in the order of `identities`. */
    readonly verdicts: readonly {
        readonly identity: string;
        readonly verdict: Verdict;
        readonly reason: string;
    }[];
    /** The losses if the rule were deleted. */
    readonly without: readonly Loss[];
    /** Whether this is the account's last rule, which the API refuses to delete. Always false for a Pulumi state. */
    readonly isLast: boolean;
}

export interface AuthorityReport {
    readonly id: string;
    readonly description: string;
    /** SHA-1 of the certificate's DER, as registered on the account; null if unknown. */
    readonly fingerprint: string | null;
    /** Null if unknown, since the API never returns the certificate. */
    readonly certificate: CertificateSummary | null;
    /** Ids of the rules that name this authority. */
    readonly rules: readonly string[];
    /** The losses if the authority were deleted and the rules left unchanged. */
    readonly without: readonly Loss[];
}

export interface KeyReport {
    readonly id: string;
    /** The user in EIM (OUTSCALE's IAM) that owns the key; null for the root user. */
    readonly user: string | null;
    /** `ACTIVE` or `INACTIVE`. */
    readonly state: string;
    readonly tag: string | null;
    /** Null if the key never expires. An unparsable date appears as the API returned it. */
    readonly expiresAt: string | null;
    /** Whether the key is known to expire, and to have been made in Cockpit after multi-factor sign-in. */
    readonly isTrusted: boolean;
    /** Whether the key is active, known not to have expired and, in the secure mode, trusted. */
    readonly isUsable: boolean;
    /** Whether this is its owner's only usable key. */
    readonly isLastUsable: boolean;
    /** Whether this key was used to read the account for the report. */
    readonly isCalling: boolean;
}

export interface PolicyReport {
    readonly maxAccessKeyExpirationSeconds: number;
    /** Whether OUTSCALE's "trusted session" is on: only calls that manage access then need a client certificate. */
    readonly requireTrustedEnv: boolean;
    /** Whether only trusted access keys work. */
    readonly secureMode: boolean;
    /** One message for each problem that prevents enabling a trusted session. */
    readonly blockers: readonly string[];
    /** The losses if every rule without a CA were deleted, which is a precondition of a trusted session. */
    readonly losses: readonly Loss[];
}

/** The callers in the account's API log, and what the report's rules mean for them. */
export interface RecentCallsReport {
    readonly since: string;
    readonly until: string;
    /** Null if the whole period was read. Otherwise, calls from before `completeSince` are missing. */
    readonly cut: { readonly reason: string; readonly completeSince: string } | null;
    /** The warnings come first. */
    readonly callers: readonly CallerReport[];
}

/**
 * `admitted`: an access key is enough for the calls that the caller made. `needsCertificate`: only rules that require a
 * certificate match its address. `refused`: no rule does. `undetermined`: a rule or the address is unknown.
 */
export type CallerVerdict = "admitted" | "needsCertificate" | "refused" | "undetermined";

/** The calls from one address with one access key. */
export interface CallerReport {
    readonly address: string | null;
    readonly accessKey: string | null;
    /** The key's owner, whose `user` is null for the root user. Null if the key is not known. */
    readonly owner: { readonly user: string | null } | null;
    /** The User-Agent of the last call. */
    readonly userAgent: string | null;
    /** Other User-Agents of its calls, at most 20. */
    readonly otherUserAgents: readonly string[];
    readonly calls: number;
    readonly lastCallAt: string;
    readonly verdict: CallerVerdict;
    /** Ids of the rules that admit the caller, or that would with a certificate. */
    readonly by: readonly string[];
    /** The verdict under the account's present rules. Null if only a state was read. */
    readonly today: CallerVerdict | null;
    /** Whether the caller may lose access. False if it is admitted, or needs a certificate today too. */
    readonly isWarning: boolean;
}
