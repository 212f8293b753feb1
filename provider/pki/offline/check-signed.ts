/** Validates offline-signed certificates against their CSRs, their tiers (roles in the PKI) and each other. */
import { getBareProblem, invalidInput, PortcullisError } from "../../shared/errors";
import { formatTime } from "../x509/chain";
import { isMalformedDerError } from "../x509/der";
import { decodeCertificates } from "../x509/file-formats";
import { formatCertificate, hasSameKey, isSelfSigned } from "../x509/issuance";
import { parseCertificate, type ParsedCertificate } from "../x509/parsed-certificate";
import { locatePage } from "../../shared/manual";
import { listAuthoritiesAbove, pickCertificate } from "./assign-tiers";
import { findMatchingRequest } from "./match-request";
import { findTierProblems, findTierWarnings, reissueRemedy, type Finding } from "./certificate-rules";
import { checkLink } from "./chain-rules";
import { constrainsIpAddresses } from "./ip-ranges";
import { isInSubtree, readNameConstraints } from "./name-constraints";
import { TIERS, type Tier } from "./tiers";
import { describeFault, findDateFault } from "../chains/validate";
import { quoteNames } from "./general-names";
import { spellArgument } from "../../shared/text/naming";
import { DAY_MS } from "../../shared/duration";

/** A certificate to check, and its requirements. */
export interface ExpectedCertificate {
    readonly tier: Tier;
    /** The input property to name in findings, such as `signed.intermediate`. */
    readonly property: string;
    /** The certificate, alone or with its chain, in any form that `decodeCertificates` reads. */
    readonly pem: string;
    /**
     * The CSRs (PKCS#10, PEM), with the current one first. The certificate must match one of them. If undefined, the
     * comparison is skipped: a root has no CSR, and a preview may not know the CSRs yet.
     */
    readonly requests?: readonly string[] | undefined;
    /**
     * For a CA: the DNS domains that its name constraints may permit at most. If this is set, the CA must have
     * constraints on both DNS names and IP addresses. Default: any constraints are accepted.
     */
    readonly permittedDnsDomains?: readonly string[] | undefined;
    /** For a CA: the DNS domains that it will issue for, which no constraint may exclude. */
    readonly issuesFor?: readonly string[] | undefined;
}

/** A finding about one of the certificates. */
export interface SignedFinding extends Finding {
    readonly tier: Tier;
    readonly property: string;
    /** Marks the problem that the certificate has expired. */
    readonly isExpired?: boolean;
}

export interface SignedCheckResult {
    /** All problems found; empty if the certificates are valid. */
    readonly problems: readonly SignedFinding[];
    /** Notices about certificates that expire soon, are risky, or were issued for a previous CSR. */
    readonly warnings: readonly SignedFinding[];
    /** The certificates that could be parsed, as normalised PEM. The intermediate is followed by those above it. */
    readonly certificates: Readonly<Partial<Record<Tier, string>>>;
    /** For each certificate, the index in `requests` of the CSR that it was issued for. */
    readonly answered: Readonly<Partial<Record<Tier, number>>>;
}

/** How long before expiry to warn. Higher tiers get more notice, because a root key ceremony takes time to arrange. */
const EXPIRY_WARNING_MS: Readonly<Record<Tier, number>> = {
    root: 180 * DAY_MS,
    intermediate: 90 * DAY_MS,
    issuer: 30 * DAY_MS,
    server: 30 * DAY_MS,
};

const PREVIOUS_REQUEST_WARNING: Finding = {
    problem: "The certificate was issued for the previous CSR. The current CSR is not signed yet.",
    remedy: "Sign the current CSR, and replace this certificate with the new one.",
};

interface ParsedEntry extends ExpectedCertificate {
    readonly certificate: ParsedCertificate;
}

/**
 * Checks each certificate, and returns all problems instead of throwing. The certificate must match a CSR, fit its tier,
 * be issued by the authority above it (if present), respect all constraints, and be valid now.
 *
 * @param expected at most one file for each tier, in any order
 */
