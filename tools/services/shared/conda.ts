/** Installs programs from conda-forge with `micromamba`, which takes seconds where a build takes minutes. */
import { copyFile, readdir, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { runProgram } from "../../pulumi/processes";
import { ensureCached } from "./program-cache";

const TIMEOUT_MS = 5 * 60_000;

interface CondaPackage {
    readonly name: string;
    readonly version: string;
}

/** Installs one program of a package unless it is cached. Returns its path, or the reason why it is missing. */
export async function findCondaProgram(
    source: CondaPackage,
    program = source.name,
): Promise<{ readonly path: string } | { readonly missing: string }> {
    const cached = await ensureCached(`${source.name}-${source.version}`, program, (staging) =>
        installFromConda(source, program, staging),
    );
    return "why" in cached ? { missing: cached.why } : cached;
}

/** Installs a package with its dependencies. Rejects with a one-line reason on failure. */
export async function createCondaEnvironment({ name, version }: CondaPackage, prefix: string): Promise<void> {
    const channel = ["--override-channels", "--channel", "conda-forge"];
    const args = ["create", "--yes", "--quiet", "--prefix", prefix, ...channel, `${name}=${version}`];
    const result = await runProgram("micromamba", args, { timeoutMs: TIMEOUT_MS }).catch(() => {
        throw new Error("micromamba is not installed");
    });
    if (result.timedOut) throw new Error(`installing ${name} ${version} from conda-forge took too long`);
    if (result.code !== 0) throw new Error(`conda-forge's ${name} ${version} cannot be installed`);
}

/** Copies one program of a conda package into `folder`. Rejects with a one-line reason on failure. */
export async function installFromConda(
    { name, version }: CondaPackage,
    program: string,
    folder: string,
): Promise<void> {
    const prefix = join(folder, "conda");
    try {
        await createCondaEnvironment({ name, version }, prefix);
        // Prefer `bin`, but search everywhere: Terraform providers are installed in Terraform's plugin folder.
        const files = await readdir(prefix, { recursive: true });
        const candidates = files.filter((file) => basename(file) === program);
        const path = candidates.find((file) => file === join("bin", program)) ?? candidates[0];
        if (path === undefined) throw new Error(`conda-forge's ${name} ${version} has no ${program}`);
        await copyFile(join(prefix, path), join(folder, program));
    } finally {
        await rm(prefix, { recursive: true, force: true });
    }
}
