/** Parses the OpenPGP public keys of the people who hold Vault's recovery shares, and tests encryption to each key. */
import { createHash } from "node:crypto";
import { invalidInput, PortcullisError } from "../../shared/errors";
import { memoize } from "../../shared/memo";
import { assertPemSize } from "../../pki/x509/pem";

export interface PgpPublicKey {
    /** The binary key in base64, as the server expects it. */
    readonly base64: string;
    /** The primary key's fingerprint, in lower-case hexadecimal. */
    readonly fingerprint: string;
}

const PUBLIC_KEY_TAG = 6;
const USER_ID_TAG = 13;
const SECRET_KEY_TAGS = [5, 7];
const KEY_FORMAT_REMEDY =
    "Give one public key, as `gpg --export --armor <address>` prints it, or its binary form in base64.";

/**
 * Parses a public key that is either ASCII-armored or base64-encoded binary.
 * @throws PortcullisError `InvalidInput`, which never quotes the text
 */
export const parsePgpKey: (text: string) => PgpPublicKey = memoize((text) => {
    assertPemSize(text);
    if (text.includes("PGP PRIVATE KEY")) throw privateKeyError();
    const bytes = decodeKey(text);
    const packets = [...parsePackets(bytes)];
    if (packets.some(({ tag }) => SECRET_KEY_TAGS.includes(tag))) throw privateKeyError();
    const keys = packets.filter(({ tag }) => tag === PUBLIC_KEY_TAG);
    const [firstPacket] = packets;
    if (firstPacket?.tag !== PUBLIC_KEY_TAG)
        throw invalidInput(undefined, "Not a PGP public key.", KEY_FORMAT_REMEDY);
    if (keys.length > 1)
        throw invalidInput(undefined, `Expected one PGP key, found ${keys.length}.`, KEY_FORMAT_REMEDY);
    return { base64: bytes.toString("base64"), fingerprint: computeFingerprint(firstPacket.body) };
});

/** Returns the first user id of a key that `parsePgpKey` accepts, such as "Ada <ada@example.org>". */
export function readPgpName(text: string): string | undefined {
    return [...parsePackets(decodeKey(text))].find(({ tag }) => tag === USER_ID_TAG)?.body.toString();
}

/** Converts a key to base64-encoded binary, so that different encodings of one key compare equal. */
export function normalisePgpKey(text: string): string {
    return parsePgpKey(text).base64;
}

/**
 * Encrypts a test message to each key. This must happen before `sys/init`.
 *
 * OpenBao and Vault encrypt the shares only after creating the cluster's keys. Given a sign-only, expired or revoked
 * key, `sys/init` returns 400 but leaves the cluster initialised, with its shares lost (seen on OpenBao 2.6.2).
 *
 * OpenBao 2.6.2 accepts every key that passes this test, including version 6. Vault's older library reads neither
 * version 6 nor the algorithms introduced with it (RFC 9580, section 9.1). Newer Vault releases are untested, so such
 * keys are rejected for Vault.
 * @throws PortcullisError `InvalidInput`, naming the key
 */
export async function assertKeysCanEncrypt(
    keys: readonly string[],
    product: "openbao" | "vault",
    now: Date,
): Promise<void> {
    if (keys.length === 0) return;
    const openpgp = await import("openpgp");
    for (const [index, text] of keys.entries()) {
        const { base64, fingerprint } = parsePgpKey(text);
        try {
            const key = await openpgp.readKey({ binaryKey: Buffer.from(base64, "base64") });
            const message = await openpgp.createMessage({ text: "portcullis" });
            await openpgp.encrypt({ message, encryptionKeys: key.toPublic(), date: now });
            if (product === "vault") {
                const { algorithm } = (await key.getEncryptionKey(undefined, now)).getAlgorithmInfo();
                assertSupportedByVault(key.keyPacket.version, algorithm);
            }
        } catch (error) {
            const reason = error instanceof Error ? error.message : "unknown";
            throw new PortcullisError({
                code: "InvalidInput",
                property: `pgpKeys[${index}]`,
                problem: `Cannot encrypt to the PGP key ${fingerprint} (${reason.slice(0, 200)}). No shares were created, because this key's share would have been lost.`,
                remedy: "Use a key with a valid encryption subkey: `gpg --quick-generate-key <address>` creates one, and `gpg --list-keys` marks it with [E].",
            });
        }
    }
}

