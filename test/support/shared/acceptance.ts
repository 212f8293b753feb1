/** Runs the acceptance test's command as a terminal would, in a process group of its own. */
import { resolve } from "node:path";
import { runProgram, type ProgramResult, type RunOptions } from "../../../tools/pulumi/processes";

export const ACCEPTANCE_LIMIT = 40 * 60_000;

/** The command gets no credentials or endpoints but those in `options`. */
export function runAcceptance(
    args: readonly string[],
    options: Omit<RunOptions, "timeoutMs">,
): Promise<ProgramResult> {
    const own = Object.keys(process.env).filter((name) => /^(AWS|OSC|OUTSCALE)_/.test(name));
    const environment = {
        ...Object.fromEntries(own.map((name) => [name, undefined])),
        ...options.environment,
    };
    const command = [
        process.execPath,
        "--require",
        require.resolve("tsx/cjs"),
        resolve(__dirname, "../../acceptance/main.ts"),
    ];
    return runProgram("setsid", [...command, ...args], {
        ...options,
        environment,
        timeoutMs: ACCEPTANCE_LIMIT,
    });
}
