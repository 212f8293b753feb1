/** Gives a Pulumi CLI that was built from source a language host for Node, which starts the SDK's own runner. */
import { join, resolve } from "node:path";
import type { PulumiCli } from "../../../../tools/pulumi/cli";
import { quoteForShell, writeLauncher } from "../../../../tools/pulumi/launchers";

const HOST = resolve(__dirname, "../../../../tools/pulumi/language-host.ts");

/** Writes the host's launcher into the engine's `directory`, unless the CLI has Pulumi's own host. */
export function ensureLanguageHost(directory: string, cli: PulumiCli): void {
    if (cli.hasLanguageHost) return;
    const command = [process.execPath, "--require", require.resolve("tsx/cjs"), HOST];
    writeLauncher(join(directory, "bin", "pulumi-language-nodejs"), command.map(quoteForShell).join(" "));
}
