/** The step "slow" takes its tests out of CI, and loses none. */
import { readdirSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { parseArguments } from "../../../../tools/check/arguments";
import { createPlan } from "../../../../tools/check/plan";

const paths = readdirSync("test", { recursive: true, encoding: "utf8" }).map((path) => `test/${path}`);

function listTests(...args: string[]): readonly string[] {
    const selection = parseArguments(args, "everything");
    return selection.type === "custom" ? createPlan(selection, paths).tests : [];
}

test("each test file is in exactly one of CI, slow and rehearsal", () => {
    const files = paths.filter((path) => path.endsWith(".test.ts") && !path.startsWith("test/fixtures/"));
    expect([...listTests(), ...listTests("slow"), ...listTests("rehearsal")].sort()).toEqual(files.sort());
});

test("a product area includes its own slow tests", () => {
    const crash = "test/e2e/outscale/crash.test.ts";
    expect([[], ["outscale"], ["vault"]].map((args) => listTests(...args).includes(crash))).toEqual([
        false,
        true,
        false,
    ]);
});
