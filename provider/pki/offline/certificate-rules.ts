/**
 * Checks one certificate for its tier (root, intermediate, issuer or server). An authority has a problem only if Go or
 * `openssl verify -x509_strict` refuses it: its owner often cannot change it. What is merely risky gets a warning.
 */
import {
    readSetBits,
    EXTENSION,
    readSubjectKeyIdentifier,
    type ParsedCertificate,
} from "../x509/parsed-certificate";
import { STRONG_CURVES, SUPPORTED_EXTENSIONS } from "../x509/chain";
import { parseChildren } from "../x509/der";
import { readSignatureScheme, RSA_PSS_OID } from "../x509/signature-scheme";
import { parseNameConstraints } from "./name-constraints";
import { formatSignCommand, type Tier } from "./tiers";

/** A problem and its remedy, each as full sentences. */
export interface Finding {
    readonly problem: string;
    readonly remedy: string;
}

/** Extensions that may be marked critical: they are either checked, or irrelevant to these checks. */
const ALLOWED_CRITICAL_EXTENSIONS = [
    ...SUPPORTED_EXTENSIONS,
    EXTENSION.nameConstraints,
    EXTENSION.policyMappings,
    EXTENSION.policyConstraints,
    EXTENSION.inhibitAnyPolicy,
];

/** Bits of keyUsage (RFC 5280, 4.2.1.3). */
export const KEY_USAGE_BIT = { digitalSignature: 0, keyCertSign: 5, cRLSign: 6 } as const;
/** OIDs of the extendedKeyUsage purposes. */
export const PURPOSE = {
    serverAuth: "1.3.6.1.5.5.7.3.1",
    clientAuth: "1.3.6.1.5.5.7.3.2",
    any: "2.5.29.37.0",
} as const;

const WEAK_KEY = "Its key must be RSA of at least 2048 bits, P-256, P-384, P-521 or Ed25519.";

/** Returns the certificate's problems. Its CSR, issuer, path length and validity period are checked elsewhere. */
export function findTierProblems(certificate: ParsedCertificate, tier: Tier): readonly Finding[] {
    const problems =
        tier === "server"
            ? [...findWeaknesses(certificate), ...findServerProblems(certificate)]
            : findAuthorityProblems(certificate, tier);
    return problems.map((problem) => ({ problem, remedy: reissueRemedy(tier) }));
}

export function findTierWarnings(certificate: ParsedCertificate, tier: Tier): readonly Finding[] {
    if (tier === "server") return [];
    const { basicConstraints, extensions, keyUsage } = certificate;
    const policyConstraints = extensions.get(EXTENSION.policyConstraints);
    const warnings = [
        rateKey(certificate) === "weak" && "Its key is so short that many TLS clients refuse it.",
        tier !== "root" &&
            keyUsage?.has(KEY_USAGE_BIT.cRLSign) === false &&
            "Its keyUsage lacks cRLSign, so it can have no revocation list.",
        tier === "issuer" &&
            basicConstraints?.pathLength !== 0 &&
            "Its path length is not 0, so it does not keep Vault's administrators from creating further authorities.",
        readNameConstraints(certificate)?.hasDirectoryNames === true &&
            "Its name constraints restrict subjects, which is not checked here.",
        !allowsPurpose(certificate, "clientAuth") &&
            "Its extendedKeyUsage lacks clientAuth, so no certificate below it works for a TLS client.",
        // Tag 0x80 marks requireExplicitPolicy.
        policyConstraints !== undefined &&
            parseChildren(policyConstraints.value).some(({ tag }) => tag === 0x80) &&
            "It requires a certificate policy, which Vault's certificates lack. Clients that check policies may refuse them.",
    ];
    const remedy = "If that matters to you, ask for another certificate.";
    return warnings.filter((problem) => problem !== false).map((problem) => ({ problem, remedy }));
}

/** Checks whether an authority allows the certificates below it to have the purpose. */
export function allowsPurpose(
    { extendedKeyUsage = [PURPOSE.any] }: ParsedCertificate,
    purpose: "serverAuth" | "clientAuth",
): boolean {
    return extendedKeyUsage.includes(PURPOSE.any) || extendedKeyUsage.includes(PURPOSE[purpose]);
}

/** Returns the remedy for a problem that only a new certificate can fix. */
export function reissueRemedy(tier: Tier): string {
    return tier === "root"
        ? `Give another root, or make one: ${formatSignCommand(tier)}.`
        : `Sign the request again: ${formatSignCommand(tier)}.`;
}

