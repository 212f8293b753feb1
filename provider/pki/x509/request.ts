/** Parses and verifies certificate requests (CSRs, PKCS#10), used for keys that never leave a smart card or HSM. */
import { createPublicKey, verify, type KeyObject } from "node:crypto";
import { parseChildren, decodeOid, requireElement, TAG } from "./der";
import { isSupportedKey } from "./keys";
import { readExtensions, type Extension } from "./parsed-certificate";
import { invalidInput } from "../../shared/errors";
import { CERTIFICATE_REQUEST, decodePem, encodePem } from "./pem";
import { hasExplicitCurve } from "./key-encoding";

const RECREATE_REMEDY = "Make the CSR again, for example: openssl req -new -sha256 -key KEY -out FILE.";

/** The digest of each supported signature algorithm, by OID: RSA and ECDSA variants that every TLS library has. */
export const SIGNATURE_DIGESTS: ReadonlyMap<string, string> = new Map([
    ["1.2.840.113549.1.1.11", "sha256"],
    ["1.2.840.113549.1.1.12", "sha384"],
    ["1.2.840.113549.1.1.13", "sha512"],
    ["1.2.840.10045.4.3.2", "sha256"],
    ["1.2.840.10045.4.3.3", "sha384"],
    ["1.2.840.10045.4.3.4", "sha512"],
]);

/** The unsupported signature algorithms that tools commonly use. */
const UNSUPPORTED_SIGNATURES: Readonly<Partial<Record<string, string>>> = {
    "1.2.840.113549.1.1.4": "RSA with MD5",
    "1.2.840.113549.1.1.5": "RSA with SHA-1",
    "1.2.840.113549.1.1.10": "RSA-PSS",
    "1.2.840.10045.4.1": "ECDSA with SHA-1",
};

/**
 * Verifies a CSR and converts it to canonical PEM, so that two texts of the same CSR are equal.
 *
 * @throws PortcullisError `InvalidInput`, like `readRequestPublicKey`
 */
export function normaliseRequest(pem: string, property?: string): string {
    readRequestPublicKey(pem, property);
    return encodePem("CERTIFICATE REQUEST", decodePem(pem, CERTIFICATE_REQUEST, property));
}

/**
 * Returns a CSR's public key, after verifying the signature, which proves that the requester has the private key.
 *
 * @throws PortcullisError `InvalidInput` if the text is not exactly one CSR, its key type or digest is unsupported, or
 * its signature is invalid
 */
export function readRequestPublicKey(pem: string, property?: string): KeyObject {
    return parseAndVerify(pem, property).publicKey;
}

/** Returns the key of a CSR in the state. Release 0.4.0 kept the explicit curve parameters of an adopted key. */
export function readStoredPublicKey(pem: string, property: string): KeyObject {
    return parseRequest(decodePem(pem, CERTIFICATE_REQUEST, property), property).publicKey;
}

/** The contents of a CSR. The signer decides whether to use the subject and extensions. */
export interface RequestedCertificate {
    readonly publicKey: KeyObject;
    /** The subject's name, DER. */
    readonly subject: Buffer;
    /** The requested extensions (RFC 2985, 5.4.2), by OID. */
    readonly extensions: ReadonlyMap<string, Extension>;
}

/**
 * Verifies a CSR, and returns its key, subject and extensions.
 *
 * @throws PortcullisError `InvalidInput`, like `readRequestPublicKey`, and if the extensions are malformed
 */
export function readRequest(pem: string, property?: string): RequestedCertificate {
    const { publicKey, subject, attributes } = parseAndVerify(pem, property);
    try {
        return { publicKey, subject, extensions: readRequestedExtensions(attributes) };
    } catch (error) {
        throw invalidInput(property, "The extensions in the CSR are malformed.", RECREATE_REMEDY, error);
    }
}

function parseAndVerify(pem: string, property: string | undefined): ParsedRequest {
    const request = parseRequest(decodePem(pem, CERTIFICATE_REQUEST, property), property);
    if (!isSupportedKey(request.publicKey)) {
        throw invalidInput(
            property,
            "The CSR's key has an unsupported type.",
            "Use RSA of at least 2048 bits, P-256 or P-384.",
        );
    }
    if (hasExplicitCurve(request.publicKey)) {
        throw invalidInput(
            property,
            "The CSR's key has explicit curve parameters, as macOS's openssl writes them. TLS servers reject a certificate with those.",
            "Convert the key: openssl ec -param_enc named_curve -in KEY -out NEW-KEY. For a passphrase, add -aes256. Then make the CSR again: openssl req -new -sha256 -key NEW-KEY -out FILE.",
        );
    }
    const digest = SIGNATURE_DIGESTS.get(request.signatureAlgorithm);
    if (digest === undefined) {
        throw invalidInput(
            property,
            `The CSR has an unsupported signature algorithm (${UNSUPPORTED_SIGNATURES[request.signatureAlgorithm] ?? request.signatureAlgorithm}).`,
            `It needs ECDSA or RSA (PKCS#1 v1.5) with SHA-256, SHA-384 or SHA-512. ${RECREATE_REMEDY}`,
        );
    }
    if (!hasValidSignature(request, digest)) {
        throw invalidInput(property, "The CSR is not signed with its own key.", RECREATE_REMEDY);
    }
    return request;
}

interface ParsedRequest {
    readonly subject: Buffer;
    /** The DER of the attributes; undefined if there are none. */
    readonly attributes: Buffer | undefined;
    /** The DER of the signed part (CertificationRequestInfo). */
    readonly signedData: Buffer;
    readonly publicKey: KeyObject;
    /** The algorithm's OID. */
    readonly signatureAlgorithm: string;
    readonly signature: Buffer;
}

function parseRequest(der: Buffer, property: string | undefined): ParsedRequest {
    try {
        const [signedData, algorithm, signature] = parseChildren(der);
        const [, subject, publicKey, attributes] = parseChildren(requireElement(signedData).raw);
        const [algorithmId] = parseChildren(requireElement(algorithm).raw);
        const bits = requireElement(signature);
        // The first byte counts the unused bits, which must be 0 in a signature.
        if (bits.tag !== TAG.bitString || bits.content[0] !== 0) throw new RangeError("no signature");
        return {
            signedData: requireElement(signedData).raw,
            subject: requireElement(subject).raw,
            attributes: attributes?.raw,
            publicKey: createPublicKey({ key: requireElement(publicKey).raw, format: "der", type: "spki" }),
            signatureAlgorithm: decodeOid(requireElement(algorithmId).content),
            signature: bits.content.subarray(1),
        };
    } catch (error) {
        throw invalidInput(property, "The PEM block is not a PKCS#10 CSR.", RECREATE_REMEDY, error);
    }
}

const EXTENSION_REQUEST = "1.2.840.113549.1.9.14";

function readRequestedExtensions(attributes: Buffer | undefined): ReadonlyMap<string, Extension> {
    if (attributes === undefined) return new Map();
    // 0xa0 is the context-specific tag [0], which wraps a CSR's attributes.
    for (const attribute of parseChildren(attributes, 0xa0)) {
        const [type, values] = parseChildren(attribute.raw);
        if (decodeOid(requireElement(type).content) !== EXTENSION_REQUEST) continue;
        const [list] = parseChildren(requireElement(values).raw, TAG.set);
        return readExtensions(requireElement(list).raw);
    }
    return new Map();
}

function hasValidSignature({ signedData, publicKey, signature }: ParsedRequest, digest: string): boolean {
    try {
        return verify(digest, signedData, publicKey, signature);
    } catch {
        // A malformed signature counts as invalid.
        return false;
    }
}
