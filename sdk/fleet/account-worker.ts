/**
 * The child process that runs the Pulumi program for one account of a fleet (a set of accounts that are deployed
 * together). It reports its progress and its result to the parent process.
 */
import { inspect } from "node:util";
import type { WorkerRequest, WorkerMessage } from "./account-process";
import { runAccount } from "./engine";
import { maskSecrets } from "./failures";
import { loadProgram } from "./project";
import { findPulumiCommand } from "./pulumi-command";

const interrupt = new AbortController();

async function handleRequest({ operation, account, settings, limit }: WorkerRequest): Promise<void> {
    const { programPath, pulumiRoot: root, ...sharedSettings } = settings;
    const program = await loadProgram(programPath);
    const pulumi = await findPulumiCommand(root);
    const onProgress = (done: number): void => void process.send?.({ done } satisfies WorkerMessage);
    const options = { limit, interrupt: interrupt.signal, onProgress };
    const result = await runAccount(operation, account, { ...sharedSettings, program, pulumi }, options);
    process.send?.({ ended: result } satisfies WorkerMessage, () => process.exit(0));
}

process.on("message", (message: WorkerRequest | "interrupt") => {
    if (message === "interrupt") interrupt.abort();
    // On an unexpected error, exit without a result: the parent then reports the account as failed.
    else
        handleRequest(message).catch((error: unknown) => {
            console.error(maskSecrets(inspect(error), message.account.secrets));
            process.exit(1);
        });
});
// On Windows, Ctrl-C reaches Pulumi too, which needs the program until the changes in progress have finished.
if (process.platform === "win32") process.on("SIGINT", () => undefined);
// If the parent process exits, interrupt Pulumi, which then finishes the changes in progress and starts no others.
process.once("disconnect", () => {
    interrupt.abort();
});
