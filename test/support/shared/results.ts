/** Turns results and messages into the texts that a user reads. */
import { formatTable, type Message } from "../../../provider/shared/access/result";
import { reviewAccess, type ReviewRequest } from "../../../provider/shared/access/review";
import { toLogEntries, type LogEntry } from "../../../provider/shared/text/log-entries";

export function printReview(request: ReviewRequest) {
    const { results, changes: _changes, ...review } = reviewAccess(request);
    return {
        ...review,
        tables: results.flatMap((result) => formatTable(result) ?? []),
        warnings: results.flatMap(({ warnings = [] }) => warnings.map(({ text }) => text)),
    };
}

export function formatEntry({ severity, text }: LogEntry): string {
    return severity === "warning" ? `warning: ${text}` : text;
}

export function toText(messages: Message | readonly Message[] | undefined): string {
    return toLogEntries(messages ?? [])
        .map(formatEntry)
        .join("\n");
}

/** Returns a provider's `log`, which collects what it would print. */
export function logTo(printed: string[]): (message: Message) => void {
    return (message) => void printed.push(...toLogEntries(message).map(formatEntry));
}
