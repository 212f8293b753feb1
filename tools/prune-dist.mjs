// Deletes the modules of dist/ that no entry point loads: those with only types, and those that exist in a bundle only.
import { existsSync, readFileSync, readdirSync, rmSync, rmdirSync } from "node:fs";
import { dirname, join, normalize } from "node:path";

/** Files that are started or read by their path, so that no `require` names them. */
const PROGRAMS = [
    "dist/sdk/plugin/main.js",
    "dist/sdk/plugin/host.js",
    "dist/sdk/fleet/account-worker.js",
    "dist/sdk/cli/sign/program.js",
    "dist/sdk/cli/snapshot/program.js",
    "dist/emulators/cloudhsm/main.js",
    "dist/emulators/cloudhsm-cli/main.js",
    ...["rotation", "signer", "trust"].map((name) => `dist/workloads/ssh/functions/${name}.js`),
];

function listImports(file) {
    return [...readFileSync(file, "utf8").matchAll(/\b(?:require|import)\(\s*"(\.[^"]*)"/g)].flatMap(
        ([, path]) => {
            const base = join(dirname(file), path);
            return (
                [base, `${base}.js`, join(base, "index.js")].find(
                    (each) => each.endsWith(".js") && existsSync(each),
                ) ?? []
            );
        },
    );
}

export function pruneDist() {
    const { main, bin, exports } = JSON.parse(readFileSync("package.json", "utf8"));
    const exported = Object.values(exports).flatMap((entry) => entry.default ?? []);
    const used = new Set([main, ...Object.values(bin), ...exported, ...PROGRAMS].map(normalize));
    // The loop also visits what it adds.
    for (const file of used) for (const imported of listImports(file)) used.add(imported);
    const entries = readdirSync("dist", { recursive: true, withFileTypes: true });
    // Folders come after their contents in this order.
    for (const entry of entries.toReversed()) {
        const path = join(entry.parentPath, entry.name);
        if (entry.isDirectory() && readdirSync(path).length === 0) rmdirSync(path);
        else if (path.endsWith(".js") && !used.has(path)) rmSync(path);
    }
}
