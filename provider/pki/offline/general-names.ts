/** Parses and validates the DNS names and IP addresses of a certificate (GeneralName, RFC 5280, 4.2.1.6). */
import ipaddr from "ipaddr.js";
import { isRange, parseAddress } from "../../shared/ranges";
import { parseChildren, type DerElement } from "../x509/der";

/** The DER tag of each type of GeneralName. */
export const NAME_TAG = { email: 0x81, dns: 0x82, directory: 0xa4, uri: 0x86, ip: 0x87 } as const;

export interface GeneralNames {
    /** In lower case. */
    readonly dnsNames: readonly string[];
    /** Normalised. */
    readonly ipAddresses: readonly string[];
    /** The number of names of other types, such as e-mail addresses. */
    readonly otherNameCount: number;
}

export const NO_NAMES: GeneralNames = { dnsNames: [], ipAddresses: [], otherNameCount: 0 };

/** Parses the value of a subjectAltName extension. Throws if it is malformed. */
export function parseGeneralNames(value: Buffer): GeneralNames {
    const names = parseChildren(value);
    return {
        dnsNames: names.filter(({ tag }) => tag === NAME_TAG.dns).map(decodeDnsName),
        ipAddresses: names.filter(({ tag }) => tag === NAME_TAG.ip).map(({ content }) => decodeIp(content)),
        otherNameCount: names.filter(({ tag }) => tag !== NAME_TAG.dns && tag !== NAME_TAG.ip).length,
    };
}

export function decodeDnsName({ content }: DerElement): string {
    return content.toString("latin1").toLowerCase();
}

function decodeIp(octets: Buffer): string {
    return ipaddr.fromByteArray([...octets]).toString();
}

/** Returns the canonical form of an IP address, or undefined if the text is not one. */
export function normaliseIp(text: string): string | undefined {
    return isRange(text) && !text.includes("/") ? parseAddress(text).toString() : undefined;
}

/** Encodes an IP address as 4 or 16 bytes. */
export function encodeIp(text: string): Buffer {
    return Buffer.from(parseAddress(text).toByteArray());
}

const LABEL = /^(?!-)[a-z0-9-]{1,63}(?<!-)$/;

/**
 * Checks whether a text is a valid DNS name for a certificate: at most 253 characters, labels of letters, digits and
 * hyphens, and a last label that is not numeric. The first label may be `*` if at least two more follow.
 */
export function isDnsName(text: string): boolean {
    const labels = text.toLowerCase().split(".");
    const [first, ...rest] = labels;
    const literalLabels = first === "*" ? rest : labels;
    return (
        text.length <= 253 &&
        literalLabels.length >= (first === "*" ? 2 : 1) &&
        literalLabels.every((label) => LABEL.test(label)) &&
        !/^[0-9]+$/.test(literalLabels.at(-1) ?? "")
    );
}

/** Quotes and truncates untrusted names, so that they are safe to print. */
export function quoteNames(names: readonly string[]): string {
    return names.map((name) => JSON.stringify(name.slice(0, 255))).join(", ");
}
