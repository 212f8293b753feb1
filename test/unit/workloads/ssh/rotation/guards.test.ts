/** Tests that the rotation function makes no key current, and removes none, without a verified login. */
import { beforeEach, expect, test } from "@jest/globals";
import { createSecretStore } from "../../../../../workloads/ssh/rotation/aws/secret";
import { RotationWorld, SETTINGS, type VirtualWorker } from "../../../../support/ssh/rotation-world";
import { useFakeAws } from "../../../cli/aws/fake-aws";

const TWO_DAYS_MS = 2 * 86_400_000;
const aws = useFakeAws();
let world: RotationWorld;
let worker: VirtualWorker;
beforeEach(async () => {
    world = new RotationWorld();
    worker = world.add("i-1");
    await world.rotate("old");
});

test.each([
    ["the last step", () => world.step("new", "finishSecret")],
    ["the scheduled pass", () => world.reconcile()],
])("%s makes no key current with which no login worked", async (_case, finish) => {
    world.beginRotation("new");
    worker.isOpen = false;
    world.time += TWO_DAYS_MS;
    await expect(finish()).rejects.toThrow("i-1");
    expect(world.labelled("AWSCURRENT")).toBe("old");
});

test("removes an expired key only after a login with the current one", async () => {
    await world.rotate("new");
    world.time += TWO_DAYS_MS;
    worker.isOpen = false;
    await world.reconcile();
    expect(worker.keys).toContain(world.keyOf("old"));
    worker.isOpen = true;
    await world.reconcile();
    expect(worker.keys).toEqual([world.keyOf("new")]);
});

test("keeps an expired key to which the secret is rolled back during the pass", async () => {
    await world.rotate("new");
    world.time += TWO_DAYS_MS;
    world.around = (call) => {
        if (call === "login") world.label("AWSCURRENT", "old");
    };
    await world.reconcile();
    expect(worker.keys).toContain(world.keyOf("old"));
});

test("refuses a pending version that is no key, and an unknown event", async () => {
    world.beginRotation("new");
    world.versions.set("new", { value: "a password", stages: ["AWSPENDING"] });
    await expect(world.step("new", "finishSecret")).rejects.toMatchObject({ code: "AmbiguousMatch" });
    await expect(world.send({ action: "release" })).rejects.toThrow("Unknown event");
    expect([world.labelled("AWSCURRENT"), worker.keys]).toEqual(["old", [world.keyOf("old")]]);
});

test("writes a new key as pending, and takes a denied call for neither a missing nor an existing key", async () => {
    const secret = createSecretStore(SETTINGS.secretArn);
    await expect(secret.write("new", "key", undefined)).rejects.toMatchObject({
        name: "AccessDeniedException",
    });
    await expect(secret.read("new")).rejects.toMatchObject({ name: "AccessDeniedException" });
    expect(JSON.parse(aws.requests[0] ?? "")).toMatchObject({
        ClientRequestToken: "new",
        VersionStages: ["AWSPENDING"],
    });
});

test("makes no key current that could not be recorded", async () => {
    world.around = (call) => {
        if (call === "put") throw new Error("The table is gone.");
    };
    await expect(world.rotate("new")).rejects.toThrow("The table is gone.");
    expect(world.labelled("AWSCURRENT")).toBe("old");
});

test("sends workers no key that the secret did not take", async () => {
    world.beginRotation("new");
    Object.assign(world.world.secret, { write: () => Promise.resolve(false) });
    await expect(world.step("new", "finishSecret")).rejects.toThrow("cannot be read yet");
    expect([world.labelled("AWSCURRENT"), worker.keys]).toEqual(["old", [world.keyOf("old")]]);
});
