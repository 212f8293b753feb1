/** Turns the steps and test files of `npm run check` into jobs, each with its expected duration and prerequisites. */
import { createProgress } from "../progress";
import { findPulumi } from "../pulumi/cli";
import { findNodeProjectSkipReason } from "../pulumi/cli-project";
import { findTrustManager } from "../services/kubernetes/trust-manager";
import { findCertManager } from "../services/kubernetes/cert-manager";
import { findKeycloak } from "../services/aws/keycloak";
import { findMoto } from "../services/aws/moto";
import { findKubernetesProvider, findTerraformProvider } from "../pulumi/plugins/programs";
import { findKubernetes } from "../services/kubernetes/kubernetes";
import { findPebble } from "../services/kubernetes/pebble";
import { findVault } from "../services/vault/programs";
import { findSealPlugin } from "../services/vault/seal-plugin";
import { runCommand, runJest, runMocha, type Result } from "./commands";
import { ZERO_COUNTS } from "./counts";
import { DECLARATIONS_JOB, findPrerequisites, PROGRAMS, type Program } from "./prerequisites";
import type { Job } from "./schedule";
import { getTestSuite, type TestSuite } from "./tests";
import type { ToolStep } from "./arguments";

/** The work that one run of `npm test` or `npm run check` does. */
export interface Plan {
    readonly toolSteps: readonly ToolStep[];
    readonly tests: readonly string[];
    /** End-to-end tests to run a second time, with ordinary `pulumi` commands instead of the test harness. */
    readonly pulumiCliTests: readonly string[];
}

/** Durations in seconds, keyed by job name or test file. */
export type Durations = Readonly<Record<string, number>>;

/** Assumed duration of a test file that has never been timed. */
const DEFAULT_SECONDS: Readonly<Record<TestSuite, number>> = {
    unit: 1,
    explore: 60,
    integration: 12,
    e2e: 40,
    rehearsal: 900,
};
/**
 * Target duration of a batch of test files: long enough to justify a process, and short enough to balance two cores.
 */
const BATCH_SECONDS = 90;
/** Unit tests run quickly but load many modules, so each additional process costs ten seconds. */
const MAX_UNIT_BATCHES = 2;
/** Integration tests shorter than this share a process, because starting a process takes two seconds. */
const SHORT_TEST_SECONDS = 25;

/** A command line, preceded by its expected duration. */
type Command = readonly [seconds: number, command: string, ...args: string[]];
const BUILD: Command = [10, "node", "tools/build.mjs", "--quiet"];
/** Builds the type declarations separately, so that tests can start as soon as the code is built. */
const BUILD_DECLARATIONS: Command = [20, "node", "tools/bundle-types.mjs"];
const FORMAT: Command = [1, "oxfmt", "--check"];
/** oxlint also checks types. */
const LINT: Command = [20, "oxlint"];
const SOURCE_FOLDERS = [
    "provider",
    "workloads",
    "components",
    "policy",
    "sdk",
    "cli",
    "emulators",
    "generated",
    "test",
    "tools",
    "bench",
    "examples",
];
const CHECK_IMPORTS: Command = [10, "depcruise", "--config", ".dependency-cruiser.cjs", ...SOURCE_FOLDERS];

/**
 * The function that finds or installs each external program. Each runs as a separate job, outside the tests' timeouts,
 * because building a program on a new machine takes minutes.
 */
const INSTALLERS: Readonly<Record<Program, () => Promise<unknown>>> = {
    "Pulumi CLI": () => findPulumi({ progress: createProgress(process.stdout) }),
    "Kubernetes API server": findKubernetes,
    "AWS provider": () => findTerraformProvider("aws"),
    "Kubernetes provider": findKubernetesProvider,
    moto: findMoto,
    Pebble: findPebble,
    "cert-manager": findCertManager,
    "trust-manager": findTrustManager,
    "seal plugin": findSealPlugin,
    Keycloak: findKeycloak,
    Vault: findVault,
};

