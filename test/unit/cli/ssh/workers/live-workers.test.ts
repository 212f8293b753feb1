/** How the recorded workers are corrected by what EC2 says. */
import type { Instance, InstanceStateName } from "@aws-sdk/client-ec2";
import { expect, test } from "@jest/globals";
import type { WorkerRecord } from "../../../../../workloads/ssh/workers/records";
import { findLiveWorkers } from "../../../../../cli/ssh/workers/live-workers";

const NOW = new Date("2030-01-01T12:00:00Z");
const ago = (minutes: number): Date => new Date(NOW.getTime() - minutes * 60_000);

function createRecord(id: string, minutes = 30, status: WorkerRecord["status"] = "ready"): WorkerRecord {
    const login = { user: "ec2-user", address: "10.0.0.1", port: 22, hostKeys: [] };
    const since = ago(minutes).toISOString();
    return { id, status, since, login, seen: { key: since } };
}

function createInstance(id: string, state: InstanceStateName, rest: Instance = {}): Instance {
    return {
        InstanceId: id,
        State: { Name: state },
        PrivateIpAddress: "10.0.0.1",
        LaunchTime: ago(60),
        ...rest,
    };
}

const describeWorkers = (records: WorkerRecord[], ...instances: Instance[]): string[] =>
    findLiveWorkers(records, instances, NOW).workers.map(
        ({ id, status, login }) => `${id} ${status} ${login?.address ?? "no login"}`,
    );

test("leaves out terminated workers, also once EC2 no longer lists them", () => {
    const records = ["i-1", "i-2", "i-3", "mi-4"].map((id) => createRecord(id));
    const instances = [createInstance("i-1", "shutting-down"), createInstance("i-2", "terminated")];
    const { workers, terminated } = findLiveWorkers([...records, createRecord("i-5", 1)], instances, NOW);
    expect(terminated).toEqual(["i-1", "i-2", "i-3"]);
    // EC2 knows no machine of one's own, and may not list a new instance yet.
    expect(workers.map(({ id }) => id)).toEqual(["mi-4", "i-5"]);
});

test("lists an instance that has lost the tag apart from the workers, until it is terminated", () => {
    const records = ["i-1", "i-2", "i-3"].map((id) => ({ ...createRecord(id), isUntagged: true }));
    const states = ["running", "stopped", "terminated"] as const;
    const instances = states.map((state, index) => createInstance(`i-${index + 1}`, state));
    expect(findLiveWorkers(records, instances, NOW)).toMatchObject({
        workers: [],
        untagged: ["i-1", "i-2"],
        terminated: ["i-3"],
    });
});

test("leaves out a warm pool, but not a worker that somebody has stopped", () => {
    const pooled = createInstance("i-1", "stopped", {
        Tags: [{ Key: "aws:autoscaling:groupName", Value: "a" }],
    });
    const records = [createRecord("i-1"), createRecord("i-2")];
    expect(describeWorkers(records, pooled, createInstance("i-2", "stopped"))).toEqual([
        "i-2 quarantined no login",
    ]);
});

test("adds tagged instances that have no record: starting for ten minutes, then quarantined", () => {
    expect(
        describeWorkers(
            [],
            createInstance("i-1", "pending", { LaunchTime: ago(0) }),
            createInstance("i-2", "running", { LaunchTime: ago(9) }),
            createInstance("i-3", "running", { LaunchTime: ago(11) }),
            createInstance("i-4", "stopped"),
            createInstance("i-5", "terminated"),
        ),
    ).toEqual(["i-1 starting no login", "i-2 starting no login", "i-3 quarantined no login"]);
});

test("never offers an address that the worker no longer has", () => {
    const moved = createInstance("i-1", "running", { PrivateIpAddress: "10.0.0.2", LaunchTime: ago(1) });
    const byPublic = { ...moved, InstanceId: "i-2", PublicIpAddress: "10.0.0.1" };
    expect(describeWorkers([createRecord("i-1"), createRecord("i-2")], moved, byPublic)).toEqual([
        "i-1 starting no login",
        "i-2 starting 10.0.0.1",
    ]);
});

test("does not call a worker starting that has failed after its first login", () => {
    const instance = createInstance("i-1", "running", { LaunchTime: ago(5) });
    expect(describeWorkers([createRecord("i-1", 2, "quarantined")], instance)).toEqual([
        "i-1 quarantined 10.0.0.1",
    ]);
});
