/** Starts an emulated OUTSCALE account and opens the stack that deploys to it, for one quickstart command. */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Progress } from "../../progress";
import type { PulumiCli } from "../../pulumi/cli";
import { openStack, type EngineStack } from "../../pulumi/engine";
import { TERMINATION_SIGNALS } from "../../pulumi/processes";
import { EmulatedAccount, type Connection } from "./emulator";
import { runPulumiProgram } from "../program";

export const PROJECT = "portcullis-quickstart";
export const STACK = "dev";
/** Calls from this address need no certificate. */
export const BACKUP_ADDRESS = "192.0.2.10";

interface DeploymentOptions {
    /** The absolute path of the folder for the account and the stack. */
    readonly directory: string;
    /** Whether to delete the folder if the command is interrupted. */
    readonly temporary: boolean;
    /** The path of the Pulumi program. */
    readonly program: string;
    readonly cli: PulumiCli;
    readonly progress: Progress;
}

export interface Deployment {
    readonly stack: EngineStack;
    readonly connection: Connection;
    /** Restarts the emulator at the same endpoint. It then treats calls as coming from `sourceAddress`, if set. */
    restart(sourceAddress?: string): Promise<void>;
}

/** The time that an interrupted Pulumi engine gets to release its lock on the stack. */
const GRACE_MS = 5_000;

/** Runs `work` with the account and the stack, and stops all processes when it succeeds, fails or is interrupted. */
export async function withDeployment<T>(
    options: DeploymentOptions,
    work: (deployment: Deployment) => Promise<T>,
): Promise<T> {
    const { directory, temporary, program, cli, progress } = options;
    const account = new EmulatedAccount(directory);
    let stack: EngineStack | undefined;
    const cleanUpAfterInterrupt = async (): Promise<void> => {
        // The engine also receives Ctrl-C. Give it time to stop cleanly, unless its state is about to be deleted.
        const deadline = Date.now() + (temporary ? 0 : GRACE_MS);
        while (stack?.pid() !== undefined && Date.now() < deadline) await sleep(100);
        stack?.kill();
        await account.stop();
        if (temporary) rmSync(directory, { recursive: true, force: true });
    };
    let interruptCleanup: Promise<void> | undefined;
    const onSignal = (): void => {
        interruptCleanup ??= cleanUpAfterInterrupt().finally(() => process.exit(130));
    };
    for (const signal of TERMINATION_SIGNALS) process.on(signal, onSignal);
    try {
        progress.step("starting the emulated OUTSCALE account");
        const connection = await account.start();
        progress.done(`emulated OUTSCALE account at ${connection.endpoint}`);
        stack = await openStack({
            project: PROJECT,
            stack: STACK,
            program: () => Promise.resolve(runPulumiProgram(program)),
            directory,
            workDir: process.cwd(),
            cli,
            config: {
                [`${PROJECT}:backupAddress`]: `${BACKUP_ADDRESS}/32`,
                "outscale:endpoint": connection.endpoint,
                "outscale:caFile": connection.caFile,
                "outscale:region": connection.region,
                "outscale:accessKeyId": connection.accessKey,
                "outscale:secretKeyId": { secret: connection.secretKey },
            },
        });
        if (isLocked(directory)) await stack.cancel();
        return await work({
            stack,
            connection,
            restart: async (sourceAddress) => {
                await account.stop();
                await account.start(sourceAddress);
            },
        });
    } finally {
        // After an interrupt, the cleanup exits the process here, so the aborted run's error is never printed.
        await interruptCleanup;
        await account.stop();
        for (const signal of TERMINATION_SIGNALS) process.removeListener(signal, onSignal);
    }
}

/** Checks whether a killed run has left the stack locked. */
function isLocked(directory: string): boolean {
    const locks = join(directory, "backend", ".pulumi", "locks");
    return (
        existsSync(locks) &&
        readdirSync(locks, { recursive: true }).some((name) => String(name).endsWith(".json"))
    );
}
