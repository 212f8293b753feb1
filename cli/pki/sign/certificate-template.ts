/**
 * Validates a CSR, and builds the template of the certificate to sign. A certificate's tier is its role in the PKI:
 * root, intermediate, issuer (Vault's own CA) or server.
 */
import { createHash, type KeyObject } from "node:crypto";
import { exportSpki } from "../../../provider/pki/x509/key-encoding";
import { invalidInput, type PortcullisError, tryOrUndefined } from "../../../provider/shared/errors";
import { BACKDATE_MS } from "../../../provider/pki/x509/certificates";
import { isMalformedDerError } from "../../../provider/pki/x509/der";
import {
    EXTENSION,
    parseCertificate,
    type ParsedCertificate,
} from "../../../provider/pki/x509/parsed-certificate";
import { readRequest, type RequestedCertificate } from "../../../provider/pki/x509/request";
import { assertValidNow } from "./clock";
import { findTierConflict } from "./tier-conflict";
import { checkSignedCertificates, throwIfProblems } from "../../../provider/pki/offline/check-signed";
import type { CertificateTemplate } from "./create-certificate";
import { readSubjectAltNames } from "../../../provider/pki/offline/match-request";
import {
    isDnsName,
    NO_NAMES,
    type GeneralNames,
    quoteNames,
} from "../../../provider/pki/offline/general-names";
import {
    constrainsIpAddresses,
    formatIpRange,
    withoutPlaceholders,
} from "../../../provider/pki/offline/ip-ranges";
import {
    parseNameConstraints,
    findDisallowedNames,
    readNameConstraints,
} from "../../../provider/pki/offline/name-constraints";
import { findSubjectProblem } from "./subject";
import { hasSameKey, isSelfSigned } from "../../../provider/pki/x509/issuance";
import {
    findListFolder,
    getListAddress,
    normaliseListFolder,
    readListAddresses,
} from "../../../provider/pki/offline/list-address";
import { getPathLength, type Tier } from "../../../provider/pki/offline/tiers";
import { DAY_MS } from "../../../provider/shared/duration";

export const DEFAULT_VALIDITY_MS: Readonly<Record<Tier, number>> = {
    root: 3650 * DAY_MS,
    intermediate: 1825 * DAY_MS,
    issuer: 730 * DAY_MS,
    server: 365 * DAY_MS,
};

/** The operator's input to `portcullis sign csr`. */
export interface CsrSigningOptions {
    readonly tier: Exclude<Tier, "root">;
    /** The certificate request, PEM. */
    readonly csrPem: string;
    /** The certificate of the signing CA, PEM. */
    readonly issuerPem: string;
    /** Default: the tier's default validity, capped at the issuer's expiry. */
    readonly validityMs?: number | undefined;
    /** Overrides the DNS constraints in the CSR. */
    readonly permittedDnsDomains?: readonly string[] | undefined;
    /** Overrides the IP constraints in the CSR. Only valid together with DNS constraints. */
    readonly permittedIpRanges?: readonly string[] | undefined;
    /** The folder of revocation lists. Default: the one in the CSR, or else the one in the issuer's certificate. */
    readonly listFolder?: string | undefined;
    readonly now: Date;
}

/**
 * Builds the certificate template. Only the key, the subject, a server's DNS names and IP addresses, a CA's name
 * constraints and the folder of revocation lists are copied from the CSR. The tier determines everything else.
 *
 * @throws PortcullisError `InvalidInput` if the CSR has a bad signature or a weak key, conflicts with the tier, or has
 * names that are invalid or outside the issuer's constraints, or if the issuer cannot sign for this tier
 */
