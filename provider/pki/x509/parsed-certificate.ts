/** Parses X.509 certificates, including the raw names and extensions that node:crypto does not expose. */
import { X509Certificate, type KeyObject } from "node:crypto";
import { memoize } from "../../shared/memo";
import {
    parseChildren,
    parseElements,
    decodeOid,
    requireElement,
    decodeString,
    TAG,
    decodeTime,
} from "./der";
import { invalidInput, tryOrUndefined } from "../../shared/errors";
import { decodeCertificatePem, CERTIFICATE_CACHE_SIZE } from "./pem";

/** Object identifiers of extensions (RFC 5280, 4.2), by their usual names. */
export const EXTENSION = {
    subjectKeyIdentifier: "2.5.29.14",
    keyUsage: "2.5.29.15",
    subjectAltName: "2.5.29.17",
    basicConstraints: "2.5.29.19",
    crlNumber: "2.5.29.20",
    deltaCrlIndicator: "2.5.29.27",
    nameConstraints: "2.5.29.30",
    crlDistributionPoints: "2.5.29.31",
    certificatePolicies: "2.5.29.32",
    policyMappings: "2.5.29.33",
    authorityKeyIdentifier: "2.5.29.35",
    policyConstraints: "2.5.29.36",
    extendedKeyUsage: "2.5.29.37",
    inhibitAnyPolicy: "2.5.29.54",
    netscapeCertType: "2.16.840.1.113730.1.1",
} as const;

/** Bits of keyUsage (RFC 5280, 4.2.1.3). */
export const KEY_USAGE_BIT = { digitalSignature: 0, keyCertSign: 5, cRLSign: 6 } as const;
/** OIDs of the extendedKeyUsage purposes. */
export const PURPOSE = {
    serverAuth: "1.3.6.1.5.5.7.3.1",
    clientAuth: "1.3.6.1.5.5.7.3.2",
    any: "2.5.29.37.0",
} as const;

const COMMON_NAME_OID = "2.5.4.3";

export interface Extension {
    readonly critical: boolean;
    /** The DER within the extension's octet string. */
    readonly value: Buffer;
}

export interface BasicConstraints {
    readonly critical: boolean;
    readonly ca: boolean;
    /** The maximum number of CAs below this one; undefined if there is no limit. */
    readonly pathLength: number | undefined;
}

export interface ParsedCertificate {
    readonly x509: X509Certificate;
    /** Hexadecimal, in upper case. Bun 1.3 has `x509.serialNumber` in lower case. */
    readonly serialNumber: string;
    readonly publicKey: KeyObject;
    readonly issuer: Buffer;
    readonly subject: Buffer;
    /** All common names of the subject, in order. A name of an unsupported string type is "". */
    readonly commonNames: readonly string[];
    readonly notBefore: Date;
    readonly notAfter: Date;
    /** Object identifier of the signature's algorithm. */
    readonly signatureAlgorithm: string;
    readonly extensions: ReadonlyMap<string, Extension>;
    readonly basicConstraints: BasicConstraints | undefined;
    /** Key usage bits by their number in RFC 5280 (4.2.1.3); undefined without the extension. */
    readonly keyUsage: ReadonlySet<number> | undefined;
    /** Object identifiers of the extended key usage; undefined without the extension. */
    readonly extendedKeyUsage: readonly string[] | undefined;
}

/**
 * Parses a certificate. Results are cached by text, because evaluating many access rules parses the same few
 * certificates repeatedly.
 *
 * @throws PortcullisError `InvalidInput` if the text is not exactly one well-formed certificate
 */
export function parseCertificate(pem: string, property?: string): ParsedCertificate {
    // Validate the PEM outside the cached parser, so that errors name the property.
    decodeCertificatePem(pem, property);
    return parseCached(pem);
}

/** Returns undefined if the text is not exactly one well-formed certificate. */
export function tryParseCertificate(pem: string): ParsedCertificate | undefined {
    return tryOrUndefined(() => parseCertificate(pem));
}

const parseCached = memoize((pem): ParsedCertificate => {
    const der = decodeCertificatePem(pem);
    try {
        return parseFields(new X509Certificate(der), der);
    } catch (error) {
        throw invalidInput(
            undefined,
            "The certificate is malformed (invalid X.509 or DER), or its key type is unknown.",
            "Issue it again, with an RSA or EC key.",
            error,
        );
    }
}, CERTIFICATE_CACHE_SIZE);

