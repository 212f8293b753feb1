/** How many tests passed, failed and were skipped, and which failed. */
import { relative } from "node:path";
import { z } from "zod";

export interface Counts {
    readonly passed: number;
    readonly failed: number;
    readonly skipped: number;
    /** What failed and why, in a few lines each: so that the end of a long log says it. */
    readonly failures: readonly string[];
}

export const NOTHING: Counts = { passed: 0, failed: 0, skipped: 0, failures: [] };

export function add(a: Counts, b: Counts): Counts {
    return {
        passed: a.passed + b.passed,
        failed: a.failed + b.failed,
        skipped: a.skipped + b.skipped,
        failures: [...a.failures, ...b.failures],
    };
}

/** What a check's counts come to: where no test may be skipped, each that was is a failure. */
export function judged(counts: Counts, allowsSkips: boolean): Counts {
    return allowsSkips ? counts : { ...counts, failed: counts.failed + counts.skipped, skipped: 0 };
}

const mochaReport = z.object({
    passed: z.number(),
    failed: z.number(),
    skipped: z.number(),
    tests: z.array(z.object({ name: z.string(), message: z.string() })),
    seconds: z.record(z.string(), z.number()).default({}),
});

/** Reads the report of our own reporter for mocha. */
export function countsOfMocha(report: unknown): Counts {
    const { tests, passed, failed, skipped } = mochaReport.parse(report);
    return { passed, failed, skipped, failures: tests.map(({ name, message }) => failureOf(name, message)) };
}

/** The seconds that each file took, by its path from `root`. */
export function secondsOfMocha(report: unknown, root: string): Readonly<Record<string, number>> {
    const { seconds } = mochaReport.parse(report);
    return Object.fromEntries(Object.entries(seconds).map(([file, taken]) => [relative(root, file), taken]));
}

const vitestReport = z.object({
    numPassedTests: z.number(),
    numFailedTests: z.number(),
    numPendingTests: z.number(),
    success: z.boolean(),
    testResults: z.array(
        z.object({
            name: z.string(),
            message: z.string(),
            startTime: z.number().default(0),
            endTime: z.number().default(0),
            assertionResults: z.array(
                z.object({ fullName: z.string(), status: z.string(), failureMessages: z.array(z.string()) }),
            ),
        }),
    ),
});

/** Reads vitest's report in JSON; a suite that could not even be loaded counts as a failure. */
export function countsOfVitest(report: unknown): Counts {
    const { numPassedTests, numFailedTests, numPendingTests, success, testResults } =
        vitestReport.parse(report);
    const failures = testResults.flatMap(({ name, message, assertionResults }) => {
        const failed = assertionResults.filter(({ status }) => status === "failed");
        if (failed.length === 0) return message === "" ? [] : [failureOf(name, message)];
        return failed.map((test) => failureOf(test.fullName, test.failureMessages.join("\n")));
    });
    const failed = Math.max(numFailedTests, failures.length, success ? 0 : 1);
    return { passed: numPassedTests, failed, skipped: numPendingTests, failures };
}

/** The seconds that each file took, by its path from `root`. */
export function secondsOfVitest(report: unknown, root: string): Readonly<Record<string, number>> {
    const { testResults } = vitestReport.parse(report);
    return Object.fromEntries(
        testResults.map(({ name, startTime, endTime }) => [
            relative(root, name),
            (endTime - startTime) / 1_000,
        ]),
    );
}

/** A failure as the end of a check tells it: its name, and the beginning of its message. */
export function failureOf(name: string, message: string): string {
    const lines = message.split("\n").filter((line) => line.trim() !== "");
    return [name, ...lines.slice(0, 12).map((line) => `    ${line.slice(0, 300)}`)].join("\n");
}
