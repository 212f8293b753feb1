/** Builds a certificate and has a `Signer` sign it, so that the CA's key can stay in an HSM or on a card. */
import type { KeyObject } from "node:crypto";
import {
    computeKeyIdentifier,
    getIssuerKeyIdentifier,
    loadX509Library,
    generateSerialNumber,
    floorToSecond,
} from "../../../provider/pki/x509/certificates";
import { parseChildren, requireElement, TAG } from "../../../provider/pki/x509/der";
import { element, NULL, oid, sequence } from "../../../provider/pki/x509/der-writer";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { invalidInput } from "../../../provider/shared/errors";
import { decodeCertificatePem, encodePem } from "../../../provider/pki/x509/pem";
import { verifySignature } from "../../../provider/pki/x509/signature-scheme";
import { buildExtensions, type ExtensionOptions } from "../../../provider/pki/offline/extensions";

/** SHA-384 for P-384 keys, to match their strength; SHA-256 for all others. */
export type Digest = "sha256" | "sha384";

/** A private key that can sign, stored in a file or on a PKCS#11 token. */
export interface Signer {
    readonly publicKey: KeyObject;
    /** Hashes and signs the data. RSA signatures use PKCS#1 v1.5; ECDSA signatures are DER-encoded. */
    sign(data: Buffer, digest: Digest): Promise<Buffer>;
}

export interface CertificateTemplate extends ExtensionOptions {
    /** The subject's name, DER. */
    readonly subject: Buffer;
    readonly publicKey: KeyObject;
    /** The issuer's certificate, PEM; undefined for a self-signed root. */
    readonly issuerPem?: string | undefined;
    readonly notBefore: Date;
    readonly notAfter: Date;
}

/**
 * Creates a certificate from the template, and returns it as PEM. The X.509 library cannot call a `Signer`, so it
 * builds a draft with a placeholder signature, which is then replaced by the real one.
 *
 * @throws PortcullisError `InvalidInput` if the signer's key type is unsupported, or the signature does not verify
 */
export async function createCertificate(template: CertificateTemplate, signer: Signer): Promise<string> {
    const [toBeSigned] = parseChildren(decodeCertificatePem(await createDraft(template, signer.publicKey)));
    return encodePem("CERTIFICATE", await addSignature(requireElement(toBeSigned).raw, signer));
}

/** Returns the certificate as PEM, with a placeholder for its signature. */
export async function createDraft(template: CertificateTemplate, issuerKey: KeyObject): Promise<string> {
    const library = await loadX509Library();
    const { algorithm, placeholder } = selectSignatureScheme(issuerKey);
    const issuer = template.issuerPem === undefined ? undefined : parseCertificate(template.issuerPem);
    const keyId = computeKeyIdentifier(template.publicKey);
    const issuerKeyId = issuer === undefined ? keyId : getIssuerKeyIdentifier(issuer);
    const draft = await library.X509CertificateGenerator.create({
        serialNumber: generateSerialNumber(),
        subject: new library.Name(template.subject),
        // Copy the issuer's name byte for byte: some verifiers only compare the raw bytes.
        issuer: new library.Name(issuer?.subject ?? template.subject),
        notBefore: floorToSecond(template.notBefore),
        notAfter: floorToSecond(template.notAfter),
        publicKey: template.publicKey.export({ type: "spki", format: "der" }),
        signingAlgorithm: algorithm,
        signature: placeholder,
        extensions: [
            ...buildExtensions(library, template),
            new library.SubjectKeyIdentifierExtension(keyId),
            new library.AuthorityKeyIdentifierExtension(issuerKeyId),
        ],
    });
    return encodePem("CERTIFICATE", Buffer.from(draft.rawData));
}

/** Returns the DER of the signed certificate or revocation list. */
export async function addSignature(toBeSigned: Buffer, signer: Signer): Promise<Buffer> {
    const { identifier, digest } = selectSignatureScheme(signer.publicKey);
    // The first byte of a BIT STRING is its number of unused bits.
    const signatureBits = element(TAG.bitString, Buffer.of(0), await signer.sign(toBeSigned, digest));
    const signed = sequence(toBeSigned, identifier, signatureBits);
    if (verifySignature(signed, signer.publicKey)) return signed;
    throw invalidInput(
        undefined,
        "The signature was not made with the issuer's key.",
        "Give the key that belongs to the issuer's certificate.",
    );
}

const CURVES = new Map<string | undefined, { bits: 256 | 384; signatureOid: string }>([
    ["prime256v1", { bits: 256, signatureOid: "1.2.840.10045.4.3.2" }],
    ["secp384r1", { bits: 384, signatureOid: "1.2.840.10045.4.3.3" }],
]);

/** Returns a key's signature algorithm, also as DER, its digest, and a dummy signature of the size that ECDSA requires. */
export function selectSignatureScheme(key: KeyObject) {
    const { namedCurve } = key.asymmetricKeyDetails ?? {};
    const placeholder = Buffer.alloc(96, 1);
    if (key.asymmetricKeyType === "rsa") {
        return {
            algorithm: { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" },
            identifier: sequence(oid("1.2.840.113549.1.1.11"), NULL),
            digest: "sha256",
            placeholder,
        } as const;
    }
    const curve = CURVES.get(namedCurve);
    if (curve !== undefined) {
        const { bits, signatureOid } = curve;
        return {
            algorithm: { name: "ECDSA", hash: `SHA-${bits}`, namedCurve: `P-${bits}` },
            identifier: sequence(oid(signatureOid)),
            digest: `sha${bits}`,
            placeholder: placeholder.subarray(0, bits / 4),
        } as const;
    }
    throw invalidInput(
        undefined,
        "The signing key has an unsupported type.",
        "Use RSA of at least 2048 bits, P-256 or P-384.",
    );
}
