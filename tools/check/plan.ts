/** Selects the steps and test files that `npm test` or `npm run check` runs, from its parsed command line. */
import type { Plan } from "./jobs";
import { selectFastTests, TEST_SUITES, selectTests } from "./tests";
import { SLOW_TESTS } from "./slow-tests";
import { TOOL_STEPS, type ParsedArguments } from "./arguments";

/**
 * The end-to-end tests that the step named "plain" runs a second time, with ordinary `pulumi` commands instead of the
 * test harness. These tests cover what differs when Pulumi's Node language host runs the program: how the program
 * starts, and how its state and errors are reported.
 */
const PULUMI_CLI_TEST_NAMES = ["main-job", "provider-core"];

export function createPlan(
    selection: Exclude<ParsedArguments, { type: "help" | "unknown" }>,
    testPaths: readonly string[],
): Plan {
    if (selection.type === "fast")
        return { toolSteps: ["lint"], tests: selectFastTests(testPaths), pulumiCliTests: [] };
    // A step is a tool (such as lint) or a test suite (such as e2e). An area is a part of the product, such as vault.
    const { steps, areas } = selection;
    const suites = TEST_SUITES.filter((suite) => steps.includes(suite));
    const pulumiCliTests = selectTests(testPaths, ["e2e"], areas).filter((path) =>
        PULUMI_CLI_TEST_NAMES.some((name) => path.endsWith(`/${name}.test.ts`)),
    );
    return {
        toolSteps: TOOL_STEPS.filter((step) => steps.includes(step)),
        tests: [
            ...selectTests(testPaths, suites, areas).filter((path) => !SLOW_TESTS.includes(path)),
            ...(steps.includes("slow") ? selectTests(SLOW_TESTS, TEST_SUITES, areas) : []),
        ],
        pulumiCliTests: steps.includes("plain") ? pulumiCliTests : [],
    };
}

/** Returns the plan without the steps and test files that have already run. */
export function withoutCompleted(plan: Plan, completed: readonly string[]): Plan {
    const isPending = (name: string): boolean => !completed.includes(name);
    return { ...plan, toolSteps: plan.toolSteps.filter(isPending), tests: plan.tests.filter(isPending) };
}
