/** An adopted key neither lasts longer nor works again unseen: the decision, and the resource on the account. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import type { OutscaleAccount } from "../../../../../emulators/outscale";
import { accessKey, type AccessKeyState } from "../../../../../provider/outscale/access-key/access-key";
import { findRevivals, type Revival } from "../../../../../provider/outscale/access-key/adoption";
import type { KeySettings } from "../../../../../provider/outscale/access-key/account-keys";
import { OUTSIDE, rejection, startProcess } from "../../../../support/outscale/outscale";
import { accountWithClock, after, dateAfter, inputs, keysOf, putKey } from "./access-key-fixture";
import { toText, logTo } from "../../../../support/shared/results";

describe("what a key would get", () => {
    test.each<[string, Partial<KeySettings>, Partial<KeySettings>, Revival[]]>([
        ["nothing, with neither date", {}, {}, []],
        ["nothing, by a date", {}, { expirationDate: "2027-01-01" }, []],
        [
            "nothing, by an earlier one",
            { expirationDate: "2027-01-02" },
            { expirationDate: "2027-01-01" },
            [],
        ],
        [
            "nothing, by the same date",
            { expirationDate: "2027-01-01T00:00:00.400Z" },
            { expirationDate: "2027-01-01" },
            [],
        ],
        [
            "a later end",
            { expirationDate: "2027-01-01" },
            { expirationDate: "2027-01-01T00:00:01Z" },
            ["expirationDate"],
        ],
        ["no end", { expirationDate: "2027-01-01" }, {}, ["expirationDate"]],
        [
            "some end for one that cannot be read",
            { expirationDate: "soon" },
            { expirationDate: "2027-01-01" },
            ["expirationDate"],
        ],
        ["nothing, by being switched off", {}, { state: "INACTIVE" }, []],
        ["nothing, by staying off", { state: "INACTIVE" }, { state: "INACTIVE" }, []],
        ["its being switched on", { state: "INACTIVE" }, {}, ["state"]],
        ["both", { state: "INACTIVE", expirationDate: "2027-01-01" }, {}, ["expirationDate", "state"]],
    ])("%s", (_title, before, wanted, expected) => {
        expect(findRevivals({ state: "ACTIVE", ...before }, { state: "ACTIVE", ...wanted })).toEqual(
            expected,
        );
    });

    test("what gets nothing works at no moment at which it did not", async () => {
        const settings: fc.Arbitrary<KeySettings> = fc.record(
            {
                state: fc.constantFrom("ACTIVE" as const, "INACTIVE" as const),
                expirationDate: fc.integer({ min: 0, max: 5 }).map(dateAfter),
            },
            { requiredKeys: ["state"] },
        );
        const works = ({ state, expirationDate }: KeySettings, day: number): boolean =>
            state === "ACTIVE" && (expirationDate === undefined || after(day) < new Date(expirationDate));
        await fc.assert(
            fc.property(settings, settings, fc.integer({ min: 0, max: 9 }), (before, wanted, day) => {
                if (findRevivals(before, wanted).length === 0 && works(wanted, day))
                    expect(works(before, day)).toBe(true);
            }),
        );
    });
});

/** Changes a key by hand, outside of any program. */
function byHand(account: OutscaleAccount, request: object): void {
    expect(account.execute("UpdateAccessKey", request, { sourceAddress: OUTSIDE }).status).toBe(200);
}

test("a preview warns if the program makes a key work again that it had ended", async () => {
    const { account } = accountWithClock();
    const wanted = inputs({ userName: "ci" });
    const { id, state } = await accessKey.create(wanted, startProcess(account).context);
    expect(accessKey.diff(state, inputs({ userName: "ci", tag: "new" }), after(1)).note).toBeUndefined();
    const warning = `makes the access key ${id} work again`;
    for (const ended of [{ state: "INACTIVE" }, { expirationDate: dateAfter(-1) }] as const)
        expect(toText(accessKey.diff({ ...state, ...ended }, wanted, after(1)).note)).toContain(warning);
});

