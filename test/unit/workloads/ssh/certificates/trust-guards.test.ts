/** Tests that the trust function fails a deployment that would leave workers without a way in. */
import { beforeEach, expect, test } from "@jest/globals";
import type { TrustSettings } from "../../../../../workloads/ssh/certificates/settings";
import { handleTrustEvent } from "../../../../../workloads/ssh/certificates/trust";
import { RotationWorld, SETTINGS, type VirtualWorker } from "../../../../support/ssh/rotation-world";

let world: RotationWorld;
let workers: readonly VirtualWorker[];
beforeEach(async () => {
    world = new RotationWorld();
    workers = ["i-1", "i-2", "i-3"].map((id) => world.add(id));
    await world.rotate("old");
});

async function addAuthority(): Promise<void> {
    world.beginRotation("new");
    await world.step("new", "createSecret");
    world.label("AWSCURRENT", "new");
}

function deploy(names: readonly string[], change: Partial<TrustSettings> = {}, action = "update") {
    const authorities = names.map((name) => ({ name, publicKey: world.keyOf(name) }));
    const settings = { ...SETTINGS, tableArn: "arn:table", maxAbsent: "1", authorities, ...change };
    const event = { action: "release", document: settings.document, tag: settings.tag, tf: { action } };
    return handleTrustEvent({ deps: world.world, deadline: new Date(world.time + 900_000) }, settings, event);
}

const countTrusting = (name: string) => workers.filter(({ keys }) => keys.includes(world.keyOf(name))).length;

test.each<[string, number, Partial<VirtualWorker>]>([
    ["too many workers refuse the new one", 2, { isOpen: false }],
    ["too many workers are offline", 2, { isOnline: false }],
    ["no worker is running", 3, { state: "stopped" }],
])("refuses to drop an authority if %s, but accepts both", async (_case, count, fault) => {
    await addAuthority();
    for (const worker of workers.slice(0, count)) Object.assign(worker, fault);
    await expect(deploy(["new"])).rejects.toMatchObject({ code: "Lockout", property: "authorities" });
    expect(countTrusting("old")).toBe(3);
    await expect(deploy(["old", "new"])).resolves.toBeUndefined();
});

test("drops an authority once enough workers accept the new one, and honours its last certificates", async () => {
    await addAuthority();
    world.add("i-4", { isOpen: false });
    await deploy(["new"]);
    expect([countTrusting("old"), countTrusting("new")]).toEqual([3, 3]);
});

test("refuses a first principal who can log in nowhere", async () => {
    for (const worker of workers) {
        worker.isOpen = false;
        // These workers always report ec2-user, so the earlier logins get another name.
        Object.assign(world.workerRecord(worker.id)?.login ?? {}, { user: "ubuntu" });
    }
    await expect(deploy(["old"], { user: "ec2-user" })).rejects.toMatchObject({
        code: "Lockout",
        property: "principals",
    });
    expect(countTrusting("old")).toBe(3);
});

test("refuses a new tag that no machine has", async () => {
    world.workers.clear();
    await expect(deploy(["old"], { document: "of-another-tag" })).rejects.toMatchObject({
        code: "Lockout",
        property: "workerTag",
    });
    expect(world.workerRecord("i-1")).toBeDefined();
});

test("removes the authorities for a deletion, and for no unknown event", async () => {
    await expect(deploy(["old"], {}, "remove")).rejects.toThrow("Unknown event");
    expect(countTrusting("old")).toBe(3);
    await deploy(["old"], {}, "delete");
    expect(countTrusting("old")).toBe(0);
});