/** Reports what keeps a Vault node from presenting the certificate: its key, signature, serial number or extensions. */
export function findWeaknesses(certificate: ParsedCertificate): string[] {
    return [
        ...(rateKey(certificate) === "strong" ? [] : [WEAK_KEY]),
        ...findSignatureProblems(certificate),
        ...findEncodingProblems(certificate),
    ];
}

function rateKey({ publicKey }: ParsedCertificate): "strong" | "weak" | "refused" {
    const { modulusLength = 0, namedCurve = "" } = publicKey.asymmetricKeyDetails ?? {};
    // Go cannot read a key of the type "rsa-pss".
    const rsaBits = publicKey.asymmetricKeyType === "rsa" ? modulusLength : 0;
    if (rsaBits >= 2048 || STRONG_CURVES.includes(namedCurve) || publicKey.asymmetricKeyType === "ed25519")
        return "strong";
    return rsaBits >= 1024 || namedCurve === "secp224r1" ? "weak" : "refused";
}

function findSignatureProblems({ signatureAlgorithm, x509 }: ParsedCertificate): string[] {
    if (readSignatureScheme(x509.raw) !== undefined) return [];
    return signatureAlgorithm === RSA_PSS_OID
        ? [
              "Go refuses its RSA-PSS signature, which needs SHA-2 and a salt as long as the digest (in OpenSSL, -sigopt rsa_pss_saltlen:digest).",
          ]
        : [`Its signature algorithm (${signatureAlgorithm}) is not RSA or ECDSA with SHA-2.`];
}

function findEncodingProblems({ extensions, x509 }: ParsedCertificate): string[] {
    const unsupportedExtensions = [...extensions].filter(
        ([id, { critical }]) => critical && !ALLOWED_CRITICAL_EXTENSIONS.includes(id),
    );
    return [
        ...(x509.serialNumber.startsWith("-") ? ["Its serial number is negative."] : []),
        ...unsupportedExtensions.map(([id]) => `It has an unsupported critical extension (${id}).`),
    ];
}

function findAuthorityProblems(certificate: ParsedCertificate, tier: Tier): string[] {
    const { basicConstraints, extensions, keyUsage, subject } = certificate;
    const problems = [
        rateKey(certificate) === "refused" && WEAK_KEY,
        // Clients trust a root as it is, and do not verify its signature.
        ...(tier === "root" ? [] : findSignatureProblems(certificate)),
        ...findEncodingProblems(certificate),
        // An empty DER SEQUENCE is two bytes long.
        subject.length <= 2 && "Its subject is empty, which is not allowed for an authority.",
        basicConstraints?.ca !== true && "Its basicConstraints do not say CA:TRUE.",
        basicConstraints?.ca === true &&
            !basicConstraints.critical &&
            "Its basicConstraints are not marked critical.",
        keyUsage === undefined && "It has no keyUsage; an authority needs keyCertSign and cRLSign.",
        keyUsage?.has(KEY_USAGE_BIT.keyCertSign) === false && "Its keyUsage lacks keyCertSign.",
        !allowsPurpose(certificate, "serverAuth") &&
            "Its extendedKeyUsage must allow serverAuth for the certificates below it.",
        readSubjectKeyIdentifier(certificate) === undefined && "It has no subjectKeyIdentifier.",
        readNameConstraints(certificate)?.isSupportedByGo === false &&
            extensions.get(EXTENSION.nameConstraints)?.critical === true &&
            "Its critical name constraints restrict directory names or other names that Go cannot check.",
    ];
    return problems.filter((problem) => problem !== false);
}

function findServerProblems(certificate: ParsedCertificate): string[] {
    const { basicConstraints, keyUsage, extendedKeyUsage = [], extensions } = certificate;
    return [
        ...(basicConstraints?.ca === true ? ["It is an authority's certificate (CA:TRUE)."] : []),
        ...(keyUsage?.has(KEY_USAGE_BIT.digitalSignature) !== false
            ? []
            : ["Its keyUsage lacks digitalSignature."]),
        ...(keyUsage?.has(KEY_USAGE_BIT.keyCertSign) === true
            ? ["Its keyUsage must not have keyCertSign."]
            : []),
        ...(["serverAuth", "clientAuth"] as const)
            .filter((name) => !extendedKeyUsage.includes(PURPOSE[name]))
            .map((name) => `Its extendedKeyUsage lacks ${name}.`),
        ...(readSetBits(extensions.get(EXTENSION.netscapeCertType)) === undefined
            ? []
            : ["It must not have a Netscape certificate type."]),
    ];
}

/** Returns a CA's name constraints, or undefined if it has none. Throws if they are malformed. */
export function readNameConstraints({ extensions }: ParsedCertificate) {
    const extension = extensions.get(EXTENSION.nameConstraints);
    return extension === undefined ? undefined : parseNameConstraints(extension.value);
}