function parseFields(x509: X509Certificate, der: Buffer): ParsedCertificate {
    const [toBeSigned, algorithm] = parseChildren(der);
    const fields = parseChildren(requireElement(toBeSigned).raw);
    // The first field is the version (tag 0xa0), except in version 1 certificates. Tag 0xa3 holds the extensions.
    const hasVersion = requireElement(fields[0]).tag === 0xa0;
    // The two skipped fields are the serial number and the signature algorithm.
    const [, , issuer, validity, subjectElement] = fields.slice(hasVersion ? 1 : 0);
    const [notBefore, notAfter] = parseChildren(requireElement(validity).raw);
    const subject = requireElement(subjectElement).raw;
    const extensions = readExtensions(fields.find((element) => element.tag === 0xa3)?.content);
    return {
        x509,
        serialNumber: x509.serialNumber.toUpperCase(),
        publicKey: x509.publicKey,
        issuer: requireElement(issuer).raw,
        subject,
        commonNames: readCommonNames(subject),
        notBefore: decodeTime(requireElement(notBefore)),
        notAfter: decodeTime(requireElement(notAfter)),
        signatureAlgorithm: decodeOid(
            requireElement(parseChildren(requireElement(algorithm).raw)[0]).content,
        ),
        extensions,
        basicConstraints: readBasicConstraints(extensions.get(EXTENSION.basicConstraints)),
        keyUsage: readSetBits(extensions.get(EXTENSION.keyUsage)),
        extendedKeyUsage: readExtendedKeyUsage(extensions.get(EXTENSION.extendedKeyUsage)),
    };
}

function readCommonNames(distinguishedName: Buffer): readonly string[] {
    return parseChildren(distinguishedName)
        .flatMap((relativeName) => parseChildren(relativeName.raw, TAG.set))
        .map((attribute) => parseChildren(attribute.raw))
        .filter(([type]) => decodeOid(requireElement(type).content) === COMMON_NAME_OID)
        .flatMap(([, value]) => decodeString(requireElement(value)) ?? "");
}

/** Parses a DER list of extensions into a map by OID. Throws if the list is malformed. */
export function readExtensions(list: Buffer | undefined): ReadonlyMap<string, Extension> {
    const extensions = new Map<string, Extension>();
    if (list === undefined) return extensions;
    for (const extension of parseChildren(list)) {
        const parts = parseChildren(extension.raw);
        const id = decodeOid(requireElement(parts[0]).content);
        if (extensions.has(id)) throw new RangeError("an extension occurs twice");
        // An extension consists of an OID, an optional `critical` flag, and a value.
        const critical = parts.length === 3 && requireElement(parts[1]).content[0] !== 0;
        const value = requireElement(parts.at(-1));
        if (value.tag !== TAG.octetString) throw new RangeError("an extension without its value");
        extensions.set(id, { critical, value: value.content });
    }
    return extensions;
}

/** Parses basicConstraints. Returns undefined without the extension, which means the certificate is not a CA. */
export function readBasicConstraints(extension: Extension | undefined): BasicConstraints | undefined {
    if (extension === undefined) return undefined;
    const parts = parseChildren(extension.value);
    const [first] = parts;
    const pathLengthElement = parts.find(({ tag }) => tag === TAG.integer);
    return {
        critical: extension.critical,
        ca: first?.tag === TAG.boolean && first.content[0] !== 0,
        pathLength: pathLengthElement?.content.reduce((value, octet) => value * 256 + octet, 0),
    };
}

/** Returns the OIDs of the allowed purposes. Returns undefined without the extension, which allows all purposes. */
export function readExtendedKeyUsage(extension: Extension | undefined): readonly string[] | undefined {
    return extension && parseChildren(extension.value).map((usage) => decodeOid(usage.content));
}

/** Returns the identifier of the certificate's key in hexadecimal, if present. */
export function readSubjectKeyIdentifier({ extensions }: ParsedCertificate): string | undefined {
    const extension = extensions.get(EXTENSION.subjectKeyIdentifier);
    const [identifier] = extension === undefined ? [] : parseElements(extension.value);
    return identifier?.content.toString("hex");
}

/** Returns the identifier of the issuer's key in hexadecimal, if present. */
export function readAuthorityKeyIdentifier({
    extensions,
}: Pick<ParsedCertificate, "extensions">): string | undefined {
    const extension = extensions.get(EXTENSION.authorityKeyIdentifier);
    const parts = extension === undefined ? [] : parseChildren(extension.value);
    // Tag 0x80 marks the keyIdentifier field.
    return parts.find(({ tag }) => tag === 0x80)?.content.toString("hex");
}

/** Returns the positions of the set bits in an extension whose value is a BIT STRING. */
export function readSetBits(extension: Extension | undefined): ReadonlySet<number> | undefined {
    if (extension === undefined) return undefined;
    const [bitString] = parseElements(extension.value);
    if (bitString?.tag !== TAG.bitString) throw new RangeError("a bit string is missing");
    // The first octet only counts the unused bits at the end.
    const octets = [...bitString.content.subarray(1)];
    return new Set(
        octets.flatMap((octet, index) =>
            [0, 1, 2, 3, 4, 5, 6, 7].filter((bit) => octet & (0x80 >> bit)).map((bit) => index * 8 + bit),
        ),
    );
}
