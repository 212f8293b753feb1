/** Decodes certificates in the forms in which authorities hand them out: PEM, DER and PKCS#7, or base64 of those. */
import { invalidInput } from "../../shared/errors";
import { decodeBytes } from "../../shared/input/encoding";
import { decodeOid, isMalformedDerError, parseChildren, requireElement, TAG } from "./der";
import { detectOtherFormat } from "./other-formats";
import { parseCertificate } from "./parsed-certificate";
import { assertNoPrivateKey, CERTIFICATE, decodePem, encodePem } from "./pem";

const MAX_LENGTH = 1024 * 1024;
/** Far more than any chain has. Sorting a chain compares each pair of certificates. */
const MAX_CERTIFICATES = 20;
const SIGNED_DATA_OID = "1.2.840.113549.1.7.2";
const PKCS7 = { labels: ["PKCS7", "CMS"], noun: "certificate" };

/**
 * Returns the bytes of a binary file, or the text of any other. `content` is the file's text, its bytes as Latin-1
 * characters, or its base64.
 * @throws PortcullisError `InvalidInput` for a private key, or for a binary file that was read as UTF-8
 */
export function unwrapFile(content: string, property?: string): Buffer | string {
    if (content.length > MAX_LENGTH)
        throw invalidInput(property, "It is larger than 1 MB.", "Check that it is the right file.");
    // A certificate, a list and a PKCS#7 file each begin with a SEQUENCE (0x30) whose length takes further bytes.
    if (/^0[\x80-\x84]/.test(content)) return withoutFinalLineBreak(Buffer.from(content, "latin1"));
    if (content.startsWith("0\uFFFD")) {
        throw invalidInput(
            property,
            "It is a binary file that was read as UTF-8, which has damaged it.",
            'Give its base64, for example readFileSync(path, "base64").',
        );
    }
    // UTF-16 that was read as UTF-8 has a zero beside each character.
    const text = content.replaceAll("\0", "");
    assertNoPrivateKey(text, property ?? "certificate");
    const isBase64 = text.length > 100 && !/[^A-Za-z0-9+/=\s]/.test(text);
    return isBase64 ? unwrapFile(decodeBytes(Buffer.from(text, "base64")), property) : text;
}

/** Removes the line break that a shell or an editor has put after a DER element. */
function withoutFinalLineBreak(bytes: Buffer): Buffer {
    const lengthOctets = bytes.readUInt8(1) & 0x7f;
    if (lengthOctets === 0 || bytes.length < 2 + lengthOctets) return bytes;
    const end = 2 + lengthOctets + bytes.readUIntBE(2, lengthOctets);
    return /^\r?\n$/.test(bytes.toString("latin1", end)) ? bytes.subarray(0, end) : bytes;
}

/**
 * Returns the distinct certificates of a file, as canonical PEM.
 * @throws PortcullisError `InvalidInput` if it has none, or has anything else. The error never quotes the file.
 */
export function decodeCertificates(content: string, property?: string): readonly string[] {
    const file = unwrapFile(content, property);
    const objects = typeof file === "string" ? decodeBlocks(file, property) : [file];
    const certificates = objects.flatMap((der) => unpackCertificates(der, property));
    const pems = [...new Set(certificates.map((der) => encodePem("CERTIFICATE", der)))];
    if (pems.length === 0 || pems.length > MAX_CERTIFICATES) {
        const remedy = `Give a file with 1 to ${MAX_CERTIFICATES} certificates.`;
        throw invalidInput(property, `It has ${pems.length} certificates.`, remedy);
    }
    for (const pem of pems) parseCertificate(pem, property);
    return pems;
}

function decodeBlocks(text: string, property?: string): readonly Buffer[] {
    const blocks = text.split(/(?=-----BEGIN )/).filter((part) => part.startsWith("-----BEGIN "));
    // Without any block, `decodePem` explains what the text is instead.
    return (blocks.length === 0 ? [text] : blocks).map((block) =>
        decodePem(block, /^-----BEGIN (?:PKCS7|CMS)-/.test(block) ? PKCS7 : CERTIFICATE, property),
    );
}

/** Tells PKCS#7 from a certificate by its content, because Microsoft's CA labels both as CERTIFICATE. */
function unpackCertificates(der: Buffer, property?: string): readonly Buffer[] {
    try {
        const [first, content] = parseChildren(der);
        if (first?.tag === TAG.sequence) return [der];
        if (first?.tag === TAG.oid && decodeOid(first.content) === SIGNED_DATA_OID) {
            // Tag 0xa0 marks the certificates of SignedData (RFC 2315, 9.1).
            const set = parseChildren(requireElement(content).content).find(({ tag }) => tag === 0xa0);
            return set === undefined ? [] : parseChildren(set.raw, 0xa0).map(({ raw }) => raw);
        }
    } catch (error) {
        if (!isMalformedDerError(error)) throw error;
    }
    // OpenSSL can convert PKCS#12, and PKCS#7 that is encoded as BER.
    const hint = detectOtherFormat(der.toString("latin1"), "certificate");
    if (hint?.problem.includes("PKCS") === true) throw invalidInput(property, hint.problem, hint.remedy);
    throw invalidInput(
        property,
        "It is cut short, or is not an X.509 certificate.",
        "Give a certificate as it was issued, unchanged.",
    );
}
