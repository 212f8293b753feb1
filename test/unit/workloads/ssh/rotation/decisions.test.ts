/** The rotation's decisions: which keys are in use, who is absent, whose answer means what. */
import { describe, expect, it, test } from "@jest/globals";
import * as fc from "fast-check";
import { PortcullisError } from "../../../../../provider/shared/errors";
import type { KeyRecord, WorkerRecord } from "../../../../../workloads/ssh/workers/records";
import { resolveMaxAbsent, checkAbsentWorkers } from "../../../../../workloads/ssh/rotation/absence";
import { isOutputTruncated, parseCommandResult } from "../../../../../workloads/ssh/workers/command-result";
import { isKeyExpired, planKeys } from "../../../../../workloads/ssh/rotation/keys";
import { isRotationFinished, findVersions } from "../../../../../workloads/ssh/rotation/versions";
import {
    needsSync,
    buildWorkerRecord,
    type SyncResult,
} from "../../../../../workloads/ssh/workers/worker-state";
import type { SecretState } from "../../../../../workloads/ssh/rotation/dependencies";

const NOW = new Date("2030-01-02T00:00:00Z");
const TIMES = { now: NOW, overlapSeconds: 3600 };
const at = (seconds: number): string => new Date(NOW.getTime() + seconds * 1000).toISOString();

function publicKeyOf(number: number): string {
    const type = Buffer.from("ssh-ed25519");
    return `ssh-ed25519 ${Buffer.concat([Buffer.from([0, 0, 0, 11]), type, Buffer.alloc(33, number)]).toString("base64")}`;
}

function keyRecord(number: number, more: Partial<KeyRecord> = {}): KeyRecord {
    const publicKey = publicKeyOf(number);
    return { id: `SHA256:${number}`, publicKey, versionId: `v${number}`, since: at(-90_000), ...more };
}

describe("the keys in use", () => {
    it("never lack the current or the pending one, nor one that was superseded within the overlap", async () => {
        const ages = fc.option(fc.integer({ min: 0, max: 10_000 }), { nil: undefined });
        const histories = fc.array(ages, { minLength: 2, maxLength: 6 });
        await fc.assert(
            fc.property(histories, fc.nat(5), fc.nat(5), (history, one, other) => {
                const known = history.map((age, number) =>
                    keyRecord(number, age === undefined ? {} : { supersededAt: at(-age) }),
                );
                const versions = { current: `v${one}`, pending: `v${other}` };
                const { inUse, records } = planKeys(known, versions, [], TIMES);
                for (const [number, age] of history.entries()) {
                    const isLabelled = number === one || number === other;
                    const isExpected = isLabelled || age === undefined || age < 3600;
                    expect([number, inUse.includes(publicKeyOf(number))]).toEqual([number, isExpected]);
                }
                // A second look at the same time changes nothing.
                expect(planKeys(records, versions, [], TIMES).changed).toEqual([]);
            }),
        );
    });

    it("are recorded when they are first seen, each once", () => {
        const found = [1, 2, 1].map((number) => ({
            versionId: `v${number}`,
            publicKey: publicKeyOf(number),
        }));
        const { changed } = planKeys([], { current: "v1", pending: "v2" }, found, TIMES);
        expect(changed.map(({ versionId, currentSince }) => [versionId, currentSince])).toEqual([
            ["v1", at(0)],
            ["v2", undefined],
        ]);
    });

    it("are over to the second", () => {
        expect(isKeyExpired(keyRecord(1, { supersededAt: at(-3599) }), TIMES)).toBe(false);
        expect(isKeyExpired(keyRecord(1, { supersededAt: at(-3600) }), TIMES)).toBe(true);
    });
});

test.each([
    ["10%", 3, 1],
    ["10%", 10, 1],
    ["10%", 11, 2],
    ["0%", 300, 0],
    ["0", 3, 0],
    ["2", 3, 2],
])("of maxAbsent %s, %i running workers may lack %i", (maxAbsent, running, allowed) => {
    expect(resolveMaxAbsent(maxAbsent, running)).toBe(allowed);
});

describe("a key does not change", () => {
    const absentOf = (count: number) =>
        Array.from({ length: count }, (_none, index) => ({ id: `i-${index}`, reason: "It is away." }));
    const passes = (absent: number, running: number, maxAbsent: string): boolean => {
        try {
            checkAbsentWorkers(absentOf(absent), running, maxAbsent);
            return true;
        } catch (error) {
            expect(error).toBeInstanceOf(PortcullisError);
            return false;
        }
    };

    it("while nobody runs, or nobody has taken the new one, whatever is allowed", () => {
        expect([passes(0, 0, "100%"), passes(3, 3, "100%"), passes(2, 3, "100%")]).toEqual([
            false,
            false,
            true,
        ]);
    });

    it("while more are absent than may be; the first five are named", () => {
        expect([passes(1, 3, "1"), passes(2, 3, "1")]).toEqual([true, false]);
        expect(() => {
            checkAbsentWorkers(absentOf(7), 9, "0");
        }).toThrow(
            /on 7 of 9 running workers, and at most 0 may .* i-4: It is away\. And 2 more\. The current/,
        );
    });
});

