/** PEM text: one certificate, by meaning, and never echoed. */
import { createHash } from "node:crypto";
import { beforeAll, describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { PortcullisError } from "../../../../../provider/shared/errors";
import {
    CERTIFICATE_REQUEST,
    decodePem,
    decodeCertificatePem,
    encodePem,
    fingerprintSha1,
    normalisePem,
} from "../../../../../provider/pki/x509/pem";
import { authority, type Made } from "../../../../support/pki/certificates";
import { toReadablePem } from "../../../../../provider/pki/x509/file-formats";

let made: Made;
let body: string;

beforeAll(async () => {
    made = await authority();
    body = made.pem.replace(/-----[A-Z ]+-----|\s/g, "");
});

function refusal(text: string): PortcullisError {
    try {
        decodeCertificatePem(text, "caPem");
    } catch (error) {
        if (error instanceof PortcullisError) return error;
        throw error;
    }
    throw new Error("not refused");
}

const wrap = (content: string, label = "CERTIFICATE") =>
    `-----BEGIN ${label}-----\n${content}\n-----END ${label}-----\n`;

describe("decodeCertificatePem", () => {
    test("gives the DER, whatever the white space and the text around", async () => {
        const der = Buffer.from(body, "base64");
        const space = fc.stringMatching(/^[ \t\r\n]{0,3}$/);
        await fc.assert(
            fc.property(
                fc.array(space, { minLength: 1 }),
                fc.constantFrom("", "subject=CN = x\r\n", "\uFEFF"),
                (spaces, before) => {
                    const spaced = Array.from(body).map(
                        (character, index) => character + (spaces[index % spaces.length] ?? ""),
                    );
                    expect(decodeCertificatePem(before + wrap(spaced.join("")))).toEqual(der);
                    expect(normalisePem(before + wrap(spaced.join("")))).toBe(encodePem("CERTIFICATE", der));
                },
            ),
            { numRuns: 30 },
        );
    });

    test("the fingerprint is the SHA-1 of the DER, in lower case without colons", () => {
        const expected = createHash("sha1").update(Buffer.from(body, "base64")).digest("hex");
        expect(fingerprintSha1(made.pem)).toBe(expected);
        expect(fingerprintSha1(made.pem)).toMatch(/^[0-9a-f]{40}$/);
    });

    test.each<[string, (pem: string, body: string, key: string) => string, RegExp]>([
        ["empty text", () => "", /The text is not a PEM certificate\. Give exactly one/],
        ["a file's name", () => "/etc/ssl/ca.pem\n", /looks like a file name\. Give the file's content/],
        ["two certificates", (pem) => pem + pem, /Expected one certificate, but found 2 PEM blocks/],
        [
            "a key alone",
            (_, __, key) => key,
            /Expected a certificate, but found a private key.*treat the key as compromised/,
        ],
        [
            "a certificate and its key",
            (pem, _, key) => pem + key,
            /Expected a certificate, but found a private key/,
        ],
        [
            "a key cut short",
            (pem, _, key) => pem + key.slice(20),
            /Expected a certificate, but found a private key/,
        ],
        [
            "a request",
            (_, body) => wrap(body, "CERTIFICATE REQUEST"),
            /Expected a certificate, but found CERTIFICATE REQUEST/,
        ],
        [
            "OpenSSL's own form",
            (_, body) => wrap(body, "TRUSTED CERTIFICATE"),
            /but found TRUSTED CERTIFICATE.*`openssl x509 -in FILE -out certificate\.pem`/,
        ],
        [
            "labels that differ",
            (_, body) => wrap(body).replace("END CERT", "END X509 CERT"),
            /cut short or malformed/,
        ],
        ["no end", (pem) => pem.slice(0, 200), /cut short or malformed/],
        ["line ends as two characters", (pem) => pem.replaceAll("\n", "\\n"), /two characters "\\n"/],
        ["no base64", () => wrap("???"), /not base64/],
        ["nothing within", () => wrap(""), /not base64/],
        ["no certificate within", () => wrap("AAAA"), /not an X\.509 certificate/],
        ["a certificate cut short", (_, body) => wrap(body.slice(0, 200)), /not an X\.509 certificate/],
        [
            "something after it",
            (_, body) => wrap(Buffer.concat([Buffer.from(body, "base64"), Buffer.of(0)]).toString("base64")),
            /not an X\.509 certificate/,
        ],
        ["too much", (pem) => pem + " ".repeat(2 ** 24), /larger than 16 MB/],
    ])("refuses %s", (_title, mangle, message) => {
        const text = mangle(made.pem, body, made.key);
        const error = refusal(text);
        expect(error.message).toMatch(message);
        expect(error.message).toMatch(/^caPem: /);
        expect({ code: error.code, property: error.property }).toEqual({
            code: "InvalidInput",
            property: "caPem",
        });
        for (const line of (text.match(/\S{21,}/g) ?? []).filter((word) => !word.startsWith("-----"))) {
            expect(error.message).not.toContain(line);
        }
    });
});

test("a request may have either of its two labels", () => {
    expect(decodePem(wrap("AAAA", "CERTIFICATE REQUEST"), CERTIFICATE_REQUEST)).toEqual(Buffer.alloc(3));
    expect(decodePem(wrap("AAAA", "NEW CERTIFICATE REQUEST"), CERTIFICATE_REQUEST)).toEqual(Buffer.alloc(3));
});

describe("a bundle for programs in Go", () => {
    const indented = (text: string): string => text.replaceAll(/^(?=.)/gm, "    ");

    test.each<[string, (pem: string) => string]>([
        ["behind a byte-order mark", (pem) => `\uFEFF${pem}`],
        ["indented, as in a YAML file", indented],
        ["with its end indented", (pem) => pem.replace("-----END", " -----END")],
    ])("is written anew where one of them would be passed over: %s", (_what, change) => {
        expect(toReadablePem(change(made.pem) + made.pem)).toBe(made.pem + made.pem);
    });

    test.each<[string, (pem: string) => string]>([
        ["as it was issued", (pem) => pem],
        ["with line ends of Windows and a comment", (pem) => `The root:\r\n${pem.replaceAll("\n", "\r\n")}`],
    ])("stays as it is otherwise: %s", (_what, change) => {
        expect(toReadablePem(change(made.pem))).toBe(change(made.pem));
    });
});
