/** Tells how certificates are related: which one issued which, and which stand for the same authority. */
import { invalidInput } from "../../shared/errors";
import { parseCertificate, type ParsedCertificate } from "./parsed-certificate";
import { findCertificateBlocks } from "./pem";

export function isIssuedBy(certificate: ParsedCertificate, issuer: ParsedCertificate): boolean {
    return certificate.issuer.equals(issuer.subject) && certificate.x509.verify(issuer.publicKey);
}

export function isSelfSigned(certificate: ParsedCertificate): boolean {
    return isIssuedBy(certificate, certificate);
}

/** An authority that is renewed with its name and key stays the same: what it has issued is still valid. */
export function isSameAuthority(a: ParsedCertificate, b: ParsedCertificate): boolean {
    const exportKey = ({ publicKey }: ParsedCertificate) => publicKey.export({ type: "spki", format: "der" });
    return a.subject.equals(b.subject) && exportKey(a).equals(exportKey(b));
}

export function isSameCertificate(a: ParsedCertificate, b: ParsedCertificate): boolean {
    return a.x509.raw.equals(b.x509.raw);
}

/** Parses the certificates of a PEM text that has been validated before. */
export function parseBundle(pem: string): readonly ParsedCertificate[] {
    return findCertificateBlocks(pem).map((block) => parseCertificate(block));
}

/**
 * Returns the lowest certificate of a chain that is in any order.
 * @throws PortcullisError `InvalidInput` if the certificates are not one chain
 */
export function findLowest(pems: readonly string[], property: string): string {
    const belowRoot = pems.filter((pem) => !isSelfSigned(parseCertificate(pem)));
    const candidates = belowRoot.length > 0 ? belowRoot : pems;
    const lowest = candidates.filter(
        (pem) =>
            !candidates.some(
                (other) => other !== pem && isIssuedBy(parseCertificate(other), parseCertificate(pem)),
            ),
    );
    if (lowest[0] !== undefined && lowest.length === 1) return lowest[0];
    const names = lowest.map((pem) => formatCertificate(parseCertificate(pem))).join(", ");
    throw invalidInput(
        property,
        `Its ${pems.length} certificates are not one chain.`,
        `Give only one of these, alone or with the authorities above it: ${names}.`,
    );
}

/** Returns the first eight digits of the certificate's SHA-256 fingerprint. */
export function getShortFingerprint({ x509 }: ParsedCertificate): string {
    return x509.fingerprint256.replaceAll(":", "").slice(0, 8).toLowerCase();
}

/** Names a certificate in a message. The fingerprint tells it from a successor of the same name. */
export function formatCertificate(certificate: ParsedCertificate): string {
    return `${JSON.stringify(certificate.commonNames[0]?.slice(0, 64) ?? "")} (${getShortFingerprint(certificate)})`;
}
