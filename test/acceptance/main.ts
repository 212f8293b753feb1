/** Implements `npm run acceptance`. */
import { fork } from "node:child_process";
import { resolve } from "node:path";
import { killAllDescendants, TERMINATION_SIGNALS } from "../../tools/pulumi/processes";
import { createAwsScenario } from "./aws";
import { openMock } from "./mocks";
import { parseOptions, USAGE } from "./options";
import { createOutscaleScenario } from "./outscale";
import type { Target } from "./project";
import { runScenario } from "./run";

/** Ctrl-C would also end providers, mocks and the cleanup. So they run in another session, which is only asked to stop. */
function startWorker(args: readonly string[]): void {
    const worker = fork(__filename, args, { detached: true });
    worker.on("exit", (code) => process.exit(code ?? 1));
    for (const signal of TERMINATION_SIGNALS) {
        process.on(signal, () => {
            console.log(
                `Stopping. Process ${String(worker.pid)} waits for Pulumi's current operations, then cleans up.`,
            );
            if (worker.connected) worker.disconnect();
        });
    }
}

async function work({ services, account, clean }: ReturnType<typeof parseOptions>): Promise<boolean> {
    const interruption = new AbortController();
    const { signal } = interruption;
    for (const event of ["disconnect", ...TERMINATION_SIGNALS])
        process.on(event, () => {
            interruption.abort();
        });
    if (!process.connected) return false;
    process.on("exit", killAllDescendants);
    let hasPassed = true;
    for (const service of services) {
        if (signal.aborted) return false;
        const target: Target =
            account === undefined
                ? await openMock(service)
                : {
                      account,
                      environment: process.env,
                      directory: resolve(".portcullis", "acceptance", `${service}-${account}`),
                  };
        const create = service === "aws" ? createAwsScenario : createOutscaleScenario;
        try {
            const scenario = await create(target, signal);
            hasPassed =
                (await runScenario(scenario, target, { clean, signal, print: console.log })) && hasPassed;
        } finally {
            await target.mock?.close();
        }
    }
    return hasPassed;
}

async function main(args: readonly string[]): Promise<void> {
    // A closed terminal or pipe must not end the cleanup.
    for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
    const options = parseOptions(args);
    if (options.help) console.log(USAGE);
    else if (process.send === undefined) startWorker(args);
    else process.exit((await work(options)) ? 0 : 1);
}

main(process.argv.slice(2)).catch((error: unknown) => {
    console.error(`${error instanceof Error ? error.message : String(error)}\n\n${USAGE}`);
    process.exit(2);
});
