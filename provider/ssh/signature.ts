/** Verifies signatures made by `ssh-keygen -Y sign` (OpenSSH's PROTOCOL.sshsig), which ssh2 cannot. */
import { hash, verify, type KeyObject } from "node:crypto";
import { parseSshKeyBlob, type SshKey } from "./key-object";
import { encodeStrings, WireReader } from "./wire";

const MAGIC = Buffer.from("SSHSIG");
const ARMOR = /^\s*-----BEGIN SSH SIGNATURE-----\s([A-Za-z0-9+/=\s]{1,16384})-----END SSH SIGNATURE-----\s*$/;
/** The flag that a FIDO security key sets if the user touched it. */
const USER_PRESENT_FLAG = 1;

/** The key that made a signature. The caller must decide whether to trust that key. */
export interface SshSigner extends SshKey {
    /** The public key in SSH's wire format. */
    readonly blob: Buffer;
}

export function looksLikeSshSignature(text: string): boolean {
    return text.includes("-----BEGIN SSH SIGNATURE-----");
}

/**
 * Returns the key that signed the message in this namespace, or undefined if the signature is invalid. Accepts only
 * Ed25519, ECDSA, RSA with SHA-2, and security keys that the user touched.
 */
export function verifySshSignature(
    armored: string,
    message: Buffer,
    namespace: string,
): SshSigner | undefined {
    try {
        const [, body = ""] = ARMOR.exec(armored) ?? [];
        const reader = new WireReader(Buffer.from(body, "base64"));
        // The magic bytes are followed by the format's version, which must be 1.
        if (!reader.raw(MAGIC.length).equals(MAGIC) || reader.uint32() !== 1) return undefined;
        const blob = reader.bytes();
        const actualNamespace = reader.text();
        const reserved = reader.bytes();
        const hashAlgorithm = reader.text();
        const signature = reader.bytes();
        const key = parseSshKeyBlob(blob);
        if (!reader.isAtEnd || key === undefined || actualNamespace !== namespace) return undefined;
        if (hashAlgorithm !== "sha256" && hashAlgorithm !== "sha512") return undefined;
        const digest = hash(hashAlgorithm, message, "buffer");
        const signedData = Buffer.concat([MAGIC, encodeStrings(namespace, reserved, hashAlgorithm, digest)]);
        return isValidSignature(key, signedData, signature) ? { ...key, blob } : undefined;
    } catch {
        // The signature is truncated, or node:crypto rejects it as malformed.
        return undefined;
    }
}

function isValidSignature({ type, key, application }: SshKey, data: Buffer, signature: Buffer): boolean {
    const reader = new WireReader(signature);
    const algorithm = reader.text();
    const rawSignature = reader.bytes();
    // Only FIDO security keys have an `application`.
    if (application !== undefined) {
        // Such a key also signs its flags and a counter.
        const flags = reader.raw(1);
        const counter = reader.raw(4);
        const isTouched = ((flags[0] ?? 0) & USER_PRESENT_FLAG) === USER_PRESENT_FLAG;
        if (algorithm !== type || !isTouched || !reader.isAtEnd) return false;
        const signedData = Buffer.concat([
            hash("sha256", application, "buffer"),
            flags,
            counter,
            hash("sha256", data, "buffer"),
        ]);
        return type.startsWith("sk-ssh-ed25519")
            ? verify(null, signedData, key, rawSignature)
            : isValidEcdsaSignature(key, signedData, rawSignature);
    }
    if (!reader.isAtEnd) return false;
    if (type === "ssh-rsa") {
        const digest = { "rsa-sha2-256": "sha256", "rsa-sha2-512": "sha512" }[algorithm];
        const bits = key.asymmetricKeyDetails?.modulusLength ?? 0;
        return digest !== undefined && bits >= 2048 && verify(digest, data, key, rawSignature);
    }
    if (algorithm !== type) return false;
    return type === "ssh-ed25519"
        ? verify(null, data, key, rawSignature)
        : isValidEcdsaSignature(key, data, rawSignature);
}

/** Each curve's hash algorithm (RFC 5656, 6.2.1), and the size of a signature's integers r and s. */
const ECDSA_CURVES: Readonly<Record<string, readonly [digest: string, bytes: number]>> = {
    prime256v1: ["sha256", 32],
    secp384r1: ["sha384", 48],
    secp521r1: ["sha512", 66],
};

function isValidEcdsaSignature(key: KeyObject, message: Buffer, encoded: Buffer): boolean {
    // For an unknown curve, the size 0 makes `padWithZeros` throw, so the signature counts as invalid.
    const [digest, size] = ECDSA_CURVES[key.asymmetricKeyDetails?.namedCurve ?? ""] ?? ["", 0];
    const reader = new WireReader(encoded);
    const rAndS = Buffer.concat([padWithZeros(reader.integer(), size), padWithZeros(reader.integer(), size)]);
    return reader.isAtEnd && verify(digest, message, { key, dsaEncoding: "ieee-p1363" }, rAndS);
}

function padWithZeros(number: Buffer, size: number): Buffer {
    if (number.length > size) throw new RangeError("a number too large for its curve");
    return Buffer.concat([Buffer.alloc(size - number.length), number]);
}
