/** How long a deployment waits for an upgrade, on a clock that only sleeping moves. */
import { expect, test } from "@jest/globals";
import { waitForUpgrade } from "../../../../../../components/vault/vault-cluster/upgrade/upgrade-wait";

/** Waits for a group that has these numbers of new and old nodes at each minute. */
async function wait(
    countsAt: (minute: number) => readonly [current: number, outdated: number],
    reason?: string,
) {
    let time = 0;
    const reports: string[] = [];
    const ids = (count: number): string[] => Array.from({ length: count }, (_, index) => `i-${index}`);
    const error = await waitForUpgrade({
        clusterName: "vault",
        region: "eu-west-3",
        nodeTimeoutMs: 45 * 60_000,
        listNodes: () =>
            Promise.resolve(time / 60_000)
                .then(countsAt)
                .then(([current, outdated]) => ({ current: ids(current), outdated: ids(outdated) })),
        explainFailure: () => Promise.resolve(reason),
        report: (progress) => reports.push(progress),
        now: () => time,
        sleep: (ms) => Promise.resolve(void (time += ms)),
    }).then(() => undefined, String);
    return { minutes: Math.floor(time / 60_000), error, reports };
}

test("gives each node its own time, and ends with the last", async () => {
    const { minutes, error, reports } = await wait((minute) => [1, 3 - Math.floor(minute / 40)]);
    expect({ minutes, error }).toEqual({ minutes: 120, error: undefined });
    expect(reports).toEqual([3, 2, 1].map((left) => `Upgrading vault: ${left} left to replace.`));
});

test("fails after ten minutes if no new node starts", async () => {
    const { minutes, error } = await wait(() => [0, 3], "No capacity.");
    expect(minutes).toBe(10);
    expect(error).toMatch(/no new node started in 10 minutes\. No capacity.*i-0, i-1, i-2/);
});

test("fails if new nodes start and are given up again", async () => {
    const { minutes, error } = await wait((minute) => [minute > 1 && minute < 31 ? 1 : 0, 3]);
    expect(minutes).toBe(45);
    expect(error).toMatch(/no old node has left for 45 minutes.*declare the previous image and version/s);
});

test("outlasts a lookup that fails now and then, but not one that always does", async () => {
    let calls = 0;
    const failing = (fails: () => boolean) => (minute: number) => {
        if (fails()) throw new Error("throttled");
        return [1, minute < 5 ? 1 : 0] as const;
    };
    expect((await wait(failing(() => ++calls % 3 !== 0))).error).toBeUndefined();
    expect((await wait(failing(() => true))).error).toMatch(/throttled/);
});
