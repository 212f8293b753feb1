/**
 * Parses and normalises the PEM text of certificates, CSRs and CRLs. Errors never quote the text. Node reads only
 * certificates, and silently takes the first of several.
 */
import { createHash, X509Certificate } from "node:crypto";
import { invalidInput, PortcullisError } from "../../shared/errors";
import { memoize } from "../../shared/memo";
import { looksLikePrivateKey } from "./private-key-text";
import { LIMITS, tooLargeError } from "../../shared/input/limits";

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END ([A-Z0-9 ]+)-----/;

const TRUSTED_REMEDY =
    "Convert OpenSSL's own format: `openssl x509 -in FILE -out certificate.pem`. That reads only the first certificate, so split a bundle first.";

/** A type of PEM block: its accepted labels (RFC 7468), and its name in messages. */
export interface PemKind {
    readonly labels: readonly string[];
    readonly noun: string;
    /** Default: to give exactly one in PEM form. */
    readonly remedy?: string;
}

export const CERTIFICATE: PemKind = { labels: ["CERTIFICATE"], noun: "certificate" };
export const CERTIFICATE_REQUEST: PemKind = {
    labels: ["CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST"],
    noun: "CSR",
};

/**
 * Decodes the single PEM block in a text to DER. White space and surrounding text are ignored; a second block of any
 * kind is rejected.
 *
 * @throws PortcullisError `InvalidInput`, which never quotes the text
 */
export function decodePem(text: string, kind: PemKind, property?: string): Buffer {
    const defaultRemedy =
        kind.remedy ??
        `Give exactly one ${kind.noun} in PEM form (-----BEGIN ${String(kind.labels[0])}-----).`;
    const pemError = (problem: string, remedy = defaultRemedy) => invalidInput(property, problem, remedy);
    assertPemSize(text, property);
    if (looksLikePrivateKey(text)) {
        throw pemError(
            `Expected a ${kind.noun}, but found a private key.`,
            `Give only the ${kind.noun}, and treat the key as compromised if this text was ever stored or shared.`,
        );
    }
    const blockCount = text.match(/-----BEGIN /g)?.length ?? 0;
    if (blockCount === 0) {
        const looksLikePath = /^[^\n]{1,300}\.(pem|crt|cer|csr)\s*$/.test(text);
        throw pemError(
            `The text is not a PEM ${kind.noun}${looksLikePath ? ": it looks like a file name" : ""}.`,
            looksLikePath ? "Give the file's content." : defaultRemedy,
        );
    }
    if (blockCount > 1) throw pemError(`Expected one ${kind.noun}, but found ${blockCount} PEM blocks.`);
    const [, label, content = "", endLabel] = BLOCK.exec(text) ?? [];
    if (label === undefined || label !== endLabel) {
        throw pemError("The PEM block is cut short or malformed.");
    }
    if (!kind.labels.includes(label)) {
        const isConvertible = label === "TRUSTED CERTIFICATE" && kind.labels.includes("CERTIFICATE");
        throw pemError(
            `Expected a ${kind.noun}, but found ${label}.`,
            isConvertible ? TRUSTED_REMEDY : undefined,
        );
    }
    if (content.includes("\\n")) {
        throw pemError('The line breaks are written as the two characters "\\n".', "Use real line breaks.");
    }
    const body = content.replace(/\s+/g, "");
    if (body === "" || body.length % 4 !== 0 || !/^[A-Za-z0-9+/]+={0,2}$/.test(body)) {
        throw pemError("The PEM block's content is not base64.");
    }
    return Buffer.from(body, "base64");
}

/** Applies the limit for files to a text that a program gives. */
export function assertPemSize(text: string, property?: string): void {
    if (text.length <= LIMITS.pem.bytes) return;
    const { problem, remedy } = tooLargeError("The input", LIMITS.pem);
    throw invalidInput(property, problem, remedy);
}

/** Encodes DER as PEM (RFC 7468): lines of 64 characters, each ending in a line feed. */
export function encodePem(label: string, der: Uint8Array): string {
    const lines = Buffer.from(der)
        .toString("base64")
        .match(/.{1,64}/g);
    return [`-----BEGIN ${label}-----`, ...(lines ?? []), `-----END ${label}-----`, ""].join("\n");
}

/**
 * Decodes the single certificate in a PEM text to DER.
 *
 * @param property the input property to name in errors
 * @throws PortcullisError `InvalidInput` if the text is not exactly one certificate, or contains a private key
 */
export function decodeCertificatePem(pem: string, property?: string): Buffer {
    return withPropertyInErrors(property, () => decodeCached(pem));
}

/** Runs the action, and adds the property to any PortcullisError that it throws. */
export function withPropertyInErrors<T>(property: string | undefined, action: () => T): T {
    try {
        return action();
    } catch (error) {
        if (property === undefined || !(error instanceof PortcullisError)) throw error;
        throw invalidInput(property, error.problem, error.remedy);
    }
}

/** Fits all certificates of a large cloud account. Each check of the access rules reads all of them. */
export const CERTIFICATE_CACHE_SIZE = 4_096;

const decodeCached = memoize((pem) => {
    const der = decodePem(pem, CERTIFICATE);
    try {
        // Accept only DER without trailing bytes, which OpenSSL ignores but which change the fingerprint.
        if (new X509Certificate(der).raw.length === der.length) return der;
    } catch {
        // The error below is clearer than OpenSSL's.
    }
    throw invalidInput(
        undefined,
        "The PEM block is not an X.509 certificate.",
        "Give a certificate as it was issued, unchanged.",
    );
}, CERTIFICATE_CACHE_SIZE);

/** Converts a certificate to canonical PEM, so that two texts of the same certificate are equal. */
export function normalisePem(pem: string, property?: string): string {
    return withPropertyInErrors(property, () => normaliseCached(pem));
}

/** Cached, because the resources of a stack all normalise the same few certificates. */
const normaliseCached = memoize((pem) => encodePem("CERTIFICATE", decodeCached(pem)));

/** Returns the SHA-1 of the certificate's DER in lower-case hexadecimal, like OUTSCALE's `CaFingerprint`. */
export function fingerprintSha1(pem: string): string {
    return createHash("sha1").update(decodeCertificatePem(pem)).digest("hex");
}

/** Throws `InvalidInput` if the text contains a private key. The error never quotes the text. */
export function assertNoPrivateKey(text: string, property?: string): void {
    if (!looksLikePrivateKey(text)) return;
    throw invalidInput(
        property,
        "It contains a private key. Only certificates are allowed.",
        "Give only the certificate, and treat the key as compromised if this text was ever stored or shared.",
    );
}

/** Returns the certificate blocks of a PEM text, in order, without validating them. */
export function findCertificateBlocks(text: string): readonly string[] {
    return text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
}
