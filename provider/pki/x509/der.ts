/**
 * Parses DER (X.690) strictly, for the parts of a certificate that node:crypto does not expose. `@peculiar/asn1-x509`
 * is six times slower, and accepts a CSR with trailing bytes.
 */

/** A DER element: its tag, its content, and its complete encoding. */
export interface DerElement {
    readonly tag: number;
    readonly content: Buffer;
    readonly raw: Buffer;
}

/** Checks for the RangeError that signals malformed DER. Compares names, as `instanceof` fails across VM contexts. */
export function isMalformedDerError(error: unknown): boolean {
    return typeof error === "object" && error !== null && "name" in error && error.name === "RangeError";
}

export const TAG = {
    boolean: 0x01,
    integer: 0x02,
    bitString: 0x03,
    octetString: 0x04,
    oid: 0x06,
    utcTime: 0x17,
    generalizedTime: 0x18,
    bmpString: 0x1e,
    sequence: 0x30,
    set: 0x31,
} as const;

/** Parses consecutive elements. Throws a RangeError unless they fill the buffer exactly. */
export function parseElements(buffer: Buffer): readonly DerElement[] {
    const elements: DerElement[] = [];
    for (let offset = 0; offset < buffer.length;) {
        const element = parseElementAt(buffer, offset);
        elements.push(element);
        offset += element.raw.length;
    }
    return elements;
}

/** Parses the children of an element. The buffer must contain exactly one element, with the given tag. */
export function parseChildren(buffer: Buffer, tag: number = TAG.sequence): readonly DerElement[] {
    const [element, second] = parseElements(buffer);
    if (element?.tag !== tag || second !== undefined) throw new RangeError("unexpected DER element");
    return parseElements(element.content);
}

/** Throws a RangeError if an expected element is missing. */
export function requireElement(element: DerElement | undefined): DerElement {
    if (element === undefined) throw new RangeError("missing DER element");
    return element;
}

function parseElementAt(buffer: Buffer, offset: number): DerElement {
    const tag = buffer.readUInt8(offset);
    if ((tag & 0x1f) === 0x1f) throw new RangeError("DER tag of several octets");
    let headerLength = 2;
    let length = buffer.readUInt8(offset + 1);
    // From 0x80 on, the low seven bits count the following octets, which hold the actual length.
    if (length >= 0x80) {
        const lengthOctetCount = length & 0x7f;
        if (lengthOctetCount === 0 || lengthOctetCount > 4)
            throw new RangeError("DER length of an unsupported form");
        length = buffer.readUIntBE(offset + 2, lengthOctetCount);
        headerLength += lengthOctetCount;
    }
    const end = offset + headerLength + length;
    if (end > buffer.length) throw new RangeError("DER element cut short");
    return { tag, content: buffer.subarray(offset + headerLength, end), raw: buffer.subarray(offset, end) };
}

/** Decodes the content of an object identifier to its dotted form. */
export function decodeOid(content: Buffer): string {
    const arcs: bigint[] = [];
    let arc = 0n;
    for (const octet of content) {
        arc = (arc << 7n) | BigInt(octet & 0x7f);
        if ((octet & 0x80) !== 0) continue;
        arcs.push(arc);
        arc = 0n;
    }
    // The first number encodes the first two arcs, as 40 * root + second arc.
    const [first = 0n, ...rest] = arcs;
    const root = first < 40n ? 0n : first < 80n ? 1n : 2n;
    return [root, first - 40n * root, ...rest].join(".");
}

/** Decodes a UTCTime or GeneralizedTime in the form of RFC 5280 (4.1.2.5): whole seconds, ending in Z. */
export function decodeTime(element: DerElement): Date {
    const text = element.content.toString("latin1");
    const [, year = "", rest = ""] =
        (element.tag === TAG.utcTime ? /^(\d{2})(\d{10})Z$/ : /^(\d{4})(\d{10})Z$/).exec(text) ?? [];
    // In a two-digit year, 00 to 49 mean 20xx, and 50 to 99 mean 19xx.
    const century = year.length === 4 ? "" : Number(year) < 50 ? "20" : "19";
    const [month, day, hour, minute, second] = rest.match(/../g) ?? [];
    const iso = `${century}${year}-${String(month)}-${String(day)}T${String(hour)}:${String(minute)}:${String(second)}Z`;
    const time = new Date(iso);
    if (Number.isNaN(time.getTime())) throw new RangeError("malformed time in a certificate");
    return time;
}

/** Decodes a UTF8String, PrintableString, IA5String or BMPString. Returns undefined for any other type. */
export function decodeString(element: DerElement): string | undefined {
    switch (element.tag) {
        case 0x0c:
            return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(element.content);
        case 0x13: // PrintableString
        case 0x16: // IA5String
            return element.content.toString("latin1");
        case TAG.bmpString:
            return element.content.length % 2 === 0
                ? Buffer.from(element.content).swap16().toString("utf16le")
                : undefined;
        default:
            return undefined;
    }
}
