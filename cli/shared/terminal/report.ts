/** Reports the progress of `portcullis snapshot`: as text on a terminal, and as JSON lines elsewhere. */
import { PortcullisError } from "../../../provider/shared/errors";
import { createLiveText, REDRAW_MS, type OutputStream } from "../../../provider/shared/text/live-text";
import { escapeMultiline, escapeControls } from "../../../provider/shared/text/escape-controls";

/** An event to report. Its fields become the fields of the JSON line. */
export interface ReportEvent {
    readonly event: string;
    readonly [field: string]: unknown;
}

export interface Reporter {
    /** Reports an event. A terminal shows `text` instead of the JSON. */
    readonly log: (event: ReportEvent, text: string) => void;
    /** Reports progress. It may be called many times a second, because the output is throttled. */
    readonly progress: (event: ReportEvent, text: string) => void;
    readonly logFailure: (error: unknown) => void;
}

const JSON_PROGRESS_INTERVAL_MS = 5_000;

/** Creates a reporter. Commands pass standard error, so that standard output contains only the result. */
export function createReporter(target: OutputStream, now: () => Date = () => new Date()): Reporter {
    const isTerminal = target.isTTY === true;
    const liveLine = createLiveText(target);
    let lastProgressAt = Number.NEGATIVE_INFINITY;
    const log = (event: ReportEvent, text: string): void => {
        if (isTerminal) liveLine.replaceWith(`${escapeMultiline(text)}\n`);
        else target.write(`${JSON.stringify({ time: now().toISOString(), ...event })}\n`);
    };
    return {
        log,
        progress: (event, text) => {
            const time = now().getTime();
            if (time - lastProgressAt < (isTerminal ? REDRAW_MS : JSON_PROGRESS_INTERVAL_MS)) return;
            lastProgressAt = time;
            if (isTerminal) liveLine.drawLine(escapeControls(text));
            else log(event, text);
        },
        logFailure: (error) => {
            const message = error instanceof Error ? error.message : String(error);
            const details: Partial<PortcullisError> =
                error instanceof PortcullisError ? error : { problem: message };
            const { code, problem, remedy, property } = details;
            log({ event: "failed", code, problem, remedy, property }, `portcullis: ${message}`);
        },
    };
}

/** Formats a size, such as "3.1 MB". */
export function formatSize(bytes: number): string {
    const units = ["B", "kB", "MB", "GB", "TB"];
    let value = bytes;
    let unitIndex = 0;
    // Round up to the next unit from 999.5, so that the number never has four digits before the decimal point.
    for (; value >= 999.5 && unitIndex < units.length - 1; unitIndex += 1) value /= 1_000;
    return `${unitIndex === 0 ? value : value.toFixed(1)} ${units[unitIndex]}`;
}
