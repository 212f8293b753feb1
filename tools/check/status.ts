/** Shows what the check is busy with, in one line for all the steps that run side by side. */
import type { OutputStream } from "../../provider/shared/text/live-text";
import { createProgress, formatElapsed, isLiveTerminal, type Progress } from "../progress";

const [TERMINAL_INTERVAL_MS, PIPE_INTERVAL_MS] = [1_000, 30_000];

export interface Status {
    /** Prints a permanent line. */
    readonly print: (line: string) => void;
    /** Shows the work's current step for as long as the work lasts. */
    readonly track: <Result>(work: (progress: Progress) => Promise<Result>) => Promise<Result>;
}

export function createStatus(stream: OutputStream): Status {
    const display = createProgress(stream);
    const isLive = isLiveTerminal(stream);
    const steps = new Map<Progress, string>();
    let timer: NodeJS.Timeout | undefined;
    const print = (line: string | undefined): void => {
        if (line !== undefined) display.note(line);
    };
    const draw = (): void => {
        const line = `after ${formatElapsed(performance.now())}: ${[...steps.values()].join("; ")}`;
        if (isLive) display.step(line);
        else print(`== ${line}`);
    };
    return {
        print,
        async track(work) {
            const progress: Progress = {
                step(text, detail) {
                    steps.set(progress, detail === undefined ? text : `${text}, ${detail}`);
                    timer ??= setInterval(draw, isLive ? TERMINAL_INTERVAL_MS : PIPE_INTERVAL_MS).unref();
                },
                note: print,
                done: print,
                fail: print,
            };
            try {
                return await work(progress);
            } finally {
                steps.delete(progress);
                if (steps.size === 0) {
                    clearInterval(timer);
                    timer = undefined;
                    if (isLive) display.done("");
                }
            }
        },
    };
}

export const status = createStatus(process.stdout);
