/**
 * Encodes the few DER (X.690) types that encrypted keys, PKCS#12 files and revocation lists need. It copies elements
 * that der.ts has read byte for byte, which a library with its own model of them would encode anew.
 */
import { TAG } from "./der";

/** Encodes an element with the given tag around already encoded parts. */
export function element(tag: number, ...parts: readonly Uint8Array[]): Buffer {
    const content = Buffer.concat(parts);
    return Buffer.concat([Buffer.of(tag), encodeLength(content.length), content]);
}

export function sequence(...parts: readonly Uint8Array[]): Buffer {
    return element(TAG.sequence, ...parts);
}

/** Encodes a SET OF. DER requires its members to be sorted by their bytes. */
export function setOf(...members: readonly Uint8Array[]): Buffer {
    return element(TAG.set, ...[...members].sort((first, second) => Buffer.compare(first, second)));
}

export function octetString(content: Uint8Array): Buffer {
    return element(TAG.octetString, content);
}

/** Encodes `[number] EXPLICIT`, which wraps a complete element. */
export function explicit(number: number, inner: Uint8Array): Buffer {
    return element(0xa0 | number, inner);
}

/** Encodes `[number] IMPLICIT`, which replaces the tag of a primitive type. */
export function implicit(number: number, content: Uint8Array): Buffer {
    return element(0x80 | number, content);
}

export const NULL = Buffer.of(0x05, 0x00);

/** Encodes a non-negative integer. */
export function integer(value: number | bigint): Buffer {
    const octets = encodeBigEndian(value);
    // Prepend a zero byte if the top bit is set, or the number would be negative.
    const sign = octets.readUInt8(0) >= 0x80 ? [Buffer.of(0)] : [];
    return element(TAG.integer, ...sign, octets);
}

/** Encodes an object identifier from its dotted form. */
export function oid(dotted: string): Buffer {
    const [first = 0, second = 0, ...rest] = dotted.split(".").map(Number);
    // X.690 packs the first two components into one number.
    return element(TAG.oid, ...[first * 40 + second, ...rest].map(encodeBase128));
}

/** Encodes whole seconds, as a UTCTime through 2049 and as a GeneralizedTime after that (RFC 5280, 5.1.2.4). */
export function time(date: Date): Buffer {
    const text = date.toISOString().replace(/[-:T]|\.\d+/g, "");
    return date.getUTCFullYear() < 2050
        ? element(TAG.utcTime, Buffer.from(text.slice(2)))
        : element(TAG.generalizedTime, Buffer.from(text));
}

/** Encodes a BMPString, which is big-endian UTF-16. */
export function bmpString(text: string): Buffer {
    return element(TAG.bmpString, utf16BigEndian(text));
}

export function utf16BigEndian(text: string): Buffer {
    return Buffer.from(text, "utf16le").swap16();
}

function encodeLength(length: number): Buffer {
    if (length < 0x80) return Buffer.of(length);
    const octets = encodeBigEndian(length);
    return Buffer.concat([Buffer.of(0x80 | octets.length), octets]);
}

function encodeBigEndian(value: number | bigint): Buffer {
    const digits = value.toString(16);
    return Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, "hex");
}

/** Encodes seven bits in each byte, and sets the top bit in all bytes but the last. */
function encodeBase128(value: number): Buffer {
    const octets = [value & 0x7f];
    for (let rest = value >>> 7; rest > 0; rest >>>= 7) octets.unshift(0x80 | (rest & 0x7f));
    return Buffer.from(octets);
}
