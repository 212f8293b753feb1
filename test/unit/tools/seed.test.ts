/** Checks that jest's setup seeds the copy of fast-check that tests import. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";

test("fast-check draws the same cases every time", async () => {
    expect(await fc.sample(fc.uuid(), { numRuns: 5 })).toEqual(await fc.sample(fc.uuid(), { numRuns: 5 }));
});
