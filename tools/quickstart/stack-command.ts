/** Runs `preview`, `up` or `destroy` on the stack of a quickstart that is running with `--keep` in another terminal. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { createProgress } from "../progress";
import { findPulumi } from "../pulumi/cli";
import { withLock } from "../pulumi/lock";
import type { StackCommand } from "./arguments";
import { getKeepFolder, getProgramPath } from "./outscale/keep-folder";
import { runAndPrint, unprotectAndDestroy } from "./outscale/commands";
import type { QuickstartName } from "./quickstarts";
import { reopenStack } from "./stack";

export async function runStackCommand(name: QuickstartName, command: StackCommand): Promise<void> {
    const directory = resolve(getKeepFolder(name));
    const programPath = getProgramPath(directory);
    const notRunningError = new Error(
        `This quickstart is not running. First, in another terminal:\n\n     npm run quickstart ${name} -- --keep\n`,
    );
    if (!existsSync(programPath)) throw notRunningError;
    const progress = createProgress(process.stderr);
    const cli = await findPulumi({ progress });
    const runCommand = async (): Promise<void> => {
        const stack = await reopenStack({ directory, program: programPath, cli, progress });
        if (stack === undefined) throw notRunningError;
        if (command === "destroy") await unprotectAndDestroy(progress, stack);
        else await runAndPrint(progress, `pulumi ${command}`, () => stack[command]());
    };
    // Only one command at a time may use the stack.
    const onWait = (): void => {
        progress.step("waiting for another command of the quickstart");
    };
    await withLock(join(directory, "lock"), runCommand, onWait);
}
