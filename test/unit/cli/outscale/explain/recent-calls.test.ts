/** Reading the API log of an emulated account, and what the rules mean for its callers. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { buildCallerRows } from "../../../../../cli/outscale/access/calls-text";
import { parseLogOptions } from "../../../../../cli/outscale/access/log-options";
import type { AccountSnapshot } from "../../../../../cli/outscale/explain/explain";
import { readCallLog, type CallLog, type LogQuery } from "../../../../../cli/outscale/explain/read-calls";
import { explainRecentCalls } from "../../../../../cli/outscale/explain/recent-calls";
import { isAdmitted } from "../../../../../emulators/outscale/enforcement";
import { requestSchemas } from "../../../../../emulators/outscale/requests";
import { newAccount, NOW, startProcess, type ProcessOptions } from "../../../../support/outscale/outscale";

const DAY = 86_400_000;
const daysAgo = (days: number): Date => new Date(NOW.getTime() - days * DAY);

/** Makes the calls, each given as its address, its age in days and how often it is made, and then reads the log. */
async function readAfter(
    calls: readonly (readonly [string, number, number])[],
    query: Partial<LogQuery> = {},
    options: ProcessOptions = {},
) {
    let time = NOW;
    const account = newAccount({ clock: () => time });
    for (const [sourceAddress, age, count] of calls) {
        time = daysAgo(age);
        for (let index = 0; index < count; index += 1)
            account.execute("ReadVms", {}, { sourceAddress, userAgent: `tool/${age}` });
    }
    time = NOW;
    const process = startProcess(account, options);
    const log = await readCallLog(process.context.client, {
        since: daysAgo(7),
        until: NOW,
        maxPages: 300,
        ...query,
    });
    const counts = Object.fromEntries(log.callers.map(({ address, calls: count }) => [address, count]));
    return { log, counts, requests: process.calls };
}

describe("reading the log", () => {
    const BUSY = [
        ["192.0.2.1", 8, 1],
        ["192.0.2.2", 5.5, 3],
        ["192.0.2.3", 2.5, 2_100],
        ["192.0.2.3", 1, 2],
        ["192.0.2.4", 0.5, 1],
    ] as const;

    test("counts each call of the period once, across pages and at the border of two days", async () => {
        const { log, counts, requests } = await readAfter(BUSY);
        expect(counts).toEqual({ "192.0.2.2": 3, "192.0.2.3": 2_102, "192.0.2.4": 1 });
        expect(log.cut).toBeUndefined();
        expect(log.callers.find(({ calls }) => calls > 1_000)).toMatchObject({
            lastCallAt: daysAgo(1).getTime(),
            userAgent: "tool/1",
        });
        expect(requests).toHaveLength(7 + 2);
        expect(requests[0]?.request["With"]).toMatchObject({ QueryHeaderRaw: false, QueryPayloadRaw: false });
    });

    test("at the limit of pages, keeps the newest days and says from when it is complete", async () => {
        const { log, counts } = await readAfter(BUSY, { maxPages: 3 });
        expect(counts).toEqual({ "192.0.2.3": 1_002, "192.0.2.4": 1 });
        expect(log.cut).toEqual({
            reason: "The limit of 3 pages was reached. To read more, raise --max-pages.",
            completeSince: daysAgo(2),
        });
        expect((await readAfter(BUSY, { maxPages: 9 })).log.cut).toBeUndefined();
    });

    test("stops at the time limit", async () => {
        let elapsed = 0;
        const { log } = await readAfter(BUSY, { now: () => elapsed }, { after: () => (elapsed += 200_000) });
        expect(log.cut?.reason).toMatch(/^The limit of 300 seconds/);
        expect(log.cut?.completeSince).toEqual(daysAgo(2));
    });

    test("a failure cuts the log, unless nothing was read", async () => {
        const failFrom = (first: number): ProcessOptions => ({
            mishap: (_call, nth) => (nth >= first ? "unsent" : undefined),
        });
        const { log, counts } = await readAfter(BUSY, {}, failFrom(2));
        expect(counts).toEqual({ "192.0.2.3": 2, "192.0.2.4": 1 });
        expect(log.cut?.completeSince).toEqual(daysAgo(1));
        await expect(readAfter(BUSY, {}, failFrom(1))).rejects.toThrow(/ReadApiLogs/);
    });
});

const rule = (id: string, IpRanges: string[], CaIds: string[] = []) => ({
    ApiAccessRuleId: id,
    IpRanges,
    CaIds,
    Cns: [],
    Description: "",
});
const snapshotOf = (
    rules: AccountSnapshot["rules"],
    more: Partial<AccountSnapshot> = {},
): AccountSnapshot => ({
    source: { kind: "preview", file: "preview.json" },
    rules,
    cas: [],
    notes: [],
    ...more,
});
const logOf = (addresses: readonly string[], callName = "ReadVms"): CallLog => ({
    since: daysAgo(7),
    until: NOW,
    callers: addresses.map((address) => ({
        address,
        accessKey: "KEY",
        calls: 412,
        callNames: new Set([callName]),
        lastCallAt: daysAgo(1).getTime(),
        userAgent: "cron\u001b[2J",
        userAgents: new Set(["cron\u001b[2J"]),
    })),
});

