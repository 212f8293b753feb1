/** Opens a quickstart's Pulumi stack, and saves its settings so that a command in another terminal can reopen it. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openStack, type EngineStack, type StackOptions } from "../pulumi/engine";
import { choosePlugins, describeSubstitutes, type Provider } from "../pulumi/plugins";
import { isRunning } from "../pulumi/processes";
import { runPulumiProgram } from "./program";
import { indentAndWrap, type QuickstartContext } from "./steps";

interface StackSettings extends Pick<StackOptions, "project" | "config" | "environment"> {
    /** The providers whose plugins the program needs. Default: none. */
    readonly providers?: readonly Provider[];
}

type StackContext = Omit<QuickstartContext, "print">;

interface SavedSettings {
    readonly settings: StackSettings;
    /** The process id of the quickstart, which runs the servers that the stack deploys to. */
    readonly pid: number;
}

const SETTINGS_FILE = "stack.json";

/** Opens the stack in the quickstart's folder, and saves its settings there. */
export async function openQuickstartStack(
    context: StackContext,
    settings: StackSettings,
): Promise<EngineStack> {
    const saved: SavedSettings = { settings, pid: process.pid };
    // Only the owner may read the file, because the settings may include a server's token.
    writeFileSync(join(context.directory, SETTINGS_FILE), JSON.stringify(saved), { mode: 0o600 });
    return openWithSettings(context, settings);
}

/** Reopens the stack from another process. Returns undefined if the quickstart is no longer running. */
export async function reopenStack(context: StackContext): Promise<EngineStack | undefined> {
    const saved = readSettingsIfRunning(context.directory);
    return saved && openWithSettings(context, saved.settings);
}

/** Checks whether a running quickstart has its stack in this folder. */
export function isFolderInUse(directory: string): boolean {
    return readSettingsIfRunning(directory) !== undefined;
}

function readSettingsIfRunning(directory: string): SavedSettings | undefined {
    const file = join(directory, SETTINGS_FILE);
    if (!existsSync(file)) return undefined;
    // The cast is safe, because `openQuickstartStack` wrote this file.
    const saved = JSON.parse(readFileSync(file, "utf8")) as SavedSettings;
    return isRunning(saved.pid) ? saved : undefined;
}

async function openWithSettings(
    { directory, program, cli, progress }: StackContext,
    { providers = [], ...settings }: StackSettings,
): Promise<EngineStack> {
    const workDir = process.cwd();
    const plugins = await choosePlugins(providers, { cli, workDir, progress });
    const substitutePluginsNotice = describeSubstitutes(plugins);
    if (substitutePluginsNotice !== undefined)
        progress.note(indentAndWrap(substitutePluginsNotice).trimStart());
    return openStack({
        ...settings,
        stack: "dev",
        directory,
        workDir,
        cli,
        plugins,
        program: () => Promise.resolve(runPulumiProgram(program)),
    });
}
