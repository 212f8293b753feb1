/** Answers a command's questions without opening the terminal of whoever runs the tests. */
import childProcess from "node:child_process";
import fs from "node:fs";
import { join } from "node:path";
import readline from "node:readline";
import { PassThrough, Readable } from "node:stream";
import tty from "node:tty";
import { jest } from "@jest/globals";

/** Lasts until the spies are restored. A file in `folder` takes the place of the device. No answer is Ctrl-D. */
export function mockTerminal(folder: string, answer: () => string | undefined): void {
    const { openSync } = fs;
    const { createInterface } = readline;
    jest.spyOn(fs, "openSync").mockImplementation((path, ...rest) =>
        path === "/dev/tty" ? openSync(join(folder, "tty"), "a+") : openSync(path, ...rest),
    );
    mockProcessGroups(1);

    const openStream = (descriptor: number) => {
        fs.closeSync(descriptor);
        const stream: PassThrough = Object.assign(new PassThrough(), { setRawMode: () => stream });
        return stream as unknown as tty.ReadStream & tty.WriteStream;
    };
    jest.spyOn(tty, "ReadStream").mockImplementation(openStream);
    jest.spyOn(tty, "WriteStream").mockImplementation(openStream);
    jest.spyOn(readline, "createInterface").mockImplementation((options) => {
        if (!("terminal" in options)) return createInterface(options);
        const line = answer();
        return createInterface({ input: Readable.from(line === undefined ? [] : [`${line}\n`]) });
    });
}

/** Makes this process a background job, which may not ask. Lasts until the spies are restored. */
export function mockBackground(): void {
    mockProcessGroups(2);
}

/** Linux and macOS each report that this process is in the group 1. */
function mockProcessGroups(foreground: number): void {
    const { readFileSync } = fs;
    const readFile = (...args: Parameters<typeof readFileSync>) =>
        args[0] === "/proc/self/stat" ? `1 (node) R 1 1 1 1 ${foreground}` : readFileSync(...args);
    jest.spyOn(fs, "readFileSync").mockImplementation(readFile);
    jest.spyOn(childProcess, "execFileSync").mockReturnValue(`1 ${foreground}`);
}
