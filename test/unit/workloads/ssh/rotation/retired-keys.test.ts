/** Tests that a retired key or CA stays retired, and is reported as long as a worker has it. */
import { beforeEach, describe, expect, test } from "@jest/globals";
import { buildStatusReport, formatStatusReport } from "../../../../../cli/ssh/status-report";
import { computeSshFingerprint } from "../../../../../provider/ssh/public-key";
import { handleTrustEvent } from "../../../../../workloads/ssh/certificates/trust";
import { createTrustDependencies } from "../../../../../workloads/ssh/certificates/trust-dependencies";
import { withTable } from "../../../../support/shared/releases/ssh-table";
import { queued, stateChange } from "../../../../support/ssh/instance-events";
import { RotationWorld, SETTINGS, type VirtualWorker } from "../../../../support/ssh/rotation-world";

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];
let world: RotationWorld;
let first: VirtualWorker;
let second: VirtualWorker;
let old: string;
beforeEach(async () => {
    world = new RotationWorld();
    [first, second] = [world.add("i-1"), world.add("i-2")];
    await world.rotate("old");
    old = world.currentKey;
});

function setOverlap(milliseconds: number): void {
    world.settings = { ...SETTINGS, overlapSeconds: milliseconds / 1_000 };
}

async function reconcileAfter(milliseconds: number): Promise<void> {
    world.time += milliseconds;
    await world.reconcile();
}

const listHolders = () =>
    [...world.workers.values()].filter(({ keys }) => keys.includes(old)).map(({ id }) => id);
const buildLaunchEvent = (id: string) => queued(stateChange(id, "running", new Date(world.time)));

describe("a key that was replaced with an overlap of five minutes, while a worker is stopped", () => {
    beforeEach(async () => {
        second.state = "stopped";
        setOverlap(5 * MINUTE);
        await world.rotate("new");
    });

    test("does not return with longer overlaps, and leaves that worker once it runs", async () => {
        await reconcileAfter(20 * MINUTE);
        for (const overlap of [DAY, 5 * MINUTE, 2 * DAY, 7 * DAY]) {
            setOverlap(overlap);
            await reconcileAfter(2 * HOUR);
            expect(listHolders()).toEqual(["i-2"]);
        }
        second.state = "running";
        await reconcileAfter(15 * MINUTE);
        expect(listHolders()).toEqual([]);
    });

    test.each([
        ["before its end", MINUTE],
        ["after its end, but before a reconciliation", 6 * MINUTE],
    ])("ends in time if the overlap is restored %s", async (_case, delay) => {
        // Secrets Manager changes the secret once more after the last step.
        world.changedAt = world.time + 1_000;
        setOverlap(DAY);
        await reconcileAfter(delay);
        await reconcileAfter(5 * MINUTE);
        expect(listHolders()).toEqual(["i-2"]);
    });

    test.each<[string, () => Promise<unknown>]>([
        ["a new worker", () => world.send(buildLaunchEvent(world.add("i-3").id))],
        ["the next rotation", () => world.rotate("newer")],
        [
            "another user or tag",
            () => {
                const moved = { document: "another", tag: { key: "Worker", value: "True" } };
                return world.send({ action: "release", ...moved, tf: { action: "create" } }, moved);
            },
        ],
        [
            "a change of the secret's tags",
            () => {
                world.changedAt = world.time;
                return reconcileAfter(2 * HOUR);
            },
        ],
        [
            "the loss of the table, a day later",
            () => {
                world.records.clear();
                return reconcileAfter(DAY);
            },
        ],
    ])("does not return with %s", async (_case, happen) => {
        await reconcileAfter(20 * MINUTE);
        setOverlap(DAY);
        await happen();
        expect(listHolders()).toEqual(["i-2"]);
    });
});

test("a shorter overlap also ends the keys that were replaced before, for good", async () => {
    await world.rotate("new");
    second.state = "stopped";
    setOverlap(5 * MINUTE);
    await reconcileAfter(HOUR);
    setOverlap(DAY);
    await reconcileAfter(2 * HOUR);
    expect(listHolders()).toEqual(["i-2"]);
});

describe("a removed CA", () => {
    let next: string;

    /** Sends an event to the trust function. The virtual workers stand in for everything but its list of CAs. */
    async function send(event: unknown, keys: readonly string[], validity: number): Promise<void> {
        const authorities = keys.map((publicKey) => ({
            name: publicKey === old ? "old" : "next",
            publicKey,
        }));
        const settings = {
            ...SETTINGS,
            tableArn: "arn:table",
            authorities,
            overlapSeconds: validity / 1_000,
        };
        const { secret, tryLogin } = await createTrustDependencies(settings);
        const deps = { ...world.world, secret, tryLogin };
        await handleTrustEvent({ deps, deadline: new Date(world.time + 15 * MINUTE) }, settings, event);
    }
    const reconcile = (validity: number) => send({ action: "reconcile" }, [next], validity);

    beforeEach(async () => {
        next = (await world.world.makeKeyPair()).publicKey;
        await send({ action: "reconcile" }, [old, next], 5 * MINUTE);
        second.state = "stopped";
    });

    test("does not return with a longer validity", async () => {
        for (const validity of [5 * MINUTE, 5 * MINUTE, 12 * HOUR]) {
            await reconcile(validity);
            world.time += 2 * HOUR;
        }
        expect(listHolders()).toEqual(["i-2"]);
    });

    test("does not reach a new worker through a run that has been waiting since before", async () => {
        const added = world.add("i-3", { isOnline: false, startedAt: new Date(world.time) });
        const sleep = world.world.sleep.bind(world.world);
        let hasSlept = false;
        world.world.sleep = async (milliseconds) => {
            if (hasSlept) return sleep(milliseconds);
            hasSlept = true;
            await reconcile(MINUTE);
            world.time += 2 * MINUTE;
            added.isOnline = true;
        };
        await send(buildLaunchEvent(added.id), [old, next], MINUTE);
        expect(added.keys).toEqual([next]);
    });

    test("is reported if it cannot be removed", async () => {
        first.removal = "fails";
        await reconcile(5 * MINUTE);
        world.time += 15 * MINUTE;
        await reconcile(5 * MINUTE);
        expect((await readReport(next, true)).problems[0]).toMatch(
            /^i-1 still has a retired CA .* no space\./,
        );
    });
});

