/** What the function does with EC2's events, in a world where SSM agents register late. */
import { expect, test } from "@jest/globals";
import { queued, stateChange, tagChange } from "../../../../support/ssh/instance-events";
import { RotationWorld, SETTINGS, type VirtualWorker } from "../../../../support/ssh/rotation-world";

const [SECOND, MINUTE] = [1_000, 60_000];
const TAGS = { [SETTINGS.tag.key]: SETTINGS.tag.value };

async function createRotatedWorld(): Promise<RotationWorld> {
    const world = new RotationWorld();
    world.add("i-0");
    await world.rotate("first");
    world.calls.length = 0;
    return world;
}

const launch = (world: RotationWorld, id: string, state: Partial<VirtualWorker> = {}): VirtualWorker =>
    world.add(id, { isOnline: false, startedAt: new Date(world.time), ...state });

const announce = (world: RotationWorld, state: string, ...ids: string[]) =>
    world.send(queued(...ids.map((id) => stateChange(id, state, new Date(world.time)))));

/** Does it once, at the first call after the delay. */
function later(world: RotationWorld, delay: number, action: () => void): void {
    const [at, before] = [world.time + delay, world.around];
    let isDone = false;
    world.around = (...call) => {
        before(...call);
        if (isDone || world.time < at) return;
        isDone = true;
        action();
    };
}

const count = (world: RotationWorld, call: string): number =>
    world.calls.filter((each) => each === call).length;

test("gives 100 new workers every key in use within seconds of their agents' start, in one run", async () => {
    const world = await createRotatedWorld();
    await world.rotate("second");
    const workers = Array.from({ length: 100 }, (_none, index) => launch(world, `i-${index + 1}`));
    const start = world.time;
    later(world, 90 * SECOND, () => {
        for (const worker of workers) worker.isOnline = true;
    });
    world.calls.length = 0;
    // The events of the other 99 are still in the queue.
    await announce(world, "running", "i-1");
    for (const { id, keys } of workers) {
        expect(keys).toEqual([world.keyOf("first"), world.keyOf("second")]);
        expect(world.workerRecord(id)?.status).toBe("ready");
    }
    expect(world.time - start).toBeLessThan(115 * SECOND);
    expect([count(world, "send"), count(world, "login")]).toEqual([2, 100]);
});

test("makes two calls for the instances of other fleets, and reads no secret", async () => {
    const world = await createRotatedWorld();
    const start = world.time;
    await world.send(queued(stateChange("i-a", "running"), stateChange("i-b", "terminated")));
    expect([world.calls, world.time]).toEqual([["list", "listExisting"], start]);
});

test("tries again while sshd is not up yet", async () => {
    const world = await createRotatedWorld();
    const worker = launch(world, "i-1", { isOnline: true, isOpen: false });
    later(world, MINUTE, () => (worker.isOpen = true));
    await announce(world, "running", "i-1");
    expect(world.workerRecord("i-1")?.status).toBe("ready");
});

test.each([{ isOnline: false }, { isOnline: true, outcome: "Failed" }])(
    "gives up after ten minutes without an error, and does not wait again for a queued event: %o",
    async (fault) => {
        const world = await createRotatedWorld();
        launch(world, "i-1", fault);
        const event = queued(stateChange("i-1", "running", new Date(world.time)));
        const start = world.time;
        await world.send(event);
        expect(world.workerRecord("i-1")?.status).toBe("quarantined");
        expect(world.time - start).toBeGreaterThan(9 * MINUTE);
        expect(count(world, "send")).toBeLessThan(25);
        await world.send(event);
        expect(world.time - start).toBeLessThan(11 * MINUTE);
    },
);

test("counts a worker without the key for the alarm only after its first ten minutes", async () => {
    const world = await createRotatedWorld();
    launch(world, "i-1");
    for (const expected of [0, 1]) {
        await world.reconcile();
        expect(world.logged.at(-1)).toMatchObject({ WorkersReady: 1, WorkersQuarantined: expected });
        world.time += 10 * MINUTE;
    }
});

test("does not wait for a worker with an older fault", async () => {
    const world = await createRotatedWorld();
    launch(world, "i-1", { startedAt: new Date(0) });
    await world.reconcile();
    launch(world, "i-2", { isOnline: true });
    const start = world.time;
    await announce(world, "running", "i-2");
    expect(world.time - start).toBeLessThan(5 * SECOND);
});

