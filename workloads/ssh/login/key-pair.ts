/**
 * Generates SSH key pairs in OpenSSH's format, which node:crypto cannot export. ssh2 cannot read a few in a thousand of
 * the Ed25519 keys that it generates itself.
 */
import { generateKeyPair as generate, randomBytes, type KeyObject } from "node:crypto";
import { promisify } from "node:util";
import { encodeStrings, encodeUint32 } from "../../../provider/ssh/wire";

export type KeyType = "ed25519" | "rsa-4096";

export interface KeyPair {
    /** `<type> <base64>`, without a comment. */
    readonly publicKey: string;
    /** The unencrypted contents of a key file such as `~/.ssh/id_ed25519`. */
    readonly privateKey: string;
}

const MAGIC = Buffer.from("openssh-key-v1\0");
/** In an unencrypted key file, the private section is padded to a multiple of this many bytes. */
const BLOCK_SIZE = 8;

/** Generates a new key pair. RSA takes a second or more. */
export async function generateKeyPair(type: KeyType | "ecdsa"): Promise<KeyPair> {
    const { privateKey } = await (type === "ed25519"
        ? promisify(generate)("ed25519")
        : type === "ecdsa"
          ? promisify(generate)("ec", { namedCurve: "P-256" })
          : promisify(generate)("rsa", { modulusLength: 4_096 }));
    const { publicParts, privateParts } = extractKeyParts(privateKey);
    return {
        publicKey: formatPublicKey(privateKey),
        privateKey: formatPrivateKeyFile(encodeStrings(...publicParts), encodeStrings(...privateParts)),
    };
}

/** Returns `<type> <base64>` for a public or private key. */
export function formatPublicKey(key: KeyObject): string {
    const { publicParts } = extractKeyParts(key);
    return `${publicParts[0].toString()} ${encodeStrings(...publicParts).toString("base64")}`;
}

/** Returns an RSA, P-256 or Ed25519 key's fields in OpenSSH's order, type first. Source: PROTOCOL.key. */
function extractKeyParts(key: KeyObject): {
    readonly publicParts: readonly [Buffer, ...Buffer[]];
    readonly privateParts: readonly Buffer[];
} {
    const { n, e, d, qi, p, q, x, y } = key.export({ format: "jwk" });
    if (key.asymmetricKeyType === "ec") {
        // The leading 4 marks an uncompressed curve point (SEC 1).
        const point = Buffer.concat([Buffer.from([4]), fromBase64Url(x), fromBase64Url(y)]);
        const publicParts = [Buffer.from("ecdsa-sha2-nistp256"), Buffer.from("nistp256"), point] as const;
        return { publicParts, privateParts: [...publicParts, toMpint(d)] };
    }
    if (key.asymmetricKeyType === "rsa") {
        const [type, modulus, exponent] = [Buffer.from("ssh-rsa"), toMpint(n), toMpint(e)];
        const secretNumbers = [toMpint(d), toMpint(qi), toMpint(p), toMpint(q)];
        return {
            publicParts: [type, exponent, modulus],
            privateParts: [type, modulus, exponent, ...secretNumbers],
        };
    }
    const [type, point] = [Buffer.from("ssh-ed25519"), fromBase64Url(x)];
    const seedAndPoint = Buffer.concat([fromBase64Url(d), point]);
    return { publicParts: [type, point], privateParts: [type, point, seedAndPoint] };
}

function formatPrivateKeyFile(publicKey: Buffer, privateParts: Buffer): string {
    // The format repeats this random number, so that a reader can detect a wrong passphrase.
    const checkNumber = randomBytes(4);
    // The empty string is the key's comment.
    const privateSection = Buffer.concat([checkNumber, checkNumber, privateParts, encodeStrings("")]);
    // Pad with the bytes 1, 2, 3, … up to the next multiple of BLOCK_SIZE.
    const padding = Buffer.from(
        Array.from({ length: -privateSection.length & (BLOCK_SIZE - 1) }, (_, index) => index + 1),
    );
    const contents = Buffer.concat([
        MAGIC,
        encodeStrings("none", "none", ""), // No cipher, key derivation function or options.
        encodeUint32(1), // The number of keys.
        encodeStrings(publicKey, Buffer.concat([privateSection, padding])),
    ]);
    const lines = contents.toString("base64").match(/.{1,70}/g) ?? [];
    return `-----BEGIN OPENSSH PRIVATE KEY-----\n${lines.join("\n")}\n-----END OPENSSH PRIVATE KEY-----\n`;
}

/** Encodes a positive SSH mpint, which needs a leading zero byte if its highest bit is set. */
function toMpint(value: string | undefined): Buffer {
    const bytes = fromBase64Url(value);
    return (bytes[0] ?? 0) < 0x80 ? bytes : Buffer.concat([Buffer.alloc(1), bytes]);
}

function fromBase64Url(value: string | undefined): Buffer {
    return Buffer.from(value ?? "", "base64url");
}
