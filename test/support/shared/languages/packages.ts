/** Generates the package for another language from the schema that the plugin serves. */
import assert from "node:assert/strict";
import { buildServedSchema } from "../../../../sdk/plugin/schema";
import { findPackageGenerator } from "../../../../tools/pulumi/install/languages";
import { runProgram, type RunOptions } from "../../../../tools/pulumi/processes";
import { foundOrSkip, type Skippable } from "../skip";

export async function generatePackage(
    hook: Skippable,
    language: "go" | "nodejs" | "python",
    folder: string,
): Promise<void> {
    const generator = foundOrSkip(hook, await findPackageGenerator());
    await runTool(generator.path, [language, folder], { input: buildServedSchema() });
}

/** Runs a generator or a compiler with this machine's settings and caches. If it fails, rejects with its output. */
export async function runTool(
    command: string,
    args: readonly string[],
    options: Omit<RunOptions, "timeoutMs">,
): Promise<void> {
    const { code, stdout, stderr } = await runProgram(command, args, { ...options, timeoutMs: 900_000 });
    assert.equal(code, 0, stdout + stderr);
}
