/** Turns results into entries of Pulumi's log, and has the words by which a review knows them again (docs/adr/0115). */
import { formatTable, type Message, type Warning } from "../access/result";
import { CONFIRMED_LOCKOUT, CONFIRMED_REMOVAL, NOT_KNOWN, OPEN_TO_STRANGERS } from "../access/table";

export interface LogEntry {
    /** Pulumi leaves a "status" out of a terminal's final display, and out of its plan. */
    readonly severity: "status" | "info" | "warning" | "error";
    readonly text: string;
}

/** Ends an error that nothing else shows to be a refusal. */
export const REFUSED = "(Refused by Portcullis.)";
/** Ends an error that a retry may get past. */
export const TEMPORARY = "This may be temporary.";

/** Begins the note that names who must get a new certificate. */
export const HAND_OUT = "Hand out the new certificates";

type Kind = NonNullable<Warning["kind"]>;
/** What a warning of each kind begins with. */
const STARTS = new Map<Kind, string>([
    ["confirmedLockout", CONFIRMED_LOCKOUT],
    ["confirmedRemoval", CONFIRMED_REMOVAL],
    ["openToStrangers", OPEN_TO_STRANGERS],
    ["unknown", NOT_KNOWN],
]);

/** @param source what to print before each text. Default: none */
export function toLogEntries(messages: Message | readonly Message[], source?: string): readonly LogEntry[] {
    const start = source === undefined ? "" : `${source}\n`;
    return [messages].flat().flatMap((message): LogEntry[] => {
        if (typeof message === "string") return [{ severity: "info", text: start + message }];
        const table = formatTable(message);
        const warnings = (message.warnings ?? []).map(({ text, kind }): LogEntry => {
            const words = kind && findWarningKind(text) !== kind ? `${STARTS.get(kind) ?? ""}. ` : "";
            return { severity: "warning", text: `${source ?? ""} ${words}${text}`.trimStart() };
        });
        return [
            ...(table === undefined ? [] : [{ severity: "info", text: start + table } as const]),
            ...warnings,
        ];
    });
}

export function findWarningKind(text: string): Kind | undefined {
    const own = text.replace(/^With the provider ".*?": /, "");
    return [...STARTS].find(([, start]) => own.startsWith(start))?.[0];
}

export function markRefused(message: string): string {
    return `${removeRefused(message).trimEnd()}\n${REFUSED}`;
}

export function removeRefused(message: string): string {
    return message.replace(`\n${REFUSED}`, "");
}