test("a caller is admitted exactly if the emulator lets its call in without a certificate", async () => {
    const ranges = fc.subarray(["192.0.2.0/25", "192.0.2.200", "0.0.0.0/0", "2001:db8::/32"]);
    const rules = fc.array(fc.tuple(ranges, fc.subarray(["ca-1"])), { maxLength: 3 });
    const address = fc.constantFrom(
        "192.0.2.1",
        "192.0.2.200",
        "::ffff:192.0.2.1",
        "2001:db8::1",
        "2001:db9::1",
    );
    const call = fc.constantFrom(...Object.keys(requestSchemas));
    await fc.assert(
        fc.property(
            rules,
            address,
            call,
            fc.boolean(),
            (criteria, sourceAddress, name, RequireTrustedEnv) => {
                const policy = { RequireTrustedEnv, MaxAccessKeyExpirationSeconds: 1 };
                const state = { rules: criteria.map(([ips, cas]) => rule("aar", ips, cas)), cas: [], policy };
                const { callers } = explainRecentCalls(
                    logOf([sourceAddress], name),
                    snapshotOf(state.rules, { policy }),
                    undefined,
                );
                expect(callers[0]?.verdict === "admitted").toBe(
                    isAdmitted(state, { sourceAddress }, name, 0),
                );
            },
        ),
        { numRuns: 1_000 },
    );
});

describe("the sentences", () => {
    const open = snapshotOf([rule("open", ["0.0.0.0/0"])], {
        keys: [{ accessKeyId: "KEY", userName: "backup", state: "ACTIVE" }],
    });
    const closed = snapshotOf([rule("office", ["192.0.2.0/24"]), rule("mfa", ["198.51.100.0/24"], ["ca-1"])]);
    const rowsOf = (log: CallLog, planned: AccountSnapshot, live?: AccountSnapshot, max = 10) =>
        buildCallerRows(explainRecentCalls(log, planned, live), (ids) => ids.join() || "-", max).map((row) =>
            row.join(": "),
        );

    test("say what would happen to each caller, the worst first", () => {
        const details = 'Key KEY of EIM user backup, last on 2026-06-14 with "cron [2J".';
        expect(rowsOf(logOf(["192.0.2.1", "198.51.100.7", "203.0.113.9", ""]), closed, open)).toEqual([
            `warning: 203.0.113.9 made 412 calls in the last 7 days, and would be refused, even with a certificate. ${details}`,
            `warning: An unknown address made 412 calls in the last 7 days, and cannot be checked. ${details}`,
            `warning: 198.51.100.7 made 412 calls in the last 7 days, and would now need a certificate (mfa). ${details}`,
            `ok: 192.0.2.1 made 412 calls in the last 7 days, and is admitted without a certificate (office). ${details}`,
        ]);
    });

    test("do not warn of a certificate that the caller needs today too", () => {
        expect(rowsOf(logOf(["198.51.100.7"]), closed, closed)[0]).toMatch(/^unchanged: .* as it does today/);
        expect(rowsOf(logOf(["198.51.100.7"]), closed)[0]).toMatch(/^warning: .* would need a certificate/);
    });

    test("never count an unknown rule, or a log that was cut, as safe", () => {
        const unknown = { ...closed, unknownRules: ["backup"] };
        expect(rowsOf(logOf(["203.0.113.9"]), unknown, open)[0]).toMatch(/^warning: .* might be refused/);
        const cut = { reason: "Throttled.", completeSince: daysAgo(1) };
        expect(rowsOf({ ...logOf([]), cut }, closed)).toEqual([
            "incomplete: Callers from before 2026-06-14T12:00:00.000Z may be missing. Throttled.",
        ]);
    });

    test("count the callers beyond the limit", () => {
        const rows = rowsOf(
            logOf(["203.0.113.1", "203.0.113.2", "203.0.113.3", "192.0.2.1"]),
            closed,
            open,
            1,
        );
        expect(rows.map((row) => row.slice(0, 20))).toEqual([
            "warning: 203.0.113.1",
            "warning: and 2 more:",
            "ok: 192.0.2.1 made 4",
        ]);
    });
});

test.each([
    [{ recentCalls: "33d" }, /keeps its log for 32d/],
    [{ recentCalls: "week" }, /Invalid --recent-calls/],
    [{ recentCalls: "7d", maxPages: "0" }, /Invalid --max-pages/],
    [{ maxPages: "5" }, /Add --recent-calls/],
])("refuses the options %j", (flags, message) => {
    expect(() => parseLogOptions(flags, NOW)).toThrow(message);
});
