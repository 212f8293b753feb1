/** Builds the Pulumi CLI from source with Go, at the versions that a go.mod and go.sum pin. */
import { mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { formatElapsed, type Progress } from "../../progress";
import { GO_BUILD_ENVIRONMENT, GO_COMPILER_FLAGS } from "../../services/shared/go-build";
import { runProgram, type ProgramResult } from "../processes";
import type { PulumiRelease } from "./version";

const GO_PACKAGE = "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi";
/** The number of packages that `go list -deps` lists for the CLI. Used only to show progress. */
const TOTAL_PACKAGES = 1710;
/** A build with an empty Go cache takes five minutes on two idle cores, and an hour on busy ones. */
const TIMEOUT_MS = 2 * 60 * 60_000;

/** Thrown if Go is installed but the build fails. The message has the compiler's last lines. */
export class BuildError extends Error {
    override readonly name = "BuildError";
}

/** Builds `<root>/bin/pulumi` and reports progress. Throws if Go is missing or the build fails. */
export async function buildPulumi(root: string, progress: Progress, release: PulumiRelease): Promise<void> {
    const binFolder = join(root, "bin");
    const tempBinary = join(binFolder, `.pulumi.${process.pid.toString()}`);
    mkdirSync(binFolder, { recursive: true });
    const startTime = Date.now();
    const counts = { downloaded: 0, compiled: 0 };
    const showProgress = (): void => {
        let detail = "";
        if (counts.compiled > 0) detail = `${counts.compiled} of up to ${TOTAL_PACKAGES} packages compiled, `;
        else if (counts.downloaded > 0) detail = `${counts.downloaded} modules downloaded, `;
        progress.step(
            `Building Pulumi ${release.version} with Go, once (some minutes)`,
            `${detail}${formatElapsed(Date.now() - startTime)}`,
        );
    };
    const timer = setInterval(showProgress, 1000);
    try {
        showProgress();
        const result = await compile(release, tempBinary, (line) => {
            if (line.startsWith("go: downloading")) counts.downloaded += 1;
            else counts.compiled += 1;
        });
        if (result.code !== 0) throw new BuildError(`building it with Go ${describeBuildFailure(result)}`);
        renameSync(tempBinary, join(binFolder, "pulumi"));
        progress.done(`Built Pulumi ${release.version} in ${formatElapsed(Date.now() - startTime)}.`);
    } finally {
        clearInterval(timer);
        rmSync(tempBinary, { force: true });
    }
}

async function compile(
    release: PulumiRelease,
    outputPath: string,
    onLine: (line: string) => void,
): Promise<ProgramResult> {
    const ldflags = `-X github.com/pulumi/pulumi/sdk/v3/go/common/version.Version=v${release.version}`;
    // -v prints each package as it is compiled; -s and -w omit debugging information.
    const args = ["build", "-v", GO_COMPILER_FLAGS, "-ldflags", `-s -w ${ldflags}`, "-o", outputPath];
    let partialLine = "";
    try {
        return await runProgram("go", [...args, GO_PACKAGE], {
            cwd: release.module,
            environment: GO_BUILD_ENVIRONMENT,
            timeoutMs: TIMEOUT_MS,
            onStderr: (text) => {
                const lines = (partialLine + text).split("\n");
                partialLine = lines.pop() ?? "";
                for (const line of lines) onLine(line);
            },
        });
    } catch {
        throw new Error("there is no `go` to build it with");
    }
}

function describeBuildFailure(result: ProgramResult): string {
    if (result.timedOut)
        return `took longer than ${formatElapsed(TIMEOUT_MS)}. Compiled packages are cached: run the command again to resume`;
    // Go prints both package names and errors to stderr. The errors come last.
    const errors = result.stderr.trim().split("\n").slice(-5).join("\n");
    return `failed: ${errors}`;
}
