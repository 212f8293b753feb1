/** Checks which changes of a gate are refused, shown or passed in silence, and that each remedy works. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { admitsCaller } from "../../../../../provider/shared/access/admits";
import type { Entry, Gate } from "../../../../../provider/shared/access/gate";
import type { ReviewRequest } from "../../../../../provider/shared/access/review";
import { printReview } from "../../../../support/shared/results";

const NOW = new Date("2027-01-01T00:00:00Z");
const range = (who: string, within: string): Entry => ({
    who,
    how: [[`from ${within}`, "address"]],
    conditions: { address: { within } },
});
const subject = (like: string, role: string): Entry => ({
    who: like,
    how: [[`as ${role}`, "role"]],
    groups: [role],
    conditions: { subject: { like }, role: { equals: role } },
});
const gate = (entries: Entry[], more: Partial<Gate> = {}): Gate => ({
    id: "main",
    title: "the service",
    entries,
    protectBy: ["address", "subject"],
    fix: "add the new one first",
    recovery: "ask the owner",
    ...more,
});
const review = (before: Entry[] | undefined, after: Entry[] | Gate, more: Partial<ReviewRequest> = {}) =>
    printReview({
        deployed: before === undefined ? [] : [gate(before)],
        planned: [Array.isArray(after) ? gate(after) : after],
        protect: [],
        allowLockout: undefined,
        now: NOW,
        ...more,
    });
const findToken = (error?: Error) => /allowLockout: "(.*?)"/.exec(error?.message ?? "")?.[1];

const office = range("office", "10.0.0.0/24");
const pipeline = range("pipeline", "10.0.4.0/24");
const [ada, bob, ci] = [subject("ada", "admin"), subject("bob", "admin"), subject("repo:acme/*", "deploy")];
const expired = { notAfter: "2026-12-31T00:00:00Z" };

describe("without protect", () => {
    test.each<[string, Entry[], Entry[]]>([
        ["the only range replaced", [office], [range("office", "10.1.0.0/24")]],
        [
            "only an auxiliary entry remains",
            [office, { ...pipeline, isAuxiliary: true }],
            [{ ...pipeline, isAuxiliary: true }],
        ],
        ["everybody removed", [office, pipeline], []],
        ["every subject replaced", [ada, bob], [subject("eve", "admin")]],
        ["the same subject in another role", [ada], [subject("ada", "viewer")]],
        [
            "a security group in place of a range",
            [office],
            [{ ...office, conditions: { address: { equals: "sg-1" } } }],
        ],
        [
            "only an expired credential remains",
            [office, { ...pipeline, ...expired }],
            [{ ...pipeline, ...expired }],
        ],
        ["only a future credential remains", [office], [{ ...office, notBefore: "2027-02-01T00:00:00Z" }]],
    ])("refuses: %s, until the printed value confirms it", (_name, before, after) => {
        const { refusal } = review(before, after);
        expect(refusal?.code).toBe("Lockout");
        const confirmed = review(before, after, { allowLockout: findToken(refusal) });
        expect(confirmed).toMatchObject({
            refusal: undefined,
            warnings: [expect.stringContaining("A lock-out is confirmed")],
            isConfirmed: true,
        });
        expect(confirmed.tables[0]).toContain("\n- ");
    });

    test.each<[string, Entry[], Entry[]]>([
        ["no change", [office, pipeline], [pipeline, office]],
        ["a renamed label", [office], [{ ...office, who: "paris" }]],
        ["a range split in two", [office], [range("a", "10.0.0.0/25"), range("b", "10.0.0.128/25")]],
        ["a credential that has expired meanwhile", [{ ...office, ...expired }], [{ ...office, ...expired }]],
    ])("says nothing about: %s", (_name, before, after) => {
        expect(review(before, after)).toEqual({
            tables: [],
            warnings: [],
            refusal: undefined,
            isConfirmed: false,
        });
    });

    test("lets an expired credential be replaced", () => {
        expect(review([{ ...office, ...expired }], [pipeline]).refusal).toBeUndefined();
    });

    test("refuses to drop a whole gate", () => {
        expect(review([office], [], { planned: [] }).refusal?.message).toContain("lock out everybody");
    });

    test("shows gains as plainly as losses", () => {
        const { tables, refusal } = review([office, pipeline], [range("office", "10.0.0.0/23")]);
        expect(refusal).toBeUndefined();
        expect(tables[0]?.split("\n")).toEqual([
            "Who gets in at the service: 1 loses access, 1 gains",
            "- pipeline: from 10.0.4.0/24",
            "+ office: from 10.0.0.0/23, no longer only from 10.0.0.0/24",
        ]);
    });

    test("warns if only a part of a range remains", () => {
        const after = [range("office", "10.0.0.0/28")];
        expect(review([office], after).warnings).toEqual([
            expect.stringContaining("reduces access for office"),
        ]);
        expect(review([office, pipeline], [...after, pipeline]).warnings).toEqual([]);
    });
});

describe("with protect", () => {
    test.each<[string, Entry[], Entry[], "passes" | "allowLockout" | "leave out"]>([
        ["pipeline", [office, pipeline], [office], "leave out"],
        ["pipeline", [office, pipeline], [office, range("pipeline", "10.0.5.0/24")], "allowLockout"],
        ["pipeline", [office, pipeline], [office, range("pipeline", "10.0.4.0/25")], "allowLockout"],
        ["pipeline", [office, pipeline], [range("pipeline", "10.0.4.0/23")], "passes"],
        ["pipeline", [office], [office, pipeline], "passes"],
        ["10.0.4.7", [office, pipeline], [office], "leave out"],
        ["10.0.4.7", [office, pipeline], [range("all", "10.0.4.0/28")], "passes"],
        ["10.0.4.0/24", [office, pipeline], [office, range("pipeline", "10.0.4.0/25")], "leave out"],
        ["admin", [ada, bob, ci], [ada, ci], "passes"],
        ["admin", [ada, ci], [bob, ci], "allowLockout"],
        ["admin", [ada, ci], [ci], "leave out"],
        ["ada", [ada, bob], [bob], "leave out"],
        ["ada", [ada], [subject("a*", "admin")], "passes"],
        ["ada", [ada, bob], [subject("ada", "viewer"), bob], "allowLockout"],
        ["ada", [ada, subject("ada", "viewer"), bob], [subject("ada", "viewer"), bob], "passes"],
        ["repo:acme/app", [ada, ci], [ada, subject("repo:acme/web", "deploy")], "leave out"],
        ["admin", [ada, subject("admin", "viewer")], [subject("admin", "viewer")], "allowLockout"],
        ["admin", [ada, subject("admin", "admin")], [ada], "allowLockout"],
        ["admin", [ada, subject("ad*", "viewer")], [subject("ad*", "viewer")], "leave out"],
        ["admin", [ada, subject("ad*", "viewer")], [ada], "passes"],
        [
            "ada",
            [
                { ...ada, who: "ops" },
                { ...bob, who: "ada" },
            ],
            [{ ...bob, who: "ada" }],
            "allowLockout",
        ],
        ["ada", [{ ...ada, who: "ops" }, bob], [{ ...bob, who: "ada" }], "allowLockout"],
        ["ada", [ada], [{ ...ada, conditions: { ...ada.conditions, ...office.conditions } }], "allowLockout"],
        ["10.0.4.7", [ada], [ada], "passes"],
        ["eve", [office], [office], "leave out"],
    ])("case %#: %s", (item, before, after, expected) => {
        const { refusal } = review(before, after, { protect: [item] });
        const allowLockout = findToken(refusal);
        const mustUnprotect = refusal?.remedy.includes(`leave ${item} out`) === true;
        const outcome =
            allowLockout === undefined ? (mustUnprotect ? "leave out" : "passes") : "allowLockout";
        expect(outcome).toBe(expected);
        expect(
            review(before, after, { protect: mustUnprotect ? [] : [item], allowLockout }).refusal,
        ).toBeUndefined();
    });

    test("refuses a misspelt name in the first deployment, and suggests the right one", () => {
        const { refusal } = review(undefined, [pipeline], { protect: ["pipline"] });
        expect(refusal?.remedy).toContain("write pipeline instead of pipline");
    });

    test("names both steps if both are needed", () => {
        const { refusal } = review([pipeline], [office], { protect: ["pipeline"] });
        expect(refusal?.remedy).toMatch(/leave pipeline out of `protect`, and set\s+`allowLockout/);
    });
});

test.each<[string, Entry[], string[], string | undefined]>([
    ["new access", [subject("grace", "admin")], [], "does not count until it is deployed"],
    ["access for someone else", [bob, subject("grace", "admin")], ["ada"], "does not cover"],
    ["no new access", [], [], undefined],
])("a refusal with %s explains its + rows, if it has any", (_name, after, protect, explanation) => {
    const message = review([ada, bob], after, { protect }).refusal?.message ?? "";
    expect(message).toContain("would lock out");
    expect(/^ {2}\+ [^]*with \+: +(does not (count until it is deployed|cover))/m.exec(message)?.[1]).toBe(
        explanation,
    );
    expect(message.includes("with +:")).toBe(explanation !== undefined);
});

test("allowLockout does not confirm the next change", () => {
    const allowLockout = findToken(review([office], [pipeline]).refusal);
    expect(review([pipeline], [office], { allowLockout }).refusal).toBeDefined();
    expect(review([pipeline], [pipeline], { allowLockout }).warnings).toEqual([
        expect.stringContaining("Remove it"),
    ]);
});

test("an unknown argument is named, and is not counted as a survivor", () => {
    const unknown = { unknown: ["clients.new"] };
    expect(review([office], gate([], unknown))).toMatchObject({
        refusal: undefined,
        warnings: [expect.stringMatching(/might lock everybody out.*clients\.new/)],
        tables: [expect.stringContaining("- office: from 10.0.0.0/24, perhaps")],
    });
    expect(review([office], gate([office], unknown)).warnings).toEqual([]);
    expect(admitsCaller(gate([office], unknown), { address: "10.9.9.9" }, NOW)).toBeUndefined();
});

test("secrets appear in no message, and do not affect the value of allowLockout", () => {
    const secret = (within: string) => ({ ...range(within, within), isSecret: true });
    const items = ["10.7.7.7"];
    const result = review([secret("10.7.7.0/24")], [secret("10.8.8.0/24")], {
        protect: items,
        secretItems: items,
    });
    expect([...result.tables, result.refusal?.message].join("\n")).not.toMatch(/10\.[78]/);
    expect(findToken(result.refusal)).toBe(findToken(review([secret("10.6.6.0/24")], []).refusal));
});

test("control characters in names do not reach the terminal", () => {
    const { tables, refusal } = review([range("a\u001B[2J\nb", "10.0.0.0/24")], [pipeline]);
    expect([...tables, refusal?.message].join("\n")).not.toContain("\u001B");
});

test("refuses exactly if no address keeps access, or a protected one loses it", async () => {
    const addresses = Array.from({ length: 16 }, (_, host) => host);
    const block = fc.tuple(fc.nat(15), fc.integer({ min: 29, max: 32 }));
    const blocks = fc.array(block, { maxLength: 3 });
    const admits = (list: [number, number][], host: number) =>
        list.some(([base, bits]) => base >> (32 - bits) === host >> (32 - bits));
    const toEntries = (list: [number, number][]) =>
        list.map(([base, bits], index) => range(`client${index}`, `10.0.0.${base}/${bits}`));
    await fc.assert(
        fc.property(blocks, blocks, fc.option(fc.nat(15)), (before, after, host) => {
            const protect = host === null ? [] : [`10.0.0.${host}`];
            const isTotal =
                before.length > 0 && !addresses.some((each) => admits(before, each) && admits(after, each));
            const { refusal, tables } = review(toEntries(before), toEntries(after), { protect });
            expect(refusal !== undefined).toBe(isTotal || (host !== null && !admits(after, host)));
            expect(tables.length > 0).toBe(
                addresses.some((each) => admits(before, each) !== admits(after, each)),
            );
            for (const each of addresses)
                expect(admitsCaller(gate(toEntries(after)), { address: `10.0.0.${each}` }, NOW)).toBe(
                    admits(after, each),
                );
        }),
        { numRuns: 300 },
    );
});
