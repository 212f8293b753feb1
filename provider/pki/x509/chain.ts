/** Verifies a TLS client certificate against its CA, offline and synchronously. */
import { PortcullisError } from "../../shared/errors";
import { memoizeWeak } from "../../shared/memo";
import { readSetBits, EXTENSION, parseCertificate, type ParsedCertificate } from "./parsed-certificate";
import { RSA_PSS_OID } from "./signature-scheme";

/** The result of a verification. `reason` is a sentence, set only if the certificate is not trusted. */
export interface ChainVerdict {
    readonly trusted: boolean;
    readonly reason?: string;
}

const CLIENT_AUTH_OID = "1.3.6.1.5.5.7.3.2";
const DIGITAL_SIGNATURE_BIT = 0;
const KEY_CERT_SIGN_BIT = 5;
const MIN_RSA_BITS = 2048;

/** Signature algorithms over MD5 or SHA-1, which TLS servers refuse. */
const BROKEN_SIGNATURES: ReadonlyMap<string, string> = new Map([
    ["1.2.840.113549.1.1.4", "MD5"],
    ["1.2.840.113549.1.1.5", "SHA-1"],
    ["1.2.840.10045.4.1", "SHA-1"],
    ["1.2.840.10040.4.3", "SHA-1"],
]);

/** Extensions that may be marked critical: they are either checked, or irrelevant to these checks. */
export const SUPPORTED_EXTENSIONS: readonly string[] = [
    EXTENSION.keyUsage,
    EXTENSION.subjectAltName,
    EXTENSION.basicConstraints,
    EXTENSION.crlDistributionPoints,
    EXTENSION.certificatePolicies,
    EXTENSION.extendedKeyUsage,
];

/**
 * Decides whether a server that trusts `authorityPem` accepts the client certificate at the given time (RFC 5280,
 * section 6). The authority must be a root CA and the direct issuer, both certificates must be valid, and the
 * certificate must be for TLS clients.
 *
 * The check is stricter than `openssl verify -purpose sslclient`, because accepting a certificate that the server
 * rejects would lock its owner out. It requires an extended key usage, byte-identical issuer names and critical
 * basicConstraints. It rejects SHA-1, short RSA keys, name constraints, and a client certificate that is a CA. It does
 * not check revocation. Malformed input is reported as untrusted, not thrown.
 */
export function verifyClientCertificate(
    certificatePem: string,
    authorityPem: string,
    at: Date,
): ChainVerdict {
    try {
        const client = parseCertificate(certificatePem);
        const authority = parseCertificate(authorityPem);
        const reason = findChainProblem(client, authority, at);
        return reason === undefined ? { trusted: true } : { trusted: false, reason };
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        return { trusted: false, reason: error.problem };
    }
}

/**
 * Returns why a certificate cannot be a CA for client certificates, or undefined if it can.
 *
 * @param at the time at which it must be valid; if omitted, the validity period is not checked
 * @throws PortcullisError `InvalidInput` if the text is not exactly one certificate
 */
export function findAuthorityProblem(pem: string, at?: Date): string | undefined {
    const authority = parseCertificate(pem);
    return findCaProblem(authority) ?? (at && findValidityProblem(authority, "authority", at));
}

/**
 * Returns the subject's common name, exactly as encoded. Returns undefined if the name is missing, is empty or contains
 * control characters, or if there are several (servers disagree on which one counts).
 *
 * @throws PortcullisError `InvalidInput` if the text is not exactly one certificate
 */
export function readCommonName(certificatePem: string): string | undefined {
    return getSingleCommonName(parseCertificate(certificatePem));
}

/**
 * Returns a certificate's validity period. `notAfter` is exclusive.
 *
 * @throws PortcullisError `InvalidInput` if the text is not exactly one certificate
 */
export function readValidityPeriod(pem: string): { readonly notBefore: Date; readonly notAfter: Date } {
    const { notBefore, notAfter } = parseCertificate(pem);
    return { notBefore: new Date(notBefore), notAfter: new Date(notAfter) };
}

function findChainProblem(
    client: ParsedCertificate,
    authority: ParsedCertificate,
    at: Date,
): string | undefined {
    return (
        findCaProblem(authority) ??
        findIssuerProblemCached(client)(authority) ??
        findValidityProblem(authority, "authority", at) ??
        findValidityProblem(client, "client", at) ??
        findClientProblem(client)
    );
}

/** Finds a problem with the CA, apart from its validity period. The result is cached for each parsed certificate. */
const findCaProblem = memoizeWeak((authority: ParsedCertificate): string | undefined => {
    const { basicConstraints, keyUsage, extendedKeyUsage, extensions, x509 } = authority;
    const name = describeCertificate(authority, "authority");
    if (basicConstraints?.ca !== true) return `${name} is not a CA: its basicConstraints do not say CA:TRUE.`;
    if (!basicConstraints.critical) return `${name} has basicConstraints that are not marked critical.`;
    if (keyUsage?.has(KEY_CERT_SIGN_BIT) === false) {
        return `${name} may not sign certificates: its keyUsage lacks keyCertSign.`;
    }
    if (extendedKeyUsage?.includes(CLIENT_AUTH_OID) === false) {
        return `${name} may not issue for TLS clients: its extendedKeyUsage lacks clientAuth.`;
    }
    if (extensions.has(EXTENSION.nameConstraints)) {
        return `${name} has name constraints, which are not supported here.`;
    }
    if (
        !authority.issuer.equals(authority.subject) ||
        !x509.checkIssued(x509) ||
        !x509.verify(authority.publicKey)
    ) {
        return `${name} is not self-signed: servers that require a complete chain do not trust it on its own.`;
    }
    return findWeakness(authority, "authority");
});

