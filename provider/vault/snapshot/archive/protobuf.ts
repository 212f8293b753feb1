/** Decodes the few Protocol Buffers of a Vault snapshot, in less code than a schema for `protobufjs` would take. */

const VARINT = 0;
const LENGTH_DELIMITED = 2;

export interface Field {
    readonly number: number;
    readonly value: Buffer;
}

/** Reads a varint, and returns its value and end offset. Returns undefined if it is truncated or over five bytes. */
export function readVarint(
    bytes: Buffer,
    offset: number,
): { readonly value: number; readonly end: number } | undefined {
    let value = 0;
    for (let count = 0; count < 5; count += 1) {
        const byte = bytes[offset + count];
        if (byte === undefined) return undefined;
        value += (byte & 0x7f) * 2 ** (7 * count);
        if (byte < 0x80) return { value, end: offset + count + 1 };
    }
    return undefined;
}

/** Returns the length-delimited fields, skipping varints. Returns undefined if the message holds anything else. */
export function parseProtobufFields(message: Buffer): readonly Field[] | undefined {
    const fields: Field[] = [];
    let offset = 0;
    while (offset < message.length) {
        const tag = readVarint(message, offset);
        // A second varint follows the tag. It is the length of a length-delimited field, or the value of a varint
        // field.
        const lengthOrValue = tag && readVarint(message, tag.end);
        if (tag === undefined || lengthOrValue === undefined) return undefined;
        offset = lengthOrValue.end;
        const [number, wireType] = [Math.floor(tag.value / 8), tag.value % 8];
        if (wireType === VARINT) continue;
        if (wireType !== LENGTH_DELIMITED || offset + lengthOrValue.value > message.length) return undefined;
        fields.push({ number, value: message.subarray(offset, offset + lengthOrValue.value) });
        offset += lengthOrValue.value;
    }
    return fields;
}
