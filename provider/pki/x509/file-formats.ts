/**
 * Reads every certificate and bundle that a user gives: PEM however it was saved, DER, PKCS#7, or base64 of those.
 * Node's `X509Certificate` reads no PKCS#7, and only the first certificate of a bundle, so it notices no damaged one.
 */
import { invalidInput, PortcullisError, tryOrUndefined } from "../../shared/errors";
import { decodeLeniently, isDer } from "../../shared/input/encoding";
import { decodeOid, isMalformedDerError, parseChildren, requireElement, TAG } from "./der";
import { parseCertificate, tryParseCertificate } from "./parsed-certificate";
import {
    assertNoPrivateKey,
    assertPemSize,
    CERTIFICATE_CACHE_SIZE,
    normalisePem,
    withPropertyInErrors,
    decodePem,
    encodePem,
} from "./pem";
import { memoize } from "../../shared/memo";
import { looksLikePrivateKey } from "./private-key-text";

const SIGNED_DATA_OID = "1.2.840.113549.1.7.2";
const PEM_KIND = {
    labels: ["CERTIFICATE", "PKCS7", "CMS"],
    noun: "certificate",
    remedy: "Give the PEM text of the certificate, or the base64 of its DER or PKCS#7 file.",
};
/** OpenSSL's own format, which can also say that a certificate is distrusted. Go skips it. */
const TRUSTED = "TRUSTED CERTIFICATE";
const TRUSTED_BLOCK = /-----BEGIN TRUSTED CERTIFICATE-----[^-]*-----END TRUSTED CERTIFICATE-----/g;

