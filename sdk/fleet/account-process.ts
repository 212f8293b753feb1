/**
 * Runs the Pulumi program for one of many accounts in a child process. Pulumi attributes an uncaught error to every
 * program in a process. In a shared process, one account's error would fail the other accounts and leak to them.
 */
import { fork } from "node:child_process";
import { join } from "node:path";
import type { AccountAttempt, EngineSettings, FleetOperation, RunAccountOptions } from "./engine";
import type { ResolvedAccount } from "./values";

/** The first message to the child process. */
export interface WorkerRequest {
    readonly operation: FleetOperation;
    readonly account: ResolvedAccount;
    /** The settings that all accounts share. */
    readonly settings: WorkerSettings;
    /** The timeout in milliseconds. */
    readonly limit: number;
}

/** `EngineSettings` in serializable form: paths replace the program function and the Pulumi CLI object. */
export interface WorkerSettings extends Omit<EngineSettings, "program" | "pulumi"> {
    readonly programPath: string;
    readonly pulumiRoot: string | undefined;
}

/** A message from the child process: the number of resources done so far, or the final result. */
export type WorkerMessage = { readonly done: number } | { readonly ended: AccountAttempt };

/** Runs one attempt in a new child process. Never rejects: failures are reported in the result. */
export function runAccountInChildProcess(
    operation: FleetOperation,
    account: ResolvedAccount,
    settings: WorkerSettings,
    { limit, interrupt, onProgress }: RunAccountOptions,
): Promise<AccountAttempt> {
    return new Promise((resolve) => {
        const child = fork(join(__dirname, "account-worker"), [], {
            stdio: ["ignore", "inherit", "inherit", "ipc"],
        });
        const forwardInterrupt = (): void => {
            if (child.connected) child.send("interrupt");
        };
        const finish = (attempt: AccountAttempt): void => {
            interrupt?.removeEventListener("abort", forwardInterrupt);
            resolve(attempt);
        };
        const processFailure = (description: string): AccountAttempt => ({
            how: "refused", // A failure that is not retried.
            result: { changes: {}, reasons: [`The account's process ${description}.`] },
        });
        child.on("message", (message: WorkerMessage) => {
            if ("done" in message) onProgress?.(message.done);
            else finish(message.ended);
        });
        child.once("error", (error) => {
            finish(processFailure(`could not be started: ${error.message}`));
        });
        child.once("exit", (code, signal) => {
            finish(processFailure(`ended with ${signal ?? code ?? "nothing"} before the operation finished`));
        });
        interrupt?.addEventListener("abort", forwardInterrupt);
        child.send({ operation, account, settings, limit } satisfies WorkerRequest);
        if (interrupt?.aborted === true) forwardInterrupt();
    });
}
