#!/usr/bin/env node
/** Starts `portcullis`. AWS tools run `portcullis credentials` often, so that command loads no other command's code. */
import { closeSync } from "node:fs";

async function main(): Promise<void> {
    // Keeps cmd.exe and other programs that this one starts from searching the current folder.
    if (process.platform === "win32") process.env.NoDefaultCurrentDirectoryInExePath = "1";
    const [, , subcommand, ...args] = process.argv;
    if (subcommand === "status") return (await import("./status/main.js")).runStatusProgram();
    if (subcommand === "review") return (await import("./review/main.js")).runReviewProgram();
    if (subcommand !== "credentials") return (await import("./commands.js")).runProgram();
    process.once("exit", closeStandardStreams);
    await (await import("./aws/credentials/main.js")).runCredentials(args);
}

/**
 * Closes the standard streams, so that Node.js does not restore its initial terminal settings on exit. Another process
 * may be prompting for a password on the same terminal. Restoring the settings could then reveal the password, or leave
 * echo off afterwards.
 */
function closeStandardStreams(exitCode: number): void {
    // Exit code 1 may mean a crash, and then Node.js needs standard error to print the stack trace.
    if (exitCode === 1) return;
    for (const descriptor of [0, 1, 2]) {
        try {
            closeSync(descriptor);
        } catch {
            // The stream is already closed.
        }
    }
}

main().catch(async (error: unknown) => {
    (await import("./shared/command-line.js")).reportFatalError(error);
});
