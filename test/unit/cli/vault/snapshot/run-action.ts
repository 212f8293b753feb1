/** Runs an action of `portcullis snapshot` in this process. */
import { jest } from "@jest/globals";

/** Returns what the action printed. Throws that text if the action sets a failing exit code, which is the cause. */
export async function runAction(action: () => Promise<void>): Promise<string> {
    let printed = "";
    const spies = [process.stdout, process.stderr].map((stream) =>
        jest.spyOn(stream, "write").mockImplementation((text) => {
            printed += String(text);
            return true;
        }),
    );
    const { exitCode } = process;
    process.exitCode = 0;
    try {
        await action();
        if (process.exitCode !== 0) throw new Error(printed, { cause: process.exitCode });
        return printed;
    } finally {
        process.exitCode = exitCode;
        for (const spy of spies) spy.mockRestore();
    }
}
