/** Installs npm packages that tests run as separate programs, and caches them between runs. */
import { dirname } from "node:path";
import { runProgram } from "../../pulumi/processes";
import { ensureCached } from "./program-cache";
import { buildNpmEnvironment } from "./npm-environment";

/** Package managers besides npm. */
export const PACKAGE_MANAGERS = {
    pnpm: () => installNpmPackage("pnpm", "10.34.10"),
    "yarn 1": () => installNpmPackage("yarn", "1.22.22"),
};

/** Returns a folder whose node_modules has this exact version of the package, or the reason why it is missing. */
export async function installNpmPackage(
    name: string,
    version: string,
): Promise<{ readonly folder: string } | { readonly missing: string }> {
    const unscopedName = name.replace(/^@.*\//, "");
    const cached = await ensureCached(`${unscopedName}-${version}`, "node_modules", async (staging) => {
        const args = ["install", "--silent", "--ignore-scripts", "--prefix", staging, `${name}@${version}`];
        const environment = buildNpmEnvironment();
        const { code, stderr } = await runProgram("npm", args, {
            cwd: staging,
            environment,
            timeoutMs: 180_000,
        });
        if (code !== 0) throw new Error(stderr.trim() || "npm install failed");
    });
    if ("why" in cached) return { missing: `${name} ${version} could not be installed (${cached.why})` };
    return { folder: dirname(cached.path) };
}