/** Caches `findIssuerProblem` for each pair of certificates, so that a signature is verified only once. */
const findIssuerProblemCached = memoizeWeak((client: ParsedCertificate) =>
    memoizeWeak((authority: ParsedCertificate) => findIssuerProblem(client, authority)),
);

function findIssuerProblem(client: ParsedCertificate, authority: ParsedCertificate): string | undefined {
    const authorityLabel = describeCertificate(authority, "authority").replace(/^The/, "the");
    const prefix = `${describeCertificate(client, "client")} was not issued by ${authorityLabel}`;
    if (!client.issuer.equals(authority.subject)) return `${prefix}: it names another issuer.`;
    // The names match, so `checkIssued` can only fail on the key identifiers.
    if (!client.x509.checkIssued(authority.x509)) {
        return `${prefix}: it names an issuer with the same name but another key.`;
    }
    if (client.x509.verify(authority.publicKey)) return undefined;
    return `${prefix}: it was not signed with that authority's key.`;
}

const findClientProblem = memoizeWeak((client: ParsedCertificate): string | undefined => {
    const name = describeCertificate(client, "client");
    if (client.basicConstraints?.ca === true) return `${name} is itself a CA.`;
    if (client.extendedKeyUsage === undefined) {
        return `${name} is not marked for TLS clients: it has no extendedKeyUsage.`;
    }
    if (!client.extendedKeyUsage.includes(CLIENT_AUTH_OID)) {
        return `${name} is not for TLS clients: its extendedKeyUsage lacks clientAuth.`;
    }
    if (client.keyUsage?.has(DIGITAL_SIGNATURE_BIT) === false) {
        return `${name} cannot be used in a TLS handshake: its keyUsage lacks digitalSignature.`;
    }
    // Bit 0 of the legacy Netscape certificate type means "SSL client".
    if (readSetBits(client.extensions.get(EXTENSION.netscapeCertType))?.has(0) === false) {
        return `${name} is not for TLS clients: its Netscape certificate type lacks "SSL client".`;
    }
    return findWeakness(client, "client");
});

function findValidityProblem(certificate: ParsedCertificate, role: Role, at: Date): string | undefined {
    const { notBefore, notAfter } = certificate;
    // An invalid date fails both comparisons, so it is reported as a problem.
    if (at >= notBefore && at < notAfter) return undefined;
    const name = describeCertificate(certificate, role);
    return at >= notBefore
        ? `${name} expired on ${formatTime(notAfter)} (it is ${formatTime(at)}).`
        : `${name} is not valid before ${formatTime(notBefore)} (it is ${formatTime(at)}).`;
}

/** P-256, P-384 and P-521 by OpenSSL's names. */
export const STRONG_CURVES = ["prime256v1", "secp384r1", "secp521r1"];

function findWeakness(certificate: ParsedCertificate, role: Role): string | undefined {
    const name = describeCertificate(certificate, role);
    const digest = BROKEN_SIGNATURES.get(certificate.signatureAlgorithm);
    if (certificate.signatureAlgorithm === RSA_PSS_OID) {
        return `${name} is signed with RSA-PSS, whose digest is not checked here.`;
    }
    if (digest !== undefined) return `${name} is signed with ${digest}, which TLS servers refuse.`;
    const { modulusLength: bits, namedCurve } = certificate.publicKey.asymmetricKeyDetails ?? {};
    if (namedCurve !== undefined && !STRONG_CURVES.includes(namedCurve)) {
        return `${name} has a key on the curve ${namedCurve}, which TLS servers may refuse.`;
    }
    if (bits !== undefined && bits < MIN_RSA_BITS) {
        return `${name} has a key of ${bits} bits, which TLS servers refuse.`;
    }
    for (const [id, { critical }] of certificate.extensions) {
        if (critical && !SUPPORTED_EXTENSIONS.includes(id)) {
            return `${name} has an unsupported critical extension (${id}).`;
        }
    }
    return undefined;
}

type Role = "authority" | "client";

function describeCertificate(certificate: ParsedCertificate, role: Role): string {
    const name =
        getSingleCommonName(certificate) ?? certificate.x509.fingerprint.replaceAll(":", "").toLowerCase();
    return `${role === "authority" ? "The authority" : "The client certificate"} ${JSON.stringify(name)}`;
}

function getSingleCommonName({ commonNames }: ParsedCertificate): string | undefined {
    const [name, another] = commonNames;
    return name === undefined || another !== undefined || /^$|[\0-\x1f\x7f]/.test(name) ? undefined : name;
}

export function formatTime(time: Date): string {
    return Number.isNaN(time.getTime()) ? "an invalid date" : time.toISOString().replace(".000", "");
}
