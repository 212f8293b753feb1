/** Prompts and prints on the user's terminal. Opens it directly, so that redirections have no effect. */
import { AsyncLocalStorage } from "node:async_hooks";
import { closeSync, constants, openSync, readSync } from "node:fs";
import { createInterface } from "node:readline";
import { ReadStream, WriteStream } from "node:tty";
import { isInForeground } from "./process-groups";
import { lockTerminal } from "./terminal-lock";

const IS_WINDOWS = process.platform === "win32";
const INPUT_DEVICE = IS_WINDOWS ? "\\\\.\\CONIN$" : "/dev/tty";
const OUTPUT_DEVICE = IS_WINDOWS ? "\\\\.\\CONOUT$" : "/dev/tty";
/** How often raw mode is reapplied during a prompt. */
const RAW_MODE_INTERVAL_MS = 20;

/** A series of prompts that share one lock on the terminal. `lock` resolves to the function that unlocks. */
interface PromptScope {
    lock?: Promise<() => void>;
}

const promptScopes = new AsyncLocalStorage<PromptScope>();

/** Runs an action that may prompt several times. Its first prompt locks the terminal until the action ends. */
export async function withTerminal<T>(action: () => Promise<T>): Promise<T> {
    if (promptScopes.getStore() !== undefined) return action();
    const scope: PromptScope = {};
    try {
        return await promptScopes.run(scope, action);
    } finally {
        const unlock = await scope.lock?.catch(() => undefined);
        unlock?.();
    }
}

/** Locks the terminal immediately, then runs an action that prompts or that starts a program that prompts. */
export function withTerminalLock<T>(action: () => Promise<T>): Promise<T> {
    return withTerminal(async () => {
        const scope = promptScopes.getStore();
        if (scope !== undefined) await (scope.lock ??= lockTerminal());
        return action();
    });
}

/**
 * Returns the answer, or undefined at the end of input. Ctrl-C ends the process. Throws in the background or if there
 * is no terminal.
 */
export async function askOnTerminal(question: string, isHidden: boolean): Promise<string | undefined> {
    if (!isInForeground()) throw new Error("This process is in the background.");
    return withTerminalLock(() => readAnswer(question, isHidden));
}

async function readAnswer(question: string, isHidden: boolean): Promise<string | undefined> {
    // Windows needs read and write access to change a console's mode.
    const input = new ReadStream(openSync(INPUT_DEVICE, IS_WINDOWS ? "r+" : "r"));
    const output = openOutput();
    discardPendingInput(input);
    output.write(question);

    // In raw mode readline does the echoing, so without an output the answer is hidden.
    const readline = createInterface({ input, output: isHidden ? undefined : output, terminal: true });
    const releaseRawMode = holdRawMode();
    const { answer, isInterrupted } = await new Promise<{ answer?: string; isInterrupted?: true }>(
        (resolve) => {
            readline
                .once("line", (line) => {
                    resolve({ answer: line });
                })
                .once("close", () => {
                    resolve({});
                })
                .once("SIGINT", () => {
                    resolve({ isInterrupted: true });
                });
        },
    );
    releaseRawMode();
    readline.close();
    output.write(isHidden || answer === undefined ? "\n" : "");
    input.destroy();
    output.destroy();
    return isInterrupted ? exitAsInterrupted() : answer;
}

/** Signals the whole process group, as the terminal does outside raw mode, so that a calling script stops too. */
function exitAsInterrupted(): never {
    process.removeAllListeners("SIGINT");
    if (!IS_WINDOWS) process.kill(0, "SIGINT");
    process.exit(130);
}

/**
 * Keeps reapplying raw mode until the returned function is called. When another Node.js program on this terminal exits,
 * it restores the settings that it started with, which turns echo back on. The terminal must already be in raw mode.
 */
function holdRawMode(): () => void {
    if (IS_WINDOWS) return () => undefined;
    // Node ignores a repeated setRawMode(true), so the timer switches raw mode off first. Echo stays off: switching off
    // restores the settings from when this stream was opened, which were already raw.
    const stream = new ReadStream(openSync("/dev/tty", "r")).on("error", () => undefined).setRawMode(true);
    const timer = setInterval(() => stream.setRawMode(false).setRawMode(true), RAW_MODE_INTERVAL_MS);
    return () => {
        clearInterval(timer);
        stream.destroy();
    };
}

/** Discards input typed before the prompt. Otherwise a stray "yes" could sign something that the user has not read. */
function discardPendingInput(input: ReadStream): void {
    // A Windows console has no non-blocking read.
    if (IS_WINDOWS) return;
    // Raw mode makes an unfinished line readable, so that it is discarded too.
    input.setRawMode(true);
    const descriptor = openSync("/dev/tty", constants.O_RDONLY | constants.O_NONBLOCK);
    const buffer = Buffer.alloc(4096);
    try {
        while (readSync(descriptor, buffer) > 0);
    } catch {
        // No input is left.
    } finally {
        closeSync(descriptor);
    }
}

function openOutput(): WriteStream {
    return new WriteStream(openSync(OUTPUT_DEVICE, IS_WINDOWS ? "r+" : "w")).on("error", () => undefined);
}

/** Prints a line on the terminal. Returns false if there is no terminal. */
export function printOnTerminal(line: string): boolean {
    try {
        // Unlike `writeSync`, the stream sends characters to a Windows console, and not UTF-8 bytes.
        const output = openOutput();
        output.write(`${line}\n`);
        output.destroy();
        return true;
    } catch {
        return false;
    }
}