export function checkSignedCertificates(
    expected: readonly ExpectedCertificate[],
    now: Date,
): SignedCheckResult {
    const { entries, unreadable } = parseEntries(expected, now);
    const problems = [...unreadable];
    const warnings: SignedFinding[] = [];
    const answered: Partial<Record<Tier, number>> = {};
    const certificates: Partial<Record<Tier, string>> = {};
    for (const entry of entries) {
        const { tier, property, certificate } = entry;
        const above = listEntriesAbove(entry, entries);
        certificates[tier] = (certificates[tier] ?? "") + entry.pem;
        const withTierAndProperty = (finding: Finding): SignedFinding => ({ tier, property, ...finding });
        const outcome = tryCheck(property, tier, () => {
            const match = findMatchingRequest(certificate, tier, entry.requests);
            const requestIndex = match.index;
            if (requestIndex !== undefined) answered[tier] = requestIndex;
            if (requestIndex !== undefined && requestIndex > 0)
                warnings.push(withTierAndProperty(PREVIOUS_REQUEST_WARNING));
            const verdict = checkLink(entry, above, now);
            const risks = [...findTierWarnings(certificate, tier), ...verdict.warnings];
            warnings.push(...risks.map(withTierAndProperty));
            return [
                ...match.findings,
                ...findTierProblems(certificate, tier),
                ...findDomainProblems(entry),
                ...verdict.problems,
            ];
        });
        if ("finding" in outcome) problems.push(outcome.finding);
        else problems.push(...outcome.value.map(withTierAndProperty));
        warnings.push(...findExpiryWarnings(certificate, tier, now).map(withTierAndProperty));
    }
    problems.push(...findSharedKeys(entries));
    warnings.push(...expected.flatMap((file) => findUnusedRoots(file, certificates.root, now)));
    return { problems, warnings, certificates, answered };
}

/** Returns an entry for each tier, followed by one for each further authority between those and the root. */
function parseEntries(expected: readonly ExpectedCertificate[], now: Date) {
    const unreadable: SignedFinding[] = [];
    const entries: ParsedEntry[] = [];
    const available: string[] = [];
    const lowestFirst = expected.toSorted((a, b) => TIERS.indexOf(b.tier) - TIERS.indexOf(a.tier));
    for (const entry of lowestFirst) {
        const { tier, property } = entry;
        const outcome = tryCheck(property, tier, () => {
            const pems = decodeCertificates(entry.pem, property);
            available.unshift(...pems);
            return pickCertificate(
                tier,
                pems,
                entries.map(({ pem }) => pem),
                property,
                now,
            );
        });
        if ("finding" in outcome) unreadable.unshift(outcome.finding);
        else entries.unshift({ ...entry, pem: outcome.value, certificate: parseCertificate(outcome.value) });
    }
    const findEntry = (wanted: Tier) => entries.find(({ tier }) => tier === wanted);
    // In a chain of two tiers, the root is also the authority that signed the issuer.
    const intermediate = findEntry("intermediate");
    if (intermediate && findEntry("issuer") && intermediate.pem === findEntry("root")?.pem)
        return { entries: entries.filter((entry) => entry !== intermediate), unreadable };
    const highest = intermediate ?? findEntry("issuer");
    if (highest === undefined) return { entries, unreadable };
    const between = listAuthoritiesAbove(highest.pem, available, findEntry("root")?.pem).map(
        (pem): ParsedEntry => {
            const certificate = parseCertificate(pem);
            const property = `${formatCertificate(certificate)} above ${highest.property}`;
            return { tier: "intermediate", property, pem, certificate };
        },
    );
    return { entries: [...entries, ...between], unreadable };
}

/** Returns the authorities above a certificate, its issuer first. Returns none while its intermediate is missing. */
function listEntriesAbove(entry: ParsedEntry, entries: readonly ParsedEntry[]): readonly ParsedEntry[] {
    const authorities = ["intermediate", "root"].flatMap((wanted) =>
        entries.filter(({ tier }) => tier === wanted),
    );
    if (authorities.includes(entry)) return authorities.slice(authorities.indexOf(entry) + 1);
    const [lowest] = authorities;
    return lowest?.tier === "root" && !entry.certificate.issuer.equals(lowest.certificate.subject)
        ? []
        : authorities;
}

/**
 * Throws all problems as one error, whose `property` is that of the first problem.
 *
 * @throws PortcullisError `InvalidInput`
 */
