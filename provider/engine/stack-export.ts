/** Reads the running stack's state with the Pulumi CLI, because the engine shows a provider one resource at a time. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { toExportedState, type ExportedResource } from "./exported-state";
import { tryParseJson } from "../shared/json";
import { listStackNames } from "./engine-names";

const EXEC_LIMITS = { timeout: 60_000, maxBuffer: 512 * 1024 * 1024 };

/**
 * Returns a stack's custom resources, or undefined if the CLI is not on PATH or cannot read the stack.
 * @param stack `<organization>/<project>/<stack>`, or only `<stack>`
 */
export async function exportStack(
    stack: string,
    { showSecrets = false } = {},
): Promise<readonly ExportedResource[] | undefined> {
    const env = { ...process.env, PULUMI_SKIP_UPDATE_CHECK: "1" };
    for (const name of listStackNames(stack)) {
        const args = ["stack", "export", `--stack=${name}`, "--non-interactive"];
        if (showSecrets) args.push("--show-secrets");
        const resources = await promisify(execFile)("pulumi", args, { ...EXEC_LIMITS, env })
            .then(({ stdout }) => toExportedState(tryParseJson(stdout), name).resources)
            .catch(() => undefined);
        if (resources !== undefined) return resources;
    }
    return undefined;
}
