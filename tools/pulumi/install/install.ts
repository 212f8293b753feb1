/** Installs a complete Pulumi distribution with the official installer. */
import { mkdirSync, renameSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import type { Progress } from "../../progress";
import { runProgram } from "../processes";
import type { PulumiRelease } from "./version";

const CONNECT_TIMEOUT_MS = 5_000;
const INSTALL_TIMEOUT_MS = 4 * 60_000;

/**
 * Installs Pulumi into `root` with the Automation API's `PulumiCommand.install`. The installer has no timeout, so it
 * runs in a child process that can be killed together with its descendants.
 */
export async function installPulumi(
    root: string,
    progress: Progress,
    { version }: PulumiRelease,
): Promise<void> {
    await checkInstallerReachable();
    progress.step(`Installing Pulumi ${version}`);
    const tempFolder = `${root}.installing`;
    rmSync(tempFolder, { recursive: true, force: true });
    mkdirSync(dirname(tempFolder), { recursive: true });
    const args = ["-e", buildInstallScript(tempFolder, version)];
    const result = await runProgram(process.execPath, args, { timeoutMs: INSTALL_TIMEOUT_MS });
    if (result.code !== 0) {
        rmSync(tempFolder, { recursive: true, force: true });
        const lastLine = result.stderr.trim().split("\n").at(-1) ?? "no message";
        const problem = result.timedOut ? "took too long" : `failed (${lastLine})`;
        throw new Error(`the official installer ${problem}`);
    }
    // An interrupted build of Pulumi from source may have left folders in `root`, which would make the rename fail.
    rmSync(root, { recursive: true, force: true });
    renameSync(tempFolder, root);
    progress.done(`Installed Pulumi ${version}.`);
}

/** Throws within seconds if the installer cannot be downloaded. Pulumi itself would retry for minutes. */
async function checkInstallerReachable(): Promise<void> {
    try {
        const response = await fetch("https://get.pulumi.com/install.sh", {
            method: "HEAD",
            signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS),
        });
        if (!response.ok) throw new Error(response.status.toString());
    } catch {
        throw new Error("the official installer could not be reached");
    }
}

function buildInstallScript(root: string, version: string): string {
    const automation = require.resolve("@pulumi/pulumi/automation");
    // Use the same copy of semver as Pulumi's SDK.
    const semver = createRequire(automation).resolve("semver");
    return `
        const { PulumiCommand } = require(${JSON.stringify(automation)});
        const { SemVer } = require(${JSON.stringify(semver)});
        PulumiCommand.install({ root: ${JSON.stringify(root)}, version: new SemVer("${version}") })
            .catch((error) => { console.error(error.message); process.exit(1); });`;
}
