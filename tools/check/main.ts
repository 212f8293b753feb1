/** Implements `npm test` and `npm run check`: sets up, runs the tools, jest and mocha, and sums their counts. */
import { randomInt } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { availableParallelism, constants, totalmem } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { formatElapsed } from "../progress";
import { killAllDescendants, TERMINATION_SIGNALS } from "../pulumi/processes";
import { fetchNodeRelease, NODE_24 } from "../services/shared/node-release";
import { runCommand, runJest, runMocha, type TestRun } from "./commands";
import { countFailures, sumCounts, type Counts } from "./counts";
import {
    createPlan,
    HELP,
    isInNpmTest,
    isInSuite,
    isMostlyWaiting,
    isRepeatedInRehearsal,
    REHEARSAL_TAG,
    sortLongestFirst,
    UsageError,
    type Plan,
} from "./plan";
import { selectPrograms } from "./programs";
import { installPrograms } from "./setup";
import { failUnlistedSkips, findSkipReason } from "./skips";

/** Each core runs up to three test files with their servers, which need about 4 GiB together. */
const CORES = Math.max(1, Math.min(availableParallelism(), Math.round(totalmem() / 4 / 1024 ** 3)));
const REPORTS = join(".portcullis", "reports");
const CODE_FOLDERS =
    "provider workloads components policy sdk cli emulators generated test tools bench examples";
const TOOLS = [
    ["format", ["oxfmt", "--check"]],
    // oxlint also checks types.
    ["lint", ["oxlint"]],
    ["imports", ["depcruise", "--config", ".dependency-cruiser.cjs", ...CODE_FOLDERS.split(" ")]],
] as const;

async function runPlan(plan: Plan): Promise<Counts> {
    const { steps, candidates } = plan;
    const setup = sumCounts(await Promise.all([installPrograms(selectPrograms(plan)), buildPackage(plan)]));
    if (setup.failed.length > 0) return setup;

    const tools = TOOLS.filter(([step]) => steps.includes(step));
    const counts = await Promise.all(tools.map(([step, command]) => runCommand(step, command)));
    const tests = new Set(plan.tests);
    if (steps.includes("rehearsal")) {
        process.env.PORTCULLIS_SEED ??= String(randomInt(2 ** 31));
        for (const path of candidates)
            if (isRepeatedInRehearsal(path, readFileSync(path, "utf8"))) tests.add(path);
    }
    mkdirSync(REPORTS, { recursive: true });
    const unitTests = [...tests].filter(isUnitTest);
    // The sweeps run only once, and Node 24 is the faster at them.
    const onNode24 = steps.includes("node24")
        ? candidates.filter((path) => isUnitTest(path) && (isInNpmTest(path) || tests.has(path)))
        : [];
    const onThisNode = unitTests.filter((path) => isInNpmTest(path) || !onNode24.includes(path));
    const environment = steps.includes("node24") ? await prepareNode24() : {};
    counts.push(await runJest(describeRun("unit", onThisNode)));
    counts.push(await runJest({ ...describeRun("node24", onNode24), environment }));

    const others = [...tests].filter((path) => !isUnitTest(path));
    const working = describeRun("working", sortLongestFirst(others.filter((path) => !isMostlyWaiting(path))));
    const waiting = describeRun("waiting", sortLongestFirst(others.filter(isMostlyWaiting)), 2 * CORES);
    // The waiting files stay on this Node, so that the real engine runs the package on both.
    const runs = [{ ...working, environment }, waiting];
    const filter = steps.includes("rehearsal") ? {} : { excludedTag: REHEARSAL_TAG };
    return sumCounts([...counts, ...(await Promise.all(runs.map((run) => runMocha({ ...run, ...filter }))))]);
}

async function buildPackage({ steps, tests }: Plan): Promise<Counts> {
    if (tests.length === 0 && !steps.includes("node24")) return countFailures();
    // The type declarations take longer than the rest, and only the tests of packaging and pages read them.
    const needsTypes = tests.some((path) => /^test\/(integration|rehearsal)\/shared\//.test(path));
    return runCommand("build", ["node", "tools/build.mjs", ...(needsTypes ? [] : ["--quiet"])]);
}

function describeRun(name: string, files: readonly string[], workers = CORES): TestRun {
    return { name: `${name} tests`, files, workers, reportFile: join(REPORTS, `${name}.json`) };
}

function isUnitTest(path: string): boolean {
    return isInSuite(path, "unit");
}

/** Returns the variables that run tests on Node 24. Its compile cache shortens each of the providers' many starts. */
async function prepareNode24(): Promise<NodeJS.ProcessEnv> {
    const release = await fetchNodeRelease(NODE_24);
    if ("missing" in release) throw new Error(release.missing);
    return {
        PATH: [dirname(release.node), process.env.PATH].join(delimiter),
        NODE_COMPILE_CACHE: resolve("node_modules/.cache/node"),
    };
}

function printSummary(counts: Counts): void {
    const { PORTCULLIS_NO_SKIPS: noSkips, PORTCULLIS_SEED: seed } = process.env;
    const { passed, failed, skipped } = noSkips === "1" ? failUnlistedSkips(counts) : counts;
    for (const title of skipped)
        console.log(`skipped: ${title} (${findSkipReason(title) ?? "the reason is in its title, or above"})`);
    for (const failure of failed) console.log(`\nfailed: ${failure}`);
    if (seed !== undefined) console.log(`\nPORTCULLIS_SEED=${seed} repeats this run's random cases.`);
    console.log(`\nIt took ${formatElapsed(performance.now())}.`);
    console.log(`${passed} passed, ${failed.length} failed, ${skipped.length} skipped`);
    if (failed.length > 0) process.exitCode = 1;
}

async function main([command = "", ...words]: readonly string[]): Promise<void> {
    if (words.some((word) => ["--help", "-h", "help"].includes(word))) {
        console.log(HELP);
        return;
    }
    process.on("exit", killAllDescendants);
    for (const signal of TERMINATION_SIGNALS)
        process.on(signal, () => process.exit(128 + constants.signals[signal]));
    const paths = readdirSync("test", { recursive: true, encoding: "utf8" }).map((path) =>
        join("test", path),
    );
    printSummary(await runPlan(createPlan(command, words, paths)));
}

main(process.argv.slice(2)).catch((error: unknown) => {
    if (error instanceof UsageError) {
        console.error(`${error.message}\n\n${HELP}`);
        process.exitCode = 2;
    } else printSummary(countFailures(String(error)));
});
