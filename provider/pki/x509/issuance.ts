/** Tells how certificates are related: which one issued which, and which stand for the same authority. */
import type { KeyObject } from "node:crypto";
import { invalidInput } from "../../shared/errors";
import { parseCertificate, type ParsedCertificate, KEY_USAGE_BIT } from "./parsed-certificate";
import { findCertificateBlocks } from "./pem";
import { memoizeWeak } from "../../shared/memo";
import { parseChildren } from "./der";
import { exportSpki } from "./key-encoding";

/** Checks the issuer's name and the signature. Whether the issuer may issue is for the validator to say. */
export function isIssuedBy(certificate: ParsedCertificate, issuer: ParsedCertificate): boolean {
    return certificate.issuer.equals(issuer.subject) && isSignedBy(certificate)(issuer);
}

const isSignedBy = memoizeWeak(({ x509 }: ParsedCertificate) =>
    memoizeWeak(({ publicKey }: ParsedCertificate) => x509.verify(publicKey)),
);

/** Checks the key and the serial number in the authorityKeyIdentifier, as OpenSSL does and Go does not. */
export function matchesKeyIdentifier({ x509 }: ParsedCertificate, issuer: ParsedCertificate): boolean {
    // `checkIssued` also fails without keyCertSign, which is another fault.
    return issuer.keyUsage?.has(KEY_USAGE_BIT.keyCertSign) === false || x509.checkIssued(issuer.x509);
}

/** A version 1 root has no extensions with which to declare itself a CA. Its first field is not the version (0xa0). */
export function isVersion1Root({ x509, issuer, subject }: ParsedCertificate): boolean {
    return issuer.equals(subject) && parseChildren(x509.raw)[0]?.content[0] !== 0xa0;
}

/** TLS takes the first certificate for the holder's own, but a PKCS#7 file has no order. */
export function withLeafFirst(pems: readonly string[]): readonly string[] {
    const certificates = pems.map((pem) => parseCertificate(pem));
    const index = certificates.findIndex((one) => one.basicConstraints?.ca !== true && !isVersion1Root(one));
    return index <= 0 ? pems : [...pems.slice(index, index + 1), ...pems.toSpliced(index, 1)];
}

export function isSelfSigned(certificate: ParsedCertificate): boolean {
    return isIssuedBy(certificate, certificate);
}

/** An authority that is renewed with its name and key stays the same: what it has issued is still valid. */
export function isSameAuthority(a: ParsedCertificate, b: ParsedCertificate): boolean {
    return a.subject.equals(b.subject) && hasSameKey(a, b);
}

export function includesAuthority(list: readonly ParsedCertificate[], authority: ParsedCertificate): boolean {
    return list.some((other) => isSameAuthority(other, authority));
}

/** Compares the keys of certificates or CSRs. */
export function hasSameKey(
    a: { readonly publicKey: KeyObject },
    b: { readonly publicKey: KeyObject },
): boolean {
    return exportSpki(a.publicKey).equals(exportSpki(b.publicKey));
}

export function isSameCertificate(a: ParsedCertificate, b: ParsedCertificate): boolean {
    return a.x509.raw.equals(b.x509.raw);
}

export function includesCertificate(
    list: readonly ParsedCertificate[],
    certificate: ParsedCertificate,
): boolean {
    return list.some((other) => isSameCertificate(other, certificate));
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
        `The ${pems.length} certificates are not one chain.`,
        `Give only one of these, alone or with its chain: ${names}.`,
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

export function formatTime(time: Date): string {
    return Number.isNaN(time.getTime()) ? "an invalid date" : time.toISOString().replace(".000", "");
}
