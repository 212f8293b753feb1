/** Starts the emulator, and runs one command on the stack that the OUTSCALE quickstart saved with `--keep`. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { createProgress, type Progress } from "../../progress";
import { findPulumi } from "../../pulumi/cli";
import { EngineError } from "../../pulumi/engine-error";
import type { EngineStack, RunResult } from "../../pulumi/engine";
import { withLock } from "../../pulumi/lock";
import type { OutscaleCommand } from "../arguments";
import { describeFailure, describeRun } from "../changes";
import { OUTSCALE_FOLDER, OUTSCALE_PROGRAM, saveDeployedProgram, writeSettings } from "./keep-folder";
import { print } from "../steps";
import { recover } from "./recover";
import { withDeployment, type Deployment } from "./deployment";

const COMMANDS: Readonly<
    Record<OutscaleCommand, (deployment: Deployment, progress: Progress) => Promise<void>>
> = {
    preview: ({ stack }, progress) => runAndPrint(progress, "pulumi preview", () => stack.preview()),
    up: ({ stack }, progress) =>
        runAndPrint(progress, "pulumi up", async () => {
            const result = await stack.up({ outputs: false });
            saveDeployedProgram();
            return result;
        }),
    destroy: ({ stack }, progress) => unprotectAndDestroy(progress, stack),
    recover,
    account: async () => {
        print(`The account runs until Ctrl-C. For \`pulumi\` itself, in another terminal:

  . ${OUTSCALE_FOLDER}/env && cd ${OUTSCALE_FOLDER}/project
`);
        // Keep the emulated account running until Ctrl-C. This is the longest delay that `setTimeout` allows.
        await new Promise((resolve) => setTimeout(resolve, 2 ** 31 - 1));
    },
};

export async function runOutscaleCommand(command: OutscaleCommand): Promise<void> {
    if (!existsSync(OUTSCALE_PROGRAM) || !existsSync("dist"))
        throw new Error("No quickstart was kept here. First: npm run quickstart -- --keep");
    const progress = createProgress(process.stderr);
    const cli = await findPulumi({ progress });
    const directory = resolve(OUTSCALE_FOLDER);
    const options = { directory, temporary: false, program: OUTSCALE_PROGRAM, cli, progress };
    const runCommand = (): Promise<void> =>
        withDeployment(options, async (deployment) => {
            writeSettings(deployment.connection, cli);
            await COMMANDS[command](deployment, progress);
        });
    // Only one command at a time may use the account and the stack.
    const onWait = (): void => {
        progress.step("waiting for another command of the quickstart");
    };
    await withLock(resolve(OUTSCALE_FOLDER, "lock"), runCommand, onWait);
}

/** Nothing in a quickstart is real, so this needs no deployment with `deletionProtection: false`. */
export function unprotectAndDestroy(progress: Progress, stack: EngineStack): Promise<void> {
    return runAndPrint(progress, "pulumi state unprotect --all && pulumi destroy", async () => {
        await stack.command(["state", "unprotect", "--all", "--yes"]);
        return stack.destroy();
    });
}

/** Runs a Pulumi operation, and prints its changes or its errors. */
export async function runAndPrint(
    progress: Progress,
    stepName: string,
    operation: () => Promise<RunResult>,
): Promise<void> {
    progress.step(stepName);
    try {
        const result = await operation();
        progress.done(stepName);
        print(describeRun(result));
    } catch (error) {
        if (!(error instanceof EngineError)) throw error;
        progress.fail(stepName);
        print(describeFailure(error));
        process.exitCode = 1;
    }
}
