/** Validates a certificate chain as one of its consumers would (RFC 5280, section 6). Revocation is not checked. */
import { isMalformedDerError } from "../x509/der";
import { formatCertificate, formatTime, includesCertificate, isSelfSigned } from "../x509/issuance";
import { findFirstPath, getTop, type Path, type Pools, listPaths } from "./paths";
import type { Profile } from "./profiles";
import { applyRule, type Position, type RuleName } from "./rules";
import type { ParsedCertificate } from "../x509/parsed-certificate";

export interface Fault {
    readonly certificate: ParsedCertificate;
    readonly rule: RuleName | "early" | "expired" | "malformed" | "strict";
    /** Full sentences, which call the certificate "it". */
    readonly problem: string;
}

export interface Verdict {
    readonly problems: readonly Fault[];
    /** At most one for each certificate. */
    readonly warnings: readonly Fault[];
}

export interface PathOptions {
    /** Default: dates are not checked. */
    readonly now?: Date | undefined;
    /** Whether the path begins with a server's or a client's certificate. Default: true. */
    readonly hasLeaf?: boolean;
    /** Whether the path ends with the trusted certificate. Default: if that one is self-signed. */
    readonly isAnchored?: boolean;
    /** What messages call each certificate. Default: its name and fingerprint. */
    readonly labels?: readonly string[];
}

export const STRICT_REMEDY =
    "If you have such clients, have the certificate issued again without that fault.";

/** Validates the path that the consumer would use. Returns undefined if it finds none to a trusted certificate. */
export function validateChain(
    leaf: ParsedCertificate,
    pools: Pools,
    profile: Profile,
    now: Date,
): Verdict | undefined {
    const paths: readonly Path[] =
        profile.takesFirstPath === true
            ? [findFirstPath(leaf, pools, now)]
            : listPaths(leaf, [...pools.trusted, ...pools.presented]);
    return paths
        .filter((path) => includesCertificate(pools.trusted, getTop(path)))
        .map((path) => validatePath(path, profile, { now, isAnchored: true }))
        .sort((a, b) => a.problems.length - b.problems.length)[0];
}

/** @param path each certificate followed by its issuer */
export function validatePath(
    path: readonly ParsedCertificate[],
    profile: Profile,
    { now, hasLeaf = true, isAnchored, labels }: PathOptions = {},
): Verdict {
    const links = path.map((certificate, index) => ({
        certificate,
        label: labels?.[index] ?? formatCertificate(certificate),
    }));
    const problems: Fault[] = [];
    const warnings: Fault[] = [];
    for (const [index, certificate] of path.entries()) {
        const position = {
            isLeaf: hasLeaf && index === 0,
            isAnchor: index === path.length - 1 && (isAnchored ?? isSelfSigned(certificate)),
            above: links.slice(index + 1),
            purposes: profile.purposes,
        };
        const dateFault = now && findDateFault(certificate, now);
        const faults = applyRules(profile.refuses, certificate, position);
        problems.push(...faults, ...(dateFault ? [dateFault] : []));
        const risks = faults.length > 0 ? [] : applyRules(profile.warns ?? [], certificate, position);
        if (risks.length === 0) continue;
        const problem = `${risks.map((risk) => risk.problem).join(" ")} Strict clients, such as Python 3.13, refuse a chain with it.`;
        warnings.push({ certificate, rule: "strict", problem });
    }
    return { problems, warnings };
}

export function findDateFault(certificate: ParsedCertificate, now: Date): Fault | undefined {
    const { notBefore, notAfter } = certificate;
    // An invalid date fails both comparisons, so it is a fault.
    if (now >= notBefore && now < notAfter) return undefined;
    const today = `(it is ${formatTime(now)})`;
    return now >= notBefore
        ? { certificate, rule: "expired", problem: `It expired on ${formatTime(notAfter)} ${today}.` }
        : {
              certificate,
              rule: "early",
              problem: `It is not valid before ${formatTime(notBefore)} ${today}.`,
          };
}

/** Returns the problem with the certificate's name at its start. */
export function describeFault(
    { certificate, problem }: Fault,
    name = formatCertificate(certificate),
): string {
    return problem.startsWith("It ") ? name + problem.slice(2) : `${name}: ${problem}`;
}

function applyRules(
    rules: readonly RuleName[],
    certificate: ParsedCertificate,
    position: Position,
): readonly Fault[] {
    try {
        const problems = new Map(rules.map((rule) => [applyRule(rule, certificate, position), rule]));
        return [...problems].flatMap(([problem, rule]) =>
            problem === undefined ? [] : { certificate, rule, problem },
        );
    } catch (error) {
        if (!isMalformedDerError(error)) throw error;
        return [
            {
                certificate,
                rule: "malformed",
                problem: "An extension in its chain is malformed (invalid DER).",
            },
        ];
    }
}
