/** Packages from npm that tests run as programs of their own: installed once, and kept between runs. */
import { dirname } from "node:path";
import { runProgram } from "../../pulumi/processes";
import { kept } from "./kept";
import { registryEnvironment } from "./registry";

/** A folder whose node_modules has the package in this exact version; or the reason why it is missing. */
export async function npmPackage(
    name: string,
    version: string,
): Promise<{ readonly folder: string } | { readonly missing: string }> {
    const found = await kept(`${name.replace(/^@.*\//, "")}-${version}`, "node_modules", async (draft) => {
        const args = ["install", "--silent", "--ignore-scripts", "--prefix", draft, `${name}@${version}`];
        const environment = registryEnvironment();
        const { code, stderr } = await runProgram("npm", args, { cwd: draft, environment, limit: 180_000 });
        if (code !== 0) throw new Error(stderr.trim() || "npm did not install it");
    });
    if ("why" in found) return { missing: `${name} ${version} could not be installed (${found.why})` };
    return { folder: dirname(found.path) };
}
