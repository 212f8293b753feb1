/** Sets a stack's configuration by running the Pulumi CLI. The Automation API would put secrets in CLI arguments. */
import { spawn } from "node:child_process";
import { z } from "zod";
import { PortcullisError } from "../../provider/shared/errors";
import { errorCode } from "../../provider/shared/error-code";
import type { ResolvedValue } from "./values";
import { resolveProgram } from "../../provider/shared/files/find-program";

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

export function pulumiNotFoundError(command: string): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        problem: `The command \`${command}\` was not found.`,
        remedy: "Install the Pulumi CLI (https://www.pulumi.com/docs/install), and put it on PATH.",
    });
}

const entrySchema = z.object({ value: z.string().optional(), secret: z.boolean() });

/** Writes only the values that changed: re-encrypting an unchanged secret would modify the stack's config file. */
export async function syncConfig(
    config: Readonly<Record<string, ResolvedValue>>,
    project: string,
    runPulumi: RunPulumi,
): Promise<void> {
    if (Object.keys(config).length === 0) return;
    const json = await runPulumi(["config", "--show-secrets", "--json"]);
    const currentConfig = z.record(z.string(), entrySchema).parse(JSON.parse(json));
    const changedEntries = Object.entries(config).filter(([key, { value, secret }]) => {
        const current = currentConfig[key.includes(":") ? key : `${project}:${key}`];
        return current === undefined || current.value !== value || current.secret !== secret;
    });
    await writeConfig(Object.fromEntries(changedEntries), runPulumi);
}

/** Writes all the values, without comparing them with the stack's current configuration. */
export async function writeConfig(
    config: Readonly<Record<string, ResolvedValue>>,
    runPulumi: (args: readonly string[], input?: string) => Promise<unknown>,
): Promise<void> {
    const entries = Object.entries(config);
    const plainEntries = entries.filter(([, { secret }]) => !secret);
    const secretEntries = entries.filter(([, { secret }]) => secret);
    const args = plainEntries.flatMap(([key, { value }]) => ["--plaintext", `${key}=${value}`]);
    if (args.length > 0) await runPulumi(["config", "set-all", ...args]);
    // The CLI strips one trailing newline from its input, so append one to preserve the value.
    for (const [key, { value }] of secretEntries)
        await runPulumi(["config", "set", key, "--secret"], `${value}\n`);
}
