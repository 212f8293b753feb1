/** Implements an SSH certificate authority that signs with an ECDSA P-256 key in AWS KMS. */
import { createPublicKey } from "node:crypto";
import type { KMS } from "@aws-sdk/client-kms";
import { formatPublicKey } from "../login/key-pair";
import { encodeSignature, type Authority } from "./certificate";

/** @param publicKey the KMS key's public key, as `<type> <base64>` */
export function createKmsAuthority(kms: KMS, keyId: string, publicKey: string): Authority {
    return {
        publicKey,
        sign: async (data) => {
            const { Signature } = await kms.sign({
                KeyId: keyId,
                // KMS hashes a raw message itself, and accepts up to 4,096 bytes.
                Message: data,
                MessageType: "RAW",
                SigningAlgorithm: "ECDSA_SHA_256",
            });
            return encodeSignature("ecdsa-sha2-nistp256", Buffer.from(Signature ?? []));
        },
    };
}

/** Converts a P-256 key from SubjectPublicKeyInfo, which KMS returns, to `<type> <base64>`. */
export function spkiToSshPublicKey(spki: Buffer): string {
    return formatPublicKey(createPublicKey({ key: spki, format: "der", type: "spki" }));
}
