/** Which deployed child a renamed label takes over. */
import { describe, expect, test } from "@jest/globals";
import { matchLabels } from "../../../../components/shared/children/labels";

describe("labels", () => {
    const match = (before: Record<string, string>, after: Record<string, string | undefined>) =>
        matchLabels(
            Object.entries(before).map(([suffix, value]) => ({ urn: `urn:${suffix}`, suffix, value })),
            new Map(Object.entries(after)),
        );

    test.each([
        ["renamed", { a: "X", b: "Y" }, { c: "X", b: "Y" }, { c: "urn:a" }],
        ["given another value", { a: "X" }, { a: "Y" }, {}],
        ["added with an unknown value", { a: "X" }, { a: "X", b: undefined }, {}],
        ["both renamed, with one value", { a: "X", b: "X" }, { c: "X", d: "X" }, { c: "urn:a", d: "urn:b" }],
    ])("may be %s", (_title, before, after, aliases) => {
        const { formerUrns, reasons } = match(before, after);
        expect([Object.fromEntries(formerUrns), reasons]).toEqual([aliases, []]);
    });

    test.each([
        ["exchanged", { a: "X", b: "Y" }, { a: "Y", b: "X" }, /not in use/],
        ["renamed and used again at once", { a: "X" }, { a: "Y", b: "X" }, /not in use/],
        ["renamed to one that is in use", { a: "X", b: "Y" }, { a: "Y" }, /not in use/],
        ["removed while another has the same value", { a: "X", b: "X" }, { a: "X" }, /state delete .*urn:b/],
    ])("may not be %s", (_title, before, after, reason) => {
        expect(match(before, after).reasons[0]).toMatch(reason);
    });
});
