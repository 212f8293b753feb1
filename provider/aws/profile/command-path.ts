/** Finds paths to Node.js and the `portcullis` command that stay valid when either is upgraded. */
import { realpath } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { chooseNodeCommand, currentMachine } from "./machine";

/** Common symlinks to Node.js. They survive an upgrade, unlike the real path, which contains the version. */
const NODE_LINKS = [
    "/usr/bin/node",
    "/usr/local/bin/node",
    "/opt/homebrew/bin/node",
    "/home/linuxbrew/.linuxbrew/bin/node",
];
const PACKAGE = "pulumi-portcullis";

/** Returns the paths of Node.js and of the `portcullis` script, for the Pulumi program in `programFolder`. */
export async function findCliCommand(programFolder: string): Promise<readonly [node: string, file: string]> {
    const packageFolder = dirname(createRequire(__filename).resolve(`${PACKAGE}/package.json`));
    // Under pnpm, the second link exists if only a library depends on the package.
    const packageLinks = ["node_modules", "node_modules/.pnpm/node_modules"].flatMap((modules) =>
        listAncestors(programFolder).map((ancestor) => join(ancestor, modules, PACKAGE)),
    );
    return [
        chooseNodeCommand(await findStablePath(process.execPath, NODE_LINKS), currentMachine()),
        join(await findStablePath(packageFolder, packageLinks), "dist", "sdk", "cli", "main.js"),
    ];
}

/** Returns the first link that resolves to the same file as `path`, or else `path` itself. */
export async function findStablePath(path: string, links: readonly string[]): Promise<string> {
    const realPath = await realpath(path);
    for (const link of links) {
        if ((await realpath(link).catch(() => undefined)) === realPath) return link;
    }
    return path;
}

function listAncestors(folder: string): readonly string[] {
    const parent = dirname(folder);
    return parent === folder ? [folder] : [folder, ...listAncestors(parent)];
}