export function createJobs(
    { toolSteps, tests, pulumiCliTests }: Plan,
    durations: Durations,
    tempDir: string,
    { isBuilt = false } = {},
): readonly Job<Result>[] {
    const estimateSeconds = (test: string): number =>
        durations[test] ?? DEFAULT_SECONDS[getTestSuite(test) ?? "unit"];
    const unitTests = tests.filter((test) => getTestSuite(test) === "unit");
    const mochaTests = tests.filter((test) => getTestSuite(test) !== "unit");
    const prerequisitesByTest = new Map(
        [...mochaTests, ...pulumiCliTests].map((test) => [test, findPrerequisites(test)]),
    );
    const allPrerequisites = new Set([...prerequisitesByTest.values()].flat());
    const needsDeclarations = toolSteps.includes("build") || allPrerequisites.has(DECLARATIONS_JOB);
    const needsBuild = needsDeclarations || unitTests.length + mochaTests.length + pulumiCliTests.length > 0;
    const commandJob = (name: string, after: readonly string[], command: Command): Job<Result> => {
        const [seconds, ...commandLine] = command;
        return { name, seconds, after, work: () => runCommand(tempDir, ...commandLine) };
    };
    const listPrerequisites = (test: string): readonly string[] => [
        "build",
        ...(prerequisitesByTest.get(test) ?? []),
    ];
    const isShort = (test: string): boolean =>
        getTestSuite(test) === "integration" && estimateSeconds(test) < SHORT_TEST_SECONDS;
    const shortTests = mochaTests.filter(isShort);
    // Short tests share a process only with tests that have the same prerequisites.
    const prerequisiteSets = new Set(shortTests.map((test) => listPrerequisites(test).join()));
    return [
        ...(needsBuild && !isBuilt ? [commandJob("build", [], BUILD)] : []),
        ...(needsDeclarations ? [commandJob(DECLARATIONS_JOB, ["build"], BUILD_DECLARATIONS)] : []),
        ...(toolSteps.includes("format") ? [commandJob("format", [], FORMAT)] : []),
        ...(toolSteps.includes("lint") ? [commandJob("lint", [], LINT)] : []),
        ...(toolSteps.includes("imports") ? [commandJob("imports", [], CHECK_IMPORTS)] : []),
        ...PROGRAMS.filter((program) => allPrerequisites.has(program)).map((program): Job<Result> => ({
            name: program,
            seconds: durations[program] ?? 60,
            work: () =>
                INSTALLERS[program]().then(
                    () => ({ counts: ZERO_COUNTS }),
                    // Only the tests that need this program fail; the other jobs continue.
                    (error: unknown) => ({
                        counts: { ...ZERO_COUNTS, failed: 1, failures: [`${program}: ${String(error)}`] },
                    }),
                ),
        })),
        ...splitIntoBatches(unitTests, estimateSeconds, MAX_UNIT_BATCHES).map(
            ([files, seconds], index): Job<Result> => ({
                name: `unit tests, part ${index + 1}`,
                seconds,
                after: ["build"],
                work: () => runJest(tempDir, files),
            }),
        ),
        ...[...prerequisiteSets].flatMap((prerequisites) =>
            splitIntoBatches(
                shortTests.filter((test) => listPrerequisites(test).join() === prerequisites),
                estimateSeconds,
            ).map(([files, seconds]): Job<Result> => ({
                name: files.length === 1 ? String(files[0]) : `${files.length} files: ${files.join(", ")}`,
                seconds,
                after: listPrerequisites(String(files[0])),
                work: () => runMocha(tempDir, files),
            })),
        ),
        ...mochaTests
            .filter((test) => !isShort(test))
            .map((test): Job<Result> => ({
                name: test,
                seconds: estimateSeconds(test),
                after: listPrerequisites(test),
                work: () => runMocha(tempDir, [test]),
            })),
        ...pulumiCliTests.map((test): Job<Result> => ({
            name: `${test} by plain pulumi`,
            seconds: estimateSeconds(test),
            after: listPrerequisites(test),
            work: () => rerunWithPulumiCli(tempDir, test),
        })),
    ];
}

/** Splits files into batches of about equal duration, with the longest file first in each. */
export function splitIntoBatches(
    files: readonly string[],
    estimateSeconds: (file: string) => number,
    maxBatches = Infinity,
): readonly (readonly [files: readonly string[], seconds: number])[] {
    const totalSeconds = files.reduce((sum, file) => sum + estimateSeconds(file), 0);
    // Make at least one batch for the files, even if their total is zero because all were skipped when they were timed.
    const batchCount = Math.min(
        maxBatches,
        files.length,
        Math.max(1, Math.ceil(totalSeconds / BATCH_SECONDS)),
    );
    const batches = Array.from({ length: batchCount }, () => ({ files: [] as string[], seconds: 0 }));
    for (const file of [...files].sort((a, b) => estimateSeconds(b) - estimateSeconds(a))) {
        const shortest = batches.reduce((a, b) => (b.seconds < a.seconds ? b : a));
        shortest.files.push(file);
        shortest.seconds += estimateSeconds(file);
    }
    return batches.map((batch) => [batch.files, batch.seconds]);
}

async function rerunWithPulumiCli(tempDir: string, test: string): Promise<Result> {
    const skipReason = findNodeProjectSkipReason(await findPulumi());
    // PORTCULLIS_PLAIN makes the test use ordinary `pulumi` commands instead of the test harness.
    if (skipReason === undefined) return runMocha(tempDir, [test], { PORTCULLIS_PLAIN: "1" });
    console.log(`skipped: ${test} by plain pulumi commands: ${skipReason}`);
    return { counts: { ...ZERO_COUNTS, skipped: 1 } };
}
