/** Creates the temporary folders, emulators and stacks that a benchmark needs, and cleans them up afterwards. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { startOutscaleEmulator, type RunningEmulator } from "../emulators/outscale";
import { ensureLanguageHost } from "../test/support/shared/sdk/language-host";
import type { Progress } from "../tools/progress";
import { findPulumi } from "../tools/pulumi/cli";
import type { StackConfig } from "../tools/pulumi/config";
import { openStack, type EngineStack, type StackOptions } from "../tools/pulumi/engine";
import { writeRealisticLaunchers } from "./launchers";
import { NO_PLUGINS } from "../tools/pulumi/plugins";

/** The Pulumi project name of all benchmark stacks. */
export const PROJECT = "portcullis-bench";

/** Tracks the resources of one benchmark. `close` releases them, and may be called at any time. */
export class Scope {
    readonly #cleanups: (() => Promise<void> | void)[] = [];

    constructor(readonly progress: Progress) {}

    createFolder(): string {
        const folder = mkdtempSync(join(tmpdir(), "portcullis-bench-"));
        this.#cleanups.push(() => {
            rmSync(folder, { recursive: true, force: true });
        });
        return folder;
    }

    onClose(cleanup: () => Promise<void> | void): void {
        this.#cleanups.push(cleanup);
    }

    /** Starts an emulated OUTSCALE account in this process. */
    async startEmulator(): Promise<RunningEmulator> {
        const emulator = await startOutscaleEmulator({ directory: this.createFolder() });
        this.#cleanups.push(() => emulator.stop());
        return emulator;
    }

    /** Creates a real Pulumi stack with its backend in `directory`, configured for `emulator` if one is given. */
    async createStack(
        name: string,
        program: PulumiFn,
        {
            emulator,
            plugins = NO_PLUGINS,
            directory = this.createFolder(),
            asProject,
        }: { emulator?: RunningEmulator } & Partial<
            Pick<StackOptions, "directory" | "plugins" | "asProject">
        > = {},
    ): Promise<EngineStack> {
        const cli = await findPulumi({ progress: this.progress });
        const stack = await openStack({
            project: PROJECT,
            stack: name,
            program,
            directory,
            workDir: process.cwd(),
            cli,
            plugins,
            ...(asProject && { asProject }),
            ...(emulator && { config: toStackConfig(emulator) }),
        });
        // `openStack` writes fast provider launchers for tests. Replace them, because they would distort the timings.
        writeRealisticLaunchers(join(directory, "bin"));
        if (asProject) ensureLanguageHost(directory, cli);
        this.#cleanups.push(() => void stack.kill());
        return stack;
    }

    /** Runs the cleanup functions in reverse order of registration. */
    async close(): Promise<void> {
        while (this.#cleanups.length > 0) await this.#cleanups.pop()?.();
    }
}

/** Returns the program or service that a lookup found. If it is missing on this machine, throws with the reason. */
export function requireAvailable<T extends object>(lookup: T | { readonly missing: string }): T {
    if ("missing" in lookup) throw new Error(lookup.missing);
    return lookup;
}

function toStackConfig({ endpoint, caFile, region, accessKey, secretKey }: RunningEmulator): StackConfig {
    return {
        "outscale:endpoint": endpoint,
        "outscale:caFile": caFile,
        "outscale:region": region,
        "outscale:accessKeyId": accessKey,
        "outscale:secretKeyId": { secret: secretKey },
    };
}
