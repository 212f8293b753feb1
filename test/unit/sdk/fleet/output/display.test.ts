import { describe, expect, test } from "@jest/globals";
import {
    createDisplay,
    createJsonDisplay,
    formatFleetSummary,
} from "../../../../../sdk/fleet/output/display";
import type { AccountReport, FleetReport } from "../../../../../sdk/fleet/drive";

const account = (name: string, parts: Partial<AccountReport> = {}): AccountReport => ({
    account: name,
    stack: name,
    outcome: "succeeded",
    tries: 1,
    changes: { create: 3, same: 1 },
    reasons: [],
    milliseconds: 4_400,
    ...parts,
});

const failed = account("shop", {
    outcome: "failed",
    tries: 2,
    changes: {},
    reasons: ["Lock-out refused: the door.\nSecond line.", "Another reason."],
});
const left = account("zoo", { outcome: "not begun", tries: 0, changes: {}, milliseconds: 0 });
const report: FleetReport = {
    operation: "up",
    accounts: [account("sandbox"), failed, left],
    halt: "failures",
    succeeded: false,
};

const SUMMARY = `
account  outcome    tries     time  changes
sandbox  succeeded      1      4 s  3 create
shop     failed         2      4 s
zoo      not begun      0

shop failed:
  Lock-out refused: the door.
  Second line.
  Another reason.

up: 1 succeeded, 1 failed, 1 not begun.
Too many accounts failed: no more accounts were started.
Not started: zoo.
`;

function screen(isTTY: boolean, options: { columns?: number; term?: string; now?: () => number } = {}) {
    const written: string[] = [];
    const { columns = 60, term = "xterm", now = () => 0 } = options;
    const stream = { write: (text: string) => written.push(text), isTTY, columns };
    const display = createDisplay(stream, { operation: "up", total: 3, environment: { TERM: term }, now });
    return { written, display };
}

test("the summary has every account, and every reason in full", () => {
    expect(formatFleetSummary(report)).toBe(SUMMARY);
});

test.each<[halt: "canary" | "interrupted", sentence: string]>([
    ["canary", "A canary account failed: no more accounts were started."],
    ["interrupted", "Interrupted: no more accounts were started."],
])("the summary says why accounts were left: %s", (halt, sentence) => {
    expect(formatFleetSummary({ ...report, halt })).toContain(`\n${sentence}\nNot started: zoo.\n`);
});

test.each([
    [false, "xterm"],
    [true, "dumb"],
])("plain lines, without control characters (terminal %p, TERM %s)", (isTTY, term) => {
    const { written, display } = screen(isTTY, { term });
    display.onEvent({ event: "begun", account: "shop", tried: 1 });
    display.onEvent({ event: "progress", account: "shop", done: 1 });
    display.onEvent({ event: "resting", account: "shop", tried: 1, reasons: ["HTTP 503\nmore"] });
    display.onEvent({ event: "begun", account: "shop", tried: 2 });
    display.onEvent({ event: "ended", ...failed });
    display.onEvent({ event: "ended", ...account("sandbox", { changes: { same: 4 } }) });
    display.note("a note");
    display.end(report);
    expect(written.join("")).toBe(
        [
            "shop: up",
            "shop: will be retried: HTTP 503",
            "shop: up, try 2",
            "shop: failed: Lock-out refused: the door. (1 of 3)",
            "sandbox: no changes (2 of 3)",
            "a note",
            SUMMARY,
        ].join("\n"),
    );
    expect(written.join("")).not.toMatch(/[\u0000-\u0009\u000b-\u001f]/);
});

