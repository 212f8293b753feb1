/** Reads the running stack's state with the Pulumi CLI, because the engine shows a provider one resource at a time. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { z } from "zod";
import { toExportedState, type ExportedResource } from "./exported-state";
import { tryParseJson } from "../shared/json";
import { listStackNames } from "./engine-names";

const EXEC_LIMITS = { timeout: 60_000, maxBuffer: 512 * 1024 * 1024 };
const stackListSchema = z.array(z.object({ name: z.string() })).catch([]);

/**
 * Returns a stack's custom resources, or undefined if the CLI is not on PATH or cannot read the stack.
 * @param stack `<organization>/<project>/<stack>`, or only `<stack>`
 */
export async function exportStack(
    stack: string,
    { showSecrets = false } = {},
): Promise<readonly ExportedResource[] | undefined> {
    for (const name of listStackNames(stack)) {
        const args = ["stack", "export", `--stack=${name}`, "--non-interactive"];
        if (showSecrets) args.push("--show-secrets");
        const resources = await runPulumi(args)
            .then((json) => toExportedState(json, name).resources)
            .catch(() => undefined);
        if (resources !== undefined) return resources;
    }
    return undefined;
}

/** Yields the name, and then its namesakes in other organizations, since a bare name only means the default one. */
export async function* listQualifiedNames(stack: string): AsyncGenerator<string> {
    yield stack;
    if (stack.includes("/")) return;
    const stacks = await runPulumi(["stack", "ls", "--json", "--non-interactive"]).catch(() => []);
    for (const { name } of stackListSchema.parse(stacks)) if (name.endsWith(`/${stack}`)) yield name;
}

const runningCommands = new Map<string, Promise<unknown>>();

/** Returns a command's JSON output. Pulumi deletes many resources at once, so equal commands share one process. */
function runPulumi(args: readonly string[]): Promise<unknown> {
    const env = { ...process.env, PULUMI_SKIP_UPDATE_CHECK: "1" };
    const key = args.join(" ");
    const output =
        runningCommands.get(key) ??
        promisify(execFile)("pulumi", args, { ...EXEC_LIMITS, env })
            .then(({ stdout }) => tryParseJson(stdout))
            .finally(() => runningCommands.delete(key));
    runningCommands.set(key, output);
    return output;
}
