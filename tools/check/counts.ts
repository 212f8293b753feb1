/** Counts passed, failed and skipped tests in jest's and mocha's JSON reports. */
import { relative } from "node:path";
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

export function failSkips({ passed, failed, skipped }: Counts): Counts {
    const remedy = 'CI may not skip this test. Provide what its line "skipped: …" above asks for.';
    return { passed, failed: [...failed, ...skipped.map((title) => `${title}\n    ${remedy}`)], skipped: [] };
}

const mochaError = z.object({ message: z.string().catch(""), stack: z.string().catch("") });
const mochaTests = z.array(z.object({ fullTitle: z.string(), file: z.string().catch(""), err: mochaError }));
const mochaReport = z.object({ passes: mochaTests, failures: mochaTests, pending: mochaTests });

export function parseMochaCounts(report: unknown): Counts {
    const { passes, failures, pending } = mochaReport.parse(report);
    return {
        passed: passes.length,
        failed: failures.map(({ file, fullTitle, err: { message, stack } }) =>
            formatFailure(file, fullTitle, stack.includes(message) ? stack : `${message}\n${stack}`),
        ),
        skipped: pending.map(({ fullTitle }) => fullTitle),
    };
}

const jestTest = z.object({ fullName: z.string(), status: z.string(), failureMessages: z.array(z.string()) });
const jestFile = z.object({ name: z.string(), message: z.string(), assertionResults: z.array(jestTest) });
const jestReport = z.object({ testResults: z.array(jestFile) });

/** A test file that fails to load counts as one failure. A test that `titles` has left out does not count. */
export function parseJestCounts(report: unknown, titles?: RegExp): Counts {
    const files = jestReport.parse(report).testResults.map(({ name, message, assertionResults: tests }) => {
        const failed = tests
            .filter(({ status }) => status === "failed")
            .map((test) => formatFailure(name, test.fullName, test.failureMessages.join("\n")));
        return {
            passed: tests.filter(({ status }) => status === "passed").length,
            failed: failed.length === 0 && message !== "" ? [formatFailure(name, "", message)] : failed,
            skipped: tests
                .filter(({ status }) => !["passed", "failed"].includes(status))
                .map((test) => test.fullName)
                .filter((title) => titles?.test(title) ?? true),
        };
    });
    return sumCounts(files);
}

/** Shortens the message and each of its causes, and keeps the first frames in our own files. */
function formatFailure(file: string, title: string, stack: string): string {
    const isFrame = (line: string): boolean => /^\s+at .*(:\d+\)?|<anonymous>\)?|index \d+\))$/.test(line);
    const messages = stack.split(/^(?= *Caused by: )/m).flatMap((text) => {
        const lines = text.split("\n").filter((line) => line.trim() !== "" && !isFrame(line));
        // A program's output, such as Pulumi's, ends with its error.
        return lines.length > 41 ? [...lines.slice(0, 15), "…", ...lines.slice(-25)] : lines;
    });
    const frames = stack
        .split("\n")
        .filter((line) => isFrame(line) && !/node_modules|node:|<anonymous>\)?$/.test(line));
    const heading = [relative(".", file), title].filter((part) => part !== "").join(": ");
    return [
        heading,
        ...[...messages, ...frames.slice(0, 3)].map((line) => line.replace(/(?<=^.{300}).+/, "…")),
    ].join("\n    ");
}
