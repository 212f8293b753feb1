/** Which tests and programs each command selects. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { parse } from "yaml";
import { CAPABILITIES } from "../../../../tools/check/coverage";
import {
    createPlan,
    describeRemainder,
    GATE_TESTS,
    isMostlyWaiting,
    isSweepFor,
    MAIN_JOB,
    sortLongestFirst,
    UsageError,
} from "../../../../tools/check/plan";
import { selectPrograms } from "../../../../tools/check/programs";
import { selectRepeats } from "../../../../tools/check/rehearsal";
import { readSlowTests } from "../../../../tools/check/slow-tests";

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

test("CI's two commands together run each file of the check once", () => {
    expect(readFileSync(".ci/run", "utf8")).toMatch(
        /&& npm test\) .*\nnpm run --silent check -- --after-test /,
    );
    const rest = plan("check", "--after-test");
    expect([...plan("test").tests, ...rest.tests].sort()).toEqual(plan("check").tests);
    expect(rest.steps).toEqual(plan("check").steps);
});

test("plain `npm test` deploys README's program, and sees each gate refuse a lock-out", () => {
    expect(plan("test").tests).toContain(MAIN_JOB);
    expect(plan("test").tests).toContain("test/unit/components/shared/gates/refusals.test.ts");
});

test("plain `npm test` leaves the slow unit tests to their capabilities", () => {
    const slow = readSlowTests().intersection(new Set(PATHS));
    expect(new Set(plan("check", "unit").tests).difference(new Set(plan("test").tests))).toEqual(slow);
    const byCapability = new Set(CAPABILITIES.flatMap((name) => plan("test", name).tests));
    expect([...slow.difference(byCapability)]).toEqual([]);
});

test("the list of slow tests is updated from a run of all unit tests", () => {
    expect(plan("check", "--update-slow-tests")).toEqual(plan("check", "unit"));
    expect(() => plan("check", "--update-slow-tests", "ssh")).toThrow(UsageError);
});

test("a capability selects each simulated test that names its component, in whatever folder", () => {
    const naming = plan("check", "simulated").tests.filter((path) =>
        /^(?! *(\/?\*|\/\/)).*\bFederatedCredentials\b/m.test(readFileSync(path, "utf8")),
    );
    expect(naming.filter((path) => path.includes("/shared/")).length).toBeGreaterThan(10);
    for (const command of ["test", "check"])
        expect(plan(command, "aws").tests).toEqual(expect.arrayContaining(naming));
    expect(plan("test", "aws").tests.filter((path) => path.includes("/provider/vault/"))).toEqual([]);
});

test("each capability with a component runs the test of what releases declare, which only one part of the rehearsal repeats", () => {
    const file = "test/unit/sdk/released-declarations.test.ts";
    expect(CAPABILITIES.filter((name) => !plan("test", name).tests.includes(file))).toEqual(["fleet"]);
    expect(CAPABILITIES.filter((name) => plan("check", "rehearsal", name).candidates.includes(file))).toEqual(
        ["shared"],
    );
});

test("a sweep leaves out other components only where `shared` is not chosen, and a capability's own test never", () => {
    const [sweep, own] = ["test/simulated/sdk/a.test.ts", "test/simulated/components/ssh/a.test.ts"];
    const plans = [plan("test", "aws"), plan("test", "aws", "shared"), plan("check")];
    expect(plans.map((each) => isSweepFor(each, sweep))).toEqual([true, false, false]);
    expect(plans.map((each) => isSweepFor(each, own))).toEqual([false, false, false]);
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
    expect(listPrograms("check", "rehearsal", "outscale")).not.toContain("OpenBao");
    // The released gates cover OUTSCALE, and need Vault too.
    expect(listPrograms("check", "outscale")).toContain("OpenBao");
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