describe("a step", () => {
    const state = (stages: SecretState["stages"], isRotationEnabled = true): SecretState => ({
        stages,
        isRotationEnabled,
        changedAt: undefined,
    });
    it("is for the pending version alone", () => {
        const stages = { a: ["AWSCURRENT"], b: ["AWSPENDING"], c: ["AWSPREVIOUS"], d: [] };
        expect([isRotationFinished(state(stages), "a"), isRotationFinished(state(stages), "b")]).toEqual([
            true,
            false,
        ]);
        for (const [token, isRotationEnabled, why] of [
            ["c", true, "that version is not AWSPENDING"],
            ["e", true, "the secret has no version with that id"],
            ["b", false, "rotation is not enabled for the secret"],
        ] as const)
            expect(() => isRotationFinished(state(stages, isRotationEnabled), token)).toThrow(why);
    });

    it("leaves no rotation pending where AWSPENDING stayed on the current version", () => {
        expect(findVersions(state({ a: ["AWSCURRENT", "AWSPENDING"] }))).toMatchObject({
            current: "a",
            pending: undefined,
        });
    });
});

describe("an answer", () => {
    const report = "portcullis 1\nuser ec2-user\nport 22\nend\n";
    test.each([
        ["Pending", "", undefined],
        ["InProgress", report, undefined],
        ["Delayed", "", undefined],
        ["Delivery Timed Out", "", "SSM could not deliver the command to it in time."],
        ["Undeliverable", "", "SSM could not deliver the command to it."],
        ["Success", "portcullis 1\nuser ec", "The program on it gave no readable report: user ec"],
        [
            "Failed",
            "\n----------ERROR-------\nno user \u001b[31mada\nfailed to run commands: exit status 1",
            "The program on it failed: no user [31mada",
        ],
    ])("%s %j means %j", (status, output, reason) => {
        expect(parseCommandResult({ id: "i-1", status, output })).toEqual(
            reason === undefined ? undefined : { reason },
        );
    });

    it("of a program that succeeded is its report, and is read whole where it is too long for a list", () => {
        const answer = { id: "i-1", status: "Success", output: report };
        expect(parseCommandResult(answer)).toEqual({
            report: { user: "ec2-user", port: 22, hostKeys: [], keys: [] },
        });
        expect([
            isOutputTruncated(answer),
            isOutputTruncated({ ...answer, output: "x".repeat(2_500) }),
        ]).toEqual([false, true]);
    });
});

describe("a worker", () => {
    const key = keyRecord(1);
    const machine = { id: "i-1", state: "running", isOnline: true, address: "10.0.0.1" } as const;
    const told = {
        login: { user: "ec2-user", address: "10.0.0.1", port: 22, hostKeys: [] },
        keys: [key.publicKey],
    };
    const context = { key, keyRecords: [key], document: "keys", now: NOW };
    const look = (given: SyncResult, before?: WorkerRecord): WorkerRecord =>
        buildWorkerRecord(before, machine.id, given, context);
    const ready = look({ reason: undefined, reported: told });
    const due = (worker: WorkerRecord | undefined, more = {}, changed = {}): boolean =>
        needsSync(
            worker,
            { ...machine, ...changed },
            { ...key, ...more },
            {
                target: { document: "keys" },
                inUse: [key.publicKey],
                now: NOW,
            },
        );

    it("is asked again an hour after its last login, and at once where anything of it is new", () => {
        const later = (minutes: number): boolean =>
            needsSync(ready, machine, key, {
                target: { document: "keys" },
                inUse: [key.publicKey],
                now: new Date(NOW.getTime() + minutes * 60_000),
            });
        expect([later(0), later(59), later(60)]).toEqual([false, false, true]);
        expect(due(undefined)).toBe(true);
        expect(due(ready, {}, { address: "10.0.0.2" })).toBe(true);
        expect(due({ ...ready, document: "keys-of-another-user" })).toBe(true);
        expect(due({ ...ready, keys: [key.publicKey, publicKeyOf(2)] })).toBe(true);
        // The key has come back into use since.
        expect(due(ready, { since: at(1) })).toBe(true);
    });

    it("keeps what was seen of it while it is away, and loses it where it refuses the key", () => {
        const away = look({ reason: "It is away." }, ready);
        expect(away).toEqual({ ...ready, status: "quarantined", reason: "It is away." });
        const refused = look({ reason: "It does not take the key.", reported: told }, ready);
        expect(refused.seen).toEqual({});
        expect(look({ reason: undefined, reported: told }, away)).toEqual(ready);
    });

    it("keeps as whom somebody got in until another user does", () => {
        const place = { document: "keys", user: "admin" };
        const dueFor = (worker: WorkerRecord) =>
            needsSync(worker, machine, key, { target: place, inUse: [key.publicKey], now: NOW });
        expect(dueFor(ready)).toBe(true);
        const asAdmin = { ...told, login: { ...told.login, user: "admin" } };
        const refused = look({ reason: "It has no user admin.", reported: asAdmin }, ready);
        expect(refused).toEqual({ ...ready, status: "quarantined", reason: "It has no user admin." });
        const taken = look({ reason: undefined, reported: asAdmin }, refused);
        expect(taken).toMatchObject({ status: "ready", login: { user: "admin" } });
        expect(dueFor(taken)).toBe(false);
    });
});
