/** Generates, parses, encrypts and decrypts private keys, and matches them with certificates. */
import { memoize, memoizeWeak } from "../../shared/memo";
import { createPrivateKey, generateKeyPair, type KeyObject } from "node:crypto";
import { promisify } from "node:util";
import { locatePage } from "../../shared/manual";
import { parseCertificate } from "./parsed-certificate";
import { encryptPkcs8 } from "./pbes2";
import { invalidInput } from "../../shared/errors";

/** The algorithms of generated keys. */
export const KEY_ALGORITHMS = ["RSA-2048", "RSA-3072", "RSA-4096", "EC-P256", "EC-P384"] as const;
/** An RSA key size or an elliptic curve. Default: "RSA-4096". */
export type KeyAlgorithm = (typeof KEY_ALGORITHMS)[number];
export const DEFAULT_KEY_ALGORITHM: KeyAlgorithm = "RSA-4096";
/** The default for a PKI with an offline root, which has no old clients that require RSA. */
export const DEFAULT_OFFLINE_KEY_ALGORITHM: KeyAlgorithm = "EC-P384";

const RSA_BITS = { "RSA-2048": 2048, "RSA-3072": 3072, "RSA-4096": 4096 } as const;
const CURVES = { "EC-P256": "prime256v1", "EC-P384": "secp384r1" } as const;

const KEY_REMEDY =
    "Give an unencrypted RSA key of at least 2048 bits, or an EC key on P-256 or P-384, in PEM form.";

/** Generates a private key as PKCS#8 PEM. A 4096-bit RSA key can take several seconds. */
export async function generatePrivateKey(algorithm: KeyAlgorithm = DEFAULT_KEY_ALGORITHM): Promise<string> {
    const privateKeyEncoding = { type: "pkcs8", format: "pem" } as const;
    const publicKeyEncoding = { type: "spki", format: "pem" } as const;
    if (algorithm === "EC-P256" || algorithm === "EC-P384") {
        const options = { namedCurve: CURVES[algorithm], privateKeyEncoding, publicKeyEncoding };
        return (await promisify(generateKeyPair)("ec", options)).privateKey;
    }
    const options = { modulusLength: RSA_BITS[algorithm], privateKeyEncoding, publicKeyEncoding };
    return (await promisify(generateKeyPair)("rsa", options)).privateKey;
}

/** Returns the key's algorithm, or undefined if it is not in `KEY_ALGORITHMS`. */
export function detectKeyAlgorithm(key: KeyObject): KeyAlgorithm | undefined {
    const { modulusLength, namedCurve } = key.asymmetricKeyDetails ?? {};
    return KEY_ALGORITHMS.find((algorithm) =>
        key.asymmetricKeyType === "rsa"
            ? algorithm === `RSA-${String(modulusLength)}`
            : algorithm.startsWith("EC") && CURVES[algorithm as keyof typeof CURVES] === namedCurve,
    );
}

/** Checks whether the key is RSA of at least 2048 bits, P-256 or P-384. */
export function isSupportedKey(key: KeyObject): boolean {
    const { modulusLength = 0 } = key.asymmetricKeyDetails ?? {};
    return key.asymmetricKeyType === "rsa" ? modulusLength >= 2048 : detectKeyAlgorithm(key) !== undefined;
}

function assertSupportedKey(key: KeyObject, property: string | undefined): void {
    if (isSupportedKey(key)) return;
    const { modulusLength, namedCurve } = key.asymmetricKeyDetails ?? {};
    const type = [key.asymmetricKeyType?.toUpperCase(), modulusLength ?? namedCurve].join(" ").trim();
    const remedy = "Use an RSA key of at least 2048 bits, or an EC key on P-256 or P-384.";
    throw invalidInput(property, `This type of key is not supported: ${type}.`, remedy);
}

/**
 * Parses an unencrypted private key in PEM form (PKCS#8, PKCS#1 or SEC 1).
 *
 * @throws PortcullisError `InvalidInput`, which never quotes the key
 */
export function readPrivateKey(pem: string, property?: string): KeyObject {
    if (isEncrypted(pem)) {
        throw invalidInput(
            property,
            "The private key is encrypted.",
            "Instead, give the path of the key file and the environment variable that holds its passphrase.",
        );
    }
    const key = parseKeyCached(pem);
    if (key === undefined) throw invalidInput(property, "The text is not a PEM private key.", KEY_REMEDY);
    assertSupportedKey(key, property);
    return key;
}

/** Converts a private key to canonical PKCS#8 PEM, so that two texts of the same key are equal. */
export function normalisePrivateKey(pem: string, property?: string): string {
    return exportPkcs8(readPrivateKey(pem, property));
}

/** The minimum number of characters. A shorter passphrase can be brute-forced, however slow each attempt is. */
export const MIN_PASSPHRASE_LENGTH = 12;