describe("an adoption", () => {
    const adoption = (account: OutscaleAccount, adoptId: string, given: object = {}) => {
        const process = startProcess(account);
        const wanted = inputs({ userName: "ci", tag: "by hand", adoptId, ...given });
        return { process, wanted, made: accessKey.create(wanted, process.context) };
    };
    const end = dateAfter(30);

    test("without a word of the end of a key is refused, and changes nothing", async () => {
        const { account } = accountWithClock();
        const hand = putKey(account, { UserName: "ci", Tag: "by hand", ExpirationDate: end });
        const before = account.snapshot();
        const { process, made } = adoption(account, hand);
        expect(await rejection(made)).toMatchObject({
            code: "AmbiguousMatch",
            property: "expirationDate",
            problem: `Refused to adopt the access key ${hand}: it expires on ${end}, and without a date it would never expire.`,
            remedy:
                `Set this date in the program (\`expirationDate: "${end}"\`), or another one. To let it never expire, remove ` +
                "the date in a later deployment, whose preview shows that. Nothing has been changed.",
        });
        expect(process.changes()).toEqual([]);
        expect(account.snapshot()).toEqual(before);
    });

    test("that says the end as it is changes nothing, and stays as it is", async () => {
        const { account } = accountWithClock();
        const hand = putKey(account, { UserName: "ci", Tag: "by hand", ExpirationDate: end });
        const { process, wanted, made } = adoption(account, hand, { expirationDate: end });
        const { state } = await made;
        expect(process.changes()).toEqual([]);
        expect(accessKey.diff(state, wanted, after(1))).toEqual({ changed: [], replaces: [] });
        // Taking it out later is a change that the preview shows.
        const without = inputs({ userName: "ci", tag: "by hand", adoptId: hand });
        expect(accessKey.diff(state, without, after(1)).changed).toEqual(["expirationDate"]);
        await accessKey.update(hand, state, without, startProcess(account).context);
        expect(keysOf(account)).toMatchObject([{ end: null }]);
    });

    test.each([
        ["date", { expirationDate: dateAfter(60) }, dateAfter(60)],
        ["lifetime", { lifetime: "90d" }, dateAfter(90)],
    ])("that says a later end by a %s gives it", async (_how, given, expected) => {
        const { account } = accountWithClock();
        const hand = putKey(account, { UserName: "ci", Tag: "by hand", ExpirationDate: end });
        await adoption(account, hand, given).made;
        expect(keysOf(account)).toMatchObject([{ end: expected }]);
    });

    test("of a key that has ended says so", async () => {
        const { account, at, now } = accountWithClock();
        const hand = putKey(account, { UserName: "ci", ExpirationDate: end });
        at(31);
        const wanted = inputs({ userName: "ci", adoptId: hand });
        const { context } = startProcess(account, { now });
        expect(await rejection(accessKey.create(wanted, context))).toMatchObject({
            property: "expirationDate",
            problem: `Refused to adopt the access key ${hand}: it expired on ${end}, and without a date it would never expire.`,
            remedy: expect.stringMatching(
                /^Remove it from the program or, to make it work again, set `expirationDate`/,
            ),
        });
    });

    test("without a word of its being inactive is refused, and with it changes nothing", async () => {
        const { account } = accountWithClock();
        const hand = putKey(account, { UserName: "ci", Tag: "by hand" });
        byHand(account, { UserName: "ci", AccessKeyId: hand, State: "INACTIVE" });
        const refused = adoption(account, hand);
        expect(await rejection(refused.made)).toMatchObject({
            code: "AmbiguousMatch",
            property: "state",
            problem: `Refused to adopt the access key ${hand}: it is INACTIVE, and this program would activate it.`,
        });
        expect(refused.process.changes()).toEqual([]);
        const adopted = adoption(account, hand, { state: "INACTIVE" });
        await adopted.made;
        expect(adopted.process.changes()).toEqual([]);
    });

    test.each([
        ["switched off", { State: "INACTIVE" }, { state: "INACTIVE", end: null }],
        ["given an end", { ExpirationDate: end }, { state: "ACTIVE", end }],
    ])(
        "of a key that has since been %s is not undone, with or without a refresh",
        async (_how, change, kept) => {
            const { account } = accountWithClock();
            const hand = putKey(account, { UserName: "ci", Tag: "by hand" });
            const { state } = await adoption(account, hand).made;
            byHand(account, { UserName: "ci", AccessKeyId: hand, State: "ACTIVE", ...change });
            const refreshed = await accessKey.read(hand, state, startProcess(account).context);
            if (refreshed === undefined) throw new Error("gone");
            for (const [tag, stored] of Object.entries({ plain: state, refreshed: refreshed.state })) {
                const retagged = inputs({ userName: "ci", tag, adoptId: hand });
                expect(accessKey.diff(stored, retagged, after(0)).changed).toEqual(["tag"]);
                await accessKey.update(hand, stored, retagged, startProcess(account).context);
                expect(keysOf(account)).toMatchObject([{ ...kept, tag }]);
            }
        },
    );
});

