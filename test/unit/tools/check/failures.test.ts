/** What must never end as a green run: a missing program, a skip, a file that does not load. */
import { expect, test } from "@jest/globals";
import { failSkips, parseJestCounts, parseMochaCounts } from "../../../../tools/check/counts";
import { installPrograms } from "../../../../tools/check/setup";

test("the setup names every program that cannot be installed, with its reason", async () => {
    const { failed } = await installPrograms([
        { name: "one", install: () => Promise.resolve({ missing: "no pip" }) },
        { name: "two", install: () => Promise.resolve({ path: "/bin/two" }) },
        { name: "three", install: () => Promise.resolve({ why: "no Go" }), isBuilt: true },
        { name: "four", install: () => Promise.reject(new Error("no disk")) },
    ]);
    expect([...failed].sort()).toEqual(
        [/four[^]*no disk/, /one[^]*no pip/, /three[^]*no Go/].map((text) => expect.stringMatching(text)),
    );
});

test("in CI, a skip fails", () => {
    const pending = [{ fullTitle: "Vault refuses", err: {} }];
    const failures = [{ fullTitle: "a hook", err: { message: "broke" } }];
    expect(failSkips(parseMochaCounts({ passes: [], failures, pending }))).toEqual({
        passed: 0,
        failed: ["a hook\n    broke", expect.stringContaining("Vault refuses")],
        skipped: [],
    });
});

test("jest's report counts each test once, and a file that does not load as a failure", () => {
    const assertionResults = ["passed", "failed", "pending", "todo"].map((status) => ({
        fullName: status,
        status,
        failureMessages: [],
    }));
    const testResults = [
        { name: "a.ts", message: "one failed", assertionResults },
        { name: "b.ts", message: "SyntaxError", assertionResults: [] },
    ];
    expect(parseJestCounts({ testResults })).toEqual({
        passed: 1,
        failed: ["a.ts: failed", "b.ts\n    SyntaxError"],
        skipped: ["pending", "todo"],
    });
});
