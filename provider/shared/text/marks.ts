/** Writes and reads the marks by which a result's facts travel in Pulumi's output, such as `[portcullis unknown]` (docs/adr/0102). */
import { formatTable, countRows, WARNING_KINDS, type Message } from "../access/result";

const FIELDS = [
    ...WARNING_KINDS,
    ...(["refused", "transient", "running", "sameOutputs"] as const),
    ...(["lines", "rows", "losses", "gains", "account"] as const),
];

/**
 * A field that is absent is 0. Above a table: its length in `lines`, how many of them are `rows` with a sign, and which
 * one names the `account`. By itself: that the package is `running` or has `refused`, or that the stack keeps the
 * `sameOutputs`. After an error: that it is `transient`, so a retry may help.
 */
export type Mark = Readonly<Partial<Record<(typeof FIELDS)[number], number>>>;

export interface LogEntry {
    /** Pulumi leaves a "status" out of a terminal's final display, but writes it to a pipe. */
    readonly severity: "status" | "info" | "warning" | "error";
    readonly text: string;
    readonly mark?: Mark | undefined;
}

const START = "[portcullis ";
const MARK = new RegExp(` ?\\[portcullis((?: (?:${FIELDS.join("|")})(?:=\\d{1,9})?)+)\\]$`);

/** @param source what to print before each text. Default: none */
export function toLogEntries(messages: Message | readonly Message[], source?: string): readonly LogEntry[] {
    const start = source === undefined ? "" : `${source}\n`;
    return [messages].flat().flatMap((message): LogEntry[] => {
        if (typeof message === "string") return [{ severity: "info", text: start + message }];
        const { title, account, rows, unknown = [], warnings = [] } = message;
        const table = formatTable(message);
        const mark = {
            ...countRows(rows),
            unknown: unknown.length,
            account: account === undefined ? 0 : [source, title, account].filter(Boolean).length,
        };
        return [
            ...(table === undefined ? [] : [{ severity: "info", text: start + table, mark } as const]),
            ...warnings.map(
                ({ text, kind }) =>
                    ({
                        severity: "warning",
                        text: `${source ?? ""} ${text}`.trimStart(),
                        mark: kind && { [kind]: 1 },
                    }) as const,
            ),
        ];
    });
}

/** Returns the text for the engine. Pulumi repeats each message's first line as progress, so the mark goes there. */
export function attachMark({ severity, text: given, mark }: LogEntry): string {
    const text = escapeMarks(given);
    if (mark === undefined) return text;
    if (severity !== "info") return text.replace(/$/m, ` ${formatMark(mark)}`).trimStart();
    const lines = text.split("\n");
    return `${formatMark({ lines: lines.length, rows: lines.filter(hasSign).length, ...mark })}\n${text}`;
}

/** Keeps a name or a subject from passing for a mark. */
export function escapeMarks(text: string): string {
    return text.replaceAll(START, String.raw`\u{5b}${START.slice(1)}`);
}

function formatMark(mark: Mark): string {
    const fields = Object.entries(mark).flatMap(([name, value]) =>
        value === 0 ? [] : value === 1 ? name : `${name}=${value}`,
    );
    return `${START}${fields.join(" ")}]`;
}

/** Takes the mark off the end of a line. */
export function splitMark(line: string): { readonly text: string; readonly mark: Mark | undefined } {
    const match = MARK.exec(line);
    if (match === null) return { text: line, mark: undefined };
    const fields = (match[1] ?? "")
        .trim()
        .split(" ")
        .map((field) => field.split("="));
    const mark = Object.fromEntries(fields.map(([name = "", value = 1]) => [name, Number(value)]));
    return { text: line.slice(0, match.index), mark };
}

/** Returns a message as a person would write it. */
export function removeMark(message: string): string {
    return message.replace(/.*/, (first) => splitMark(first).text).replace(/^\n/, "");
}

export function hasSign(line: string): boolean {
    return /^[-+~] /.test(line);
}
