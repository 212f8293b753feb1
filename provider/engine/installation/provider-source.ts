/** Writes the code with which Pulumi's process for dynamic providers loads this package (docs/adr/0021). */

/** The module that users' state refers to. Never rename it: every installed version must export it. */
export const RUNTIME = "pulumi-portcullis/runtime";

/** Where the code looks for the package: from the project's folder, also from Pulumi's SDK, or along a route from both. */
export type Lookup = "project" | "project or SDK" | readonly string[];

const STARTS = '[".", require.main.path]';

/** Steps from a folder into a library, or stays if that is gone. A library need not export anything to `require`. */
const STEP =
    "(from, name) => fs.realpathSync(" +
    'createRequire(fs.realpathSync(from) + "/").resolve.paths(name).map((path) => path + "/" + name).find(fs.existsSync) ?? from)';

const NOT_FOUND = "Cannot find pulumi-portcullis: add it to the dependencies of this Pulumi project.";

/**
 * Returns the dynamic provider's source code, which Pulumi stores in state. The code only calls the installed package,
 * so it contains no secret, version or absolute path, and lets old state run current code. Pulumi's closure serializer
 * is not used, because its output varies by version and is far larger.
 */
export function providerSource(token: string, lookup: Lookup = "project"): string {
    const runtime = JSON.stringify(RUNTIME);
    const load = (file: string): string => `require(${file}).provider(${JSON.stringify(token)})`;
    const resolve = (paths: string): string => `require.resolve(${runtime}, { paths: ${paths} })`;
    if (lookup === "project") return `exports.handler = () => ${load(runtime)};`;
    if (lookup === "project or SDK") return `exports.handler = () => ${load(resolve(STARTS))};`;
    const paths = `${STARTS}.map((start) => ${JSON.stringify(lookup)}.reduce(${STEP}, start))`;
    const fail = `throw new Error(${JSON.stringify(NOT_FOUND)});`;
    // A record exists only in the state, so Pulumi may read and delete it after the library has been uninstalled.
    const whenMissing = token === "shared:AccessRecord" ? `return { check() { ${fail} } };` : fail;
    return [
        'exports.handler = () => { const fs = require("fs"), { createRequire } = require("module"); let file;',
        `try { file = ${resolve(paths)}; } catch { ${whenMissing} }`,
        `return ${load("file")}; };`,
    ].join(" ");
}
