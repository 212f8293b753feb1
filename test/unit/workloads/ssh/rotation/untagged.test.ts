/** An instance that loses the workers' tag keeps its keys, so its record stays for `status`. */
import { expect, test } from "@jest/globals";
import { RotationWorld } from "../../../../support/ssh/rotation-world";

const TWO_DAYS_MS = 48 * 3600_000;

/** Returns two workers with a key, of which i-2 has then lost the tag. */
async function untagWorker() {
    const world = new RotationWorld();
    world.add("i-1");
    const worker = world.add("i-2");
    await world.rotate("old");
    world.workers.delete("i-2");
    world.untagged.add("i-2");
    return { world, worker };
}

async function replaceKey(world: RotationWorld): Promise<void> {
    await world.reconcile();
    await world.rotate("new");
    world.time += TWO_DAYS_MS;
    await world.reconcile();
}

test("stays recorded through a rotation, until it is terminated", async () => {
    const { world } = await untagWorker();
    await replaceKey(world);
    expect(world.workerRecord("i-2")).toMatchObject({ isUntagged: true, keys: [world.keyOf("old")] });
    expect(world.workers.get("i-1")?.keys).toEqual([world.keyOf("new")]);
    world.untagged.clear();
    await world.reconcile();
    expect(world.workerRecord("i-2")).toBeUndefined();
});

test("is a worker again once it has the tag, and loses the retired key", async () => {
    const { world, worker } = await untagWorker();
    await replaceKey(world);
    world.workers.set("i-2", worker);
    await world.reconcile();
    expect(world.workerRecord("i-2")?.status).toBe("ready");
    expect(world.workerRecord("i-2")?.isUntagged).toBeUndefined();
    expect(worker.keys).toEqual([world.keyOf("new")]);
});

test("is not recorded again after its item is deleted", async () => {
    const { world } = await untagWorker();
    await world.reconcile();
    world.records.delete("i-2");
    await world.reconcile();
    expect(world.workerRecord("i-2")).toBeUndefined();
});

test("is forgotten if the program has moved to another tag, which removes the keys", async () => {
    const { world } = await untagWorker();
    await world.send({ action: "reconcile" }, { document: "another", tag: { key: "Worker", value: "True" } });
    expect(world.workerRecord("i-2")).toBeUndefined();
});
