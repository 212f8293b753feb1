/** Parses the arguments of `npm test --` and `npm run check --`, and defines their help text. */
import { TEST_SUITES, PRODUCT_AREAS, type TestSuite, type ProductArea } from "./tests";

/** The steps that run a tool instead of tests. "imports" checks the rules on which folder may import which. */
export const TOOL_STEPS = ["format", "build", "lint", "imports"] as const;
export type ToolStep = (typeof TOOL_STEPS)[number];
/**
 * The step "plain" repeats some end-to-end tests with ordinary `pulumi` commands instead of the test harness. The step
 * "slow" has the longest tests, which the steps of their suites leave out.
 */
export type Step = ToolStep | TestSuite | "plain" | "slow";
export const STEPS: readonly Step[] = [...TOOL_STEPS, ...TEST_SUITES, "plain", "slow"];
/** Two steps take too long for CI. */
const runsByDefault = (step: Step): boolean => step !== "rehearsal" && step !== "slow";
/** What runs when only product areas are named. */
const AREA_STEPS: readonly Step[] = [...TEST_SUITES.filter(runsByDefault), "slow"];
export const DEFAULT_STEPS = STEPS.filter(runsByDefault);

export type ParsedArguments =
    | { readonly type: "help" }
    | { readonly type: "unknown"; readonly words: readonly string[] }
    /** The default selection of `npm test`: lint and the most important tests. */
    | { readonly type: "fast" }
    | { readonly type: "custom"; readonly steps: readonly Step[]; readonly areas: readonly ProductArea[] };

/**
 * Parses the command line.
 * @param defaultSelection what runs without arguments: "fast" for `npm test`, "everything" for `npm run check`
 */
export function parseArguments(
    args: readonly string[],
    defaultSelection: "fast" | "everything",
): ParsedArguments {
    if (args.some((word) => ["--help", "-h", "help"].includes(word))) return { type: "help" };
    const steps = STEPS.filter((step) => args.includes(step));
    const areas = PRODUCT_AREAS.filter((area) => args.includes(area));
    const validWords: readonly string[] = [...steps, ...areas, "fast"];
    const unknown = args.filter((word) => !validWords.includes(word));
    if (unknown.length > 0) return { type: "unknown", words: unknown };
    if (args.includes("fast")) {
        // "fast" is a fixed selection, and cannot be combined with other arguments.
        return args.length === 1 ? { type: "fast" } : { type: "unknown", words: args };
    }
    if (args.length === 0 && defaultSelection === "fast") return { type: "fast" };
    if (args.length === 0) return { type: "custom", steps: DEFAULT_STEPS, areas };
    return { type: "custom", steps: steps.length === 0 ? AREA_STEPS : steps, areas };
}

/** Approximate durations on two idle cores, with all external programs installed. */
const DURATIONS: Readonly<Record<Step | ProductArea, string>> = {
    format: "1 s",
    build: "10 s",
    lint: "20 s",
    imports: "15 s",
    unit: "3 min",
    explore: "2 min",
    integration: "15 min",
    e2e: "20 min",
    slow: "40 min; only when it or a product area is named",
    rehearsal: "2 hours, as root; only when it is named",
    plain: "4 min, if all of Pulumi is installed",
    outscale: "6 min",
    pki: "2 min",
    vault: "12 min",
    kubernetes: "3 min",
    aws: "5 min",
    ssh: "8 min",
    cloudhsm: "5 min",
    fleet: "2 min",
    shared: "4 min",
};

export const HELP = [
    "npm test                       lint, the core unit tests and one end-to-end scenario: 3 min",
    "npm test -- <area> …           all tests of one or more product areas",
    "npm run check                  what CI runs, all but slow and rehearsal: up to an hour",
    "npm run check -- <step> …      these steps, limited to any product areas that you also name:",
    "                               npm run check -- integration vault",
    "",
    "Product areas",
    ...PRODUCT_AREAS.map((area) => `  ${area.padEnd(12)} ${DURATIONS[area]}`),
    "",
    "Steps",
    ...STEPS.map((step) => `  ${step.padEnd(12)} ${DURATIONS[step]}`),
    "",
    "Times are estimates for two idle cores. The first run also downloads or builds the programs that its tests need.",
].join("\n");
