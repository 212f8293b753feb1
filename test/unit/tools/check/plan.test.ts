import { expect, test } from "vitest";
import { jobsOf, parts } from "../../../../tools/check/jobs";
import { planOf, without } from "../../../../tools/check/plan";
import { requestOf } from "../../../../tools/check/words";

const PATHS = [
    "test/unit/provider/outscale/access.test.ts",
    "test/integration/vault/crashes.test.ts",
    "test/e2e/outscale/main-job.test.ts",
    "test/e2e/vault/platform.test.ts",
];

function planFor(...words: readonly string[]) {
    const request = requestOf(words, "everything");
    if (request.kind === "help" || request.kind === "unknown") throw new Error(request.kind);
    return planOf(request, PATHS);
}

test("everything is every chore and every test, and some end-to-end tests by plain commands", () => {
    const plain = ["test/e2e/outscale/main-job.test.ts"];
    expect(planFor()).toEqual({
        chores: ["format", "build", "lint", "imports"],
        tests: [...PATHS].sort(),
        plain,
    });
});

test("steps and capabilities narrow it", () => {
    expect(planFor("vault")).toEqual({ chores: [], tests: [PATHS[3], PATHS[1]], plain: [] });
    expect(planFor("lint", "integration", "vault")).toEqual({
        chores: ["lint"],
        tests: [PATHS[1]],
        plain: [],
    });
});

test("what was done is left out", () => {
    const fast = planFor("fast");
    const rest = without(planFor(), [...fast.chores, ...fast.tests]);
    expect(rest.chores).toEqual(["format", "build", "imports"]);
    expect(rest.tests).toEqual([PATHS[3], PATHS[1]]);
});

test("unit tests are dealt out in parts of about the same time", () => {
    const seconds: Readonly<Record<string, number>> = { a: 80, b: 60, c: 20, d: 10, e: 10 };
    expect(parts(["e", "d", "c", "b", "a"], (file) => seconds[file] ?? 0)).toEqual([
        [["a", "e"], 90],
        [["b", "c", "d"], 90],
    ]);
    expect(parts([], () => 1)).toEqual([]);
    expect(parts(["a", "b"], () => 0)).toEqual([[["a", "b"], 0]]);
    expect(parts(["a"], () => 200)).toEqual([[["a"], 200]]);
});

test("short integration tests share a process, and everything else has its own", () => {
    const tests = ["integration/ssh/a", "integration/ssh/b", "integration/ssh/long", "e2e/ssh/c"].map(
        (name) => `test/${name}.test.ts`,
    );
    const seconds = Object.fromEntries(tests.map((test) => [test, test.includes("long") ? 60 : 5]));
    const names = jobsOf({ chores: [], tests, plain: [] }, seconds, "").map(({ name }) => name);
    const [a, b, long, c] = tests;
    expect(names).toEqual(["build", `2 files: ${a}, ${b}`, long, c]);
});
