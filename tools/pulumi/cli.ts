/** Finds the Pulumi CLI. If there is none, installs the official release or builds the CLI from its Go module. */
import { existsSync } from "node:fs";
import { access, constants } from "node:fs/promises";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { silentProgress, type Progress } from "../progress";
import { buildPulumi, BuildError } from "./install/build";
import { installPulumi } from "./install/install";
import { withLock } from "./lock";
import { runProgram } from "./processes";
import { NEWEST_PULUMI, OLDER_PULUMI, type PulumiRelease } from "./install/version";

export interface PulumiCli {
    /** The absolute path of the executable. */
    readonly command: string;
    /** The version, without a leading "v". */
    readonly version: string;
    readonly origin: "path" | "installed" | "built";
    /** Whether `pulumi-language-nodejs`, which `pulumi up` needs for Node projects, is beside the CLI or on PATH. */
    readonly hasLanguageHost: boolean;
}

interface FindOptions {
    readonly progress?: Progress;
    /** The folder for a downloaded or built CLI. Default: `~/.cache/portcullis/pulumi`. */
    readonly cache?: string;
    readonly environment?: Readonly<Record<string, string | undefined>>;
    /** Replacements for the real installation and build, for tests. */
    readonly installers?: Installers;
}

/** The two ways to get a CLI. Each atomically creates `<root>/bin/pulumi`, or throws an error with the reason. */
export interface Installers {
    install(root: string, progress: Progress, release: PulumiRelease): Promise<void>;
    build(root: string, progress: Progress, release: PulumiRelease): Promise<void>;
}

/** Thrown if there is no Pulumi CLI and none can be installed or built. */
export class PulumiMissingError extends Error {
    constructor(
        version: string,
        public readonly failures: readonly string[],
    ) {
        super(
            "The Pulumi CLI is needed, but could not be obtained: " +
                failures.join("; ") +
                `. Install Pulumi ${version} (https://www.pulumi.com/docs/install), ` +
                "or install Go 1.26.6 or later so that it can be built here, then run this again.",
        );
        this.name = "PulumiMissingError";
    }
}

export function getDefaultCacheFolder(): string {
    return join(homedir(), ".cache", "portcullis", "pulumi");
}

/**
 * Returns the Pulumi CLI on PATH or in the cache. If there is none, installs or builds one into the cache, under a
 * lock, so that concurrent processes do the work once. PORTCULLIS_OLDER_PULUMI=1 chooses the older release, whatever is on PATH.
 * @throws PulumiMissingError if both the installation and the build fail
 */
export async function findPulumi(options: FindOptions = {}): Promise<PulumiCli> {
    const progress = options.progress ?? silentProgress;
    const { PATH, PORTCULLIS_OLDER_PULUMI } = options.environment ?? process.env;
    const release = PORTCULLIS_OLDER_PULUMI === "1" ? OLDER_PULUMI : NEWEST_PULUMI;
    const searchPath = release === OLDER_PULUMI ? "" : (PATH ?? "");
    const commandOnPath = await findProgram("pulumi", searchPath);
    if (commandOnPath !== undefined) return inspectCli(commandOnPath, "path", searchPath);

    const root = join(options.cache ?? getDefaultCacheFolder(), `v${release.version}`);
    const command = join(root, "bin", "pulumi");
    if (!existsSync(command)) {
        const installers = options.installers ?? { install: installPulumi, build: buildPulumi };
        const onWait = (): void => {
            progress.step("Waiting for another process that is getting the Pulumi CLI");
        };
        await withLock(`${root}.lock`, () => installOrBuild(root, release, installers, progress), onWait);
    }
    // Only the official distribution includes the language host; the Go build produces just the CLI.
    const origin = existsSync(join(dirname(command), "pulumi-language-nodejs")) ? "installed" : "built";
    return inspectCli(command, origin, searchPath);
}

async function installOrBuild(
    root: string,
    release: PulumiRelease,
    installers: Installers,
    progress: Progress,
): Promise<void> {
    const command = join(root, "bin", "pulumi");
    // Another process may have installed the CLI while this one waited for the lock.
    if (existsSync(command)) return;
    const failures = ["no `pulumi` on PATH"];
    for (const method of ["install", "build"] as const) {
        try {
            await installers[method](root, progress, release);
            return;
        } catch (error) {
            const reason = error instanceof Error ? error.message : String(error);
            failures.push(reason);
            if (error instanceof BuildError) progress.fail(reason);
        }
    }
    throw new PulumiMissingError(release.version, failures);
}

async function inspectCli(
    command: string,
    origin: PulumiCli["origin"],
    searchPath: string,
): Promise<PulumiCli> {
    const hostSearchPath = [dirname(command), searchPath].join(delimiter);
    const [{ code, stdout, stderr }, languageHost] = await Promise.all([
        runProgram(command, ["version"], {
            timeoutMs: 30_000,
            environment: { PULUMI_SKIP_UPDATE_CHECK: "1" },
        }),
        findProgram("pulumi-language-nodejs", hostSearchPath),
    ]);
    if (code !== 0) throw new Error(`${command} does not run: ${stderr.trim()}. Reinstall it.`);
    return {
        command,
        version: stdout.trim().replace(/^v/, ""),
        origin,
        hasLanguageHost: languageHost !== undefined,
    };
}

/** Returns the absolute path of the executable `name` in `searchPath`, a list of folders in the format of PATH. */
export async function findProgram(name: string, searchPath: string): Promise<string | undefined> {
    for (const folder of searchPath.split(delimiter)) {
        if (folder === "") continue;
        const candidate = resolve(folder, name);
        try {
            await access(candidate, constants.X_OK);
            return candidate;
        } catch {
            // Not in this folder.
        }
    }
    return undefined;
}
