/** The ways in which editors, PowerShell and Git for Windows save a text whose lines end in LF. */

const withCrlf = (text: string): string => text.replaceAll("\n", "\r\n");

export const SAVED_FORMS = {
    "UTF-8": (text) => Buffer.from(text),
    "UTF-8 with CRLF": (text) => Buffer.from(withCrlf(text)),
    "UTF-8 with a mark and CRLF": (text) => Buffer.from(`\uFEFF${withCrlf(text)}`),
    "UTF-16 with a mark and CRLF": (text) => Buffer.from(`\uFEFF${withCrlf(text)}`, "utf16le"),
    "big-endian UTF-16": (text) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16(),
} as const satisfies Record<string, (text: string) => Buffer>;
