/** Turns results and messages into the texts that a user reads. */
import { formatMessages, formatTable, type Message } from "../../../provider/shared/access/result";
import { reviewAccess, type ReviewRequest } from "../../../provider/shared/access/review";

export function printReview(request: ReviewRequest) {
    const { results, ...review } = reviewAccess(request);
    return {
        ...review,
        tables: results.flatMap((result) => formatTable(result) ?? []),
        warnings: results.flatMap(({ warnings = [] }) => warnings.map(({ text }) => text)),
    };
}

export function toText(messages: Message | readonly Message[] | undefined): string {
    return formatMessages(messages).join("\n");
}

/** Returns a provider's `log`, which collects what it would print. */
export function logTo(printed: string[]): (message: Message) => void {
    return (message) => void printed.push(...formatMessages(message));
}