export function buildCertificateTemplate(options: CsrSigningOptions): CertificateTemplate {
    const { tier, now } = options;
    const issuer = parseCertificate(options.issuerPem, "--ca");
    assertValidNow(issuer, now);
    assertCanSign(issuer, options);
    const request = readRequest(options.csrPem, "--csr");
    if (hasSameKey(request, issuer)) {
        throw csrError("The CSR uses its issuer's key.", "Make the CSR with a key of its own.");
    }
    const conflict = parseOrReject(() => findTierConflict(request, tier));
    if (conflict !== undefined) {
        throw csrError(
            `The CSR is ${conflict}, but --tier is ${tier}.`,
            "Give another CSR, or correct --tier.",
        );
    }
    const subjectProblem = findSubjectProblem(request.subject, tier === "server");
    if (subjectProblem !== undefined) {
        throw csrError(`The CSR ${subjectProblem}.`, "Make the CSR again, with a simple subject.");
    }
    if (request.subject.equals(issuer.subject)) {
        throw csrError(
            "The CSR has the same subject as its issuer.",
            "Make the CSR again, with a subject of its own.",
        );
    }
    const names = tier === "server" ? readServerNames(request) : undefined;
    const { permittedDnsDomains, permittedIpRanges } =
        tier === "server" ? NO_CONSTRAINTS : resolveConstraints(options, request);
    assertWithinConstraints(issuer, names ?? { ...NO_NAMES, dnsNames: permittedDnsDomains ?? [] });
    const listFolder = options.listFolder ?? readListFolder(request, issuer);
    return {
        tier,
        crlUrl: listFolder && getListAddress(listFolder, issuer),
        subject: request.subject,
        publicKey: request.publicKey,
        issuerPem: options.issuerPem,
        ...(names && { names }),
        ...(permittedDnsDomains && { permittedDnsDomains, permittedIpRanges }),
        notBefore: new Date(Math.max(now.getTime() - BACKDATE_MS, issuer.notBefore.getTime())),
        notAfter: computeExpiry(options, issuer),
    };
}

/** Checks the newly signed certificate against its tier and CSR, before it is written. */
export function validateNewCertificate(pem: string, { tier, csrPem, now }: CsrSigningOptions): void {
    throwIfProblems(
        checkSignedCertificates([{ tier, property: "the new certificate", pem, requests: [csrPem] }], now),
    );
}

function assertCanSign(issuer: ParsedCertificate, { tier, issuerPem, now }: CsrSigningOptions): void {
    const issuerTier = isSelfSigned(issuer) ? "root" : "intermediate";
    const { problems } = checkSignedCertificates(
        [{ tier: issuerTier, property: "--ca", pem: issuerPem }],
        now,
    );
    // The default remedy says how to re-sign the CA. Replace it, because the user more likely passed the wrong CA.
    const remedy = `Give the certificate and key of the current ${tier === "intermediate" ? "root" : "intermediate"}, which signs CSRs of tier ${tier}.`;
    throwIfProblems({ problems: problems.map((finding) => ({ ...finding, remedy })) });
    const pathLength = issuer.basicConstraints?.pathLength ?? Infinity;
    const required = (getPathLength(tier) ?? -1) + 1;
    if (pathLength >= required) return;
    throw invalidInput(
        "--ca",
        `The CA's path length is ${pathLength}; it must be ${required} or more to sign an ${tier}.`,
        pathLength === 1
            ? "Use a CA nearer the root. This CA can sign only the tiers issuer and server."
            : "Use a CA nearer the root.",
    );
}

function readListFolder(request: RequestedCertificate, issuer: ParsedCertificate): string | undefined {
    const requested = parseOrReject(() => readListAddresses(request)).find((url) => url.endsWith("/"));
    const folder = requested ?? findListFolder(issuer);
    return folder && normaliseListFolder(folder, requested === undefined ? "--ca" : "--csr");
}

function csrError(problem: string, remedy: string): PortcullisError {
    return invalidInput("--csr", problem, remedy);
}

function readServerNames(request: RequestedCertificate): GeneralNames {
    const names = parseOrReject(() => readSubjectAltNames(request.extensions));
    const remedy = "Make the CSR again, with only DNS names and IP addresses.";
    if (names.dnsNames.length === 0) throw csrError("The CSR has no DNS name for the server.", remedy);
    if (names.otherNameCount > 0)
        throw csrError("The CSR has names that are neither DNS names nor IP addresses.", remedy);
    const invalidName = names.dnsNames.find((name) => !isDnsName(name));
    if (invalidName === undefined) return names;
    throw csrError(`The CSR has an invalid DNS name: ${quoteNames([invalidName])}.`, remedy);
}

type Constraints = Pick<CertificateTemplate, "permittedDnsDomains" | "permittedIpRanges">;
const NO_CONSTRAINTS: Constraints = {};

