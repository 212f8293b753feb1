/** What confirms a lock-out and what does not, and which changes that are no lock-out get a warning. */
import { expect, test } from "@jest/globals";
import type { Entry, Gate } from "../../../../../provider/shared/access/gate";
import type { ReviewRequest } from "../../../../../provider/shared/access/review";
import { printReview } from "../../../../support/shared/results";
import { toRole } from "../../../../support/shared/access";

const toGate = (entries: Entry[], id = "main"): Gate => ({
    id,
    title: id,
    entries,
    protectBy: ["address"],
    fix: "",
    recovery: "",
});
const from = (within: string, changes: Partial<Entry> = {}): Entry => ({
    who: "office",
    how: [],
    conditions: { address: { within } },
    ...changes,
});
const review = (before: Entry[], after: Entry[], changes: Partial<ReviewRequest> = {}) =>
    printReview({
        deployed: [toGate(before)],
        planned: [toGate(after)],
        protect: [],
        allowLockout: undefined,
        now: new Date("2027-01-01"),
        ...changes,
    });
const findToken = (...args: Parameters<typeof review>) =>
    /allowLockout: "(.*?)"/.exec(review(...args).refusal?.message ?? "")?.[1];
const [office, moved, half] = [from("10.0.0.0/24"), from("10.1.0.0/24"), from("10.0.0.0/25")];

test("the value of allowLockout is tied to the gate, to what remains of a range, and to the revision of secrets", () => {
    const [secret, protect] = [{ ...office, isSecret: true }, ["office"]];
    const tokens = [
        findToken([office], [moved]),
        findToken([], [], { deployed: [toGate([office], "other")] }),
        findToken([office], [half], { protect }),
        findToken([office], [from("10.0.0.128/25")], { protect }),
        findToken([secret], [moved]),
        findToken([secret], [moved], { secretRevision: 1 }),
    ];
    expect(new Set(tokens.filter(Boolean)).size).toBe(tokens.length);
});

test.each<[string, Entry[], Entry[], Partial<ReviewRequest>, boolean]>([
    ["a change that an earlier review has confirmed", [office], [moved], { wasConfirmed: true }, false],
    [
        "keeping only who an unfinished update was adding",
        [office],
        [moved],
        { unsettled: [toGate([moved])] },
        true,
    ],
    ["a credential that is not valid yet", [office], [{ ...office, notBefore: "2027-01-02" }], {}, true],
    [
        "a range that shrinks around a protected address",
        [office],
        [half],
        { protect: ["office", "10.0.0.9/32"] },
        false,
    ],
    [
        "one that shrinks around an address elsewhere",
        [office, { ...moved, who: "lab" }],
        [half, { ...moved, who: "lab" }],
        { protect: ["office", "10.1.0.9/32"] },
        true,
    ],
])("refuses %s: %#", (_title, before, after, changes, isRefused) => {
    expect(review(before, after, changes).refusal?.code).toBe(isRefused ? "Lockout" : undefined);
});

test.each<[Partial<Entry>, Partial<Entry>, boolean]>([
    [{ notAfter: "2028-01-01" }, { notAfter: "2027-06-01" }, true],
    [{}, { notAfter: "2027-06-01" }, true],
    [{ notAfter: "2027-06-01" }, { notAfter: "2028-01-01" }, false],
    [toRole(["s3:* on *"]), toRole(["s3:GetObject on *"]), true],
    [toRole(["s3:GetObject on a"]), toRole(["S3:get* on *"]), false],
    [toRole(["s3:GetObject on a"]), toRole(["s3:GetObject on A"]), true],
    [toRole(["read"]), { ...toRole(["admin"]), hasAllRights: true }, false],
    [toRole(["read"]), toRole(["read"], ["a boundary"]), true],
])("from %j to %j, the only way in is reduced: %p", (before, after, isReduced) => {
    const { warnings } = review([{ ...office, ...before }], [{ ...office, ...after }]);
    expect(warnings).toEqual(isReduced ? [expect.stringContaining("reduces access for")] : []);
});
