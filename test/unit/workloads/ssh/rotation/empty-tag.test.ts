/** A tag that no machine bears: those of the tag before keep their keys, and are remembered. */
import { expect, test } from "@jest/globals";
import type { RotationSettings } from "../../../../../workloads/ssh/rotation/settings";
import { RotationWorld, SETTINGS } from "../../../../support/ssh/rotation-world";

const MISSPELT: Partial<RotationSettings> = {
    document: "keys-by-another-tag",
    tag: { key: "RotateSSHKey", value: "True" },
};
const event = (action: string) => ({
    action: "release",
    document: MISSPELT.document,
    user: "ec2-user",
    tag: MISSPELT.tag,
    tf: { action },
});

async function rotated(): Promise<{ world: RotationWorld; hide: () => void; show: () => void }> {
    const world = new RotationWorld();
    const worker = world.add("i-1");
    await world.rotate("first");
    return {
        world,
        // By the other tag, no machine is found.
        hide: () => void world.workers.delete("i-1"),
        show: () => void world.workers.set("i-1", worker),
    };
}

test("is refused, also after passes that find nobody", async () => {
    const { world, hide } = await rotated();
    hide();
    const refusal = { code: "Lockout", property: "workerTag" };
    await expect(world.send(event("create"), MISSPELT)).rejects.toMatchObject(refusal);
    await world.send({ action: "reconcile" }, MISSPELT);
    expect(world.workerRecord("i-1")?.status).toBe("ready");
    await expect(world.send(event("create"), MISSPELT)).rejects.toMatchObject(refusal);
});

test("is taken once a machine bears it, and for a program that never had another", async () => {
    const { world, hide, show } = await rotated();
    hide();
    await expect(world.send(event("create"), MISSPELT)).rejects.toThrow(/No machine has the tag/);
    show();
    await expect(world.send(event("create"), MISSPELT)).resolves.toBeUndefined();
    expect(world.workerRecord("i-1")?.document).toBe(MISSPELT.document);

    const fresh = new RotationWorld();
    await expect(fresh.send(event("create"), MISSPELT)).resolves.toEqual({ unusedTag: MISSPELT.tag });
});

test("forgets workers that are gone where the tag is the same", async () => {
    const { world, hide } = await rotated();
    hide();
    await world.send({ action: "reconcile" }, SETTINGS);
    expect(world.workerRecord("i-1")).toBeUndefined();
});
