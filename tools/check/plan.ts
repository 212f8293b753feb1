/** Turns the words after `npm test --` and `npm run check --` into steps and test files. */
import { CAPABILITIES, findCovered, findOwner, type Capability } from "./coverage";
import { readSlowTests, SLOW_TESTS_FILE, UPDATE_SLOW_TESTS } from "./slow-tests";

/** The folders of `test/` that CI runs. */
const SUITES = ["unit", "simulated", "explore", "integration", "e2e"] as const;
const CI_STEPS = ["setup", "format", "lint", "imports", ...SUITES] as const;
const STEPS = [...CI_STEPS, "gates", "rehearsal"] as const;
export type Step = (typeof STEPS)[number];

const AFTER_TEST = "--after-test";
export const MAIN_JOB = "test/e2e/outscale/main-job.test.ts";

/** Each gate's life and refusal: the step `gates`. The rehearsal repeats them on the older Pulumi CLI. */
export const GATE_TESTS: readonly string[] = [
    "aws/federated-credentials-life",
    "aws/federation-lockouts",
    "cloudhsm/cloudhsm",
    "cloudhsm/hsm-cluster-life",
    "kubernetes/existing-vault",
    "outscale/lockout/refusals",
    "outscale/main-job",
    "pki/offline-authority",
    "shared/released-gates",
    "ssh/ssh-certificates-life",
    "ssh/ssh-key-rotation-life",
    "vault/vault-initialization",
    "vault/vault-pki",
].map((name) => `test/e2e/${name}.test.ts`);

export const HELP = `npm test                     the quick unit tests, and README's program on the real engine
npm run check                what CI runs: every step but the rehearsal
npm run check -- rehearsal   the other tests, with a verdict for each capability

npm test -- vault                    the unit and simulated tests that cover it: no root, no servers
npm run check -- vault               those with real servers too, but no lint
npm run check -- integration vault   one step of those
npm run check -- rehearsal vault     one part of the rehearsal

Steps:         ${STEPS.join(" ")}
Capabilities:  ${CAPABILITIES.join(" ")}

${AFTER_TEST}          leaves out what \`npm test\` runs
${UPDATE_SLOW_TESTS}   runs all unit tests, and lists the slowest in ${SLOW_TESTS_FILE}

test/README.md explains the steps, and how to run one file.`;

export interface Plan {
    readonly steps: readonly Step[];
    readonly capabilities: readonly Capability[];
    /** The files of the steps. */
    readonly tests: readonly string[];
    /** All test files of the capabilities. */
    readonly candidates: readonly string[];
}

export class UsageError extends Error {}

/** @param paths the files below `test/` */
export function createPlan(command: string, words: readonly string[], paths: readonly string[]): Plan {
    const validWords: readonly string[] = [...STEPS, ...CAPABILITIES, AFTER_TEST, UPDATE_SLOW_TESTS];
    const unknown = words.filter((word) => !validWords.includes(word));
    if (unknown.length > 0) throw new UsageError(`Unknown: ${unknown.join(" ")}`);

    const named = CAPABILITIES.filter((name) => words.includes(name));
    const capabilities = named.length > 0 ? named : CAPABILITIES;
    const isChosen = (path: string): boolean =>
        capabilities.includes(findOwner(path)) ||
        // The parts of the rehearsal go by folder, so that together they run each file once.
        (!words.includes("rehearsal") && capabilities.some((name) => findCovered(path).has(name)));
    const candidates = paths.filter((path) => path.endsWith(".test.ts") && isChosen(path)).sort();
    const slow = readSlowTests();
    const isInNpmTest = (path: string): boolean =>
        path === MAIN_JOB ||
        (named.length > 0
            ? isInSuite(path, "unit", "simulated")
            : isInSuite(path, "unit") && !slow.has(path));
    if (command === "test") {
        if (named.length < new Set(words).size)
            throw new UsageError(
                `npm test takes only capabilities. Run: npm run check -- ${words.join(" ")}`,
            );
        return { steps: [], capabilities, candidates, tests: candidates.filter(isInNpmTest) };
    }

    const steps = selectSteps(words, named.length > 0 ? SUITES : CI_STEPS);
    const tests = candidates.filter(
        (path) =>
            (isInSuite(path, ...steps) || (steps.has("gates") && GATE_TESTS.includes(path))) &&
            !(words.includes(AFTER_TEST) && isInNpmTest(path)),
    );
    if (tests.length === 0 && ([...SUITES, "gates", "rehearsal"] as const).some((step) => steps.has(step)))
        throw new UsageError(`No such tests: ${words.join(" ")}`);
    if (tests.some((path) => !isInSuite(path, "unit", "simulated", "explore"))) steps.add("setup");
    return { steps: [...steps], capabilities, candidates, tests };
}

function selectSteps(words: readonly string[], defaults: readonly Step[]): Set<Step> {
    if (words.includes(UPDATE_SLOW_TESTS)) {
        if (words.length > 1) throw new UsageError(`${UPDATE_SLOW_TESTS} takes no other word.`);
        return new Set(["unit"]);
    }
    const named = STEPS.filter((step) => words.includes(step));
    if (named.includes("rehearsal") && named.some((step) => step !== "rehearsal" && step !== "setup"))
        throw new UsageError("The rehearsal takes no other step. Run them one after the other.");
    return new Set(named.length > 0 ? named : defaults);
}

/** Says which of CI's tests `npm test` has not run, and how to run them. */
export function describeRemainder({ capabilities, candidates, tests }: Plan): string {
    const counts = SUITES.flatMap((suite) => {
        const { length } = candidates.filter((path) => isInSuite(path, suite) && !tests.includes(path));
        return length > 0 ? [`${length} in test/${suite}`] : [];
    });
    if (counts.length === 0) return "No test file is left to `npm run check`.";
    if (capabilities !== CAPABILITIES)
        return `Test files left to \`npm run check -- ${capabilities.join(" ")}\`: ${counts.join(", ")}.`;
    return `Test files left to \`npm run check\`: ${counts.join(", ")}.
Name a capability to run its slow unit tests and simulated deployments, without root or servers: npm test -- vault`;
}

/** Whether a test of "shared" runs only because it covers a chosen capability. It may then leave out other components. */
export function isSweepFor({ capabilities }: Plan, path: string): boolean {
    return findOwner(path) === "shared" && !capabilities.includes("shared");
}

export function isInSuite(path: string, ...suites: readonly Step[]): boolean {
    return suites.some((suite) => path.startsWith(`test/${suite}/`));
}

/**
 * Whether a test waits enough for servers or providers to share a core with another. That covers the whole rehearsal: a
 * second pool of workers would starve its clusters, which use the processor for as long as they run.
 */
export function isMostlyWaiting(path: string): boolean {
    return /^test\/(integration|rehearsal)\/|(-life|failed-updates)\.test\.ts$/.test(path);
}

/** Starts the longest files first: the Vault platforms, the failed updates, the explorers, the lives, the releases, then Vault's rehearsal. */
export function sortLongestFirst(paths: readonly string[]): readonly string[] {
    const getRank = (path: string): number =>
        [
            "/platform",
            "/failed-updates",
            "/explore/",
            "-life.",
            "/existing-vault",
            "/released-",
            "/rehearsal/vault/",
            "",
        ].findIndex((part) => path.includes(part));
    return paths.toSorted((one, other) => getRank(one) - getRank(other));
}
