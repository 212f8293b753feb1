/** Shows the progress of a long task: as one live status line on a terminal, or as plain lines on a pipe. */
import { cutToWidth, ERASE_LINE, formatSeconds, type OutputStream } from "../provider/shared/text/live-text";

export interface Progress {
    /**
     * Shows the current step. `detail` is its changing part, such as a count or the elapsed time. A terminal shows
     * every change. On a pipe, a new `text` is printed immediately, but a new `detail` at most every 15 seconds.
     */
    step(text: string, detail?: string): void;
    /** Prints a permanent line. */
    note(text: string): void;
    /** Marks the step as successful. `text` replaces the step's text, and an empty one erases it. */
    done(text?: string): void;
    /** Marks the step as failed. `text` replaces the step's text. */
    fail(text: string): void;
}

/** A progress display that prints nothing. */
export const silentProgress: Progress = {
    step: () => undefined,
    note: () => undefined,
    done: () => undefined,
    fail: () => undefined,
};

/** Creates a progress display. It uses colours only on a terminal, and not if NO_COLOR is set or TERM is `dumb`. */
export function createProgress(stream: OutputStream): Progress {
    return isLiveTerminal(stream)
        ? createTerminalProgress(stream, (process.env.NO_COLOR ?? "") === "")
        : createPipeProgress(stream);
}

export function isLiveTerminal(stream: OutputStream): boolean {
    return stream.isTTY === true && process.env.TERM !== "dumb";
}

const [RED, GREEN, CYAN] = [31, 32, 36];

function createTerminalProgress(stream: OutputStream, useColor: boolean): Progress {
    const colorize = (symbol: string, ansiColor: number): string =>
        useColor ? `\u001b[${ansiColor}m${symbol}\u001b[0m` : symbol;
    const replaceLine = (text: string): void => void stream.write(`${ERASE_LINE}${text}`);
    let [stepText, statusLine] = ["", ""];
    const drawStatus = (): void => {
        // Cut the line to the terminal's width less the prefix, but keep at least 10 characters.
        replaceLine(`${colorize("·", CYAN)} ${cutToWidth(statusLine, stream, 10, "· ".length)}`);
    };
    const endStep = (symbol: string, line: string): void => {
        replaceLine(`${symbol} ${line}\n`);
        stepText = statusLine = "";
    };
    return {
        step(text, detail) {
            stepText = text;
            statusLine = formatStep(text, detail);
            drawStatus();
        },
        note(text) {
            replaceLine(`${text}\n`);
            if (statusLine !== "") drawStatus();
        },
        done(text = stepText) {
            if (text !== "") endStep(colorize("✓", GREEN), text);
            else if (statusLine !== "") replaceLine((stepText = statusLine = ""));
        },
        fail(text) {
            endStep(colorize("✗", RED), text);
        },
    };
}

function createPipeProgress(stream: OutputStream): Progress {
    let [stepText, printedAt] = ["", 0];
    return {
        step(text, detail) {
            const time = Date.now();
            if (text === stepText && time - printedAt < 15_000) return;
            stepText = text;
            printedAt = time;
            stream.write(`${formatStep(text, detail)}\n`);
        },
        note(text) {
            stream.write(`${text}\n`);
        },
        done(text) {
            // The step's text is already printed, so only a different text is worth a line.
            if (text !== undefined && text !== stepText) stream.write(`${text}\n`);
            stepText = "";
        },
        fail(text) {
            stream.write(`failed: ${text}\n`);
            stepText = "";
        },
    };
}

function formatStep(text: string, detail: string | undefined): string {
    return detail === undefined || detail === "" ? text : `${text}: ${detail}`;
}

/** Formats a duration, such as "48 s" or "3 min 5 s". */
export function formatElapsed(milliseconds: number): string {
    const seconds = Math.round(milliseconds / 1000);
    return seconds < 60 ? formatSeconds(milliseconds) : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}
