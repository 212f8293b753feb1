/** Validates the certificate of VaultPki's issuer (the CA in Vault), which is signed offline, and builds warnings. */
import { X509Certificate } from "node:crypto";
import { readSubjectAltNames } from "../../../../provider/pki/offline/match-request";
import { checkSignedCertificates, throwIfProblems } from "../../../../provider/pki/offline/check-signed";
import { findDisallowedNames, readNameConstraints } from "../../../../provider/pki/offline/name-constraints";
import { formatSignCommand } from "../../../../provider/pki/offline/tiers";
import { findListFolder, readListAddresses } from "../../../../provider/pki/offline/list-address";
import { isIssuedBy, parseBundle } from "../../../../provider/pki/x509/issuance";
import {
    parseCertificate,
    type ParsedCertificate,
    KEY_USAGE_BIT,
} from "../../../../provider/pki/x509/parsed-certificate";
import { findCertificateBlocks } from "../../../../provider/pki/x509/pem";
import { invalidInput } from "../../../../provider/shared/errors";
import { nameOutput, nameProperty, spellArgument } from "../../../../provider/shared/text/naming";
import { DAY_MS } from "../../../../provider/shared/duration";
import type { SignedIssuerArgs } from "../args";
import { isDeclaredRoot } from "../../../pki/certificate-warnings";

/** A validated issuer certificate and its chain, in normalised PEM. */
export interface ValidatedIssuer {
    readonly certificate: string;
    /** `intermediate` has every authority between the issuer and the root, the lowest first. It may be empty. */
    readonly parents: { readonly intermediate: string; readonly root: string };
    /** The issuer's name in Vault, derived from its certificate so that it is unique. */
    readonly name: string;
    /** Whether the certificate allows Vault to sign revocation lists. */
    readonly signsLists: boolean;
    /** Warnings to show the user. */
    readonly warnings: readonly string[];
    /** The warnings that time causes. */
    readonly expiries: readonly string[];
}

/**
 * Validates the certificates. They are not compared with the CSRs, which are only known during deployment.
 * @throws PortcullisError `InvalidInput` that lists every problem, and the command that signs the CSR
 */
export function validateIssuer(
    signed: SignedIssuerArgs,
    settings: { readonly domains: readonly string[]; readonly leafLifetime: number },
    now: Date,
): ValidatedIssuer {
    const tiers = ["root", "intermediate", "issuer"] as const;
    const result = checkSignedCertificates(
        tiers
            .filter((tier) => tier !== "intermediate" || signed[tier] !== undefined)
            .map((tier) => ({
                tier,
                property: nameProperty(`signed.${tier}`),
                // Untyped callers may pass any value.
                pem: typeof signed[tier] === "string" ? signed[tier] : "",
                ...(tier === "issuer" && { issuesFor: settings.domains }),
            })),
        now,
    );
    // SignedCertificates refuses an expired certificate, unless it is deployed already.
    throwIfProblems({ problems: result.problems.filter(({ isExpired }) => isExpired !== true) });
    const { issuer, intermediate = "", root } = result.certificates;
    // Unreachable: a certificate that cannot be parsed was already rejected.
    if (issuer === undefined || root === undefined) throw new Error("a valid certificate was not parsed");
    const certificate = parseCertificate(issuer);
    if (intermediate === "" && !isIssuedBy(certificate, parseCertificate(root)))
        throw invalidInput(
            "signed.intermediate",
            `The intermediate is missing, and ${nameProperty("signed.root")} did not issue ${nameProperty("signed.issuer")}.`,
            "Give the certificates of the CAs between the two.",
        );
    const isRootReported = isDeclaredRoot(parseCertificate(root));
    const format = (findings: typeof result.warnings) =>
        findings
            .filter(({ tier }) => tier !== "root" || !isRootReported)
            .map(({ property, problem, remedy }) => `${property}: ${problem} ${remedy}`);
    return {
        certificate: issuer,
        parents: { intermediate, root },
        name: deriveIssuerName(issuer),
        signsLists: certificate.keyUsage?.has(KEY_USAGE_BIT.cRLSign) === true,
        warnings: [
            ...format(result.warnings),
            ...listJavaWarnings(issuer, findCertificateBlocks(intermediate + root)),
            ...listRevocationWarnings(certificate, intermediate),
        ],
        expiries: [
            ...format(result.problems),
            ...listExpiryWarnings(certificate.notAfter, settings.leafLifetime, now),
        ],
    };
}

