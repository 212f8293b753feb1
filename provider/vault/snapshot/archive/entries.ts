/** Splits a Vault snapshot's `state.bin`, a sequence of length-prefixed protobuf messages, into its storage entries. */
import { parseProtobufFields, readVarint } from "./protobuf";

const MAX_VARINT_BYTES = 5;

/**
 * Returns a function that takes `state.bin` chunk by chunk.
 * @param maxEntryBytes larger entries are skipped without being held in memory
 */
export function createEntryReader(
    maxEntryBytes: number,
    onEntry: (key: string, value: Buffer) => void,
): (chunk: Buffer) => void {
    let unparsed = Buffer.alloc(0);
    let bytesToSkip = 0;
    return (chunk) => {
        const skipped = Math.min(bytesToSkip, chunk.length);
        bytesToSkip -= skipped;
        const bytes = Buffer.concat([unparsed, chunk.subarray(skipped)]);
        let offset = 0;
        while (offset < bytes.length) {
            const prefix = readVarint(bytes, offset);
            // The length prefix may continue in the next chunk.
            if (prefix === undefined && bytes.length - offset < MAX_VARINT_BYTES) break;
            // After an invalid length prefix, the rest of the stream is skipped.
            const entryEnd = prefix === undefined ? Number.POSITIVE_INFINITY : prefix.end + prefix.value;
            if (prefix !== undefined && prefix.value <= maxEntryBytes) {
                if (entryEnd > bytes.length) break;
                const [key, value] = parseProtobufFields(bytes.subarray(prefix.end, entryEnd)) ?? [];
                if (key !== undefined && value !== undefined)
                    onEntry(key.value.toString("utf8"), value.value);
            }
            bytesToSkip = Math.max(0, entryEnd - bytes.length);
            offset = Math.min(entryEnd, bytes.length);
        }
        unparsed = bytes.subarray(offset);
    };
}