/** Returns the name constraints to apply: the operator's flags, or else those in the CSR. */
function resolveConstraints(options: CsrSigningOptions, request: RequestedCertificate): Constraints {
    const { permittedDnsDomains, permittedIpRanges } = options;
    if (permittedDnsDomains !== undefined && permittedIpRanges !== undefined) {
        return { permittedDnsDomains, permittedIpRanges };
    }
    // If the flags set the DNS domains, unsupported constraints in the CSR are ignored instead of refused.
    const requested =
        permittedDnsDomains === undefined
            ? readRequestedConstraints(request)
            : (tryOrUndefined(() => readRequestedConstraints(request)) ?? NO_CONSTRAINTS);
    const domains = permittedDnsDomains ?? requested.permittedDnsDomains;
    if (domains === undefined && permittedIpRanges !== undefined) {
        throw invalidInput(
            "--permitted-ip",
            "IP ranges have no effect without DNS domains.",
            "Set the permitted domains with --permitted-dns.",
        );
    }
    const ranges = permittedIpRanges ?? requested.permittedIpRanges;
    return { permittedDnsDomains: domains, permittedIpRanges: ranges };
}

function readRequestedConstraints({ extensions }: RequestedCertificate): Constraints {
    const extension = extensions.get(EXTENSION.nameConstraints);
    if (extension === undefined) return NO_CONSTRAINTS;
    const constraints = parseOrReject(() => parseNameConstraints(extension.value));
    const { permittedDns, excludedDns, permittedIps, excludedIps } = constraints;
    const ranges = permittedIps?.map(formatIpRange) ?? [];
    const cidrRanges = ranges.filter((range) => range !== undefined);
    const hasIpConstraints = permittedIps !== undefined || excludedIps.length > 0;
    // The only supported exclusions are 0.0.0.0/0 and ::/0, which are encoded as all zeros.
    const hasSupportedExclusions = excludedIps.every((range) => range.every((octet) => octet === 0));
    const isSupported =
        !constraints.hasDirectoryNames &&
        !constraints.hasOtherNameTypes &&
        excludedDns.length === 0 &&
        cidrRanges.length === ranges.length &&
        hasSupportedExclusions &&
        (!hasIpConstraints || constrainsIpAddresses(permittedIps, excludedIps));
    if (isSupported && permittedDns?.every(isDnsName) === true) {
        return {
            permittedDnsDomains: permittedDns,
            // The placeholders 0.0.0.0/32 and ::/128 stand for "no address of this family".
            ...(hasIpConstraints ? { permittedIpRanges: withoutPlaceholders(cidrRanges) } : {}),
        };
    }
    throw csrError(
        "The CSR asks for name constraints other than permitted DNS domains and IP ranges.",
        "Set the permitted domains with --permitted-dns.",
    );
}

/** Runs a parser of CSR extensions, and reports malformed DER as invalid input. */
function parseOrReject<T>(parse: () => T): T {
    try {
        return parse();
    } catch (error) {
        if (!isMalformedDerError(error)) throw error;
        throw csrError(
            "A requested extension is malformed.",
            "Make the CSR again, for example: openssl req -new -sha256 -key KEY -out FILE.",
        );
    }
}

function assertWithinConstraints(issuer: ParsedCertificate, names: GeneralNames): void {
    const constraints = readNameConstraints(issuer);
    const disallowedNames = constraints === undefined ? [] : findDisallowedNames(constraints, names);
    if (disallowedNames.length === 0) return;
    throw csrError(
        `These names are outside the issuer's name constraints: ${disallowedNames.map((name) => JSON.stringify(name)).join(", ")}.`,
        "Remove them from the CSR, or sign it with another CA.",
    );
}

function computeExpiry({ tier, validityMs, now }: CsrSigningOptions, { notAfter }: ParsedCertificate): Date {
    if (validityMs === undefined) {
        return new Date(Math.min(now.getTime() + DEFAULT_VALIDITY_MS[tier], notAfter.getTime()));
    }
    const expiry = new Date(now.getTime() + validityMs);
    if (expiry <= notAfter) return expiry;
    const days = Math.floor((notAfter.getTime() - now.getTime()) / DAY_MS);
    throw invalidInput(
        "--validity",
        `The certificate would outlive its issuer, which expires on ${notAfter.toISOString()}.`,
        `Give at most ${days}d, or renew the issuer first.`,
    );
}

/** Returns the SHA-256 of a key's SubjectPublicKeyInfo, in groups of four hex digits for comparison by eye. */
export function formatKeyFingerprint(key: KeyObject): string {
    return createHash("sha256")
        .update(exportSpki(key))
        .digest("hex")
        .replace(/(.{4})(?=.)/g, "$1 ");
}
