/**
 * Writes PKCS#12 files (RFC 7292): a certificate, its private key and its chain, for import into browsers and operating
 * systems. `pkijs` lacks the legacy encryption that the macOS Keychain needs, and `node-forge` reads no EC certificate.
 */
import { createHash, createHmac, randomBytes } from "node:crypto";
import {
    bmpString,
    explicit,
    implicit,
    integer,
    NULL,
    octetString,
    oid,
    sequence,
    setOf,
} from "./der-writer";
import { readPrivateKey } from "./keys";
import { encryptPbes2, type Encrypted } from "./pbes2";
import { decodeCertificatePem } from "./pem";
import { deriveKey, encryptTripleDes, PURPOSE } from "./pkcs12-kdf";

/**
 * `modern`: PBES2 with PBKDF2-HMAC-SHA-256 and AES-256-CBC, authenticated with HMAC-SHA-256. `legacy`: Triple DES and
 * HMAC-SHA-1, for importers that support nothing newer.
 */
export const PKCS12_ENCRYPTIONS = ["modern", "legacy"] as const;
export type Pkcs12Encryption = (typeof PKCS12_ENCRYPTIONS)[number];

export interface Pkcs12Contents {
    readonly certificatePem: string;
    /** The certificate's private key, unencrypted. */
    readonly privateKeyPem: string;
    /** The CA certificates, in the order in which they are written. */
    readonly chainPems: readonly string[];
    readonly password: string;
    /** The name that importers show for the certificate and key. */
    readonly friendlyName?: string | undefined;
    readonly encryption: Pkcs12Encryption;
    /** The iteration count, shared by all key derivations because an attacker would target the cheapest. */
    readonly iterations: number;
}

const OID = {
    data: "1.2.840.113549.1.7.1",
    encryptedData: "1.2.840.113549.1.7.6",
    friendlyName: "1.2.840.113549.1.9.20",
    localKeyId: "1.2.840.113549.1.9.21",
    x509Certificate: "1.2.840.113549.1.9.22.1",
    shroudedKeyBag: "1.2.840.113549.1.12.10.1.2",
    certificateBag: "1.2.840.113549.1.12.10.1.3",
} as const;

const DIGESTS = {
    modern: { name: "sha256", oid: "2.16.840.1.101.3.4.2.1", length: 32 },
    legacy: { name: "sha1", oid: "1.3.14.3.2.26", length: 20 },
} as const;

/**
 * Creates a PKCS#12 file in password-integrity mode. The password encrypts the certificates and the key, and
 * authenticates the file. Salts are random, so no two files are identical.
 *
 * @returns DER
 */
export async function createPkcs12(contents: Pkcs12Contents): Promise<Buffer> {
    const certificate = decodeCertificatePem(contents.certificatePem);
    // Importers pair a key with its certificate by this ID, not by the name.
    const keyId = createHash("sha1").update(certificate).digest();
    const attributes = encodeAttributes(keyId, contents.friendlyName);
    const certificates = sequence(
        encodeCertificateBag(certificate, attributes),
        ...contents.chainPems.map((pem) => encodeCertificateBag(decodeCertificatePem(pem))),
    );
    const key = readPrivateKey(contents.privateKeyPem).export({ type: "pkcs8", format: "der" });
    const encryptedKey = await encrypt(key, contents);
    const keyBag = encodeBag(
        OID.shroudedKeyBag,
        sequence(encryptedKey.algorithm, octetString(encryptedKey.content)),
        attributes,
    );
    const authSafe = sequence(
        encodeEncryptedData(await encrypt(certificates, contents)),
        encodeData(sequence(keyBag)),
    );
    return sequence(integer(3), encodeData(authSafe), await encodeMacData(authSafe, contents));
}

function encrypt(content: Buffer, { encryption, password, iterations }: Pkcs12Contents): Promise<Encrypted> {
    const encryptContent = encryption === "modern" ? encryptPbes2 : encryptTripleDes;
    return encryptContent(content, password, iterations);
}

async function encodeMacData(
    authSafe: Buffer,
    { encryption, password, iterations }: Pkcs12Contents,
): Promise<Buffer> {
    const { name: digest, oid: digestOid, length } = DIGESTS[encryption];
    const salt = randomBytes(16);
    const key = await deriveKey({ digest, purpose: PURPOSE.mac, password, salt, iterations, length });
    const mac = createHmac(digest, key).update(authSafe).digest();
    const digestInfo = sequence(sequence(oid(digestOid), NULL), octetString(mac));
    return sequence(digestInfo, octetString(salt), integer(iterations));
}

function encodeData(content: Buffer): Buffer {
    return sequence(oid(OID.data), explicit(0, octetString(content)));
}

function encodeEncryptedData({ algorithm, content }: Encrypted): Buffer {
    const info = sequence(oid(OID.data), algorithm, implicit(0, content));
    return sequence(oid(OID.encryptedData), explicit(0, sequence(integer(0), info)));
}

function encodeCertificateBag(der: Buffer, attributes?: Buffer): Buffer {
    const value = sequence(oid(OID.x509Certificate), explicit(0, octetString(der)));
    return encodeBag(OID.certificateBag, value, attributes);
}

function encodeBag(type: string, value: Buffer, attributes: Buffer = Buffer.alloc(0)): Buffer {
    return sequence(oid(type), explicit(0, value), attributes);
}

function encodeAttributes(keyId: Buffer, friendlyName: string | undefined): Buffer {
    const nameAttribute =
        friendlyName === undefined ? [] : [sequence(oid(OID.friendlyName), setOf(bmpString(friendlyName)))];
    return setOf(...nameAttribute, sequence(oid(OID.localKeyId), setOf(octetString(keyId))));
}
