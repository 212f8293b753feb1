/** Finds private keys in a decrypted state, without using the product's own parsers. */
import { createPrivateKey } from "node:crypto";

/** The DER of two object identifiers: PBES2, which encrypts keys, and PKCS#12's encrypted key bag. */
const ENCRYPTED_KEY_MARKS = ["06092a864886f70d01050d", "060b2a864886f70d010c0a0102"];
const MAX_ENCODINGS = 3;

/** Returns the path of each value with a key as PEM, DER, JWK or PKCS#12, also within base64 or hex. */
export function findPrivateKeys(value: unknown, path = ""): string[] {
    if (typeof value === "string") return containsKey(Buffer.from(value), MAX_ENCODINGS) ? [path] : [];
    if (typeof value !== "object" || value === null) return [];
    if ("ciphertext" in value) throw new Error(`${path} is still encrypted`);
    if ("kty" in value && "d" in value) return [path];
    return Object.entries(value).flatMap(([key, part]) => findPrivateKeys(part, `${path}/${key}`));
}

function containsKey(bytes: Buffer, encodings: number): boolean {
    // An export has each secret as JSON text, with escaped line breaks.
    const text = bytes.toString("latin1").replaceAll(/\\+[nr]|[\r\n]/g, "");
    if (text.includes("PRIVATE KEY-----") || (/"kty\\*"/.test(text) && /"d\\*"/.test(text))) return true;
    if (ENCRYPTED_KEY_MARKS.some((mark) => bytes.includes(mark, 0, "hex")) || isDerKey(bytes)) return true;
    if (encodings === 0) return false;
    const decoded = [
        ...(text.match(/[\w+/-]{60,}/g) ?? []).map((run) => Buffer.from(run, "base64")),
        ...(text.match(/[\da-f]{90,}/gi) ?? []).map((run) => Buffer.from(run, "hex")),
    ];
    return decoded.some((inner) => containsKey(inner, encodings - 1));
}

function isDerKey(key: Buffer): boolean {
    if (key[0] !== 0x30) return false;
    return (["pkcs8", "pkcs1", "sec1"] as const).some((type) => {
        try {
            return createPrivateKey({ key, format: "der", type }).type === "private";
        } catch {
            return false;
        }
    });
}
