/** Recognises certificates and keys that are not in plain PEM form, and suggests the command that converts them. */
import { shellQuote } from "../../shared/text/shell-quote";

/** A sentence that names the detected format, and one that says how to convert it. */
export interface FormatHint {
    readonly problem: string;
    readonly remedy: string;
}

// These patterns match the first bytes of DER, read as one character for each byte. "0" is 0x30, the tag of a SEQUENCE.
const SEQUENCE_HEADER = String.raw`^0(?:[\x10-\x80]|\x81.|\x82..|\x83...|\x84....)`;
const sequenceStartingWith = (content: string): RegExp => new RegExp(SEQUENCE_HEADER + content, "s");
// First elements: version 3 (PKCS#12), signedData OID (PKCS#7), SEQUENCE (certificate), version 0 or 1 (key).
const PKCS12 = sequenceStartingWith(String.raw`\x02\x01\x03`);
const PKCS7 = sequenceStartingWith(String.raw`\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02`);
const DER_CERTIFICATE = /^0\x82..0/s;
const DER_KEY = sequenceStartingWith(String.raw`\x02\x01[\x00\x01]`);

/**
 * Detects the format of a text that contains no usable PEM. Returns undefined if the format is unknown.
 *
 * @param file the path to use in the suggested command
 */
export function detectOtherFormat(
    text: string,
    expected: "certificate" | "key",
    file: string = "FILE",
): FormatHint | undefined {
    const path = shellQuote(file);
    const isKey = expected === "key";
    const conversionHint = (format: string, command: string): FormatHint => ({
        problem: `It is ${format}, not PEM.`,
        remedy: `Convert it: \`${command}\`.`,
    });
    if (/-----BEGIN [A-Z0-9 ]+-----\\n/.test(text)) {
        const command = `printf '%b' "$(cat ${path})" > ${expected}.pem`;
        return {
            problem: 'Its line breaks are written as the two characters "\\n".',
            remedy: `Use real line breaks: \`${isKey ? `umask 077; ${command}` : command}\`.`,
        };
    }
    if (PKCS12.test(text)) {
        const flags = isKey ? "-nocerts -nodes" : "-clcerts -nokeys";
        return conversionHint("a PKCS#12 file", `openssl pkcs12 -in ${path} ${flags} -out ${expected}.pem`);
    }
    if (isKey) {
        return DER_KEY.test(text)
            ? conversionHint("in DER format", `openssl pkey -inform DER -in ${path} -out key.pem`)
            : undefined;
    }
    if (text.includes("-----BEGIN TRUSTED CERTIFICATE-----")) {
        return {
            problem: "It is a TRUSTED CERTIFICATE, OpenSSL's own format.",
            remedy: `Convert it: \`openssl x509 -in ${path} -out certificate.pem\`. That reads only the first certificate, so split a bundle first.`,
        };
    }
    const isPkcs7Pem = /-----BEGIN (?:PKCS7|CMS)-----/.test(text);
    if (isPkcs7Pem || PKCS7.test(text)) {
        const format = isPkcs7Pem ? "PEM" : "DER";
        return {
            problem: "It is a PKCS#7 file.",
            remedy: `Convert it: \`openssl pkcs7 -inform ${format} -in ${path} -print_certs -out certificate.pem\`.`,
        };
    }
    return DER_CERTIFICATE.test(text)
        ? conversionHint("in DER format", `openssl x509 -inform DER -in ${path} -out certificate.pem`)
        : undefined;
}