/** The encryption algorithms that Vault supports, by their names in OpenPGP.js. */
const VAULT_ALGORITHMS = ["rsaEncryptSign", "rsaEncrypt", "ecdh"];

function assertSupportedByVault(version: number, algorithm: string): void {
    if (version === 4 && VAULT_ALGORITHMS.includes(algorithm)) return;
    throw new Error(
        `Vault may not be able to read a version ${version} key that encrypts with "${algorithm}"`,
    );
}

function privateKeyError(): PortcullisError {
    return invalidInput(
        undefined,
        "Expected a PGP public key, found a private key.",
        "Use only the public key (`gpg --export --armor <address>`), and treat that private key as exposed if this text was ever stored or shared.",
    );
}

function decodeKey(text: string): Buffer {
    const blocks = text.match(/-----BEGIN PGP [A-Z ]+-----/g) ?? [];
    if (blocks.length > 1)
        throw invalidInput(undefined, `Expected one PGP block, found ${blocks.length}.`, KEY_FORMAT_REMEDY);
    const armored =
        /-----BEGIN PGP PUBLIC KEY BLOCK-----\r?\n(?:[^\r\n]+: [^\r\n]*\r?\n)*\s*\r?\n([^-]*)-----END PGP PUBLIC KEY BLOCK-----/.exec(
            text,
        );
    // Drop the armor's last line, a checksum that begins with "=".
    const body = (armored?.[1]?.replace(/^=[A-Za-z0-9+/]{4}\s*$/m, "") ?? text).replaceAll(/\s/g, "");
    if (body === "" || body.length % 4 !== 0 || !/^[A-Za-z0-9+/]+={0,2}$/.test(body))
        throw invalidInput(undefined, "Not a PGP public key.", KEY_FORMAT_REMEDY);
    return Buffer.from(body, "base64");
}

interface Packet {
    readonly tag: number;
    readonly body: Buffer;
}

/** Splits a binary key into its packets (RFC 9580, section 4.2). */
function* parsePackets(bytes: Buffer): Generator<Packet> {
    let offset = 0;
    const malformedError = (): PortcullisError =>
        invalidInput(undefined, "The PGP key is truncated or malformed.", KEY_FORMAT_REMEDY);
    const readNumber = (octets: number): number => {
        if (offset + octets > bytes.length) throw malformedError();
        const value = bytes.readUIntBE(offset, octets);
        offset += octets;
        return value;
    };
    while (offset < bytes.length) {
        const header = readNumber(1);
        if ((header & 0x80) === 0) throw malformedError();
        const isNewFormat = (header & 0x40) !== 0;
        const tag = isNewFormat ? header & 0x3f : (header >> 2) & 0x0f;
        let length: number;
        // Partial lengths (224 to 254) and the old format's indeterminate length (type 3) are not valid in a key.
        if (isNewFormat) {
            const firstOctet = readNumber(1);
            if (firstOctet < 192) length = firstOctet;
            else if (firstOctet < 224) length = ((firstOctet - 192) << 8) + readNumber(1) + 192;
            else if (firstOctet === 255) length = readNumber(4);
            else throw malformedError();
        } else {
            const lengthType = header & 0x03;
            if (lengthType === 3) throw malformedError();
            length = readNumber(2 ** lengthType);
        }
        if (offset + length > bytes.length) throw malformedError();
        yield { tag, body: bytes.subarray(offset, offset + length) };
        offset += length;
    }
}

/** Computes a key's fingerprint: SHA-1 for version 4, SHA-256 for version 6 (RFC 9580, section 5.5.4). */
function computeFingerprint(body: Buffer): string {
    const version = body[0];
    if (version === 4 || version === 6) {
        const [algorithm, tag, lengthOctets] =
            version === 4 ? (["sha1", 0x99, 2] as const) : (["sha256", 0x9b, 4] as const);
        const prefix = Buffer.alloc(1 + lengthOctets, tag);
        prefix.writeUIntBE(body.length, 1, lengthOctets);
        return createHash(algorithm).update(prefix).update(body).digest("hex");
    }
    throw invalidInput(
        undefined,
        `Unsupported PGP key version: ${version ?? "unknown"}.`,
        "Use a version 4 key, which `gpg --quick-generate-key` creates.",
    );
}
