/** Finds the Pulumi CLI for the Automation API. */
import { dirname, isAbsolute } from "node:path";
import type { PulumiCommand } from "@pulumi/pulumi/automation";
import { findProgram } from "../../provider/shared/files/find-program";
import { pulumiNotFoundError } from "./stack-config";

/** @param root the folder of an installation, with the CLI in `bin`. Default: the CLI on PATH. */
export async function findPulumiCommand(root: string | undefined): Promise<PulumiCommand> {
    const automation = await import("@pulumi/pulumi/automation/index.js");
    const get = (): Promise<PulumiCommand> =>
        automation.PulumiCommand.get({ root }).catch((error: unknown) => {
            throw error instanceof Error && error.message.includes("ENOENT")
                ? pulumiNotFoundError("pulumi")
                : error;
        });
    const searchesHere =
        process.platform === "win32" ||
        process.env.PATH?.split(":").every((folder) => isAbsolute(folder)) === false;
    if (root !== undefined || !searchesHere) return get();
    const command = findProgram("pulumi") ?? findProgram("pulumi.cmd");
    if (command === undefined) throw pulumiNotFoundError("pulumi");
    // `get` takes no path, and starts the `pulumi` of the current folder before it returns.
    const previousFolder = process.cwd();
    process.chdir(dirname(command));
    const pending = get();
    process.chdir(previousFolder);
    return Object.assign(await pending, { command });
}
