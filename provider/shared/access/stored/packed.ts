/** Compresses the large JSON texts that a gate keeps for itself, because Pulumi copies the whole state at every step. */
import { inflateRawSync } from "node:zlib";
import { deflateSync } from "fflate";
import { LIMITS } from "../../input/limits";
import { tryParseJson } from "../../json";

const PREFIX = "deflate:";
/** A shorter text stays readable in an exported state. */
const SHORTEST_PACKED = 32_768;

/** Uses fflate, because zlib's output varies by machine, and a saved plan compares the result. */
export function packJson(text: string): string {
    if (text.length < SHORTEST_PACKED) return text;
    return PREFIX + Buffer.from(deflateSync(Buffer.from(text))).toString("base64");
}

/** Reads packed and plain JSON. Returns undefined for anything else. */
export function unpackJson(text: string): unknown {
    if (!text.startsWith(PREFIX)) return tryParseJson(text);
    try {
        const packed = Buffer.from(text.slice(PREFIX.length), "base64");
        return JSON.parse(inflateRawSync(packed, { maxOutputLength: LIMITS.state.bytes }).toString());
    } catch {
        return undefined;
    }
}
