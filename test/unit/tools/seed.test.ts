/** Checks that jest's setup seeds the copy of fast-check that tests import. */
import { expect, test } from "@jest/globals";
import fc from "fast-check";

test("fast-check draws the same cases every time", () => {
    expect(fc.sample(fc.uuid(), 5)).toEqual(fc.sample(fc.uuid(), 5));
});
