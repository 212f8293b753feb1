/** One faulty machine in a batch, through AWS's SDK and the emulated SSM: all the others still get the command. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, it } from "mocha";
import {
    startSystemsManager,
    type ManagedMachine,
    type ManagedMachineArgs,
    type RunningSystemsManager,
} from "../../../tools/services/aws/systems-manager";
import { createAwsFleet } from "../../../workloads/ssh/rotation/aws/fleet";
import { runOnWorkers } from "../../../workloads/ssh/workers/commands";
import { buildAuthorizedKeysDocument } from "../../../workloads/ssh/scripts/document";
import { takeEnvironment } from "../../support/aws/credentials";
import { RotationWorld } from "../../support/ssh/rotation-world";

const IDS = Array.from({ length: 8 }, (_none, index) => `i-${String(index + 1).padStart(17, "0")}`);
/** SSM's first wave. */
const [FAULTY = ""] = IDS;
const REPORT = "portcullis 1\nuser ec2-user\nport 22\nend\n";
/** How many times faster than AWS's the clock runs. */
const SPEED = 40;

describe("a command for several machines", function () {
    let ssm: RunningSystemsManager;
    let restore: () => void;
    let isDenied: (resource: string) => boolean;

    const register = (id: string, changes: Partial<ManagedMachineArgs> = {}): ManagedMachine =>
        ssm.manager.fleet.register({
            id,
            tags: {},
            address: "127.0.0.1",
            run: () => Promise.resolve({ code: 0, stdout: REPORT, stderr: "" }),
            ...changes,
        });

    beforeEach(async () => {
        isDenied = () => false;
        ssm = await startSystemsManager({
            secondMs: 1_000 / SPEED,
            readLagMs: 0,
            authorize: ({ resource }) => !isDenied(resource),
        });
        const Content = buildAuthorizedKeysDocument({ user: "ec2-user", marker: "test" });
        ssm.manager.execute("CreateDocument", { Name: "keys", Content });
        for (const id of IDS) register(id);
        restore = takeEnvironment({
            AWS_ACCESS_KEY_ID: "test",
            AWS_SECRET_ACCESS_KEY: "test",
            AWS_REGION: "eu-west-3",
            AWS_EC2_METADATA_DISABLED: "true",
            AWS_ENDPOINT_URL: ssm.endpoint,
        });
    });
    afterEach(async () => {
        restore();
        await ssm.stop();
    });

    /** Checks that each machine gets one result, and returns the failures as "<id>: <reason>". */
    async function runCommand(ids = IDS): Promise<string> {
        const world = {
            ...new RotationWorld().world,
            fleet: createAwsFleet({ address: "private" }),
            now: () => new Date(performance.now() * SPEED),
            sleep: (milliseconds: number) => sleep(milliseconds / SPEED),
        };
        const deadline = new Date(world.now().getTime() + 900_000);
        const answered: string[] = [];
        const failures: string[] = [];
        await runOnWorkers(
            { deps: world, deadline },
            ids,
            { document: "keys", add: [], remove: [] },
            (id, result) => {
                answered.push(id);
                if ("reason" in result) failures.push(`${id}: ${result.reason}`);
                return Promise.resolve();
            },
        );
        assert.deepEqual(answered.sort(), ids);
        return failures.join("\n");
    }
    const assertOnlyFaultyFails = async (reason: string, ids = IDS): Promise<void> => {
        assert.match(await runCommand(ids), new RegExp(`^${FAULTY}: .*${reason}.*$`));
    };

    it("reaches the others in the same command if the script fails on the first", async () => {
        register(FAULTY, { run: () => Promise.resolve({ code: 1, stdout: "", stderr: "No space left" }) });
        await assertOnlyFaultyFails("No space left");
        assert.equal(ssm.manager.sent.length, 1);
    });

    for (const [agent, reason] of [
        ["unresponsive", "in time"],
        ["lost", "could not deliver"],
        ["unregistered", "no longer knows"],
    ] as const)
        it(`reaches the others if the first one's agent is ${agent}`, async () => {
            register(FAULTY).agent = agent;
            await assertOnlyFaultyFails(reason);
        });

    it("reaches the others if one runs Windows", async () => {
        register(FAULTY, { platform: "Windows" });
        await assertOnlyFaultyFails("operating system");
    });

    it("reaches the others if one is denied, and does not throw when that one is asked again", async () => {
        isDenied = (resource) => resource.endsWith(FAULTY);
        await assertOnlyFaultyFails("its tag has changed");
        await assertOnlyFaultyFails("its tag has changed", [FAULTY]);
    });

    it("waits for a permission that is new", async () => {
        let denials = 2;
        isDenied = (resource) => resource.endsWith(FAULTY) && denials-- > 0;
        assert.equal(await runCommand(), "");
        assert.equal(ssm.manager.sent.length, 1);
    });

    it("blames no machine if the document is denied", async () => {
        isDenied = (resource) => resource.includes(":document/");
        await assert.rejects(runCommand(), { name: "AccessDeniedException" });
    });

    it("has no output, and no error, for a machine that SSM has forgotten", async () => {
        const fleet = createAwsFleet({ address: "private" });
        assert.equal(await fleet.getOutput("0".repeat(36), FAULTY), "");
    });
});
