/** Counts passed, failed and skipped tests in jest's and mocha's JSON reports. */
import { z } from "zod";

export interface Counts {
    readonly passed: number;
    /** The name and shortened message of each failure. */
    readonly failed: readonly string[];
    /** The full title of each skipped test. */
    readonly skipped: readonly string[];
}

export function countFailures(...failed: readonly string[]): Counts {
    return { passed: 0, failed, skipped: [] };
}

export function sumCounts(all: readonly Counts[]): Counts {
    return {
        passed: all.reduce((sum, { passed }) => sum + passed, 0),
        failed: all.flatMap(({ failed }) => failed),
        skipped: all.flatMap(({ skipped }) => skipped),
    };
}

const mochaTests = z.array(
    z.object({ fullTitle: z.string(), err: z.object({ message: z.string().catch("") }) }),
);
const mochaReport = z.object({ passes: mochaTests, failures: mochaTests, pending: mochaTests });

export function parseMochaCounts(report: unknown): Counts {
    const { passes, failures, pending } = mochaReport.parse(report);
    return {
        passed: passes.length,
        failed: failures.map(({ fullTitle, err }) => formatFailure(fullTitle, err.message)),
        skipped: pending.map(({ fullTitle }) => fullTitle),
    };
}

const jestTest = z.object({ fullName: z.string(), status: z.string(), failureMessages: z.array(z.string()) });
const jestFile = z.object({ name: z.string(), message: z.string(), assertionResults: z.array(jestTest) });
const jestReport = z.object({ testResults: z.array(jestFile) });

/** A test file that fails to load counts as one failure. */
export function parseJestCounts(report: unknown): Counts {
    const files = jestReport.parse(report).testResults.map(({ name, message, assertionResults: tests }) => {
        const failed = tests
            .filter(({ status }) => status === "failed")
            .map((test) => formatFailure(`${name}: ${test.fullName}`, test.failureMessages.join("\n")));
        return {
            passed: tests.filter(({ status }) => status === "passed").length,
            failed: failed.length === 0 && message !== "" ? [formatFailure(name, message)] : failed,
            skipped: tests
                .filter(({ status }) => !["passed", "failed"].includes(status))
                .map((test) => test.fullName),
        };
    });
    return sumCounts(files);
}

function formatFailure(name: string, message: string): string {
    const lines = message.split("\n").filter((line) => line.trim() !== "");
    return [name, ...lines.slice(0, 12).map((line) => `    ${line.slice(0, 300)}`)].join("\n");
}
