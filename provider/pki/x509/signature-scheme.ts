/** Reads and verifies the signature of a certificate or revocation list, for the algorithms that OpenSSL and Go share. */
import { constants, verify, type KeyObject } from "node:crypto";
import { decodeOid, parseChildren, parseElements, requireElement } from "./der";
import { SIGNATURE_DIGESTS } from "./request";

export const RSA_PSS_OID = "1.2.840.113549.1.1.10";
const ED25519_OID = "1.3.101.112";
/** The size in bytes of SHA-256, SHA-384 and SHA-512, by OID. */
const DIGEST_SIZES: ReadonlyMap<string, number> = new Map([
    ["2.16.840.1.101.3.4.2.1", 32],
    ["2.16.840.1.101.3.4.2.2", 48],
    ["2.16.840.1.101.3.4.2.3", 64],
]);

interface SignatureScheme {
    /** Null for Ed25519, which has no separate digest. */
    readonly digest: string | null;
    readonly options?: { readonly padding: number; readonly saltLength: number };
}

/** Returns the scheme of a signed object, or undefined if Go refuses it. Throws a RangeError if the DER is malformed. */
export function readSignatureScheme(der: Buffer): SignatureScheme | undefined {
    const algorithm = requireElement(parseChildren(der)[1]).raw;
    const id = readAlgorithmId(algorithm);
    if (id === ED25519_OID) return { digest: null };
    if (id === RSA_PSS_OID) return readPssScheme(requireElement(parseChildren(algorithm)[1]).raw);
    const digest = SIGNATURE_DIGESTS.get(id);
    return digest === undefined ? undefined : { digest };
}

/** Go accepts RSA-PSS only with one SHA-2 digest for both message and mask, and a salt of that digest's size. */
function readPssScheme(parameters: Buffer): SignatureScheme | undefined {
    const fields = parseChildren(parameters);
    const [hash, mask, salt] = [0xa0, 0xa1, 0xa2].map((tag) => fields.find((field) => field.tag === tag));
    if (hash === undefined || mask === undefined || salt === undefined) return undefined;
    const digestId = readAlgorithmId(hash.content);
    const maskDigestId = readAlgorithmId(requireElement(parseChildren(mask.content)[1]).raw);
    const saltLength = Number.parseInt(
        requireElement(parseElements(salt.content)[0]).content.toString("hex"),
        16,
    );
    if (maskDigestId !== digestId || saltLength !== DIGEST_SIZES.get(digestId)) return undefined;
    return {
        digest: `sha${saltLength * 8}`,
        options: { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength },
    };
}

function readAlgorithmId(algorithm: Buffer): string {
    return decodeOid(requireElement(parseChildren(algorithm)[0]).content);
}

export function verifySignature(der: Buffer, key: KeyObject): boolean {
    const [signedPart, , signature] = parseChildren(der);
    const scheme = readSignatureScheme(der);
    if (scheme === undefined || signedPart === undefined || signature === undefined) return false;
    try {
        // The first byte of a BIT STRING is its number of unused bits.
        return verify(
            scheme.digest,
            signedPart.raw,
            { key, ...scheme.options },
            signature.content.subarray(1),
        );
    } catch {
        // The key is of another type than the signature.
        return false;
    }
}