describe("the removal of an adopted key", () => {
    const [soon, late] = [{ expirationDate: dateAfter(10) }, { expirationDate: dateAfter(50) }];
    const off = { state: "INACTIVE" };

    async function remove(account: OutscaleAccount, state: AccessKeyState, day = 0): Promise<string> {
        const printed: string[] = [];
        const { context } = startProcess(account, { now: () => after(day) });
        await accessKey.delete("", state, { ...context, log: logTo(printed) });
        return printed.join();
    }

    test.each([
        ["keeps the date that it was given", {}, soon, {}, 0, ["INACTIVE", dateAfter(10)], /is inactive/],
        [
            "keeps an earlier date",
            { ExpirationDate: dateAfter(50) },
            soon,
            {},
            0,
            ["INACTIVE", dateAfter(10)],
            /is inactive/,
        ],
        [
            "takes back a later date",
            { ExpirationDate: dateAfter(10) },
            late,
            {},
            0,
            ["INACTIVE", dateAfter(10)],
            /is inactive/,
        ],
        ["leaves it inactive", {}, off, {}, 0, ["INACTIVE", null], /is inactive/],
        ["leaves it expired", {}, soon, {}, 11, ["ACTIVE", dateAfter(10)], /has expired/],
        [
            "undoes no deactivation by hand",
            {},
            {},
            { State: "INACTIVE" },
            0,
            ["INACTIVE", null],
            /is inactive/,
        ],
        [
            "lifts no date that was set by hand",
            {},
            {},
            { ExpirationDate: dateAfter(10) },
            0,
            ["INACTIVE", dateAfter(10)],
            /is inactive/,
        ],
        ["deactivates one that would never expire", {}, {}, {}, 0, ["INACTIVE", null], /is inactive/],
    ])("%s", async (_title, found, declared, change, day, [state, end], told) => {
        const { account, at } = accountWithClock();
        const adoptId = putKey(account, { UserName: "ci", ...found });
        const adopted = await accessKey.create(
            inputs({ userName: "ci", adoptId, ...declared }),
            startProcess(account).context,
        );
        if (Object.keys(change).length > 0)
            byHand(account, { UserName: "ci", AccessKeyId: adoptId, ...change });
        at(day);
        const printed = await remove(account, adopted.state, day);
        // An expired key is not touched at all, so it keeps the program's tag.
        expect(keysOf(account)).toMatchObject([{ state, end, tag: day > 0 ? "p/s key" : null }]);
        expect(printed).toMatch(told);
        expect(printed).toMatch(/^The access key .* not deleted/);
    });

    test("gives Pulumi's own key its original date, since nothing would extend it", async () => {
        const { account } = accountWithClock();
        const { state } = await accessKey.create(
            inputs({ adoptId: account.accessKey, ...late }),
            startProcess(account).context,
        );
        expect(await remove(account, state)).toMatch(
            /which Pulumi itself uses, still works, and never expires/,
        );
    });
});
