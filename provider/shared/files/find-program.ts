/**
 * Finds programs on PATH, but never in the current folder, which may be someone else's pull request. Windows looks
 * there first, and other systems do if PATH has an empty or relative entry. The library `which` does the same.
 */
import { accessSync, constants, statSync } from "node:fs";
import { dirname, join, posix, win32 } from "node:path";

export interface Machine {
    readonly platform: NodeJS.Platform;
    /** The value of PATH. */
    readonly path: string;
    /** Whether the file exists and, except on Windows, is executable. */
    readonly exists: (file: string) => boolean;
}

export function currentMachine(path = process.env.PATH ?? "/usr/bin:/bin"): Machine {
    return { platform: process.platform, path, exists: isExecutable };
}

/** Returns the absolute path for a bare name, or undefined if PATH does not have it. A path is returned as it is. */
export function findProgram(name: string, { platform, path, exists } = currentMachine()): string | undefined {
    const isWindows = platform === "win32";
    const paths = isWindows ? win32 : posix;
    if (paths.basename(name) !== name) return name;
    const extensions = isWindows && !/\.(?:com|exe|cmd)$/i.test(name) ? [".com", ".exe"] : [""];
    return (isWindows ? path.replaceAll('"', "") : path)
        .split(paths.delimiter)
        .filter((folder) => paths.isAbsolute(folder))
        .flatMap((folder) => extensions.map((extension) => paths.join(folder, name + extension)))
        .find((file) => exists(file));
}

/** Returns what to pass to `spawn`. If PATH does not have the program, `spawn` then fails with ENOENT as usual. */
export function resolveProgram(name: string, path?: string): string {
    return findProgram(name, currentMachine(path)) ?? join(dirname(process.execPath), "not-on-PATH", name);
}

function isExecutable(file: string): boolean {
    try {
        accessSync(file, constants.X_OK);
        return statSync(file).isFile();
    } catch {
        return false;
    }
}
