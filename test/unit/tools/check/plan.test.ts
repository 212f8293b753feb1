/** Which tests and programs each command selects. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { parse } from "yaml";
import {
    CAPABILITIES,
    createPlan,
    describeRemainder,
    GATE_TESTS,
    isMostlyWaiting,
    MAIN_JOB,
    sortLongestFirst,
    UsageError,
} from "../../../../tools/check/plan";
import { selectPrograms } from "../../../../tools/check/programs";
import { selectRepeats } from "../../../../tools/check/rehearsal";

const PATHS = readdirSync("test", { recursive: true, encoding: "utf8" }).map((path) => `test/${path}`);
const plan = (command: string, ...words: string[]) => createPlan(command, words, PATHS);
const listPrograms = (...args: Parameters<typeof plan>) =>
    selectPrograms(plan(...args)).map(({ name }) => name);

test("the check and the rehearsal together run every test file once", () => {
    const both = [...plan("check").tests, ...plan("check", "rehearsal").tests];
    expect(both.sort()).toEqual(PATHS.filter((path) => path.endsWith(".test.ts")).sort());
});

test("the rehearsal's parts together are the whole, and the workflow has a job for each", () => {
    const parts = CAPABILITIES.flatMap((capability) => plan("check", "rehearsal", capability).tests);
    expect(parts.sort()).toEqual(plan("check", "rehearsal").tests);
    const workflow: unknown = parse(readFileSync(".github/workflows/rehearsal.yml", "utf8"));
    expect(workflow).toHaveProperty("jobs.rehearsal.strategy.matrix.capability", CAPABILITIES);
});

test("the rehearsal repeats a file of CI only for another version, or with another seed", () => {
    const [unit, sweep] = [
        "test/unit/tools/seed.test.ts",
        "test/simulated/components/shared/defaults.test.ts",
    ];
    const [random, fixed] = ["test/explore/years/absence.test.ts", "test/e2e/outscale/secrets.test.ts"];
    expect(selectRepeats([unit, sweep, random, fixed, MAIN_JOB])).toEqual({
        inJestWithSeed: [unit],
        withSeed: [random],
        onOlderPulumi: [MAIN_JOB],
    });
});

test("each test that the rehearsal repeats on the older Pulumi is a file of CI", () => {
    expect(plan("check").tests).toEqual(expect.arrayContaining([...GATE_TESTS]));
});

test("the nightly workflow runs those tests on the latest Pulumi", () => {
    expect(plan("check", "gates").tests).toEqual(GATE_TESTS.toSorted());
    expect(readFileSync(".github/workflows/rehearsal.yml", "utf8")).toMatch(
        /pulumi@latest[^]*check -- gates/,
    );
});

test("`npm test` simulates deployments only for a named capability, and says what it has left", () => {
    const paths = ["e2e", "rehearsal", "simulated", "unit"].map((suite) => `test/${suite}/ssh/a.test.ts`);
    const [whole, named] = [createPlan("test", [], paths), createPlan("test", ["ssh"], paths)];
    expect([whole.tests, named.tests]).toEqual([paths.slice(3), paths.slice(2)]);
    expect(describeRemainder(whole)).toContain("`npm run check`: 1 in test/simulated, 1 in test/e2e.");
    expect(describeRemainder(named)).toContain("`npm run check -- ssh`: 1 in test/e2e.");
});

test("CI's two commands together are the check", () => {
    const rest = plan("check", "--after-test");
    expect(plan("test").tests).toContain(MAIN_JOB);
    expect([...plan("test").tests, ...rest.tests].sort()).toEqual(plan("check").tests);
    expect(rest.steps).toEqual(plan("check").steps);
});

test("a capability selects the files whose first capability folder it is", () => {
    const own = ["test/e2e/ssh/a.test.ts", "test/unit/cli/ssh/vault/b.test.ts"];
    const paths = [...own, "test/e2e/status/c.test.ts", "test/rehearsal/ssh/d.test.ts"];
    expect(createPlan("check", ["ssh"], paths).tests).toEqual(own);
    expect(createPlan("test", ["ssh"], paths).tests).toEqual([own[1]]);
    expect(createPlan("check", ["shared"], paths).tests).toEqual([paths[2]]);
    expect(createPlan("check", ["rehearsal", "ssh"], paths).tests).toEqual([paths[3]]);
});

test("each capability also runs the test of what releases declare, which only one part of the rehearsal repeats", () => {
    const file = "test/unit/sdk/released-declarations.test.ts";
    expect(plan("test", "vault").tests).toContain(file);
    expect(plan("check", "ssh").tests).toContain(file);
    expect(CAPABILITIES.filter((name) => plan("check", "rehearsal", name).candidates.includes(file))).toEqual(
        ["shared"],
    );
});

test.each([["slow"], ["explore fleet"], ["rehearsal e2e"]])(
    "`%s` is refused, instead of passing with no test",
    (words) => {
        expect(() => plan("check", ...words.split(" "))).toThrow(UsageError);
    },
);

test.each(["e2e", "--after-test"])("`npm test -- %s` names the command that takes it", (word) => {
    expect(() => plan("test", word)).toThrow(`npm run check -- ${word}`);
});

test("each command installs only what it needs", () => {
    expect(listPrograms("check", "unit", "simulated")).toEqual([]);
    expect(listPrograms("test")).toEqual(["the Pulumi CLI"]);
    expect(listPrograms("test", "vault")).toEqual([]);
    expect(listPrograms("check", "vault")).toContain("OpenBao");
    expect(listPrograms("check", "outscale")).not.toContain("OpenBao");
    expect(listPrograms("check")).not.toContain("the Kubernetes provider");
    expect(listPrograms("check", "rehearsal")).toContain("the Kubernetes provider");
    expect(listPrograms("check")).not.toContain("the older Pulumi CLI");
    expect(listPrograms("check", "rehearsal", "ssh")).toContain("the older Pulumi CLI");
});

test("the rehearsal starts with the platform, and loses no file to that order", () => {
    const { tests } = plan("check", "rehearsal");
    const sorted = sortLongestFirst(tests.filter(isMostlyWaiting));
    expect(sorted.slice(0, 3)).toEqual(Array(3).fill(expect.stringContaining("/platform/")));
    expect(sorted.toSorted()).toEqual(tests);
});