export function throwIfProblems({ problems }: Pick<SignedCheckResult, "problems">): void {
    const [first, ...rest] = problems;
    if (first === undefined) return;
    const others = rest.map(({ property, problem }) => `${property}: ${problem}`);
    const remedies = new Set(problems.map(({ remedy }) => remedy));
    throw invalidInput(first.property, [first.problem, ...others].join(" "), [...remedies].join(" "));
}

type CheckOutcome<T> = { readonly value: T } | { readonly finding: SignedFinding };

/** Runs a check, and converts a PortcullisError or a malformed extension into a finding. */
function tryCheck<T>(property: string, tier: Tier, check: () => T): CheckOutcome<T> {
    try {
        return { value: check() };
    } catch (error) {
        if (error instanceof PortcullisError) {
            const problem = getBareProblem(error);
            return { finding: { tier, property, problem, remedy: error.remedy } };
        }
        if (!isMalformedDerError(error)) throw error;
        const problem = "One of its extensions is malformed (invalid DER).";
        return { finding: { tier, property, problem, remedy: reissueRemedy(tier) } };
    }
}

function findDomainProblems(entry: ParsedEntry): readonly Finding[] {
    const { tier, certificate, permittedDnsDomains: allowedDomains } = entry;
    if (tier === "server" || allowedDomains === undefined) return [];
    const constraints = readNameConstraints(certificate);
    const permitted = constraints?.permittedDns;
    const remedy = `${reissueRemedy(tier)} If your CA cannot set these constraints, leave ${spellArgument("permittedDnsDomains")} out.`;
    if (constraints === undefined || permitted === undefined) {
        return [
            { problem: `The CA is not constrained to DNS names in ${allowedDomains.join(", ")}.`, remedy },
        ];
    }
    const tooBroad = permitted.filter(
        (domain) =>
            !allowedDomains.some((allowedDomain) => isInSubtree(domain.replace(/^\./, ""), allowedDomain)),
    );
    const problems: string[] = [];
    if (tooBroad.length > 0) {
        problems.push(`Its name constraints permit more than was requested: ${quoteNames(tooBroad)}.`);
    }
    if (!constrainsIpAddresses(constraints.permittedIps, constraints.excludedIps)) {
        problems.push("Its name constraints allow every IP address.");
    }
    return problems.map((problem) => ({ problem, remedy }));
}

/** Returns a warning if the certificate expires soon. */
function findExpiryWarnings({ notAfter }: ParsedCertificate, tier: Tier, now: Date): readonly Finding[] {
    const remainingMs = notAfter.getTime() - now.getTime();
    if (remainingMs <= 0 || remainingMs > EXPIRY_WARNING_MS[tier]) return [];
    const days = Math.floor(remainingMs / DAY_MS);
    const problem = `The certificate expires on ${formatTime(notAfter)}, in ${days} ${days === 1 ? "day" : "days"}.`;
    const rootRemedy = `Move to a new root while this one is valid: follow "A new root" in ${locatePage("docs/operate/pki.md")}.`;
    return [{ problem, remedy: tier === "root" ? rootRemedy : reissueRemedy(tier) }];
}

function findSharedKeys(entries: readonly ParsedEntry[]): readonly SignedFinding[] {
    return entries.flatMap((entry, index) => {
        const other = entries
            .slice(0, index)
            .find(({ certificate }) => hasSameKey(certificate, entry.certificate));
        if (other === undefined) return [];
        const problem = `The certificate has the same key as ${other.property}.`;
        const remedy = "Give each certificate its own key.";
        return [{ tier: entry.tier, property: entry.property, problem, remedy }];
    });
}

/** Warns about the expired roots in the file of the root in use. */
function findUnusedRoots(
    { tier, property, pem }: ExpectedCertificate,
    root: string | undefined,
    now: Date,
): readonly SignedFinding[] {
    if (tier !== "root" || root === undefined) return [];
    return decodeCertificates(pem).flatMap((other) => {
        const fault = findDateFault(parseCertificate(other), now);
        if (other === root || fault?.rule !== "expired" || !isSelfSigned(fault.certificate)) return [];
        return { tier, property, problem: `The unused root ${describeFault(fault)}`, remedy: "Remove it." };
    });
}
