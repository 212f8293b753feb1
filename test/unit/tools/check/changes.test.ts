import { expect, test } from "vitest";
import { dueAfter } from "../../../../tools/check/changes";

const PRODUCT = [
    "test/unit/provider/outscale/access.test.ts",
    "test/unit/tools/quickstart/program.test.ts",
    "test/integration/outscale/emulator-cli.test.ts",
    "test/integration/cloudhsm/cloudhsm-cli.test.ts",
];
const OWN = ["test/unit/emulators/outscale/rules.test.ts", "test/e2e/shared/engine.test.ts"];
const ALL = [...PRODUCT, ...OWN];

test.each([
    ["the product alone", ["provider/outscale/access.ts", "docs/outscale.md"], PRODUCT],
    ["an emulator", ["emulators/outscale/rules.ts"], ALL],
    ["what tests share", ["test/support/shared/random.ts"], ALL],
    ["a dependency", ["package-lock.json"], ALL],
    ["one of these tests", [OWN[0] ?? ""], [...PRODUCT, OWN[0]]],
    ["nobody knows what", undefined, ALL],
])("after a change of %s", (_title, changed, due) => {
    expect(dueAfter(changed, ALL)).toEqual(due);
});
