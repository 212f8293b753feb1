/** Which properties of a resource differ. */
import { expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { findChangedProperties, isSameJson } from "../../../../provider/engine/changes";
import { UNKNOWN } from "../../../../provider/engine/resource";
import { seeded } from "../../../support/shared/random";

test.each<[unknown, unknown, boolean]>([
    [{ a: 1, b: [1, { c: 2, d: 3 }] }, { b: [1, { d: 3, c: 2 }], a: 1 }, true],
    [[1, 2], [2, 1], false],
    [{ a: 1 }, { a: 1, b: undefined }, true],
    [{ a: 1 }, { a: "1" }, false],
    [undefined, undefined, true],
    [undefined, null, false],
    [{}, [], false],
])("JSON: %j and %j", (a, b, same) => {
    expect(isSameJson(a, b)).toBe(same);
    expect(isSameJson(b, a)).toBe(same);
});

test("JSON means the same in any order of properties", async () => {
    await fc.assert(
        fc.property(fc.dictionary(fc.string(), fc.jsonValue()), fc.integer(), (bag, seed) => {
            const random = seeded(seed);
            const entries = Object.entries(bag).map((entry) => ({ entry, key: random.next() }));
            const shuffled = Object.fromEntries(
                entries.sort((a, b) => a.key - b.key).map(({ entry }) => entry),
            );
            expect(isSameJson(bag, shuffled)).toBe(true);
        }),
    );
});

test("changed are those that differ by their own sameness, in the order asked for", () => {
    const state = { b: ["x", "y"], a: ["x", "y"], c: { d: 1 }, e: 1 };
    const inputs = { b: ["y", "x"], a: ["y", "x"], c: { d: UNKNOWN }, e: 1 };
    expect(
        findChangedProperties(state, inputs, ["c", "b", "a", "e"], { b: () => true, e: () => false }),
    ).toEqual(["c", "a", "e"]);
    expect(findChangedProperties({ a: UNKNOWN }, { a: UNKNOWN }, ["a"], { a: () => true })).toEqual(["a"]);
    expect(findChangedProperties({}, { a: undefined }, ["a" as never])).toEqual([]);
    expect(findChangedProperties({ a: ["x"] }, { a: [UNKNOWN] }, ["a"])).toEqual(["a"]);
    expect(findChangedProperties({ a: ["x"] }, { a: ["z"] }, [])).toEqual([]);
});
