/** Implements `npm test` and `npm run check`: sets up, runs the tools, jest and mocha, and sums their counts. */
import { readdirSync } from "node:fs";
import { availableParallelism, constants, totalmem } from "node:os";
import { join, resolve } from "node:path";
import { formatElapsed } from "../progress";
import { OLDER_PULUMI } from "../pulumi/install/version";
import { killAllDescendants, TERMINATION_SIGNALS } from "../pulumi/processes";
import { readFileTimes, REPORTS, runCommand, runJest, runMocha, type TestRun } from "./commands";
import { countFailures, failSkips, sumCounts, type Counts } from "./counts";
import { CAPABILITIES, createTitlePattern } from "./coverage";
import {
    createPlan,
    describeRemainder,
    HELP,
    isInSuite,
    isMostlyWaiting,
    isSweepFor,
    sortLongestFirst,
    UsageError,
    type Plan,
} from "./plan";
import { selectPrograms } from "./programs";
import { deriveSeedFromCommit, selectRepeats } from "./rehearsal";
import { installPrograms } from "./setup";
import { selectSlowTests, UPDATE_SLOW_TESTS, writeSlowTests } from "./slow-tests";

/** Each core runs up to three test files with their servers, which need about 4 GiB together. */
const CORES = Math.max(1, Math.min(availableParallelism(), Math.round(totalmem() / 4 / 1024 ** 3)));
const CODE_FOLDERS =
    "provider workloads components policy sdk cli emulators generated test tools bench examples";
const UNIT_TESTS = "unit tests";
const TOOLS = [
    ["format", ["oxfmt", "--check"]],
    // oxlint also checks types.
    ["lint", ["oxlint"]],
    ["imports", ["depcruise", "--config", ".dependency-cruiser.cjs", ...CODE_FOLDERS.split(" ")]],
] as const;

/** The unit tests start at once. Only README's program waits for the Pulumi CLI, whose first build takes minutes. */
async function runNpmTest(plan: Plan): Promise<Counts> {
    const installed = installPrograms(selectPrograms(plan));
    const build = await buildPackage(plan);
    if (build.failed.length > 0) return build;
    const name = plan.capabilities === CAPABILITIES ? "quick unit tests" : "unit and simulated tests";
    const unitTests = runJestFor(plan, name, plan.tests.filter(isJestTest));
    const others = plan.tests.filter((path) => !isJestTest(path));
    const mainJob = installed.then((setup) =>
        setup.failed.length > 0 ? setup : runMocha(describeRun("the program of README", others)),
    );
    return sumCounts(await Promise.all([unitTests, mainJob]));
}

async function runCheck(plan: Plan): Promise<Counts> {
    const { steps, tests } = plan;
    const setup = sumCounts(await Promise.all([installPrograms(selectPrograms(plan)), buildPackage(plan)]));
    if (setup.failed.length > 0) return setup;

    const tools = TOOLS.filter(([step]) => steps.includes(step));
    const unitTests = tests.filter((path) => isInSuite(path, "unit"));
    const simulated = tests.filter((path) => isInSuite(path, "simulated"));
    const counts = await Promise.all([
        ...tools.map(([step, command]) => runCommand(step, command)),
        runJestFor(plan, "simulated deployments", simulated),
    ]);
    counts.push(await runJestFor(plan, UNIT_TESTS, unitTests));

    const others = sortLongestFirst(tests.filter((path) => !isJestTest(path)));
    const working = describeRun(
        "working tests",
        others.filter((path) => !isMostlyWaiting(path)),
    );
    const waiting = describeRun("waiting tests", others.filter(isMostlyWaiting), 2 * CORES);
    return sumCounts([...counts, ...(await Promise.all([working, waiting].map(runMocha)))]);
}

/** Runs the sweeps after the other files, and only for the components of the plan's capabilities. */
async function runJestFor(plan: Plan, name: string, files: readonly string[]): Promise<Counts> {
    const { whole = [], sweeps = [] } = Object.groupBy(files, (path) =>
        isSweepFor(plan, path) ? "sweeps" : "whole",
    );
    const titles = createTitlePattern(plan.capabilities);
    return sumCounts([
        await runJest(describeRun(name, whole)),
        await runJest({ ...describeRun(`shared ${name}`, sweeps), titles }),
    ]);
}

/** A failed file may have ended early, so only a run without failures changes the list. */
async function updateSlowTests(plan: Plan): Promise<Counts> {
    const counts = await runCheck(plan);
    if (counts.failed.length === 0) writeSlowTests(selectSlowTests(readFileTimes(UNIT_TESTS)));
    return counts;
}

