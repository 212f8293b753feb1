/** Prepares the folder and the environment in which the Pulumi engine runs one stack. */
import {
    existsSync,
    mkdirSync,
    readdirSync,
    readFileSync,
    rmSync,
    statSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { LocalWorkspace, PulumiCommand, Stack, type OutputMap } from "@pulumi/pulumi/automation";
import { z } from "zod";
import { setConfig, splitConfig } from "./config";
import type { PulumiCli } from "./cli";
import { quoteForShell, writeLaunchers, writeExecutable } from "./launchers";
import { buildAwsIsolationEnvironment } from "./aws-isolation";
import { runProgram, type ProgramResult } from "./processes";
import { NO_PLUGINS, type Plugins } from "./plugins";
import { AttachedPlugins } from "./plugins/attached";
import { mapValues } from "./plugins/values";
import type { StackOptions } from "./stack-options";
import { hasSecrets, readOutputs, getStateFilePath } from "./state-file";

/** The time limit of CLI commands that call no provider. */
const COMMAND_TIMEOUT_MS = 30_000;

export interface StackFolder {
    readonly stack: Stack;
    readonly plugins: AttachedPlugins;
    outputs(): Promise<OutputMap>;
    /** Undefined unless the backend is local. */
    readonly stateFile: string | undefined;
    /** Returns the process id of the stack's most recent engine, which may have exited. */
    enginePid(): number | undefined;
    /** Repairs the backend's files after the engine was killed. Call it only while no engine runs. */
    repairBackend(): void;
    writeFiles(files: Readonly<Record<string, string>>): void;
    /** Runs a CLI command on this stack, in the same environment as the Automation API. */
    command(args: readonly string[], timeoutMs: number, input?: string): Promise<ProgramResult>;
}

/** Returns the variables that make the engine use a local backend, stay offline and never prompt. */
export function buildEngineEnvironment(directory: string, passphrase = "portcullis"): Record<string, string> {
    return {
        PULUMI_BACKEND_URL: `file://${join(directory, "backend")}`,
        PULUMI_HOME: join(directory, "home"),
        PULUMI_CONFIG_PASSPHRASE: passphrase,
        PULUMI_SKIP_UPDATE_CHECK: "1",
        PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
        PULUMI_AUTOMATION_API_SKIP_VERSION_CHECK: "true",
    };
}

/** Creates the subfolders `backend`, `home` and `bin` (plugin start scripts). Returns a PATH starting with `bin`. */
export function createEngineFolders(directory: string, workDir: string, plugins: Plugins): string {
    const bin = join(directory, "bin");
    for (const folder of ["backend", "home"]) mkdirSync(join(directory, folder), { recursive: true });
    writeLaunchers(bin, workDir, plugins);
    if (plugins.folder !== undefined && existsSync(plugins.folder)) {
        ensureSymlink(plugins.folder, join(directory, "home", "plugins"));
    }
    return [bin, process.env.PATH ?? ""].join(delimiter);
}

/**
 * Prepares a stack's folder, and creates or selects the stack. The engine runs in the subfolder `project`, which links
 * to the node_modules of `workDir`, so nothing is written to `workDir`.
 */
export async function prepareStackFolder(options: StackOptions): Promise<StackFolder> {
    const directory = resolve(options.directory);
    const plugins = options.plugins ?? NO_PLUGINS;
    const searchPath = createEngineFolders(directory, options.workDir, plugins);
    const projectFolder = join(directory, "project");
    mkdirSync(projectFolder, { recursive: true });
    ensureSymlink(join(resolve(options.workDir), "node_modules"), join(projectFolder, "node_modules"));

    const pidFile = join(directory, "engine.pid");
    const engineLauncher = join(directory, "bin", "pulumi");
    writeEngineLauncher(engineLauncher, options.cli, pidFile);
    const environment = {
        ...buildEngineEnvironment(directory, options.passphrase),
        ...options.cloud?.environment,
        ...buildAwsIsolationEnvironment(plugins, process.env),
        // Pulumi's language host, `pulumi-language-nodejs`, may be in the CLI's folder.
        PATH: [searchPath, dirname(options.cli.command)].join(delimiter),
        ...options.environment,
    };
    const workspace = await LocalWorkspace.create({
        // Given `root`, the Automation API runs `<root>/bin/pulumi` and puts that folder first on PATH.
        pulumiCommand: await PulumiCommand.get({ root: directory, skipVersionCheck: true }),
        ...(options.asProject === undefined && { program: options.program }),
        workDir: projectFolder,
        pulumiHome: join(directory, "home"),
        projectSettings: {
            name: options.project,
            runtime: { name: "nodejs", options: { typescript: false } },
        },
        envVars: environment,
    });
    const statePath = options.cloud ? undefined : getStateFilePath(directory, options.project, options.stack);
    const stack = await (statePath !== undefined && existsSync(statePath)
        ? Stack.select(options.stack, workspace)
        : Stack[options.cloud ? "createOrSelect" : "create"](options.stack, workspace));
    const command: StackFolder["command"] = (args, timeoutMs, input) =>
        runProgram(engineLauncher, [...args, "--stack", options.stack, "--non-interactive"], {
            cwd: projectFolder,
            environment,
            timeoutMs,
            ...(input !== undefined && { input }),
        });
    const { plain, secret } = splitConfig(options.config ?? {});
    if (Object.keys(plain).length > 0) {
        // A new stack has the file only if a passphrase encrypts its secrets.
        const hasFile = existsSync(join(projectFolder, `Pulumi.${options.stack}.yaml`));
        const settings = hasFile ? await workspace.stackSettings(options.stack) : {};
        await workspace.saveStackSettings(options.stack, {
            ...settings,
            config: { ...settings.config, ...plain },
        });
    }
    await setConfig(secret, async (args, input) => {
        const { code, stderr } = await command(args, COMMAND_TIMEOUT_MS, input);
        if (code !== 0) throw new Error(`pulumi ${args.slice(0, 2).join(" ")} failed: ${stderr.trim()}`);
    });
    disablePostUpdateQueries(stack);
    return {
        stack,
        plugins: new AttachedPlugins([...plugins.standIns, ...Object.keys(plugins.bridged ?? {})], {
            launchers: join(directory, "bin"),
            project: projectFolder,
        }),
        outputs: () =>
            statePath === undefined
                ? workspace.stackOutputs(options.stack)
                : readDecryptedOutputs(statePath, command),
        stateFile: statePath,
        enginePid: () => readPid(pidFile),
        writeFiles: (files) => {
            for (const [name, text] of Object.entries(files)) writeFileSync(join(projectFolder, name), text);
        },
        repairBackend: () => {
            removeEmptyAttrsFiles(join(directory, "backend"));
        },
        command,
    };
}

/**
 * Deletes empty `<file>.attrs` files. The local backend leaves such a file if the engine is killed while writing it.
 * The file is not needed, and makes every command fail with "failed to load checkpoint: EOF".
 */
function removeEmptyAttrsFiles(backend: string): void {
    for (const entry of readdirSync(backend, { recursive: true, withFileTypes: true })) {
        const path = join(entry.parentPath, entry.name);
        if (entry.isFile() && path.endsWith(".attrs") && statSync(path).size === 0) rmSync(path);
    }
}

/** Stubs out the slow queries for outputs and history that the Automation API makes after each update. */
function disablePostUpdateQueries(stack: Stack): void {
    stack.outputs = () => Promise.resolve({});
    stack.info = () => Promise.resolve(undefined);
}

/** Reads the outputs from the state file. Runs the CLI only if there are secrets to decrypt. */
async function readDecryptedOutputs(statePath: string, command: StackFolder["command"]): Promise<OutputMap> {
    const stored = readOutputs(statePath);
    if (!hasSecrets(stored)) return stored;
    const { code, stdout, stderr } = await command(
        ["stack", "output", "--json", "--show-secrets"],
        COMMAND_TIMEOUT_MS,
    );
    if (code !== 0) throw new Error(`pulumi stack output failed: ${stderr.trim()}`);
    const decrypted = z.record(z.string(), z.unknown()).parse(JSON.parse(stdout));
    return mapValues(decrypted, (value, name) => ({ value, secret: stored[name]?.secret ?? false }));
}

function ensureSymlink(target: string, path: string): void {
    if (!existsSync(path)) symlinkSync(target, path);
}

/**
 * Writes a wrapper for the CLI that records the engine's process id, which the Automation API does not expose. The
 * wrapper also answers `pulumi version` itself, to save starting the CLI.
 */
function writeEngineLauncher(path: string, { command, version }: PulumiCli, pidFile: string): void {
    const lines = [
        "#!/bin/sh",
        `if [ "$1" = version ]; then echo v${version}; exit; fi`,
        // Providers run `pulumi stack export` while the engine runs. That process must not overwrite the engine's pid.
        `[ "$1" = stack ] || echo $$ > ${quoteForShell(pidFile)}`,
        `exec ${quoteForShell(command)} "$@"`,
    ];
    writeExecutable(path, `${lines.join("\n")}\n`);
}

function readPid(file: string): number | undefined {
    if (!existsSync(file)) return undefined;
    const pid = Number(readFileSync(file, "utf8"));
    return pid > 0 ? pid : undefined;
}