async function readReport(publicKey = world.currentKey, hasAuthorities = false) {
    const inputs = { secret: "ssh", publicKey, hasAuthorities, rotation: undefined };
    return buildStatusReport({ ...inputs, ...(await world.world.registry.list()) }, new Date(world.time));
}

test("a key within its overlap is not reported, even on a quarantined worker", async () => {
    second.isOnline = false;
    await world.rotate("new");
    expect((await readReport()).problems).toEqual(["i-2 is quarantined: SSM has no connection to it."]);
});

describe("a key whose overlap has ended", () => {
    const readMetrics = () => {
        const { WorkersReady, WorkersQuarantined } = world.logged.findLast(
            ({ event }) => event === "workers",
        ) ?? { event: "" };
        return [WorkersReady, WorkersQuarantined];
    };
    beforeEach(async () => {
        setOverlap(HOUR);
        await world.rotate("new");
        await reconcileAfter(59 * MINUTE);
        expect(formatStatusReport(await readReport())).toContain("All is well");
        world.time += 2 * MINUTE;
    });

    test("is no problem until the latest next reconciliation, but all is not well yet", async () => {
        world.time += 12 * HOUR;
        const report = await readReport();
        expect(report.problems).toEqual([]);
        expect(formatStatusReport(report)).toMatch(/\n\nA retired key is still on some workers\. .*\n$/);
        await world.reconcile();
        expect(formatStatusReport(await readReport())).toContain("All is well");
        expect(readMetrics()).toEqual([2, 0]);
    });

    test.each([
        ["fails", "The program on it failed: no space."],
        ["staysSilent", "A file in its AuthorizedKeysFile cannot be written."],
    ] as const)("is a problem and counts for the alarm while its removal %s", async (removal, reason) => {
        first.removal = removal;
        await world.reconcile();
        const { problems, workers } = await readReport();
        expect(problems).toEqual([
            `i-1 still has a retired key (${computeSshFingerprint(old)}). The removal failed: ${reason} Repair the worker, and the next reconciliation tries again.`,
        ]);
        expect(workers.map(({ status }) => status)).toEqual(["ready", "ready"]);
        expect(readMetrics()).toEqual([2, 1]);

        // A rotation also publishes the metric, and the alarm takes the minimum.
        await world.rotate("newer");
        expect(readMetrics()).toEqual([2, 1]);

        first.removal = undefined;
        await world.reconcile();
        expect([(await readReport()).problems, readMetrics(), listHolders()]).toEqual([[], [2, 0], []]);
    });

    test("counts no longer once somebody has removed it by hand", async () => {
        first.removal = "fails";
        await world.reconcile();
        first.keys = [world.currentKey];
        await world.reconcile();
        expect([(await readReport()).problems, readMetrics()]).toEqual([[], [2, 0]]);
    });

    test("keeps the reason for a failed removal in the real table's format", async () => {
        first.removal = "fails";
        await world.reconcile();
        const record = world.workerRecord("i-1") ?? { id: "", status: "ready", since: "", seen: {} };
        const { workers } = await withTable([], (registry) =>
            registry.put(record).then(() => registry.list()),
        );
        expect(workers[0]?.removalFailure).toContain("no space");
    });

    test("is a problem on a worker that is unreachable, and once that is back, until it is removed", async () => {
        second.isOnline = false;
        await world.reconcile();
        const named = expect.stringMatching(/^i-2 still has a retired key .* once the worker is ready/);
        expect((await readReport()).problems).toEqual([expect.stringMatching(/^i-2 is quarantined/), named]);
        Object.assign(second, { isOnline: true, startedAt: new Date(world.time) });
        await world.send(buildLaunchEvent(second.id));
        expect((await readReport()).problems).toEqual([named]);
        await world.reconcile();
        expect((await readReport()).problems).toEqual([]);
    });

    test("is a problem on a worker that was quarantined before", async () => {
        const record = world.workerRecord("i-2") ?? { id: "", since: "", seen: {} };
        world.records.set("i-2", { ...record, status: "quarantined" });
        expect((await readReport()).problems.join()).toContain("i-2 still has a retired key");
    });

    test("is a problem after a day without a removal, as with an earlier release's function", async () => {
        world.time += DAY;
        expect((await readReport()).problems.join()).toContain("i-1 still has a retired key");
    });

    test("is a problem on a new worker whose image has it, although its record is gone", async () => {
        await world.reconcile();
        await world.send(buildLaunchEvent(world.add("i-3", { keys: [old] }).id));
        expect((await readReport()).problems).toEqual([
            expect.stringMatching(/^i-3 still has a retired key/),
        ]);
    });
});
