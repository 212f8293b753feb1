/** When a deployment replaces nodes, and what makes the AWS provider try again. */
import { describe, expect, test } from "@jest/globals";
import {
    decideRollout,
    describeOutdated,
    formatRelease,
    type DesiredNodes,
    type ObservedCluster,
    type Rollout,
} from "../../../../../../components/vault/vault-cluster/upgrade/rollout";

const DECLARED: DesiredNodes = {
    digest: "old",
    tagsDigest: "tags",
    subnetIds: ["a", "b", "c"],
    instanceTypes: ["m5", "m6", "m7"],
};
const LAST: Rollout = { ...DECLARED, moves: 0, revision: 4, refreshes: 2, declaresRefresh: true };
const SETTLED: ObservedCluster = { groupRelease: "old", current: ["i-1", "i-2", "i-3"], outdated: [] };
const NONE_MATCHES = { current: [], outdated: SETTLED.current };
const ONE_LEFT = { current: ["i-1", "i-2"], outdated: ["i-3"] };

type Case = readonly [
    title: string,
    wanted: Partial<DesiredNodes>,
    observed: Partial<ObservedCluster>,
    expected: Partial<Rollout>,
];

const CASES: readonly Case[] = [
    ["nothing changed", {}, {}, {}],
    [
        "missing nodes: the group is updated, but not refreshed",
        {},
        { lacksNodes: true },
        { refreshes: 3, declaresRefresh: false },
    ],
    ["a new tag", { tagsDigest: "more" }, {}, { declaresRefresh: false }],
    ["subnets added and reordered", { subnetIds: ["d", "c", "b", "a"] }, {}, {}],
    ["a type added", { instanceTypes: ["m5", "m6", "m7", "m8"] }, {}, {}],
    ["a type removed", { instanceTypes: ["m6", "m7", "m8"] }, {}, { refreshes: 3 }],
    ["a new image", { digest: "new" }, NONE_MATCHES, { revision: 5, refreshes: 3 }],
    [
        "a new image and tag",
        { digest: "new", tagsDigest: "more" },
        NONE_MATCHES,
        { revision: 5, refreshes: 3 },
    ],
    ["a new image, and no node runs", { digest: "new" }, { current: [] }, { revision: 5, refreshes: 3 }],
    ["a refresh that stopped: only it is repeated", {}, ONE_LEFT, { refreshes: 3 }],
    [
        "a template that was not written",
        {},
        { ...NONE_MATCHES, groupRelease: "older" },
        { revision: 5, refreshes: 3 },
    ],
    [
        "a group that is not on the newest version",
        {},
        { groupRelease: undefined },
        { revision: 5, declaresRefresh: false },
    ],
    [
        "a rollback before any node was replaced",
        { digest: "older" },
        {},
        { revision: 5, declaresRefresh: false },
    ],
    [
        "a subnet with a node removed",
        { subnetIds: ["a", "b", "d"] },
        ONE_LEFT,
        { moves: 1, revision: 5, refreshes: 3 },
    ],
    ["a subnet without nodes removed", { subnetIds: ["a", "b", "d"] }, {}, { declaresRefresh: false }],
];

describe.each(CASES)("%s", (_title, changes, observed, expected) => {
    const wanted = { ...DECLARED, ...changes };
    const { rollout, startsRefresh } = decideRollout(wanted, LAST, { ...SETTLED, ...observed }, true);

    test("is rolled out as it needs to be", () => {
        expect(rollout).toEqual({ ...LAST, ...changes, ...expected });
        expect(startsRefresh).toBe(expected.refreshes !== undefined && expected.declaresRefresh !== false);
    });

    test("leaves nothing for the next deployment, once it is done", () => {
        const done = { ...SETTLED, groupRelease: formatRelease(rollout) };
        expect(decideRollout(wanted, rollout, done, true)).toEqual({ rollout, startsRefresh: false });
    });
});

test("a new group needs no refresh; one of an earlier release does, unless that is turned off", () => {
    expect(decideRollout(DECLARED, undefined, undefined, true).startsRefresh).toBe(false);
    const released = { ...NONE_MATCHES, groupRelease: undefined };
    expect(decideRollout(DECLARED, undefined, released, true).startsRefresh).toBe(true);
    expect(decideRollout(DECLARED, undefined, released, false)).toMatchObject({
        startsRefresh: false,
        rollout: { declaresRefresh: false },
    });
});

test("an upgrade after a new tag declares the refresh again", () => {
    const tagged = { ...LAST, declaresRefresh: false };
    const observed = { ...SETTLED, ...NONE_MATCHES };
    expect(
        decideRollout({ ...DECLARED, digest: "new" }, tagged, observed, true).rollout.declaresRefresh,
    ).toBe(true);
});

test("warns of an unfinished upgrade, and without rolling upgrades of a template that no node has tried", () => {
    const warning = (nodes: Partial<ObservedCluster>, rolling: boolean) =>
        describeOutdated("vault", { ...SETTLED, ...nodes }, rolling);
    expect(warning({}, true)).toBeUndefined();
    expect(warning(ONE_LEFT, true)).toMatch(
        /not finished: 1 of 3 nodes \(i-3\) still have to be replaced\. `pulumi up`/,
    );
    expect(warning(ONE_LEFT, false)).toBeUndefined();
    expect(warning(NONE_MATCHES, false)).toMatch(/No node runs the declared release yet/);
});
