/** The ledger: a chain that shows every change, and a file that several write. */
import { afterEach, beforeEach, describe, expect, test } from "@jest/globals";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { completeLedger } from "../../../../../provider/cloudhsm/ledger/completion";
import {
    GENESIS,
    formatNextLine,
    readLedger,
    getManifestStatus,
    findUnresolvedEntry,
    type LedgerEvent,
} from "../../../../../provider/cloudhsm/ledger/ledger";
import {
    withLedgerLock,
    appendEntry,
    readLedgerFile,
} from "../../../../../provider/cloudhsm/ledger/ledger-file";
import { SAVED_FORMS } from "../../../../support/shared/releases/saved-forms";

const clock = {
    now: () => new Date(),
    sleep: (ms: number) => new Promise<void>((done) => setTimeout(done, ms)),
};

function event(index: number, what: LedgerEvent["event"] = "begun"): LedgerEvent {
    const digits = index.toString(16);
    return {
        event: what,
        at: "2026-03-01T12:00:00.000Z",
        approvers: ["admin2", "admin3"],
        manifest: digits.padStart(64, "0"),
        nonce: digits.padStart(32, "0"),
        // Each has a cluster of its own, so that none waits for another to be settled.
        cluster: `cluster-likphkxygs${String.fromCharCode(97 + index)}`,
        requester: "admin1",
        operation: { action: "createUser", username: `user${index}`, role: "crypto-user" },
    };
}

const text = [event(1), event(1, "done"), event(2), event(2, "undone"), event(2), event(3)].reduce(
    (before, one) => before + formatNextLine(readLedger(before), one),
    "",
);
const lines = text.split(/(?<=\n)/);

describe("the ledger", () => {
    test("is a chain from its first entry to its head, and tells how far each operation is", () => {
        const ledger = readLedger(text);
        expect(ledger.entries.map((entry) => entry.previous)).toEqual([
            GENESIS,
            ...ledger.entries.slice(0, -1).map((entry) => entry.digest),
        ]);
        expect(ledger.head).toBe(ledger.entries.at(-1)?.digest);
        expect([1, 2, 3, 4].map((index) => getManifestStatus(ledger, event(index).manifest))).toEqual([
            ...["done", "begun", "begun", "unused"],
        ]);
        expect(readLedger("")).toEqual({ entries: [], head: GENESIS });
    });

    test("is refused once any byte of it is changed", async () => {
        const whole = text + formatNextLine(readLedger(text), event(3, "done"));
        const last = readLedger(whole).entries.at(-1);
        const stored = [{ ledger: "", digest: last?.manifest ?? "", entry: last?.digest ?? "" }];
        await fc.assert(
            fc.property(fc.nat(whole.length - 2), fc.integer({ min: 1, max: 127 }), (at, flip) => {
                const code = whole.charCodeAt(at) ^ flip;
                const changed = whole.slice(0, at) + String.fromCharCode(code) + whole.slice(at + 1);
                const read = (): unknown => completeLedger(changed, stored);
                expect(read).toThrow(/^The ledger .*Nothing was run\. Restore it from Git/s);
            }),
        );
    });

    test("is refused with lines moved, removed or repeated", async () => {
        await fc.assert(
            fc.property(fc.shuffledSubarray(lines), (some) => {
                const isStart = some.every((line, index) => line === lines[index]);
                if (isStart) expect(readLedger(some.join("")).entries).toHaveLength(some.length);
                else expect(() => readLedger(some.join(""))).toThrow(/is broken before line \d+/);
            }),
        );
        expect(() => readLedger(text + (lines[5] ?? ""))).toThrow(/is broken before line 7/);
    });

    test("is refused with a last line that says the same in another form", () => {
        const last: unknown = JSON.parse(lines[5] ?? "");
        const changed =
            lines.slice(0, 5).join("") + `${JSON.stringify(last, null, 1).replaceAll("\n", "")}\n`;
        expect(() => readLedger(changed)).toThrow(/is invalid at line 6, which Portcullis did not write/);
    });

    test("takes one begun, and one end of it, for each manifest", () => {
        const ledger = readLedger(text);
        expect(() => formatNextLine(ledger, event(1))).toThrow(
            /the operation of this manifest is already recorded as done/,
        );
        expect(() => formatNextLine(ledger, event(2))).toThrow(
            /the operation of this manifest is already recorded as begun/,
        );
        expect(() => formatNextLine(ledger, event(4, "done"))).toThrow(
            /the operation of this manifest is not recorded as begun/,
        );
        const reused = { ...event(4), nonce: event(1).nonce };
        expect(() => formatNextLine(ledger, reused)).toThrow(/another manifest has already used its nonce/);
    });

    test("takes no other operation on a cluster until one that was begun is settled", () => {
        const next = { ...event(4), cluster: event(2).cluster };
        expect(findUnresolvedEntry(readLedger(text), next.cluster)?.manifest).toBe(event(2).manifest);
        expect(() => formatNextLine(readLedger(text), next)).toThrow(
            /another operation on this cluster was begun, and its result is not known yet/,
        );
        const settled = readLedger(text + formatNextLine(readLedger(text), event(2, "undone")));
        expect(findUnresolvedEntry(settled, next.cluster)).toBeUndefined();
        expect(formatNextLine(settled, next)).toContain(settled.head);
    });

    test("is refused with half a line at its end, wherever it was cut", () => {
        const last = lines[5] ?? "";
        for (let length = 1; length < last.length - 1; length += 1) {
            expect(() => readLedger(lines.slice(0, 5).join("") + last.slice(0, length))).toThrow(
                /is invalid at line 6, which Portcullis did not write/,
            );
        }
        expect(readLedger(text.slice(0, -1))).toEqual(readLedger(text));
    });
});

