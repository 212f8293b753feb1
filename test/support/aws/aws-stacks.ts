/** Opens stacks that use the AWS provider, or its stand-in, in a folder that is removed afterwards. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { after } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack, type StackOptions } from "../../../tools/pulumi/engine";
import { choosePlugins, type Provider } from "../../../tools/pulumi/plugins";

const ROOT = resolve(__dirname, "..", "..", "..");

export interface AwsStackOptions extends Partial<
    Pick<StackOptions, "stack" | "workDir" | "config" | "environment">
> {
    /** With it, the real provider calls this mock. Default: the stand-in. */
    readonly awsMock?: { readonly environment: Readonly<Record<string, string>> };
    /** Default: only "aws". */
    readonly providers?: readonly Provider[];
    /** Default: the stand-in, unless Pulumi's plugin is installed. */
    readonly realKubernetes?: boolean;
}

/** Call it in a suite, whose end removes the stacks. */
export function awsStacks(): (program: PulumiFn, options?: AwsStackOptions) => Promise<EngineStack> {
    const directories: string[] = [];
    after(() => {
        for (const directory of directories) rmSync(directory, { recursive: true, force: true });
    });
    return async (
        program,
        { awsMock, providers = ["aws"] as const, realKubernetes = false, ...options } = {},
    ) => {
        const directory = mkdtempSync(join(tmpdir(), "portcullis-aws-stack-"));
        directories.push(directory);
        const cli = await findPulumi();
        const plugins = await choosePlugins(providers, {
            cli,
            workDir: ROOT,
            realKubernetes,
            ...(awsMock && { awsMock }),
        });
        const defaults = { project: "example", stack: "prod", workDir: ROOT, timeoutMs: 400_000 };
        return openStack({ ...defaults, program, directory, cli, plugins, ...options });
    };
}
