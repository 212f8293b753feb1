/**
 * Normalises the Vault nodes' TLS files so that both the server (Go) and this package's service on the node (OpenSSL)
 * can read them. A file that needs no change is returned as it is, so that the AWS secret that holds it is not updated.
 */
import { createPrivateKey, type KeyObject } from "node:crypto";
import { encodePem } from "../../pki/x509/pem";
import { tryReadBundle } from "../../pki/x509/file-formats";
import { withLeafFirst } from "../../pki/x509/issuance";
import { exportPublicKeyPem, withNamedCurve } from "../../pki/x509/key-encoding";

const KEY_BLOCK = /-----BEGIN ((?:RSA |EC )?PRIVATE KEY)-----([A-Za-z0-9+/=\s]*)-----END \1-----/;
/** The block that `openssl ecparam -genkey` writes before the key. Go and OpenSSL both skip it. */
const CURVE_BLOCK = /^-----BEGIN EC PARAMETERS-----\n[A-Za-z0-9+/=]+\n-----END EC PARAMETERS-----\n/;

/** Strips everything but the certificates. Invalid text is returned unchanged, for validation to reject. */
export function normaliseNodeCertificates(text: string): string {
    return keepIfClean(text, tryReadBundle(text));
}

/** Like `normaliseNodeCertificates`, and puts the nodes' own certificate first. */
export function normaliseNodeChain(text: string): string {
    return keepIfClean(text, withLeafFirst(tryReadBundle(text)));
}

function keepIfClean(text: string, pems: readonly string[]): string {
    return pems.length === 0 || differsOnlyInEmptyLines(text, pems.join("")) ? text : pems.join("");
}

/** Strips everything but the private key. Invalid text is returned unchanged, for validation to reject. */
export function normaliseNodePrivateKey(text: string): string {
    const parsed = readPrivateKey(text);
    if (parsed === undefined) return text;
    const { pem, key } = parsed;
    // `key` has been re-encoded as Go requires, and `pem` has not. Equal public keys show that `pem` already complied.
    const hasStandardEncoding = exportPublicKeyPem(createPrivateKey(pem)) === exportPublicKeyPem(key);
    if (hasStandardEncoding && differsOnlyInEmptyLines(text.replace(CURVE_BLOCK, ""), pem)) return text;
    return key.export({ type: "pkcs8", format: "pem" });
}

/** Returns the first unencrypted private key in `text` and its canonical PEM block, or undefined if there is none. */
export function readPrivateKey(text: string): { readonly key: KeyObject; readonly pem: string } | undefined {
    // ASCII text has zero bytes if it was saved as UTF-16, as Windows PowerShell does.
    const [, label, body] = KEY_BLOCK.exec(text.replaceAll("\0", "")) ?? [];
    if (label === undefined || body === undefined) return undefined;
    const pem = encodePem(label, Buffer.from(body, "base64"));
    try {
        return { key: withNamedCurve(createPrivateKey(pem)), pem };
    } catch {
        // OpenSSL's message adds nothing to the validation error, and could leak details of the key.
        return undefined;
    }
}

/** Checks whether `text` equals `canonical`, apart from empty lines outside the base64 data. */
function differsOnlyInEmptyLines(text: string, canonical: string): boolean {
    return (
        // The second pattern finds an empty line next to base64 data, that is, next to a character other than "-".
        `\n${text}\n`.replaceAll(/\n+/g, "\n") === `\n${canonical}` && !/[^-\n]\n\n|\n\n+[^-\n]/.test(text)
    );
}
