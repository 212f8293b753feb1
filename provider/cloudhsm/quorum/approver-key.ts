/** Parses the RSA keys of CloudHSM approvers, and creates and verifies their signatures. */
import { constants, createPublicKey, hash, privateEncrypt, verify, type KeyObject } from "node:crypto";
import { memoize } from "../../shared/memo";
import { looksLikePrivateKey } from "../../pki/x509/private-key-text";

/** The prefix of a SHA-256 digest inside a signature (RFC 8017, 9.2, note 1). */
const DIGEST_INFO = Buffer.from("3031300d060960864801650304020105000420", "hex");

/** Signs a 32-byte SHA-256 digest without hashing it again, like `openssl pkeyutl -sign -pkeyopt digest:sha256`. */
export function signDigest(privateKey: KeyObject, digest: Buffer): Buffer {
    if (digest.length !== 32) throw new RangeError("A SHA-256 digest has 32 bytes.");
    const padding = constants.RSA_PKCS1_PADDING;
    return privateEncrypt({ key: privateKey, padding }, Buffer.concat([DIGEST_INFO, digest]));
}

/** Verifies a PKCS#1 v1.5 signature with SHA-256. */
export function isSignedBy(publicKey: KeyObject, data: Buffer, signature: Buffer): boolean {
    return verify("sha256", data, publicKey, signature);
}

/** Checks that the key is 2048-bit RSA, the only kind that the HSMs register. */
export function isApproverKey(key: KeyObject): boolean {
    return key.asymmetricKeyType === "rsa" && key.asymmetricKeyDetails?.modulusLength === 2048;
}

/** Parses a PEM public key. Returns undefined if the text is invalid or contains a private key. */
export function parseQuorumKey(pem: string): KeyObject | undefined {
    return parseCached(pem).key;
}

const parseCached = memoize((pem): { readonly key?: KeyObject } => {
    // Reject private keys. Node would silently derive the public key, and the exposure would go unnoticed.
    if (!/^\s*-----BEGIN (?:RSA )?PUBLIC KEY-----/.test(pem) || looksLikePrivateKey(pem)) return {};
    try {
        return { key: createPublicKey(pem) };
    } catch {
        return {};
    }
});

/** Returns an ID that does not depend on the key's encoding: the SHA-256 of its SPKI DER, in hexadecimal. */
export function getKeyId(key: KeyObject): string {
    return hash("sha256", key.export({ type: "spki", format: "der" }));
}