test("serves an old machine that gets the tag, even if EC2 lists the tag late", async () => {
    const world = await createRotatedWorld();
    later(world, 20 * SECOND, () => world.add("i-1", { startedAt: new Date(0) }));
    await world.send(queued(tagChange("i-1", [SETTINGS.tag.key], TAGS, new Date(world.time))));
    expect(world.workers.get("i-1")?.keys).toEqual([world.currentKey]);
});

test("updates a worker from a warm pool that missed a rotation, and removes no key", async () => {
    const world = await createRotatedWorld();
    const worker = world.add("i-1");
    await world.reconcile();
    worker.state = "stopped";
    await world.rotate("second");
    world.time += 2 * SETTINGS.overlapSeconds * SECOND;
    // EC2's list still says that it is pending.
    later(world, 5 * SECOND, () => Object.assign(worker, { state: "running", address: "10.0.9.9" }));
    await announce(world, "running", "i-1");
    expect(worker.keys).toEqual([world.keyOf("first"), world.keyOf("second")]);
    expect(world.workerRecord("i-1")).toMatchObject({ status: "ready", login: { address: "10.0.9.9" } });
});

test("logs in again on a worker that has restarted, so that commands know when it is up", async () => {
    const world = await createRotatedWorld();
    world.time += MINUTE;
    launch(world, "i-0", { ...world.workers.get("i-0") });
    await announce(world, "running", "i-0");
    expect(count(world, "login")).toBe(1);
});

test("finishes the first rotation when the first worker of an empty group starts", async () => {
    const world = new RotationWorld();
    await expect(world.rotate("first")).rejects.toThrow(/No worker is running/);
    const [one, two] = [launch(world, "i-1"), launch(world, "i-2")];
    launch(world, "i-3", { isOnline: true });
    later(world, MINUTE, () => (one.isOnline = two.isOnline = true));
    await announce(world, "running", "i-1");
    expect(one.keys).toEqual([world.currentKey]);
});

test("forgets a terminated worker, in whichever order its events arrive", async () => {
    const world = await createRotatedWorld();
    // EC2's list still has it.
    await world.send(queued(stateChange("i-0", "shutting-down"), stateChange("i-0", "running")));
    expect(world.workerRecord("i-0")).toBeUndefined();
    world.workers.delete("i-0");
    await announce(world, "running", "i-0");
    expect(world.workerRecord("i-0")).toBeUndefined();
});

test("stops waiting for a worker that is terminated before it has the key", async () => {
    const world = await createRotatedWorld();
    launch(world, "i-1");
    const start = world.time;
    later(world, MINUTE, () => world.workers.delete("i-1"));
    await announce(world, "running", "i-1");
    expect(world.workerRecord("i-1")).toBeUndefined();
    expect(world.time - start).toBeLessThan(2 * MINUTE);
});

test("puts no key back after destroy has removed them", async () => {
    const world = await createRotatedWorld();
    launch(world, "i-1");
    const { world: outside } = world;
    const sleep = outside.sleep.bind(outside);
    outside.sleep = async () => {
        outside.sleep = sleep;
        const { document, tag } = SETTINGS;
        await world.send({ action: "release", document, tag, tf: { action: "delete" } });
    };
    await announce(world, "running", "i-1");
    expect(world.workers.get("i-0")?.keys).toEqual([]);
});

test("records and sends no key that appears while it waits", async () => {
    const world = await createRotatedWorld();
    const worker = launch(world, "i-1");
    const { world: outside } = world;
    const sleep = outside.sleep.bind(outside);
    outside.sleep = async () => {
        outside.sleep = sleep;
        world.beginRotation("second");
        await world.step("second", "createSecret");
        worker.isOnline = true;
    };
    await announce(world, "running", "i-1");
    expect(worker.keys).toEqual([world.keyOf("first")]);
    expect([...world.records.keys()].filter((id) => id.startsWith("SHA256:"))).toHaveLength(1);
});

test("skips messages that are not events of instances", async () => {
    const world = await createRotatedWorld();
    const others = ["", "{", "{}"].map((body) => ({ eventSource: "aws:sqs", body }));
    await world.send({ Records: [...others, ...queued(stateChange("i-0", "terminated")).Records] });
    expect(world.workerRecord("i-0")).toBeUndefined();
});
