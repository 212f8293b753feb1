/** Tells the user that this process is waiting for another one's sign-in. */
import { pause } from "../sign-in/pause";

const NOTICE_AFTER_MS = 2_000;

/** Returns a `sleep` that prints one notice once the wait gets long: on the terminal, as AWS tools hide stderr. */
export function createLockPause(
    signal: AbortSignal,
    isQuiet = false,
): (milliseconds: number) => Promise<void> {
    let waitedMs = 0;
    return async (milliseconds) => {
        const previousMs = waitedMs;
        waitedMs += milliseconds;
        if (!isQuiet && previousMs < NOTICE_AFTER_MS && waitedMs >= NOTICE_AFTER_MS) {
            const { isTerminalInUse } = await import("../../shared/terminal/terminal-lock.js");
            const { printOnTerminal } = await import("../../shared/terminal/terminal.js");
            if (!isTerminalInUse())
                printOnTerminal("portcullis: Another process is signing in. Waiting for it.");
        }
        await pause(milliseconds, signal);
    };
}
