/** Opens the stack of a sweep whose components need other providers than the stand-in for AWS. */
import { join, resolve } from "node:path";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins, type Provider } from "../../../tools/pulumi/plugins";
import type { Surroundings } from "./sweep";

const ROOT = resolve(__dirname, "../../..");

export async function openSweptStack(
    { directory, environment }: Surroundings,
    providers: readonly Provider[],
    moreEnvironment: Readonly<Record<string, string>> = {},
): Promise<EngineStack> {
    const cli = await findPulumi();
    // This machine's settings must not lead a run to another server.
    const foreign = Object.keys(process.env).filter((name) => /^(PORTCULLIS_)?(VAULT|BAO)_/.test(name));
    return openStack({
        project: "unrelated",
        stack: "test",
        program: () => Promise.resolve(),
        directory: join(directory, "stack"),
        workDir: ROOT,
        cli,
        plugins: await choosePlugins(["aws", ...providers], { cli, workDir: ROOT }),
        config: { "aws:region": "eu-west-3" },
        environment: {
            ...Object.fromEntries(foreign.map((name) => [name, ""])),
            ...environment,
            ...moreEnvironment,
        },
        timeoutMs: 300_000,
    });
}
