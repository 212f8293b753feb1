/** Finds paths to Node.js and the `portcullis` command that stay valid when either is upgraded. */
import { spawnSync } from "node:child_process";
import { realpath } from "node:fs/promises";
import { createRequire } from "node:module";
import { basename, dirname, join, win32 } from "node:path";
import { listAncestors } from "../../engine/installation/copies";
import { currentMachine, findProgram, resolveProgram, type Machine } from "../../shared/files/find-program";
import { fileNotWrittenError } from "../../shared/files/errors";
import { locatePage } from "../../shared/manual";
import { PREFER_FOLDERS, SAFE_UNQUOTED_ON_WINDOWS } from "./command-line";

/** Common symlinks to Node.js. They survive an upgrade, unlike the real path, which contains the version. */
const NODE_LINKS = [
    "/usr/bin/node",
    "/usr/local/bin/node",
    "/opt/homebrew/bin/node",
    "/home/linuxbrew/.linuxbrew/bin/node",
];
const PACKAGE = "pulumi-portcullis";
/** Matches the caches of npx, `pnpm dlx`, `yarn dlx` and bunx, which may be emptied at any time. */
const TEMPORARY_FOLDER = /[\\/](?:_npx|dlx|dlx-\d+|bunx-[^\\/]+)[\\/]/;
const VERSION_NUMBER = /\d\.\d+\.\d/;

/** Returns the words that start `portcullis`, for the Pulumi program in `programFolder`. */
export async function findCliCommand(
    programFolder: string,
    running = {
        node: process.execPath,
        packageFolder: dirname(createRequire(__filename).resolve(`${PACKAGE}/package.json`)),
    },
): Promise<readonly string[]> {
    // Under pnpm, the second link exists if only a library depends on the package.
    const packageLinks = ["node_modules", "node_modules/.pnpm/node_modules"].flatMap((modules) =>
        listAncestors(programFolder).map((ancestor) => join(ancestor, modules, PACKAGE)),
    );
    const node = await findStablePath(running.node, NODE_LINKS);
    const folder = await findStablePath(running.packageFolder, packageLinks);
    const script = join(folder, "dist", "sdk", "cli", "main.js");
    const isTemporary = TEMPORARY_FOLDER.test(folder);
    const mayMove = isTemporary || (!packageLinks.includes(folder) && VERSION_NUMBER.test(folder));
    const globalFolder = mayMove && process.platform !== "win32" ? await findGlobalFolder() : undefined;
    // The folders come first because an IDE's PATH may lack them. Once an upgrade has removed them, PATH decides.
    const preferring = (...others: string[]) => {
        const folders = new Set([dirname(node), ...others]);
        return ["/bin/sh", "-c", PREFER_FOLDERS, [...folders].join(":")];
    };
    if (globalFolder !== undefined) return [...preferring(globalFolder), "portcullis"];
    if (isTemporary) {
        throw fileNotWrittenError(
            `A profile cannot run the temporary copy of portcullis in ${folder}`,
            `Follow "Install the command globally" in ${locatePage("docs/start/install.md")}, and run that copy.`,
        );
    }
    if (process.platform === "win32") return chooseWindowsCommand(node, script, currentMachine());
    return NODE_LINKS.includes(node) ? [node, script] : [...preferring(), basename(node), script];
}

/** Finds the folder on PATH that has `portcullis`, other than those that npm adds while it runs a command. */
async function findGlobalFolder(): Promise<string | undefined> {
    const folders = currentMachine().path.split(":");
    const lasting = folders.filter(
        (each) => !each.endsWith("node_modules/.bin") && !TEMPORARY_FOLDER.test(each),
    );
    const program = findProgram("portcullis", currentMachine(lasting.join(":")));
    // fnm gives each shell a link of its own.
    return program && realpath(dirname(program));
}

/**
 * Avoids quotes, which the Go SDK garbles, and accents, which the AWS CLI does. A name on PATH is the last resort, for
 * drives without short names: those tools look for it in the current folder first.
 */
export function chooseWindowsCommand(
    node: string,
    script: string,
    machine: Machine,
    shorten = shortenPath,
): readonly string[] {
    const [shortNode, shortScript] = [shorten(node), shorten(script)];
    const isSame = (a: string, b = ""): boolean => a.toLowerCase() === b.toLowerCase();
    const usesName =
        !SAFE_UNQUOTED_ON_WINDOWS.test(shortNode) && isSame(node, findProgram("node.exe", machine));
    const words = [usesName ? "node.exe" : shortNode, shortScript];
    if (words.every((word) => SAFE_UNQUOTED_ON_WINDOWS.test(word))) return words;
    const shim = findProgram("portcullis.cmd", machine);
    return shim !== undefined && isSame(script, locateGlobalScript(shim)) ? ["portcullis.cmd"] : words;
}

/** Returns the script that the `portcullis.cmd` of a global installation starts. */
export function locateGlobalScript(shim: string): string {
    return win32.join(shim, `../node_modules/${PACKAGE}/dist/sdk/cli/main.js`);
}

/** On Windows, replaces each part of an absolute path that would need quotes with its short name, such as PROGRA~1. */
export function shortenPath(path: string, platform = process.platform, readShort = readShortPath): string {
    if (platform !== "win32" || !/^[a-z]:[\\/]/i.test(path) || SAFE_UNQUOTED_ON_WINDOWS.test(path))
        return path;
    const parts = win32.normalize(path).split("\\");
    const shortParts = readShort(parts.join("\\")).split("\\");
    if (shortParts.length !== parts.length) return path;
    // Other parts keep their names, because a short name can change when npm replaces a folder.
    return parts
        .map((part, index) => (SAFE_UNQUOTED_ON_WINDOWS.test(part) ? part : shortParts[index]))
        .join("\\");
}

function readShortPath(path: string): string {
    // Without /u, cmd.exe prints a similar letter in place of one that its code page lacks.
    const args = ["/d", "/u", "/c", 'for %I in ("%LONG_NAME%") do @echo %~sI'];
    const options = {
        cwd: dirname(path),
        env: { ...process.env, LONG_NAME: win32.basename(path) },
        windowsVerbatimArguments: true,
        windowsHide: true,
    };
    const { status, stdout } = spawnSync(resolveProgram("cmd"), args, options);
    return status === 0 ? stdout.toString("utf16le").trim() : path;
}

/** Returns the first link that resolves to the same file as `path`, or else `path` itself. */
export async function findStablePath(path: string, links: readonly string[]): Promise<string> {
    const realPath = await realpath(path);
    for (const link of links) {
        if ((await realpath(link).catch(() => undefined)) === realPath) return link;
    }
    return path;
}
