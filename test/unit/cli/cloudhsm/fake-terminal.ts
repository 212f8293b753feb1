/** Answers a command's questions without opening the terminal of whoever runs the tests. */
import childProcess from "node:child_process";
import fs from "node:fs";
import { join } from "node:path";
import readline from "node:readline";
import { PassThrough, Readable } from "node:stream";
import tty from "node:tty";
import { jest } from "@jest/globals";

/** Lasts until the spies are restored. A file in `folder` takes the place of the device. */
export function mockTerminal(folder: string, answer: () => string): void {
    const { openSync, readFileSync } = fs;
    const { createInterface } = readline;
    jest.spyOn(fs, "openSync").mockImplementation((path, ...rest) =>
        path === "/dev/tty" ? openSync(join(folder, "tty"), "a+") : openSync(path, ...rest),
    );
    // Linux and macOS each report that this process is in the foreground.
    const readFile = (...args: Parameters<typeof readFileSync>) =>
        args[0] === "/proc/self/stat" ? "1 (node) R 1 1 1 1 1" : readFileSync(...args);
    jest.spyOn(fs, "readFileSync").mockImplementation(readFile);
    jest.spyOn(childProcess, "execFileSync").mockReturnValue("1 1");

    const openStream = (descriptor: number) => {
        fs.closeSync(descriptor);
        const stream: PassThrough = Object.assign(new PassThrough(), { setRawMode: () => stream });
        return stream as unknown as tty.ReadStream & tty.WriteStream;
    };
    jest.spyOn(tty, "ReadStream").mockImplementation(openStream);
    jest.spyOn(tty, "WriteStream").mockImplementation(openStream);
    jest.spyOn(readline, "createInterface").mockImplementation(() =>
        createInterface({ input: Readable.from([`${answer()}\n`]) }),
    );
}
