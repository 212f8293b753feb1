/** The package as a released commit built it, for tests that deploy a stack with it and then upgrade. */
import { copyFileSync, cpSync, mkdirSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { runProgram } from "../../../../tools/pulumi/processes";
import { ensureCached } from "../../../../tools/services/shared/program-cache";
import { readCommit, releaseOf } from "./releases";

const ROOT = resolve(__dirname, "../../../..");
const NAME = "pulumi-portcullis";
const LIMIT = 10 * 60_000;

export interface ReleasedPackage {
    /** A project that has the release in its node_modules, beside today's other packages. */
    readonly workDir: string;
    /** Loads one of its subpaths, such as "vault". */
    readonly load: (subpath: string) => unknown;
}

/** Builds a release's commit once. */
export function buildRelease(release: string): ReturnType<typeof ensureCached> {
    const commit = readCommit(releaseOf(release));
    return ensureCached(`release-${commit}`, "package.json", (folder) => buildCommit(commit, folder));
}

/** Installs a release in a new project in `workDir`. */
export async function installRelease(
    release: string,
    workDir: string,
): Promise<ReleasedPackage | { readonly missing: string }> {
    const built = await buildRelease(release);
    if ("why" in built) return { missing: `The release ${release} cannot be built: ${built.why}.` };
    const modules = join(workDir, "node_modules");
    mkdirSync(modules, { recursive: true });
    cpSync(dirname(built.path), join(modules, NAME), { recursive: true });
    for (const name of readdirSync(join(ROOT, "node_modules")))
        if (name !== NAME) symlinkSync(join(ROOT, "node_modules", name), join(modules, name));
    const load = createRequire(join(workDir, "package.json"));
    return { workDir, load: (subpath): unknown => load(join(NAME, subpath)) };
}

async function buildCommit(commit: string, folder: string): Promise<void> {
    const source = join(folder, "source");
    const run = async (cwd: string, command: string, ...args: string[]): Promise<void> => {
        const { code, stderr } = await runProgram(command, args, { cwd, timeoutMs: LIMIT });
        if (code !== 0) throw new Error(`${command} ${args[0] ?? ""} failed: ${stderr}`);
    };
    mkdirSync(source);
    await run(ROOT, "git", "archive", "--output", join(source, "source.tar"), commit);
    await run(source, "tar", "-xf", "source.tar");
    await run(source, "npm", "ci");
    await run(source, "npm", "run", "build");
    cpSync(join(source, "dist"), join(folder, "dist"), { recursive: true });
    copyFileSync(join(source, "package.json"), join(folder, "package.json"));
    rmSync(source, { recursive: true });
}