/**
 * Rejects a short passphrase for a new key file. Existing files can be decrypted with a passphrase of any length.
 *
 * @throws PortcullisError `InvalidInput`, which reveals neither the passphrase nor its length
 */
export function validateNewPassphrase(passphrase: string, property?: string): void {
    if (Array.from(passphrase).length >= MIN_PASSPHRASE_LENGTH) return;
    throw invalidInput(
        property,
        `The new passphrase has fewer than ${MIN_PASSPHRASE_LENGTH} characters and could be guessed.`,
        `Use at least ${MIN_PASSPHRASE_LENGTH} characters, for example five random words, and store them separately from the file.`,
    );
}

/**
 * Encrypts a private key with a passphrase: PKCS#8 PEM, AES-256-CBC, PBKDF2-HMAC-SHA-256 with 600,000 rounds.
 *
 * @param property the passphrase's property, to name in errors
 * @throws PortcullisError `InvalidInput` if the passphrase is too short
 */
export async function encryptPrivateKey(pem: string, passphrase: string, property?: string): Promise<string> {
    validateNewPassphrase(passphrase, property);
    return encryptPkcs8(readPrivateKey(pem).export({ type: "pkcs8", format: "der" }), passphrase);
}

/**
 * Decrypts a PEM private key to PKCS#8 PEM. Accepts the output of `encryptPrivateKey` and of openssl.
 *
 * @throws PortcullisError `InvalidInput` if the key is not encrypted, or the passphrase is wrong
 */
export function decryptPrivateKey(
    pem: string,
    passphrase: string,
    property?: string,
    file?: { readonly path: string; readonly passphraseVariable: string },
): string {
    if (!isEncrypted(pem)) {
        throw invalidInput(
            property,
            `The file${file ? ` ${file.path}` : ""} does not contain an encrypted PEM private key.`,
            "Encrypt the key first: openssl pkcs8 -topk8 -v2 aes-256-cbc -iter 600000 -in KEY -out FILE. On macOS, use Homebrew's openssl.",
        );
    }
    const key = tryParseKey(pem, passphrase);
    if (key === undefined) {
        throw invalidInput(
            property,
            "The passphrase does not decrypt the private key.",
            file
                ? `Set ${file.passphraseVariable} to the passphrase that ${file.path} was encrypted with.`
                : "Give the passphrase that the key was encrypted with.",
        );
    }
    assertSupportedKey(key, property);
    return exportPkcs8(key);
}

export function keyMatchesCertificate(privateKeyPem: string, certificatePem: string): boolean {
    return parseCertificate(certificatePem).x509.checkPrivateKey(readPrivateKey(privateKeyPem));
}

export const TOKEN_KEY_PROBLEM = "Portcullis cannot call the API with a key on a smart card or in an HSM.";
export const TOKEN_KEY_REMEDY = `Keep the smart card for your own calls. Give Pulumi a client of its own, with a key in a file, and allow that client only from the machine that runs Pulumi: see ${locatePage("docs/start/outscale-production.md")}.`;

/** Checks whether the text names an object in a PKCS#11 token (RFC 7512). */
export function isTokenUri(text: string): boolean {
    return /^\s*pkcs11:/i.test(text);
}

/** Returns why a private key of any type cannot be used with the certificate, with a remedy; undefined if it can. */
export function findKeyPairProblem(privateKeyPem: string, certificatePem: string): string | undefined {
    if (isEncrypted(privateKeyPem)) return "The private key is encrypted. Give it unencrypted.";
    if (isTokenUri(privateKeyPem))
        return `The value is a PKCS#11 URI. ${TOKEN_KEY_PROBLEM} ${TOKEN_KEY_REMEDY}`;
    const key = parseKeyCached(privateKeyPem);
    if (key === undefined)
        return "The text is not a PEM private key. Give the unchanged content of the key file.";
    return parseCertificate(certificatePem).x509.checkPrivateKey(key)
        ? undefined
        : "The private key does not match the certificate. Give the key that the certificate was requested with.";
}

/** Cached, because a preview parses the CA's key again for each client certificate that the CA issues. */
const parseKeyCached = memoize((pem) => tryParseKey(pem));

/** Checks whether a PEM text is an encrypted private key. */
export function isEncrypted(pem: string): boolean {
    return /-----BEGIN ENCRYPTED PRIVATE KEY-----|^Proc-Type: *4, *ENCRYPTED/m.test(pem);
}

function tryParseKey(pem: string, passphrase?: string): KeyObject | undefined {
    try {
        return createPrivateKey({ key: pem, format: "pem", passphrase });
    } catch {
        // The caller throws a clearer error than OpenSSL's.
        return undefined;
    }
}

/** Exports a key as PKCS#8 PEM. Cached, because a CA's key is normalised once for each client certificate. */
const exportPkcs8 = memoizeWeak((key: KeyObject) => key.export({ type: "pkcs8", format: "pem" }));
