/** Runs the CloudHSM CLI on a terminal, because it reads no password from a pipe. `script` spares a native add-on. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { shellQuote } from "../../shared/text/shell-quote";
import { getSystemCode } from "../../shared/error-code";
import {
    cliExitedError,
    outputLimitError,
    cliTimeoutError,
    cliNotFoundError,
    scriptNotFoundError,
    cliStartError,
} from "./errors";
import { resolveProgram } from "../../shared/files/find-program";
import { LIMITS } from "../../shared/input/limits";

export interface Terminal {
    /** Types a line, and returns the plain-text output once it matches `until`. Throws on an exit or a timeout. */
    readonly type: (line: string, until: RegExp) => Promise<string>;
    /** Waits for matching output without typing anything, as for the first prompt. */
    readonly waitFor: (until: RegExp) => Promise<string>;
    /** Types an optional last line, closes stdin, and kills the CLI if it does not exit. Safe to call again. */
    readonly end: (lastLine?: string) => Promise<void>;
}

/** How long the CLI gets to exit before SIGTERM, and then before SIGKILL. */
const EXIT_GRACE_MS = 5_000;

/** The environment variables that the CLI inherits. None can hold a secret. */
const INHERITED_VARIABLES = ["PATH", "HOME", "TMPDIR", "LANG", "LC_ALL", "LD_LIBRARY_PATH"];

/**
 * Starts the CLI. The CLI is stopped when this process ends, even if this process is killed.
 * @param onOutput receives the output after each typed line, even if the expected text never came
 */
export function openTerminal(
    command: readonly string[],
    timeoutMs: number,
    onOutput: (output: string) => void = () => undefined,
): Terminal {
    // Only Linux works: the CLI supports just Linux and Windows, and util-linux's `script` does not exist on Windows.
    if (process.platform !== "linux") throw scriptNotFoundError();
    const words = command.map((word, index) => shellQuote(index === 0 ? resolveProgram(word) : word));
    const child = spawn(
        resolveProgram("script"),
        ["-q", "-e", "-f", "-c", `exec ${words.join(" ")}`, "/dev/null"],
        {
            // TERM=dumb keeps the CLI's line editor from redrawing the line.
            env: { ...getInheritedEnvironment(), SHELL: "/bin/sh", TERM: "dumb" },
            stdio: ["pipe", "pipe", "ignore"],
            // Keep Ctrl-C from reaching the CLI, where it would interrupt a running HSM command.
            detached: true,
        },
    );
    const watchdog = child.pid === undefined ? undefined : startWatchdog(child.pid);
    let output = "";
    let failure: Error | undefined;
    const exited = once(child, "close").then(
        ([status]) => {
            // The shell exits with 127 for "not found", and with 126 for "not executable".
            if (status === 127 || status === 126) failure = cliNotFoundError(command[0] ?? "");
        },
        (error: unknown) => {
            if (getSystemCode(error) === "ENOENT") failure = scriptNotFoundError();
        },
    );
    let hasExited = false;
    let hasTyped = false;
    let wakeWaiter = (): void => undefined;
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
        if (output.length < LIMITS.hsmOutput.bytes) output += text;
        else {
            failure = outputLimitError();
            child.kill("SIGKILL");
        }
        wakeWaiter();
    });
    // A write fails if the CLI has just exited. `pollOutput` reports the exit.
    child.stdin.on("error", () => undefined);
    void exited.then(() => {
        watchdog?.kill("SIGKILL");
        hasExited = true;
        wakeWaiter();
    });

    const end = async (lastLine?: string, graceMs = EXIT_GRACE_MS): Promise<void> => {
        if (!child.stdin.writableEnded) child.stdin.end(lastLine === undefined ? "" : `${lastLine}\r`);
        // `script` forwards SIGTERM to the CLI, and makes sure that the CLI exits.
        const termTimer = setTimeout(() => child.kill("SIGTERM"), graceMs);
        const killTimer = setTimeout(() => child.kill("SIGKILL"), graceMs + EXIT_GRACE_MS);
        await exited;
        clearTimeout(termTimer);
        clearTimeout(killTimer);
    };
    const pollOutput = async (until: RegExp): Promise<string> => {
        const deadline = Date.now() + timeoutMs;
        for (;;) {
            const text = stripControlSequences(output);
            if (until.test(text)) return text;
            if (hasExited) throw failure ?? (hasTyped ? cliExitedError() : cliStartError("exited", text));
            const remainingMs = deadline - Date.now();
            if (remainingMs <= 0) {
                await end(undefined, 0);
                throw hasTyped
                    ? cliTimeoutError(timeoutMs)
                    : cliStartError(`did not answer within ${timeoutMs / 1_000} seconds`, text);
            }
            await new Promise<void>((resolve) => {
                const timer = setTimeout(resolve, remainingMs);
                wakeWaiter = () => {
                    clearTimeout(timer);
                    resolve();
                };
            });
        }
    };
    const waitFor = async (until: RegExp): Promise<string> => {
        try {
            return await pollOutput(until);
        } finally {
            onOutput(stripControlSequences(output));
        }
    };
    const type = (line: string, until: RegExp): Promise<string> => {
        output = "";
        hasTyped = true;
        child.stdin.write(`${line}\r`);
        return waitFor(until);
    };
    return { type, waitFor, end };
}

/**
 * Starts a watchdog that kills `pid` soon after this process ends; the caller kills the watchdog if `pid` exits first.
 * Closing stdin is not enough: a password prompt would consume the end-of-file, and the CLI would stay logged in.
 */
function startWatchdog(pid: number): ChildProcess {
    // `read` returns when this process ends and the pipe closes.
    const script = 'read -r line; sleep 2; kill "$0" && sleep 5 && kill -KILL "$0"';
    const watchdog = spawn("/bin/sh", ["-c", script, pid.toString()], {
        env: { PATH: process.env.PATH },
        stdio: ["pipe", "ignore", "ignore"],
        detached: true,
    });
    // Ignore a watchdog that fails to start: in most cases the CLI exits without the watchdog too.
    return watchdog.on("error", () => undefined);
}

function getInheritedEnvironment(): Readonly<Record<string, string | undefined>> {
    return Object.fromEntries(INHERITED_VARIABLES.map((name) => [name, process.env[name]]));
}

/** Removes cursor and colour sequences (ECMA-48) and carriage returns. */
function stripControlSequences(text: string): string {
    return text.replace(/\x1b\[[0-?]*[ -/]*[@-~]|\x1b[@-Z\\-_=>]|[\r\x07]/g, "");
}
