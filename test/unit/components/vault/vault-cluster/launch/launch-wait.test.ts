/** How long a deployment waits for nodes to launch, on a clock that only sleeping moves. */
import { expect, test } from "@jest/globals";
import { waitForLaunch } from "../../../../../../components/vault/vault-cluster/launch/launch-wait";

async function wait(countAt: (minute: number) => number) {
    let time = 0;
    const reports: string[] = [];
    const error = await waitForLaunch({
        clusterName: "vault",
        region: "eu-west-3",
        declared: 5,
        required: 5,
        nodeTimeoutMs: 45 * 60_000,
        countNodes: () => Promise.resolve(countAt(Math.floor(time / 60_000))),
        explainFailure: () => Promise.resolve("No capacity."),
        report: (progress) => reports.push(progress),
        now: () => time,
        sleep: (ms) => Promise.resolve(void (time += ms)),
    }).then(() => undefined, String);
    return { minutes: Math.floor(time / 60_000), error, reports };
}

test("outlasts failed launches while nodes are added, and shows the reason meanwhile", async () => {
    const { minutes, error, reports } = await wait((minute) => Math.floor(minute / 8));
    expect([minutes, error, reports[0]]).toEqual([40, undefined, "vault has 0 of 5 nodes. No capacity."]);
});

test.each([0, 2])("fails with the reason if only %i nodes launch", async (count) => {
    const { minutes, error } = await wait(() => count);
    expect(minutes).toBe(10);
    expect(error).toContain(`${count} of 5 nodes, and no further node started in 10 minutes. No capacity.`);
});

test("ends although instances come and go", async () => {
    expect((await wait((minute) => (minute < 60 ? minute % 2 : 5))).minutes).toBe(11);
});
