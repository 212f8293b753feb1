/** The function over many workers, some of which go away, never answer, or are to be left. */
import { describe, expect, it } from "@jest/globals";
import { RotationWorld, SETTINGS } from "../../../../support/ssh/rotation-world";

function worldOf(count: number): RotationWorld {
    const world = new RotationWorld();
    for (let index = 1; index <= count; index += 1) world.add(`i-${index}`);
    return world;
}

describe("many workers", () => {
    it("are told in as few commands as SSM allows, and logged in on once each", async () => {
        const world = worldOf(120);
        await world.rotate("v1");
        const count = (name: string): number => world.calls.filter((call) => call === name).length;
        expect([count("send"), count("login"), count("makeCurrent")]).toEqual([3, 120, 1]);
    });

    it("take the key although one of them went away just before", async () => {
        const world = worldOf(60);
        world.around = (call, when) => {
            if (call === "send" && when === "before") world.workers.delete("i-7");
        };
        await world.rotate("v1");
        expect(world.workers.size).toBe(59);
        for (const { id, keys } of world.workers.values())
            expect([id, keys]).toEqual([id, [world.currentKey]]);
    });

    it("are remembered as far as they answered when the time runs out", async () => {
        const world = worldOf(3);
        world.add("i-4", { outcome: "InProgress" });
        world.add("i-5", { outcome: "InProgress" });
        world.beginRotation("v1");
        await expect(world.step("v1", "setSecret")).rejects.toThrow("i-4: It did not answer in time.");
        expect(
            [...world.records.values()].flatMap((record) => ("status" in record ? record.status : [])),
        ).toEqual(["ready", "ready", "ready", "quarantined", "quarantined"]);
        // The next step asks these two alone.
        const before = world.calls.length;
        for (const id of ["i-4", "i-5"]) Object.assign(world.workers.get(id) ?? {}, { outcome: "Success" });
        await world.step("v1", "testSecret");
        expect(world.calls.slice(before).filter((call) => call === "login")).toHaveLength(2);
    });
});

describe("a user or a tag", () => {
    const event = (action: string) => ({
        action: "release",
        document: SETTINGS.document,
        tag: SETTINGS.tag,
        tf: { action },
    });

    it("that goes takes its keys away, and tells where it could not", async () => {
        const world = worldOf(2);
        await world.rotate("v1");
        world.add("i-3", { state: "stopped" });
        expect(await world.send(event("delete"))).toEqual({
            released: ["i-1", "i-2"],
            left: { "i-3": "It is stopped." },
        });
        expect(world.workers.get("i-1")?.keys).toEqual([]);
        Object.assign(world.workers.get("i-2") ?? {}, { outcome: "Failed" });
        await expect(world.send(event("delete"))).rejects.toThrow(
            "The managed keys could not be removed from 1 of 3 workers. i-2: The program on it failed.",
        );
    });

    it("that comes has the key before the old one goes, or the deployment stops", async () => {
        const world = worldOf(3);
        await world.rotate("v1");
        const settings = { document: "keys-of-nobody" };
        for (const worker of world.workers.values()) worker.outcome = "Failed";
        await expect(world.send(event("create"), settings)).rejects.toThrow("on 3 of 3 running workers");
        for (const worker of world.workers.values()) worker.outcome = "Success";
        expect(await world.send(event("create"), settings)).toBeUndefined();
        expect(world.workerRecord("i-1")?.document).toBe("keys-of-nobody");
    });

    it("that comes before there is a key, or before there are workers, has nothing to wait for", async () => {
        expect(await worldOf(3).send(event("create"))).toBeUndefined();
        const world = worldOf(1);
        await world.rotate("v1");
        world.workers.clear();
        expect(await world.send(event("create"))).toHaveProperty("unusedTag.key", "RotateSSHKeys");
    });
});
