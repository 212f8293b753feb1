/** Finds the Pulumi CLI for the Automation API, and runs it directly. */
import { spawn } from "node:child_process";
import { dirname, isAbsolute } from "node:path";
import type { PulumiCommand } from "@pulumi/pulumi/automation";
import { errorCode } from "../../provider/shared/error-code";
import { PortcullisError } from "../../provider/shared/errors";
import { findProgram, resolveProgram } from "../../provider/shared/files/find-program";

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

/** Runs the Pulumi CLI for one stack, with `input` on standard input. Returns its output, or rejects if it fails. */
export type RunPulumi = (args: readonly string[], input?: string) => Promise<string>;

export interface PulumiRunnerOptions {
    /** The name or path of the Pulumi CLI. */
    readonly command: string;
    readonly stack: string;
    readonly workDir: string;
    /** Variables to add to this process's environment. */
    readonly environment: Readonly<Record<string, string>>;
    /** Milliseconds after which the CLI is stopped. Default: no limit. */
    readonly timeout?: number;
}

export function createPulumiRunner({
    command,
    stack,
    workDir,
    environment,
    timeout,
}: PulumiRunnerOptions): RunPulumi {
    return (args, input = "") =>
        new Promise((resolve, reject) => {
            const child = spawn(
                resolveProgram(command, environment.PATH),
                [...args, "--stack", stack, "--non-interactive"],
                {
                    cwd: workDir,
                    env: { ...process.env, ...environment },
                    stdio: "pipe",
                    timeout,
                },
            );
            let [stdout, stderr] = ["", ""];
            child.stdout.setEncoding("utf8").on("data", (chunk: string) => (stdout += chunk));
            child.stderr.setEncoding("utf8").on("data", (chunk: string) => (stderr += chunk));
            child.on("error", (error) => {
                reject(errorCode(error) === "ENOENT" ? pulumiNotFoundError(command) : error);
            });
            child.on("close", (code) => {
                if (code === 0) resolve(stdout);
                else reject(new Error(stderr));
            });
            // Ignore write errors: if the CLI exits without reading its input, the "close" handler reports the failure.
            child.stdin.on("error", () => undefined).end(input);
        });
}

function pulumiNotFoundError(command: string): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem: `The command \`${command}\` was not found.`,
        remedy: "Install the Pulumi CLI (https://www.pulumi.com/docs/install), and put it on PATH.",
    });
}
