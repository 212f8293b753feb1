/** Converts between bytes and text. Text is UTF-8, unless its byte order mark says UTF-16 (docs/adr/0040). */
import { withoutByteOrderMark } from "../json";
import { InputRefused } from "./limits";

/**
 * Returns the text without its byte order mark. `subject` names the input in errors, such as "The file a.json".
 * @throws InputRefused for any other encoding, and for binary data
 */
export function decodeText(bytes: Buffer, subject: string): string {
    let text: string;
    try {
        text = new TextDecoder(readEncoding(bytes), { fatal: true }).decode(bytes);
    } catch {
        throw notUtf8Error(subject);
    }
    // UTF-16 without a mark, which PowerShell's `>>` appends, is valid UTF-8 with a zero beside each character.
    if (text.includes("\0")) throw notUtf8Error(subject);
    return withoutByteOrderMark(text);
}

/** Does the same as `decodeText`, and converts each line ending to LF. */
export function decodeLines(bytes: Buffer, subject: string): string {
    return decodeText(bytes, subject).replaceAll(/\r\n?/g, "\n");
}

/** Does the same as `decodeLines`, but replaces what is not text. Returns DER as one character for each byte. */
export function decodeLeniently(bytes: Buffer): string {
    if (isDer(bytes.toString("latin1", 0, 2))) return bytes.toString("latin1");
    return new TextDecoder(readEncoding(bytes)).decode(bytes).replaceAll(/\r\n?/g, "\n");
}

/** A certificate, a CRL and a PKCS#7 file each begin with a SEQUENCE (0x30) whose length takes further bytes. */
export function isDer(content: string): boolean {
    return /^0[\x80-\x84]/.test(content);
}

/** Encodes a text whose lines end in LF, with the encoding, byte order mark and line endings of `original`. */
export function encodeLike(text: string, original: Buffer): Buffer {
    const encoding = readEncoding(original);
    const before = new TextDecoder(encoding, { ignoreBOM: true }).decode(original);
    const lines = /^.*\r\n/.test(before) ? text.replaceAll("\n", "\r\n") : text;
    const marked = before.startsWith("\uFEFF") ? `\uFEFF${lines}` : lines;
    const bytes = Buffer.from(marked, encoding === "utf-8" ? "utf8" : "utf16le");
    return encoding === "utf-16be" ? bytes.swap16() : bytes;
}

/** Returns the encoding that the byte order mark names. */
function readEncoding(bytes: Buffer): "utf-8" | "utf-16le" | "utf-16be" {
    const mark = bytes.toString("hex", 0, 2);
    return mark === "fffe" ? "utf-16le" : mark === "feff" ? "utf-16be" : "utf-8";
}

export function notUtf8Error(subject: string): InputRefused {
    const reason = "is not UTF-8 text, but perhaps Latin-1 (ANSI), or UTF-16 from Windows PowerShell";
    return new InputRefused(subject, reason, "Save it as UTF-8.");
}
