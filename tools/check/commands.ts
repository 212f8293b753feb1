/** Runs a tool, jest or mocha in a child process, and returns its counts. Its whole output goes to a log. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { formatElapsed } from "../progress";
import { countFailures, parseJestCounts, parseMochaCounts, sumCounts, type Counts } from "./counts";
import { status } from "./status";

export const REPORTS = join(".portcullis", "reports");

/** The lines of a log that are also printed: what a file cost, the title of a failure, and the reason for a skip. */
const PRINTED_LINE = /^== |^ *skipped: /;
/** A test file has ended. jest's files are too many to print. */
const FILE_LINE = /^(==|--) \S*: [\d.]+ s\b/;
const LINES_OF_FAILED_COMMAND = 60;
/** A server that a test left running can hold the command's output open for ever. */
const LAST_OUTPUT_MS = 2_000;

export interface TestRun {
    readonly name: string;
    readonly files: readonly string[];
    readonly workers: number;
    readonly environment?: NodeJS.ProcessEnv;
    /** For jest: runs only the tests whose full titles match. The others do not count as skipped. */
    readonly titles?: RegExp;
}

/** Runs a command with node_modules/.bin on PATH. Any exit code but 0 is one failure, with the end of the log. */
export async function runCommand(
    name: string,
    [command = "", ...args]: readonly string[],
    { environment, files }: Partial<TestRun> = {},
): Promise<Counts> {
    const started = performance.now();
    const log = getReportPath(name, "log");
    mkdirSync(REPORTS, { recursive: true });
    writeFileSync(log, "");
    const env = { ...process.env, ...environment };
    env.PATH = [resolve("node_modules/.bin"), env.PATH].join(delimiter);
    const child = spawn(command, args, { stdio: ["ignore", "pipe", "pipe"], env });
    const outputs = [child.stdout, child.stderr];
    await status.track(async (progress) => {
        let filesDone = 0;
        const showCount = (): void => {
            progress.step(name, files && `${filesDone} of ${files.length} files`);
        };
        showCount();
        // A worker of mocha names a failure at once, and the main process again when the file ends.
        const failures = new Set<string>();
        const ends = outputs.map((input) => {
            const lines = createInterface({ input }).on("line", (line) => {
                appendFileSync(log, `${line}\n`);
                if (PRINTED_LINE.test(line) && !failures.has(line)) status.print(line);
                if (line.startsWith("== failed: ")) failures.add(line);
                if (FILE_LINE.test(line)) filesDone += 1;
                showCount();
            });
            return once(lines, "close");
        });
        await once(child, "exit");
        await Promise.race([Promise.all(ends), sleep(LAST_OUTPUT_MS, undefined, { ref: false })]);
        for (const output of outputs) output.destroy();
    });
    status.print(`== ${name}: ${formatElapsed(performance.now() - started)}`);
    if (child.exitCode === 0) return countFailures();
    const code = String(child.exitCode ?? child.signalCode);
    const lastLines = readFileSync(log, "utf8").trimEnd().split("\n").slice(-LINES_OF_FAILED_COMMAND);
    return countFailures(
        [`${name}: ${command} exited with ${code}. The end of ${log}:`, ...lastLines].join("\n    "),
    );
}

export function runJest(run: TestRun): Promise<Counts> {
    const { titles } = run;
    const report = ["--json", `--outputFile=${getReportPath(run.name, "json")}`];
    const reporters = ["--reporters=default", "--reporters=./tools/jest/reporter.cjs"];
    const command = [
        "jest",
        ...reporters,
        `--maxWorkers=${run.workers}`,
        "--forceExit",
        ...(titles === undefined ? [] : [`--testNamePattern=${titles.source}`]),
        ...report,
        "--runTestsByPath",
    ];
    return runTests(run, command, (json) => parseJestCounts(json, titles));
}

/** Returns the seconds that each file took in the last run of jest by this name, from tools/jest/reporter.cjs. */
export function readFileTimes(name: string): ReadonlyMap<string, number> {
    const lines = readFileSync(getReportPath(name, "log"), "utf8").matchAll(/^-- (\S+): ([\d.]+) s$/gm);
    return new Map([...lines].map(([, path = "", seconds]) => [path, Number(seconds)]));
}

export function runMocha(run: TestRun): Promise<Counts> {
    const output = getReportPath(run.name, "json");
    const report = ["--reporter=tools/mocha/reporter.cjs", `--reporter-option=output=${output}`];
    const workers = run.files.length > 1 ? ["--parallel", `--jobs=${run.workers}`] : [];
    return runTests(run, ["mocha", "--forbid-only", ...workers, ...report], parseMochaCounts);
}

async function runTests(
    { name, files, environment }: TestRun,
    command: readonly string[],
    parseReport: (report: unknown) => Counts,
): Promise<Counts> {
    if (files.length === 0) return countFailures();
    const reportFile = getReportPath(name, "json");
    rmSync(reportFile, { force: true });
    status.print(`== ${name}: running ${files.length} ${files.length === 1 ? "file" : "files"}`);
    const exit = await runCommand(name, [...command, ...files], { files, environment });
    if (!existsSync(reportFile))
        return exit.failed.length > 0 ? exit : countFailures(`${name}: the runner ended without a report`);
    const counts = parseReport(JSON.parse(readFileSync(reportFile, "utf8")));
    if (counts.failed.length > 0) return counts;
    if (counts.passed + counts.skipped.length === 0) return countFailures(`${name}: no test ran`);
    // The runner can crash although no test failed.
    return sumCounts([counts, exit]);
}

function getReportPath(name: string, extension: "json" | "log"): string {
    return join(REPORTS, `${name.replaceAll(/\W+/g, "-")}.${extension}`);
}
