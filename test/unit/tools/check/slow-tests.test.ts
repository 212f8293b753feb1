/** Which unit tests plain `npm test` leaves out. */
import { globSync } from "node:fs";
import { expect, test } from "@jest/globals";
import {
    NEVER_LEFT_OUT,
    readSlowTests,
    selectSlowTests,
    SLOW_SHARE,
    SLOW_TESTS_FILE,
    UPDATE_SLOW_TESTS,
} from "../../../../tools/check/slow-tests";

const UNIT_TESTS = globSync("test/unit/**/*.test.ts");

test("the slowest fifth is left out, but for the tests that always run", () => {
    const seconds = Array.from({ length: 9 }, (_, index) => [`test/unit/${index}.test.ts`, index] as const);
    expect(selectSlowTests(new Map([...seconds, ["test/unit/docs/manual.test.ts", 99]]))).toEqual([
        "test/unit/7.test.ts",
        "test/unit/8.test.ts",
    ]);
});

test.each(NEVER_LEFT_OUT)("%s, which always runs, exists", (start) => {
    expect(UNIT_TESTS.filter((path) => path.startsWith(start))).not.toEqual([]);
});

// A new or moved file is not listed, and so runs in `npm test`. Only many of them make the list outdated.
test("the list still has about a fifth of the files", () => {
    const listed = readSlowTests().intersection(new Set(UNIT_TESTS));
    if (Math.abs(listed.size / UNIT_TESTS.length - SLOW_SHARE) > 0.03)
        throw new Error(`${SLOW_TESTS_FILE} is outdated. Run: npm run check -- ${UPDATE_SLOW_TESTS}`);
});
