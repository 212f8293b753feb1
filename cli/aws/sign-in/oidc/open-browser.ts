/**
 * Opens a URL in the user's browser, with the commands in `BROWSER` or else the platform's default opener. Unlike the
 * library `open`, it starts no program from the current folder.
 */
import { spawn } from "node:child_process";
import { resolveProgram } from "../../../../provider/shared/files/find-program";

type Command = readonly string[];

/** Avoids cmd.exe's `start` command, because cmd.exe would treat an & in the URL as the end of the command. */
const WINDOWS_OPENER = ["rundll32.exe", "url.dll,FileProtocolHandler"];
/** A command that is still running after this time is assumed to be the browser itself. */
const STARTUP_WAIT_MS = 3_000;

/** Lists the commands to try, in order. The list is empty if there is neither `BROWSER` nor a display. */
export function listCommands(
    url: string,
    platform: NodeJS.Platform,
    environment: NodeJS.ProcessEnv,
): Command[] {
    const entries = (environment.BROWSER ?? "").split(platform === "win32" ? ";" : ":");
    return [
        ...entries.flatMap((entry) => expandEntry(entry.trim(), url, platform)),
        ...listPlatformOpeners(platform, environment).map((opener) => [...opener, url]),
    ];
}

/** Returns true if one of the commands succeeded or is still running. */
export async function openBrowser(
    address: URL,
    environment: NodeJS.ProcessEnv = process.env,
): Promise<boolean> {
    for (const command of listCommands(address.href, process.platform, environment)) {
        if (await startCommand(command, environment)) return true;
    }
    return false;
}

/** Expands a `BROWSER` entry like Python's `webbrowser`: `%s` stands for the URL. No shell is involved. */
function expandEntry(entry: string, url: string, platform: NodeJS.Platform): Command[] {
    // Python lets an entry end in "&" to run in the background. Here, every command is detached anyway.
    const words = splitWords(entry, platform).filter((word) => word !== "&");
    if (words.length === 0) return [];
    if (entry.includes("%s")) return [words.map((word) => word.split("%s").join(url))];
    // A space may be part of the program's path or may separate arguments, so try both.
    const asSinglePath = words[0] === entry ? [] : [[entry, url]];
    return [...asSinglePath, [...words, url]];
}

/** Splits a command line, honouring quotes. A backslash is an escape, except on Windows, where paths contain them. */
export function splitWords(line: string, platform: NodeJS.Platform): string[] {
    const quotedPart = platform === "win32" ? /"([^"]*)"|'([^']*)'/g : /"([^"]*)"|'([^']*)'|\\(.)/g;
    const words = line.match(new RegExp(`(?:${quotedPart.source}|\\S)+`, "g")) ?? [];
    return words.map((word) => word.replaceAll(quotedPart, platform === "win32" ? "$1$2" : "$1$2$3"));
}

function listPlatformOpeners(platform: NodeJS.Platform, environment: NodeJS.ProcessEnv): Command[] {
    const isSet = (name: string): boolean => (environment[name] ?? "") !== "";
    // Over SSH, these would open a browser on a screen that the user does not see.
    if (platform === "darwin") return isSet("SSH_CONNECTION") ? [] : [["open"]];
    if (platform === "win32") return isSet("SSH_CONNECTION") ? [] : [WINDOWS_OPENER];
    return [
        // WSL sets DISPLAY too, but the user's browser runs on Windows, so try that first.
        ...(isSet("WSL_DISTRO_NAME") && !isSet("SSH_CONNECTION") ? [["wslview"], WINDOWS_OPENER] : []),
        ...(isSet("DISPLAY") || isSet("WAYLAND_DISPLAY") ? [["xdg-open"]] : []),
    ];
}

function startCommand([program = "", ...args]: Command, env: NodeJS.ProcessEnv): Promise<boolean> {
    return new Promise<boolean>((resolve) => {
        // The child inherits no streams, because this CLI prints AWS credentials on its standard output.
        const child = spawn(resolveProgram(program, env.PATH), args, {
            stdio: "ignore",
            detached: true,
            env,
        });
        const timer = setTimeout(resolve, STARTUP_WAIT_MS, true);
        const finish = (exitCodeOrError: unknown): void => {
            clearTimeout(timer);
            resolve(exitCodeOrError === 0);
        };
        child.once("exit", finish).once("error", finish).unref();
        // For some programs, such as a `.cmd` file on Windows, `spawn` throws.
    }).catch(() => false);
}
