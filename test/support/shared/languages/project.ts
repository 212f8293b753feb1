/** Opens a copy of an example in another language, with its own backend and an emulated account. */
import assert from "node:assert/strict";
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { startOutscaleEmulator, type RunningEmulator } from "../../../../emulators/outscale";
import { buildAwsIsolationEnvironment } from "../../../../tools/pulumi/aws-isolation";
import { findPulumi } from "../../../../tools/pulumi/cli";
import { setConfig, type StackConfig } from "../../../../tools/pulumi/config";
import { NO_PLUGINS, type Plugins } from "../../../../tools/pulumi/plugins";
import { runProgram } from "../../../../tools/pulumi/processes";
import { buildEngineEnvironment, createEngineFolders } from "../../../../tools/pulumi/workspace";
import { BACKUP_CONFIG } from "../backup-address";
import { shapeOf, type AccountShape } from "../../outscale/staged-account";
import { OUTSIDE, pluginConfigFor } from "../deployment";

export const ROOT = resolve(__dirname, "../../../..");

export interface ProjectOptions {
    /** The path of the language host. Without one, only the Automation API can run the program. */
    readonly host?: string;
    readonly plugins?: Plugins;
    readonly config?: StackConfig;
    readonly environment?: Readonly<Record<string, string>>;
}

export interface LanguageProject {
    readonly folder: string;
    /** The folder of the stack's state. */
    readonly backend: string;
    readonly emulator: RunningEmulator;
    readAccount(): AccountShape;
    /** Runs a command in the project's folder and returns its stdout. If it fails, rejects with all its output. */
    run(command: string, ...args: string[]): Promise<string>;
    /** Replaces a text in one of the project's files. The text must be there. */
    edit(file: string, text: string | RegExp, replacement: string): void;
    close(): Promise<void>;
}

/** @param example a folder below examples/. Its stack is called "test". */
export async function openExample(example: string, options: ProjectOptions): Promise<LanguageProject> {
    const directory = mkdtempSync(join(tmpdir(), "portcullis-language-"));
    const folder = join(directory, "project");
    cpSync(join(ROOT, "examples", example), folder, { recursive: true });
    const environment = await prepareEngine(directory, options);
    // Pulumi must find the plugin in the way that docs/reference/topics/languages.md describes, and not on PATH.
    rmSync(join(directory, "bin", "pulumi-resource-portcullis"));
    appendFileSync(
        join(folder, "Pulumi.yaml"),
        `plugins:\n  providers:\n    - name: portcullis\n      path: ${ROOT}\n`,
    );
    const run = async (command: string, args: readonly string[], input = ""): Promise<string> => {
        const result = await runProgram(command, args, {
            cwd: folder,
            environment,
            input,
            timeoutMs: 600_000,
        });
        assert.equal(result.code, 0, result.stdout + result.stderr);
        return result.stdout;
    };
    const emulator = await startOutscaleEmulator({ directory, sourceAddress: OUTSIDE });
    const close = async (): Promise<void> => {
        await emulator.stop();
        rmSync(directory, { recursive: true, force: true });
    };
    try {
        await run("pulumi", ["stack", "init", "test"]);
        await setConfig(
            { ...pluginConfigFor(emulator), ...BACKUP_CONFIG, ...options.config },
            (args, input) => run("pulumi", args, input),
        );
    } catch (error) {
        await close();
        throw error;
    }
    return {
        folder,
        backend: join(directory, "backend"),
        emulator,
        readAccount: () => shapeOf(emulator.account),
        run: (command, ...args) => run(command, args),
        edit(file, text, replacement) {
            const before = readFileSync(join(folder, file), "utf8");
            const after = before.replace(text, () => replacement);
            assert.notEqual(after, before, `${file} does not contain ${String(text)}`);
            writeFileSync(join(folder, file), after);
        },
        close,
    };
}

/** Creates the engine's folders, and returns its environment, without this machine's cloud settings. */
async function prepareEngine(
    directory: string,
    { host, plugins = NO_PLUGINS, environment }: ProjectOptions,
): Promise<Readonly<Record<string, string>>> {
    const { command } = await findPulumi();
    createEngineFolders(directory, ROOT, plugins);
    const programFolders = [host ?? [], command].flat().map((path) => dirname(path));
    const cloudSettings = Object.keys(process.env).filter((name) => /^(OSC|OUTSCALE|VAULT)_/.test(name));
    return {
        ...Object.fromEntries(cloudSettings.map((name) => [name, ""])),
        ...buildEngineEnvironment(directory),
        ...buildAwsIsolationEnvironment(plugins, process.env),
        HOME: directory,
        PATH: [join(directory, "bin"), ...programFolders, process.env.PATH].join(delimiter),
        ...environment,
    };
}