/** Derives a certificate's issuer name in Vault from its fingerprint. */
export function deriveIssuerName(pem: string): string {
    const { fingerprint256 } = new X509Certificate(pem);
    return `issuer-${fingerprint256.replaceAll(":", "").slice(0, 16).toLowerCase()}`;
}

/** Warns if Java would reject the issuer: Java applies name constraints to common names that look like hosts. */
function listJavaWarnings(issuer: string, parents: readonly string[]): readonly string[] {
    const { commonNames, extensions } = parseCertificate(issuer);
    // Java only checks the common name if the certificate has no DNS names.
    if (readSubjectAltNames(extensions).dnsNames.length > 0) return [];
    const dnsNames = commonNames.filter((name) => /^[a-z0-9][a-z0-9.-]*$/i.test(name));
    const [violatingName] = parents.flatMap((pem) => {
        const constraints = readNameConstraints(parseCertificate(pem));
        return constraints === undefined
            ? []
            : findDisallowedNames(constraints, { dnsNames, ipAddresses: [] });
    });
    if (violatingName === undefined) return [];
    return [
        `${nameProperty("signed.issuer")}: Java clients refuse this issuer's certificates: Java reads the common name "${violatingName}" as a host name outside the name constraints. Put a space in ${spellArgument("commonName")}, raise the ${nameProperty("generation")} argument to get a new key, and sign the new CSR.`,
    ];
}

function listRevocationWarnings(issuer: ParsedCertificate, intermediates: string): readonly string[] {
    const [folder, parentFolder] = [issuer, ...parseBundle(intermediates)].map(findListFolder);
    if (folder !== undefined && parentFolder !== undefined && folder !== parentFolder)
        return [
            `${nameProperty("signed.issuer")}: The issuer points to a CRL at ${folder}, but the intermediate to one at ${parentFolder}. Unless you serve both, sign the CSR again without --crl-url.`,
        ];
    const namesList = (certificate: ParsedCertificate): boolean => readListAddresses(certificate).length > 0;
    if (namesList(issuer) || !parseBundle(intermediates).some(namesList)) return [];
    return [
        `${nameProperty("signed.issuer")}: Unlike the intermediate, the issuer has no CRL URL, so clients that check revocation refuse its leaf certificates. Sign the CSR again, with --crl-url.`,
    ];
}

/** The warning starts this many days before the issuer stops signing. */
const WARNING_DAYS = 30;

/** Returns when the issuer stops signing: one leaf lifetime before it expires, because no leaf may outlive it. */
export function getSigningEnd(expiry: Date, leafLifetimeSeconds: number): Date {
    return new Date(expiry.getTime() - leafLifetimeSeconds * 1_000);
}

/** Warns when the issuer is about to stop signing. */
function listExpiryWarnings(expiry: Date, leafLifetimeSeconds: number, now: Date): readonly string[] {
    const signsUntil = getSigningEnd(expiry, leafLifetimeSeconds);
    if (expiry <= now || signsUntil.getTime() - now.getTime() >= WARNING_DAYS * DAY_MS) return [];
    const status =
        signsUntil > now
            ? `The issuer stops signing at ${signsUntil.toISOString()}`
            : "The issuer no longer signs";
    return [
        `${nameProperty("signed.issuer")}: ${status}: it expires at ${expiry.toISOString()}, and no certificate may outlive it. ` +
            `Raise generation to get a new key, and sign the new CSR.`,
    ];
}

/** Returns the instructions that are shown until the issuer is signed. */
export function formatSigningStep(
    handIn = `Then set signed: { ${spellArgument("issuer")}, ${spellArgument("intermediate")}, ${spellArgument("root")} } to the certificates in PEM format.`,
): string {
    const command = formatSignCommand("issuer", {
        csr: "issuer.csr",
        ca: "intermediate-ca.pem",
        key: "intermediate-ca-key.pem",
        out: "issuer.pem",
    });
    return (
        `The program has no certificate for Vault's issuer. Write the output ${nameOutput("request")} to issuer.csr, and sign it ` +
        `where the intermediate's key is: ${command}. ${handIn}`
    );
}
