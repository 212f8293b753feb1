/** Runs `portcullis fleet`, which deploys to many accounts, in a worker process that Ctrl-C does not reach. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { PortcullisError } from "../../provider/shared/errors";
import { driveFleet, readFleet, type FleetOperation, type RolloutRules } from "../../sdk/fleet";
import { createDisplay, createJsonDisplay } from "../../sdk/fleet/output/display";
import { selectAccounts } from "../../sdk/fleet/select";

export interface RunFlags extends Partial<RolloutRules> {
    readonly only?: string[];
    /** The time limit for each attempt on an account, in milliseconds. */
    readonly timeout?: number;
    readonly policyPack?: readonly string[];
    readonly policyPackConfig?: readonly string[];
    readonly json?: boolean;
    readonly yes?: boolean;
}

type WorkerMessage = "stop" | "interrupt";

/**
 * Forks this same command as a worker; inside the worker, runs the operation. A terminal sends Ctrl-C to its whole
 * foreground process group, so the worker gets its own group to let running Pulumi updates finish. The parent relays
 * signals: the first stops further accounts from starting, and the second interrupts the running ones.
 */
export async function runFleetInWorker(
    operation: FleetOperation,
    file: string,
    flags: RunFlags,
): Promise<void> {
    // On Windows, a detached worker would have no console to print to.
    if (process.platform === "win32") return runOperation(operation, file, flags);
    if (process.env.PORTCULLIS_FLEET_WORKER === "1" && process.connected) {
        // The worker's child processes must not inherit this variable.
        delete process.env.PORTCULLIS_FLEET_WORKER;
        await runOperation(operation, file, flags).finally(() => {
            process.disconnect?.();
        });
        return;
    }
    const [, script = "", ...args] = process.argv;
    const worker = fork(script, args, {
        detached: true,
        env: { ...process.env, PORTCULLIS_FLEET_WORKER: "1" },
    });
    const exited = once(worker, "exit");
    let signalCount = 0;
    const forwardSignal = (): void => {
        signalCount += 1;
        const message: WorkerMessage = signalCount === 1 ? "stop" : "interrupt";
        if (worker.connected) worker.send(message);
    };
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, forwardSignal);
    const [code] = (await exited) as [number | null];
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.off(signal, forwardSignal);
    process.exitCode = code ?? 1;
}

async function runOperation(operation: FleetOperation, file: string, flags: RunFlags): Promise<void> {
    const fleet = readFleet(file);
    const { json, yes, timeout, policyPack, policyPackConfig, ...rolloutOptions } = flags;
    const accountCount = selectAccounts(fleet.accounts, flags.only).length;
    if (operation === "destroy" && yes !== true) {
        throw new PortcullisError({
            code: "InvalidInput",
            property: "yes",
            problem: `This would destroy the stacks of ${accountCount} accounts. Nothing was destroyed.`,
            remedy: "Confirm it with `--yes`. To destroy only some, add `--only`.",
        });
    }
    const stop = new AbortController();
    const interrupt = new AbortController();
    const display =
        json === true
            ? createJsonDisplay(process.stdout)
            : createDisplay(process.stdout, { operation, total: accountCount });
    const stopRollout = (): void => {
        if (stop.signal.aborted) return;
        stop.abort();
        display.note(
            process.platform === "win32"
                ? "Interrupted: running accounts will finish the changes in progress, and no more are started."
                : "Interrupted: running accounts will finish, and no more are started. Interrupt again to stop them too.",
        );
    };
    process.on("message", (message: WorkerMessage) => {
        if (message === "interrupt") interrupt.abort();
        stopRollout();
    });
    if (process.platform === "win32") process.on("SIGINT", stopRollout);
    // Stop if the parent process exits, because the user could no longer interrupt the worker.
    process.once("disconnect", stopRollout);
    const report = await driveFleet(fleet, operation, {
        ...rolloutOptions,
        policyPacks: policyPack,
        policyPackConfigs: policyPackConfig,
        ...(timeout !== undefined && { limit: timeout }),
        onEvent: display.onEvent,
        stop: stop.signal,
        interrupt: interrupt.signal,
    }).finally(() => process.off("disconnect", stopRollout));
    display.end(report);
    if (!report.succeeded) process.exitCode = 1;
}
