/** Replaces child processes with a function, and captures what a command prints. */
import childProcess from "node:child_process";
import { EventEmitter } from "node:events";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { jest } from "@jest/globals";

/** A reply with `stderr` is a failure. */
type Respond = (
    args: readonly string[],
    input: string,
) => { readonly stdout?: string; readonly stderr?: string };

/** Answers every `spawn` until the spies are restored. */
export function mockSpawn(respond: Respond): void {
    const spawn = (_command: string, args: readonly string[]) => {
        const child = Object.assign(new EventEmitter(), {
            stdin: new PassThrough(),
            stdout: new PassThrough(),
            stderr: new PassThrough(),
        });
        void text(child.stdin).then((input) => {
            const { stdout = "", stderr = "" } = respond(args, input);
            child.stdout.emit("data", stdout);
            child.stderr.emit("data", stderr);
            child.emit("close", stderr === "" ? 0 : 1);
        });
        return child;
    };
    // The callers use only the streams and the events.
    jest.spyOn(childProcess, "spawn").mockImplementation(spawn as unknown as typeof childProcess.spawn);
}

/** Runs a command's function, and returns what it printed on both streams and the exit code that it set. */
export async function captureCommand(run: () => Promise<unknown>) {
    const { exitCode } = process;
    let printed = "";
    const spies = [process.stdout, process.stderr].map((stream) =>
        jest.spyOn(stream, "write").mockImplementation((chunk) => {
            printed += String(chunk);
            return true;
        }),
    );
    try {
        process.exitCode = 0;
        await run();
        return { printed, exitCode: process.exitCode };
    } finally {
        process.exitCode = exitCode ?? 0;
        for (const spy of spies) spy.mockRestore();
    }
}
