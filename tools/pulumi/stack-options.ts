/** Defines the options of `openStack`, which opens a stack on the real Pulumi engine. */
import type { PulumiFn } from "@pulumi/pulumi/automation";
import type { PulumiCli } from "./cli";
import type { CloudBackend } from "./cloud/server";
import type { StackConfig } from "./config";
import type { Plugins } from "./plugins";

export interface StackOptions {
    readonly project: string;
    readonly stack: string;
    readonly program: PulumiFn;
    /**
     * Converts a program to the files of an equivalent project. If set, Pulumi's Node language host runs those files.
     * By default, programs run inline, in this process.
     */
    readonly asProject?: AsProject;
    /** The stack's own folder, which holds its backend, PULUMI_HOME, project and plugin scripts. Created if missing. */
    readonly directory: string;
    /** The folder whose node_modules the program and its dynamic resources use. It is never written to. */
    readonly workDir: string;
    /** The backend, from `startCloudBackend`. Default: a local one in `directory`. */
    readonly cloud?: CloudBackend;
    readonly config?: StackConfig;
    /** Extra environment variables for the engine and its plugins. */
    readonly environment?: Readonly<Record<string, string>>;
    readonly cli: PulumiCli;
    /** The provider plugins, from `choosePlugins`. Default: none. */
    readonly plugins?: Plugins;
    /** The timeout of each run. Default: two minutes. */
    readonly timeoutMs?: number;
    /** The passphrase that encrypts secrets in the state. */
    readonly passphrase?: string;
}

/** Returns the project's files as a map from name to content: `index.js`, and the files that it needs. */
type AsProject = (program: PulumiFn) => Readonly<Record<string, string>>;