describe("the ledger's file", () => {
    let folder: string;
    beforeEach(() => {
        folder = mkdtempSync(join(tmpdir(), "portcullis-ledger-"));
    });
    afterEach(() => {
        rmSync(folder, { recursive: true, force: true });
    });

    test("keeps every entry of those who write at once", async () => {
        const path = join(folder, "ledger.jsonl");
        expect((await readLedgerFile(path)).entries).toEqual([]);
        const written = await Promise.all(
            Array.from({ length: 8 }, (_, index) => appendEntry(path, clock, event(index))),
        );
        const { entries } = await readLedgerFile(path);
        expect(new Set(entries.map(({ digest }) => digest))).toEqual(
            new Set(written.map(({ digest }) => digest)),
        );
        expect(entries).toHaveLength(8);
    });

    test("lets one of two begin the same operation", async () => {
        const path = join(folder, "ledger.jsonl");
        const both = await Promise.allSettled([1, 2].map(() => appendEntry(path, clock, event(7))));
        expect(both.map(({ status }) => status).sort()).toEqual(["fulfilled", "rejected"]);
    });

    test("puts the next entry after a line whose end an editor took off", async () => {
        const path = join(folder, "ledger.jsonl");
        writeFileSync(path, text.slice(0, -1));
        await appendEntry(path, clock, event(9));
        const after = readFileSync(path, "utf8");
        expect(after.startsWith(text)).toBe(true);
        expect(readLedger(after).entries).toHaveLength(7);
    });

    test("lets one at a time do work of a name, and others meanwhile", async () => {
        const path = join(folder, "new", "ledger.jsonl");
        const happened: string[] = [];
        const work = (name: string, ms: number) => async (): Promise<void> => {
            happened.push(`${name} begins`);
            await clock.sleep(ms);
            happened.push(`${name} ends`);
        };
        const first = withLedgerLock(path, "run", clock, work("one", 200));
        while (happened.length === 0) await clock.sleep(1);
        await withLedgerLock(path, "token", clock, work("other", 1));
        await withLedgerLock(path, "run", clock, work("two", 1));
        await first;
        expect(happened).toEqual([
            ...["one begins", "other begins", "other ends"],
            ...["one ends", "two begins", "two ends"],
        ]);
        expect(readdirSync(join(folder, "new"))).toEqual([]);
    });

    test("is not written where it is broken", async () => {
        const path = join(folder, "ledger.jsonl");
        writeFileSync(path, lines.slice(1).join(""));
        await expect(appendEntry(path, clock, event(9))).rejects.toThrow(/is broken before line 1/);
        expect(readFileSync(path, "utf8")).toBe(lines.slice(1).join(""));
    });

    test.each(Object.entries(SAVED_FORMS))(
        "in %s has the same chain, and still shows tampering",
        async (_form, save) => {
            const path = join(folder, "ledger.jsonl");
            const ledger = readLedger(text);
            writeFileSync(path, save(text));
            expect(await readLedgerFile(path)).toEqual(ledger);
            await appendEntry(path, clock, event(4));
            expect(readFileSync(path)).toEqual(save(text + formatNextLine(ledger, event(4))));
            writeFileSync(path, save(text.replace("user1", "user9")));
            await expect(readLedgerFile(path)).rejects.toThrow("is broken before line 2");
        },
    );

    test("may have mixed line ends, but no CR inside a line", () => {
        expect(readLedger(text.replace("\n", "\r\n"))).toEqual(readLedger(text));
        expect(() => readLedger(text.replace(",", ",\r"))).toThrow("is invalid at line 1");
    });
});

test("another kind of file is first blamed on the path", () => {
    expect(() => readLedger('{ "approvers": [] }\n')).toThrow("Check that the path names the ledger.");
});
