/**
 * Chooses each provider's Pulumi plugin for a test: the official plugin, or a substitute. A substitute is either a real
 * provider from another source, or a stand-in (a fake written for these tests).
 */
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { silentProgress, type Progress } from "../progress";
import { getDefaultCacheFolder, findProgram, type PulumiCli } from "./cli";
import {
    findKubernetesProvider,
    findTerraformProvider,
    TERRAFORM_VERSIONS,
    type BridgedProvider,
} from "./plugins/programs";
import { runProgram } from "./processes";

export type Provider = BridgedProvider | "kubernetes";

type StandIn = "aws" | "kubernetes";

/** The plugins of a run. A run that has only dynamic resources uses `NO_PLUGINS`. */
export interface Plugins {
    readonly standIns: readonly StandIn[];
    /** The binary of each Terraform provider that runs as a Pulumi plugin, through the adapter in `plugins/bridge/`. */
    readonly bridged?: Readonly<Partial<Record<BridgedProvider, string>>>;
    /** The binary of Pulumi's Kubernetes provider, if it was built from source. */
    readonly kubernetes?: string;
    /** The environment variables that point the AWS provider at its mock. */
    readonly awsMock?: Readonly<Record<string, string>>;
    /** The folder of official plugins, laid out as in PULUMI_HOME. It may not exist. */
    readonly folder?: string;
}

export const NO_PLUGINS: Plugins = { standIns: [] };

export interface ChooseOptions {
    readonly cli: PulumiCli;
    /** The folder whose node_modules determines the version of each plugin. */
    readonly workDir: string;
    readonly progress?: Progress;
    /** The cache folder for official plugins. Default: `~/.cache/portcullis/pulumi`. */
    readonly cache?: string;
    /** A mock AWS server. If set, Terraform's real AWS provider runs against it, and the stand-in is not used. */
    readonly awsMock?: { readonly environment: Readonly<Record<string, string>> };
    /** Whether to build the real Kubernetes provider, instead of using the stand-in, if the download fails. */
    readonly realKubernetes?: boolean;
}

const INSTALL_TIMEOUT_MS = 90_000;
/** The time to wait before retrying a failed installation. */
const RETRY_AFTER_MS = 60 * 60_000;

/** Thrown if a real provider cannot be installed on this machine. The message names the remedy. */
export class MissingProviderError extends Error {
    constructor(
        readonly provider: Provider,
        readonly reason: string,
    ) {
        const tool = provider === "kubernetes" ? "Go" : "micromamba";
        const alternative = provider === "aws" ? "" : `, or put Pulumi's pulumi-resource-${provider} on PATH`;
        super(`The ${provider} provider cannot be installed: ${reason}. Install ${tool}${alternative}.`);
    }
}

/**
 * Chooses a plugin for each provider. Prefers the official plugin if it is installed or can be downloaded. The official
 * AWS plugin is never used, because it could create resources in an account that this machine has credentials for.
 *
 * @throws MissingProviderError
 */
export async function choosePlugins(
    providers: readonly Provider[],
    options: ChooseOptions,
): Promise<Plugins> {
    // The PULUMI_HOME into which official plugins are installed.
    const home = join(options.cache ?? getDefaultCacheFolder(), "home");
    let plugins: Plugins = { standIns: [], folder: join(home, "plugins") };
    for (const name of providers) {
        if (name !== "aws" && (await ensureOfficialPlugin(name, home, options))) continue;
        plugins = { ...plugins, ...(await chooseSubstitute(name, plugins, options)) };
    }
    return plugins;
}

/** Chooses a replacement for a provider's official plugin, and returns the fields of `plugins` that change. */
async function chooseSubstitute(
    name: Provider,
    plugins: Plugins,
    options: ChooseOptions,
): Promise<Partial<Plugins>> {
    const { awsMock, realKubernetes = false } = options;
    if ((name === "aws" && awsMock === undefined) || (name === "kubernetes" && !realKubernetes)) {
        return { standIns: [...plugins.standIns, name] };
    }
    const binary = await (name === "kubernetes" ? findKubernetesProvider() : findTerraformProvider(name));
    if ("why" in binary) throw new MissingProviderError(name, binary.why);
    if (name === "kubernetes") return { kubernetes: binary.path };
    const bridged = { ...plugins.bridged, [name]: binary.path };
    return name === "aws" ? { bridged, awsMock: awsMock?.environment } : { bridged };
}

/** Returns a line that lists the substitutes for official plugins, or undefined if there are none. */
export function describeSubstitutes({ standIns, bridged = {}, kubernetes }: Plugins): string | undefined {
    const substitutes = [
        ...standIns.map((name) => `a stand-in for ${name}`),
        ...Object.entries(TERRAFORM_VERSIONS)
            .filter(([name]) => name in bridged)
            .map(([name, version]) => `terraform-provider-${name} ${version}`),
        ...(kubernetes === undefined ? [] : ["an older Kubernetes provider, built from Pulumi's source"]),
    ];
    return substitutes.length === 0 ? undefined : `In place of Pulumi's plugins: ${substitutes.join(", ")}.`;
}

/** Returns whether the official plugin is available, after trying to install it if necessary. */
async function ensureOfficialPlugin(name: Provider, home: string, options: ChooseOptions): Promise<boolean> {
    if ((await findProgram(`pulumi-resource-${name}`, process.env.PATH ?? "")) !== undefined) return true;
    const version = readSdkVersion(name, options.workDir);
    if (existsSync(join(home, "plugins", `resource-${name}-v${version}`))) return true;
    // The CLI is built from source only when Pulumi's download server is unreachable, so a download would fail.
    if (options.cli.origin === "built") return false;
    return tryInstall(name, version, home, options);
}

async function tryInstall(
    name: Provider,
    version: string,
    home: string,
    options: ChooseOptions,
): Promise<boolean> {
    const failureMarker = join(home, `no-${name}-${version}`);
    if (existsSync(failureMarker) && Date.now() - statSync(failureMarker).mtimeMs < RETRY_AFTER_MS)
        return false;
    mkdirSync(home, { recursive: true });
    const progress = options.progress ?? silentProgress;
    progress.step(`Installing the ${name} plugin ${version}`);
    const { code, stderr } = await runProgram(
        options.cli.command,
        ["plugin", "install", "resource", name, `v${version}`, "--non-interactive"],
        {
            environment: { PULUMI_HOME: home, PULUMI_SKIP_UPDATE_CHECK: "1" },
            timeoutMs: INSTALL_TIMEOUT_MS,
        },
    );
    if (code === 0) {
        rmSync(failureMarker, { force: true });
        progress.done(`Installed the ${name} plugin ${version}.`);
        return true;
    }
    writeFileSync(failureMarker, stderr);
    progress.done(`The ${name} plugin ${version} cannot be downloaded here.`);
    return false;
}

/** Returns the version of the provider's SDK package. The engine requires the same version of the plugin. */
function readSdkVersion(name: Provider, workDir: string): string {
    const jsonPath = createRequire(join(workDir, "package.json")).resolve(`@pulumi/${name}/package.json`);
    return (JSON.parse(readFileSync(jsonPath, "utf8")) as { version: string }).version;
}