describe("on a terminal", () => {
    test("a few lines are rewritten; failures, rests and notes stay above them", () => {
        let time = 0;
        const { written, display } = screen(true, { now: () => time });
        const last = () => written.at(-1);
        display.onEvent({ event: "begun", account: "shop", tried: 1 });
        expect(last()).toBe("up: 0 of 3 done, 0 failed, 1 running, 2 to go\n  shop: 0 resources, 0 s\n");
        time = 99;
        display.onEvent({ event: "progress", account: "shop", done: 1 });
        expect(written.length).toBe(1);
        time = 1_500;
        display.onEvent({ event: "progress", account: "shop", done: 2 });
        expect(last()).toBe(
            "\u001b[2A\u001b[Jup: 0 of 3 done, 0 failed, 1 running, 2 to go\n  shop: 2 resources, 2 s\n",
        );
        display.onEvent({ event: "resting", account: "shop", tried: 1, reasons: ["HTTP 503"] });
        expect(last()).toBe(
            "\u001b[2A\u001b[Jshop: will be retried: HTTP 503\nup: 0 of 3 done, 0 failed, 0 running, 3 to go\n",
        );
        display.onEvent({ event: "begun", account: "shop", tried: 2 });
        display.onEvent({ event: "ended", ...failed });
        expect(last()).toBe(
            "\u001b[2A\u001b[Jshop: failed: Lock-out refused: the door.\n" +
                "up: 0 of 3 done, 1 failed, 0 running, 2 to go\n",
        );
        display.onEvent({ event: "begun", account: "sandbox", tried: 1 });
        display.onEvent({ event: "ended", ...account("sandbox") });
        display.note("a note");
        expect(last()).toBe("\u001b[1A\u001b[Ja note\nup: 1 of 3 done, 1 failed, 0 running, 1 to go\n");
        display.end(report);
        expect(last()).toBe(`\u001b[1A\u001b[J${SUMMARY}`);
    });

    test("accounts beyond eight are counted, and long lines cut", () => {
        const { written, display } = screen(true, { columns: 20 });
        for (let index = 0; index < 10; index += 1) {
            display.onEvent({ event: "begun", account: `account-${index}`, tried: 1 });
        }
        const lines = (written.at(-1) ?? "").split("\n");
        expect(lines.slice(-3)).toEqual(["  account-7: 0 reso", "  and 2 more", ""]);
        expect(lines.length).toBe(1 + 8 + 1 + 1);
    });
});

test("lines of JSON, without progress", () => {
    const written: string[] = [];
    const display = createJsonDisplay({ write: (text) => written.push(text) });
    display.onEvent({ event: "begun", account: "shop", tried: 1 });
    display.onEvent({ event: "progress", account: "shop", done: 1 });
    display.onEvent({ event: "ended", ...failed });
    display.note("a note");
    display.end(report);
    expect(written.map((line): unknown => JSON.parse(line))).toEqual([
        { event: "begun", account: "shop", tried: 1 },
        { event: "ended", ...failed },
        { event: "note", text: "a note" },
        { event: "summary", operation: "up", halt: "failures", succeeded: 1, failed: 1, notBegun: 1 },
    ]);
    expect(written.every((line) => line.endsWith("\n") && line.indexOf("\n") === line.length - 1)).toBe(true);
});

test("a reason that quotes somebody's words steers no terminal", () => {
    const reasons = ["refused a\u001b[2K\rb\u2028c\nmore"];
    const text = formatFleetSummary({ ...report, accounts: [{ ...failed, reasons }] });
    expect(text).toContain("shop failed:\n  refused a\\u{1b}[2K\\u{d}b\\u{2028}c\n  more\n");
});

test("the summary has each table of who gets in once, below the accounts that share it", () => {
    const [shared, own] = [
        "Who gets in at the account: 1 unchanged\n  ada",
        "Who gets in at x: 1 unchanged\n  \u001b",
    ];
    const accounts = [
        account("a", { accessTables: [shared] }),
        account("b"),
        account("c", { accessTables: [shared, own] }),
    ];
    const text = formatFleetSummary({ operation: "preview", accounts, succeeded: true });
    expect(text).toContain(
        "\n\na, c:\n  Who gets in at the account: 1 unchanged\n    ada\n\nc:\n  Who gets in at x",
    );
    expect(text).not.toContain("\u001b");
});

test("tables that differ only in their account are shown once, below a list of the accounts", () => {
    const accounts = ["a", "b"].map((name, id) =>
        account(name, {
            accessTables: [`Who gets in at x: 1 unchanged\n  (account ${id}, region r)\n  ada`],
            accountLines: [`  (account ${id}, region r)`],
        }),
    );
    expect(formatFleetSummary({ operation: "preview", accounts, succeeded: true })).toMatch(
        /\na +\(account 0, region r\)\nb +\(account 1, region r\)\n\na, b:\n {2}Who gets in at x: 1 unchanged\n {4}ada\n/,
    );
});

test("the summary has each warning once, also of an account that failed", () => {
    const warnings = ["vault: This change might lock out ada.\u001b"];
    const accounts = [
        account("a", { warnings }),
        account("b"),
        account("c", { outcome: "failed", warnings }),
    ];
    const text = formatFleetSummary({ operation: "up", accounts, succeeded: false });
    expect(text).toContain("\n\na, c:\n  warning: vault: This change might lock out ada.");
    expect(text).not.toContain("\u001b");
});