/** Runs one part for each capability. Each has its own setup and verdict, and a failed one does not stop the others. */
async function runRehearsal(plan: Plan): Promise<Counts> {
    process.env.PORTCULLIS_SEED ||= deriveSeedFromCommit();
    const build = await buildPackage(plan);
    if (build.failed.length > 0) return build;
    const parts: Counts[] = [];
    const verdicts: string[] = [];
    for (const capability of plan.capabilities) {
        const started = performance.now();
        const counts = await runRehearsalPart(
            createPlan("check", ["rehearsal", capability], plan.candidates),
        );
        const elapsed = formatElapsed(performance.now() - started);
        const again =
            counts.failed.length > 0 ? `. Run it alone: npm run check -- rehearsal ${capability}` : "";
        parts.push(counts);
        verdicts.push(`== rehearsal ${capability}: ${formatCounts(counts)}, in ${elapsed}${again}`);
        if (capability !== plan.capabilities.at(-1)) console.log(verdicts.at(-1));
    }
    console.log(`\n${verdicts.join("\n")}`);
    return sumCounts(parts);
}

async function runRehearsalPart(part: Plan): Promise<Counts> {
    const setup = await installPrograms(selectPrograms(part));
    if (setup.failed.length > 0) return setup;
    const name = `rehearsal ${part.capabilities.join(" ")}`;
    const { inJestWithSeed, withSeed, onOlderPulumi } = selectRepeats(part.candidates);
    const random = describeRun(`${name}, random unit tests`, inJestWithSeed);
    const older = describeRun(
        `${name}, Pulumi ${OLDER_PULUMI.version}`,
        sortLongestFirst(onOlderPulumi),
        2 * CORES,
    );
    return sumCounts([
        await runJest({ ...random, environment: { PORTCULLIS_ALL_ARGUMENTS: "1" } }),
        await runMocha(describeRun(name, sortLongestFirst([...part.tests, ...withSeed]), 2 * CORES)),
        await runMocha({ ...older, environment: { PORTCULLIS_OLDER_PULUMI: "1" } }),
    ]);
}

async function buildPackage({ tests }: Plan): Promise<Counts> {
    if (tests.length === 0) return countFailures();
    // The type declarations take longer than the rest, and only the tests of packaging, pages and policy packs read them.
    const needsTypes = tests.some((path) =>
        /^test\/(integration\/shared|rehearsal\/(shared|fleet))\//.test(path),
    );
    return runCommand("build", ["node", "tools/build.mjs", ...(needsTypes ? [] : ["--quiet"])]);
}

function describeRun(name: string, files: readonly string[], workers = CORES): TestRun {
    return { name, files, workers };
}

function isJestTest(path: string): boolean {
    return isInSuite(path, "unit", "simulated");
}

function formatCounts({ passed, failed, skipped }: Counts): string {
    return `${passed} passed, ${failed.length} failed, ${skipped.length} skipped`;
}

function printSummary(counts: Counts, remainder?: string): void {
    const { PORTCULLIS_NO_SKIPS: noSkips, PORTCULLIS_SEED: seed } = process.env;
    const verdict = noSkips === "1" ? failSkips(counts) : counts;
    const { failed, skipped } = verdict;
    for (const title of skipped) console.log(`skipped: ${title} (the reason is in its title, or above)`);
    for (const failure of failed) console.log(`\nfailed: ${failure}`);
    if (failed.length > 0) console.log(`\nThe whole output is in ${REPORTS}.`);
    if (seed !== undefined) console.log(`\nPORTCULLIS_SEED=${seed} repeats this run's random cases.`);
    if (remainder !== undefined) console.log(`\n${remainder}`);
    console.log(`\nIt took ${formatElapsed(performance.now())}.`);
    console.log(formatCounts(verdict));
    if (failed.length > 0) process.exitCode = 1;
}

async function main([command = "", ...words]: readonly string[]): Promise<void> {
    if (words.some((word) => ["--help", "-h", "help"].includes(word))) {
        console.log(HELP);
        return;
    }
    // The compile cache shortens each of the providers' many starts.
    process.env.NODE_COMPILE_CACHE ??= resolve("node_modules/.cache/node");
    process.on("exit", killAllDescendants);
    for (const signal of TERMINATION_SIGNALS)
        process.on(signal, () => process.exit(128 + constants.signals[signal]));
    const paths = readdirSync("test", { recursive: true, encoding: "utf8" }).map((path) =>
        join("test", path),
    );
    const plan = createPlan(command, words, paths);
    if (command === "test") printSummary(await runNpmTest(plan), describeRemainder(plan));
    else if (words.includes(UPDATE_SLOW_TESTS)) printSummary(await updateSlowTests(plan));
    else printSummary(await (plan.steps.includes("rehearsal") ? runRehearsal(plan) : runCheck(plan)));
}

main(process.argv.slice(2)).catch((error: unknown) => {
    if (error instanceof UsageError) {
        console.error(`${error.message}\n\n${HELP}`);
        process.exitCode = 2;
    } else printSummary(countFailures(String(error)));
});
