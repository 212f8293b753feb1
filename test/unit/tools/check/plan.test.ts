/** Which tests and programs each command selects. */
import { readdirSync } from "node:fs";
import { expect, test } from "@jest/globals";
import {
    createPlan,
    isMostlyWaiting,
    isRepeatedInRehearsal,
    REHEARSAL_TAG,
    MAIN_JOB,
    sortLongestFirst,
    UsageError,
} from "../../../../tools/check/plan";
import { selectPrograms } from "../../../../tools/check/programs";

const PATHS = readdirSync("test", { recursive: true, encoding: "utf8" }).map((path) => `test/${path}`);
const plan = (command: string, ...words: string[]) => createPlan(command, words, PATHS);
const listPrograms = (...args: Parameters<typeof plan>) =>
    selectPrograms(plan(...args)).map(({ name }) => name);

test("the check and the rehearsal together run every test file once", () => {
    const both = [...plan("check").tests, ...plan("check", "rehearsal").tests];
    expect(both.sort()).toEqual(PATHS.filter((path) => path.endsWith(".test.ts")).sort());
});

test("the rehearsal repeats a file of CI if it has a tagged variation", () => {
    expect(isRepeatedInRehearsal(MAIN_JOB, `it("also renames ${REHEARSAL_TAG}")`)).toBe(true);
    expect(isRepeatedInRehearsal(MAIN_JOB, 'it("deploys")')).toBe(false);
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

test.each([["slow"], ["explore fleet"]])("`%s` is refused, instead of passing with no test", (words) => {
    expect(() => plan("check", ...words.split(" "))).toThrow(UsageError);
});

test.each(["e2e", "--after-test"])("`npm test -- %s` names the command that takes it", (word) => {
    expect(() => plan("test", word)).toThrow(`npm run check -- ${word}`);
});

test("each command installs only what it needs", () => {
    expect(listPrograms("check", "unit")).toEqual([]);
    expect(listPrograms("test")).toEqual(["the Pulumi CLI"]);
    expect(listPrograms("test", "vault")).toEqual([]);
    expect(listPrograms("check", "vault")).toContain("OpenBao");
    expect(listPrograms("check", "outscale")).not.toContain("OpenBao");
    expect(listPrograms("check")).not.toContain("the Kubernetes provider");
    expect(listPrograms("check", "rehearsal")).toContain("the Kubernetes provider");
});

test("the rehearsal starts with the platform, and loses no file to that order", () => {
    const { tests } = plan("check", "rehearsal");
    const sorted = sortLongestFirst(tests.filter(isMostlyWaiting));
    expect(sorted.slice(0, 3)).toEqual(Array(3).fill(expect.stringContaining("/platform/")));
    expect(sorted.toSorted()).toEqual(tests);
});
