/** Prints the output and errors of `portcullis credentials` synchronously, so that exiting loses none of it. */
import { fstatSync, writeSync } from "node:fs";
import { toSignInFailure } from "../session/failure-record";
import { FAILURE_REASONS } from "../sign-in/failure";
import { sanitizeLine } from "../../../provider/shared/text/one-line";
import { adviseIfFileError, errorCode, getSystemCode } from "../../../provider/shared/error-code";

/** How long to wait for the reader if the pipe is full. */
const FULL_PIPE_TIMEOUT_MS = 5_000;
const RETRY_PAUSE_MS = 5;

/** Writes all of the text to standard output (1) or standard error (2), retrying while the pipe is full. */
export function printSync(descriptor: 1 | 2, text: string): void {
    const tty = process.platform === "win32" ? process.getBuiltinModule("node:tty") : undefined;
    if (tty?.isatty(descriptor) === true) {
        // A Windows console would read the bytes in its own code page. This stream sends characters, and blocks.
        new tty.WriteStream(descriptor).write(text);
        return;
    }
    let unwritten = Buffer.from(text);
    for (let waitedMs = 0; unwritten.length > 0;) {
        try {
            unwritten = unwritten.subarray(writeSync(descriptor, unwritten));
        } catch (error) {
            if (getSystemCode(error) !== "EAGAIN" || waitedMs >= FULL_PIPE_TIMEOUT_MS) throw error;
            // Sleeps synchronously.
            Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_PAUSE_MS);
            waitedMs += RETRY_PAUSE_MS;
        }
    }
}

/** Checks for a terminal. Imports `node:tty` lazily, because that module doubles the command's load time. */
export async function isTerminal(descriptor: 1 | 2): Promise<boolean> {
    return fstatSync(descriptor).isCharacterDevice() && (await import("node:tty")).isatty(descriptor);
}

/** Returns an error's exit code and a one-line message, which the AWS CLI quotes in its own error. */
export function formatFailure(error: unknown): { readonly line: string; readonly exitCode: number } {
    const failure = toSignInFailure(error);
    if (failure !== undefined) {
        // Strip control characters, since the message may quote role names and error codes from the identity provider.
        const { exitCode } = FAILURE_REASONS[failure.reason];
        return { line: `portcullis: ${sanitizeLine(failure.message)}\n`, exitCode };
    }
    // Print only the code or name of an unexpected error, because its message may contain secrets.
    const errorName = getSystemCode(error) ?? (error instanceof Error ? error.name : "unknown error");
    return {
        line: `portcullis: No credentials, because of an unexpected error (${errorName}).${adviseIfFileError(error)}\n`,
        exitCode: 1,
    };
}

/** Returns a handler for `catch`. A failure to save must not fail the sign-in that has just succeeded. */
export function warnNotSaved(subject: string, consequence: string): (error: unknown) => void {
    return (error) => {
        const problem = `The ${subject} could not be saved (${errorCode(error)})`;
        printSync(2, `portcullis: ${problem}: ${consequence}.${adviseIfFileError(error)}\n`);
    };
}
