/** Runs a tool, jest or mocha in a child process, and returns its counts. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { formatElapsed } from "../progress";
import { countFailures, parseJestCounts, parseMochaCounts, sumCounts, type Counts } from "./counts";

export interface TestRun {
    readonly name: string;
    readonly files: readonly string[];
    readonly workers: number;
    /** Where the runner writes its JSON report. */
    readonly reportFile: string;
    readonly environment?: NodeJS.ProcessEnv;
    /** Mocha leaves out the tests that have this in their title, or in a suite's. */
    readonly excludedTag?: string;
}

/** Runs a command with node_modules/.bin on PATH. Any exit code but 0 counts as one failure. */
export async function runCommand(
    name: string,
    [command = "", ...args]: readonly string[],
    environment: NodeJS.ProcessEnv = {},
): Promise<Counts> {
    const started = performance.now();
    const env = { ...process.env, ...environment };
    env.PATH = [resolve("node_modules/.bin"), env.PATH].join(delimiter);
    const child = spawn(command, args, { stdio: ["ignore", "inherit", "inherit"], env });
    await once(child, "exit");
    console.log(`== ${name}: ${formatElapsed(performance.now() - started)}`);
    if (child.exitCode === 0) return countFailures();
    return countFailures(`${name}: ${command} exited with ${String(child.exitCode ?? child.signalCode)}`);
}

export function runJest(run: TestRun): Promise<Counts> {
    const report = ["--json", `--outputFile=${run.reportFile}`];
    const command = ["jest", `--maxWorkers=${run.workers}`, "--forceExit", ...report, "--runTestsByPath"];
    return runTests(run, command, parseJestCounts);
}

export function runMocha(run: TestRun): Promise<Counts> {
    const report = ["--reporter=tools/mocha/reporter.cjs", `--reporter-option=output=${run.reportFile}`];
    const workers = run.files.length > 1 ? ["--parallel", `--jobs=${run.workers}`] : [];
    const filter = run.excludedTag === undefined ? [] : [`--fgrep=${run.excludedTag}`, "--invert"];
    return runTests(run, ["mocha", "--forbid-only", ...workers, ...filter, ...report], parseMochaCounts);
}

async function runTests(
    { name, files, reportFile, environment }: TestRun,
    command: readonly string[],
    parseReport: (report: unknown) => Counts,
): Promise<Counts> {
    if (files.length === 0) return countFailures();
    rmSync(reportFile, { force: true });
    const exit = await runCommand(name, [...command, ...files], environment);
    if (!existsSync(reportFile)) return countFailures(`${name}: the runner ended without a report`);
    const counts = parseReport(JSON.parse(readFileSync(reportFile, "utf8")));
    if (counts.failed.length > 0) return counts;
    if (counts.passed + counts.skipped.length === 0) return countFailures(`${name}: no test ran`);
    // The runner can crash although no test failed.
    return sumCounts([counts, exit]);
}
