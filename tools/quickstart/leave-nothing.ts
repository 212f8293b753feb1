/** Work that leaves no process and no folder behind, however it ends: also by Ctrl-C, or an error that nobody caught. */
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { killAll, SIGNALS } from "../pulumi/processes";

/** Milliseconds that interrupted work has to end by itself. */
const GRACE = 3_000;

/**
 * Gives the work a folder, which is this process's folder for temporary files meanwhile: so whatever servers and tests'
 * helpers write goes with it. All that this process has started is killed at the end.
 *
 * @param work is told by the signal that it was interrupted; the process ends once it has ended
 * @param tidyUp removes what else there is, then
 */
export async function leavingNothing<T>(
    work: (directory: string, interruption: AbortSignal) => Promise<T>,
    tidyUp: () => void = () => undefined,
): Promise<T> {
    const former = process.env.TMPDIR;
    const directory = mkdtempSync(join(tmpdir(), "portcullis-quickstart-"));
    // Workers for SSH run as a user of their own, who has to get to a home in here.
    chmodSync(directory, 0o711);
    process.env.TMPDIR = directory;
    const end = (): void => {
        process.removeListener("exit", end);
        killAll();
        rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
        if (former === undefined) delete process.env.TMPDIR;
        else process.env.TMPDIR = former;
        tidyUp();
    };
    process.on("exit", end);
    const interruption = new AbortController();
    const stop = (): void => process.exit(130);
    const onSignal = (): void => {
        if (interruption.signal.aborted) return;
        // A failed installation removes its own files.
        killAll();
        interruption.abort();
        setTimeout(stop, GRACE);
    };
    for (const signal of SIGNALS) process.on(signal, onSignal);
    try {
        return await work(directory, interruption.signal);
    } finally {
        if (interruption.signal.aborted) stop();
        end();
        for (const signal of SIGNALS) process.removeListener(signal, onSignal);
    }
}
