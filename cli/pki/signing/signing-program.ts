/** Runs an external signing program, which may prompt on the terminal for a PIN or a touch of the token. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { buffer } from "node:stream/consumers";
import { toShortLine } from "../../../provider/shared/text/one-line";
import { withTerminalLock } from "../../shared/terminal/terminal";
import { resolveProgram } from "../../../provider/shared/files/find-program";

export interface ProgramOptions {
    /** The program's stdin. Default: this process's terminal, if it has one. */
    readonly input?: Buffer;
    /** Variables added to this process's environment. */
    readonly environment?: Readonly<Record<string, string | undefined>>;
    /** Gets each line of standard error as soon as it is written. */
    readonly onMessage?: (line: string) => void;
}

export interface ProgramResult {
    readonly succeeded: boolean;
    readonly output: Buffer;
    /** The first lines of standard error, safe for a terminal. */
    readonly messages: readonly string[];
}

const MAX_MESSAGES = 30;

/** @throws Error if the program cannot be started */
export function runSigningProgram(
    program: string,
    args: readonly string[],
    { input, environment, onMessage }: ProgramOptions,
): Promise<ProgramResult> {
    return withTerminalLock(async () => {
        const env = { ...process.env, ...environment };
        const defaultStdin = process.stdin.isTTY ? "inherit" : "ignore";
        const child =
            input === undefined
                ? spawn(resolveProgram(program), args, { env, stdio: [defaultStdin, "pipe", "pipe"] })
                : spawn(resolveProgram(program), args, { env });
        // A program that fails early closes its stdin unread. Ignore that error: its stderr gives the reason.
        child.stdin?.on("error", () => undefined).end(input);
        const messages: string[] = [];
        createInterface({ input: child.stderr }).on("line", (line) => {
            const message = toShortLine(line);
            if (message === "" || messages.length >= MAX_MESSAGES) return;
            messages.push(message);
            onMessage?.(message);
        });
        const [output] = await Promise.all([buffer(child.stdout), once(child, "close")]);
        return { succeeded: child.exitCode === 0, output, messages };
    });
}