const COMPLETE_BLOCK = /(-----BEGIN [A-Z0-9 ]+-----[^-#]*-----END [A-Z0-9 ]+-----)/;
/** What remains of a block that is cut short, or whose hyphens an editor has changed. */
const BLOCK_REMAINS =
    /(?:BEGIN|END) (?:(?:TRUSTED )?CERTIFICATE(?! REQUEST)|PKCS7|CMS)|^[ \t]*-----BE[A-Z ]*$/m;
/** Complete blocks that hold no certificate. Go and OpenSSL skip them too. */
const OTHER_BLOCK = /^-----BEGIN (?![A-Z0-9 ]*CERTIFICATE-|PKCS7-|CMS-)/;
/** Go silently skips a block whose first or last line has anything else on it. */
const GO_BLOCK =
    /(?<=^|\n)-----BEGIN CERTIFICATE-----\r?\n([A-Za-z0-9+/= \t\r\n]*)\n-----END CERTIFICATE-----(?=\r?\n|$)/g;

interface FileOptions {
    /** Whether only this process uses the content, and stores nothing. It may then also hold a private key. */
    readonly isLocal?: boolean;
    /** Whether to refuse a TRUSTED CERTIFICATE even in local content, because it will be parsed. */
    readonly isPlainOnly?: boolean;
    /** Gets the problem of each damaged block among several, which is then skipped. Default: the file is refused. */
    readonly onDamage?: (problem: string) => void;
}

/**
 * Returns the bytes of a binary file, or the text of any other. `content` is the file's text, its bytes as Latin-1
 * characters, or its base64.
 * @throws PortcullisError `InvalidInput` for a private key, or for a binary file that was read as UTF-8
 */
export function unwrapFile(content: string, property?: string, options: FileOptions = {}): Buffer | string {
    assertPemSize(content, property);
    if (isDer(content)) return withoutFinalLineBreak(Buffer.from(content, "latin1"));
    if (content.startsWith("0\uFFFD")) {
        throw invalidInput(
            property,
            "The input is a binary file that was read as UTF-8, which has damaged it.",
            'Give its base64, for example readFileSync(path, "base64").',
        );
    }
    // UTF-16 that was read as UTF-8 has a zero beside each character, and a damaged byte order mark.
    const text = content.replaceAll("\0", "").replace(/^[\uFFFD\xFE\xFF]{2}/, "");
    if (options.isLocal !== true) assertNoPrivateKey(text, property);
    const isBase64 = text.length > 100 && !/[^A-Za-z0-9+/=\s]/.test(text);
    return isBase64 ? unwrapFile(decodeLeniently(Buffer.from(text, "base64")), property, options) : text;
}

/** Removes the line break that a shell or an editor has put after a DER element. */
function withoutFinalLineBreak(bytes: Buffer): Buffer {
    const lengthOctets = bytes.readUInt8(1) & 0x7f;
    if (lengthOctets === 0 || bytes.length < 2 + lengthOctets) return bytes;
    const end = 2 + lengthOctets + bytes.readUIntBE(2, lengthOctets);
    return /^\r?\n$/.test(bytes.toString("latin1", end)) ? bytes.subarray(0, end) : bytes;
}

/**
 * Returns a file's certificates as canonical PEM, in their order and with any duplicates. It only checks that each is
 * complete, because parsing a system's whole bundle would slow down every command.
 * @throws PortcullisError `InvalidInput` if it has none, or a damaged one. The error never quotes the file.
 */
export function splitBundle(content: string, options: FileOptions = {}): readonly string[] {
    const file = unwrapFile(content, undefined, options);
    const pems = typeof file === "string" ? splitText(file, options) : unpackCertificates(file);
    if (pems.length > 0) return pems;
    throw invalidInput(undefined, "The input has no certificates.", "Give a file with at least one.");
}

/** Like `splitBundle`, and parses each certificate. */
export function readBundle(content: string, property?: string): readonly string[] {
    return withPropertyInErrors(property, () => {
        const pems = splitBundle(content);
        for (const pem of pems) parseCertificate(pem);
        return pems;
    });
}

/** Skips each TRUSTED CERTIFICATE, as Go does. A text with no other certificate stays, for `readBundle` to explain. */
export function withoutTrustedBlocks(content: string): string {
    return content.includes("-----BEGIN CERTIFICATE-----") ? content.replaceAll(TRUSTED_BLOCK, "") : content;
}

/** Returns no certificates for an unreadable file, or what is no text, such as the output of a mock. */
export function tryReadBundle(content: unknown): readonly string[] {
    if (typeof content !== "string") return [];
    return tryOrUndefined(() => readBundle(withoutTrustedBlocks(content))) ?? [];
}

/** Returns the distinct certificates of a file that holds one chain. */
export function decodeCertificates(content: string, property?: string): readonly string[] {
    return [...new Set(readBundle(content, property))];
}

/** Returns the certificate of a file that must have exactly one. */
export function readSingleCertificate(content: string, property?: string): string {
    return withPropertyInErrors(property, () => readSingleCached(content));
}

/** `normalisePem` refuses a private key, and a second certificate. */
const readSingleCached = memoize(
    (content) => normalisePem(looksLikePrivateKey(content) ? content : readBundle(content).join("")),
    CERTIFICATE_CACHE_SIZE,
);

/**
 * Converts a file to PEM for another program. A text that Go already reads completely stays as it is, so that nothing
 * that stores it changes. So does an invalid one, which its argument's check refuses.
 */
export function toReadablePem(content: string): string {
    const pem = tryReadBundle(content).join("");
    if (pem === "") return content;
    const readByGo = [...content.matchAll(GO_BLOCK)].map(([, body = ""]) =>
        encodePem("CERTIFICATE", Buffer.from(body, "base64")),
    );
    return readByGo.join("") === pem ? content : pem;
}

/** Converts a file of one certificate to PEM. A text that `parseCertificate` reads, or an invalid one, stays as it is. */
export function toCertificatePem(content: string): string {
    const pem = toReadablePem(content);
    return pem === content || tryParseCertificate(content) !== undefined ? content : pem;
}

function splitText(text: string, options: FileOptions): readonly string[] {
    // The parts alternate between other text and complete blocks. Damaged blocks are kept, so that none is lost silently.
    const parts = text.split(COMPLETE_BLOCK);
    const blocks = parts.filter((part, index) =>
        index % 2 === 1 ? !OTHER_BLOCK.test(part) : BLOCK_REMAINS.test(part.replaceAll(/^[ \t]*#.*/gm, "")),
    );
    // Without any certificate, `decodePem` explains what the text is instead.
    if (blocks.length === 0) decodePem(parts[1] ?? text, PEM_KIND);
    return blocks.flatMap((block, index) => {
        try {
            return decodeBlock(block, options);
        } catch (error) {
            if (blocks.length === 1 || !(error instanceof PortcullisError)) throw error;
            const problem = `Certificate ${index + 1} of ${blocks.length} cannot be read. ${error.problem}`;
            if (options.onDamage === undefined) throw invalidInput(undefined, problem, error.remedy);
            options.onDamage(problem);
            return [];
        }
    });
}

function decodeBlock(block: string, options: FileOptions): readonly string[] {
    if (!COMPLETE_BLOCK.test(block))
        throw invalidInput(
            undefined,
            "The PEM block is cut short, or its BEGIN or END line is damaged.",
            "Copy each certificate completely, with five hyphens on each side of both lines.",
        );
    if (options.isLocal === true && options.isPlainOnly !== true && block.includes(TRUSTED))
        return [encodePem(TRUSTED, decodePem(block, { ...PEM_KIND, labels: [TRUSTED] }))];
    return unpackCertificates(decodePem(block, PEM_KIND));
}

/** Tells PKCS#7 from a certificate by its content, because Microsoft's CA labels both as CERTIFICATE. */
function unpackCertificates(der: Buffer): readonly string[] {
    try {
        const [first, content] = parseChildren(der);
        if (first?.tag === TAG.sequence) return [encodePem("CERTIFICATE", der)];
        if (first?.tag === TAG.oid && decodeOid(first.content) === SIGNED_DATA_OID) {
            // Tag 0xa0 marks the certificates of SignedData (RFC 2315, 9.1).
            const set = parseChildren(requireElement(content).content).find(({ tag }) => tag === 0xa0);
            return set === undefined
                ? []
                : parseChildren(set.raw, 0xa0).map(({ raw }) => encodePem("CERTIFICATE", raw));
        }
    } catch (error) {
        if (!isMalformedDerError(error)) throw error;
    }
    throw invalidInput(
        undefined,
        "The input is cut short, or is not an X.509 certificate.",
        "Give a certificate as it was issued. Convert PKCS#12 with `openssl pkcs12 -in FILE -clcerts -nokeys -out certificate.pem`, and PKCS#7 in BER with `openssl pkcs7 -inform DER -in FILE -print_certs -out certificate.pem`.",
    );
}
