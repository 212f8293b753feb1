import { describe, expect, test } from "@jest/globals";
import { formatProgress, parseProgress } from "../../../../../../cli/vault/snapshot/rebuild/progress";
import { Interrupted, KEY, World, type Run } from "./world";

const NONE = undefined;
const working = () => new World(3, ["old", "old", "old"]);
const empty = () => new World(3, [NONE, NONE, NONE]);
function edited(world: World, edit: (world: World) => unknown): World {
    edit(world);
    return world;
}
const withFirstNode = (changes: object) =>
    edited(empty(), ({ nodes }) => Object.assign(nodes[0] ?? {}, changes));

/** Returns whether the run was interrupted. */
function attempt(world: World, run: Run): Promise<boolean> {
    return world.run(run).then(
        () => false,
        (error: unknown) => {
            if (error instanceof Interrupted) return true;
            throw error;
        },
    );
}

/** Runs until just before the first call of this name. */
async function runUntil(world: World, call: string, run: Run = {}): Promise<World> {
    const onCall = (name: string): void => {
        if (name === call) throw new Interrupted();
    };
    expect(await attempt(world, { ...run, onCall })).toBe(true);
    return world;
}

function expectRebuilt(world: World, digest = "snapshot"): void {
    expect(world.nodes.map(({ data, isVoter }) => [data, isVoter])).toEqual(
        Array(world.size).fill([digest, true]),
    );
    expect([world.desiredSize, world.tag]).toEqual([world.size, undefined]);
    expect(world.terminated.filter(({ data, wasSaved }) => data === digest || !wasSaved)).toEqual([]);
}

test("a rebuild saves the volumes, empties the group, restores to one node, restarts it, and grows", async () => {
    const world = working();
    const { voters } = await world.run({ discard: "i-2" });
    expect(world.changes).toEqual([
        ...["record clearing", "save", "save", "save", "resize 0", "terminate"],
        ...["record launching", "resize 1", "initialise", "record restoring", "restore"],
        ...["record restarting", "reboot", "record growing", "resize 3", "mark", "record nothing"],
    ]);
    expect(voters).toEqual(["i-4", "i-5", "i-6"]);
});

describe.each<readonly [string, () => World, string | undefined]>([
    ["a working cluster", working, "i-1"],
    ["a cluster without a quorum", () => new World(3, ["old", NONE, NONE]), "i-3"],
    ["a stopped node with data", () => withFirstNode({ data: "old", state: "stopped" }), "i-1"],
    ["new nodes", empty, undefined],
    ["no nodes", () => edited(new World(3, []), (world) => (world.desiredSize = 0)), undefined],
    ["a single node", () => new World(1, ["old"]), "i-1"],
])("from %s", (_title, create, discard) => {
    test.each([0, 10])(
        "the same command finishes after an interruption at any call, %d ticks later",
        async (ticks) => {
            let stopAt = 0;
            for (; ; stopAt += 1) {
                const world = create();
                if (!(await attempt(world, { discard, stopAt }))) break;
                for (let tick = 0; tick < ticks; tick += 1) world.tick();
                await world.run({ discard });
                expectRebuilt(world);
                expect(world.changes.filter((name) => name === "restore")).toHaveLength(1);
            }
            expect(stopAt).toBeGreaterThan(60);
        },
    );

    test("a run after success changes nothing", async () => {
        const world = create();
        await world.run({ discard });
        world.changes.length = 0;
        expect(await world.run({ discard })).toMatchObject({ hasChanged: false });
        expect(world.changes).toEqual([]);
    });
});

test.each(["record restoring", "restore"])(
    "after losing the token before %s, any second interruption is survived",
    async (call) => {
        for (let stopAt = 0; ; stopAt += 1) {
            const world = await runUntil(working(), call, { discard: "i-1" });
            if (!(await attempt(world, { stopAt }))) break;
            await world.run();
            expectRebuilt(world);
        }
    },
);

test.each(["initialise", "record restarting", "record growing", "resize 3"])(
    "the first node is replaced if AWS takes it back at %s",
    async (call) => {
        const world = await runUntil(empty(), call);
        world.nodes = [];
        await world.run();
        expectRebuilt(world);
    },
);

const FOREIGN = {
    kind: "active",
    recoveryShares: 5,
    clusterId: "other",
    address: "10.9.9.9",
    activeSince: "1",
} as const;
const SILENT = { kind: "none", reason: "The connection was refused." } as const;
const rebuilt = async (edit: (world: World) => unknown): Promise<World> => {
    const world = working();
    await world.run({ discard: "i-1" });
    return edited(world, edit);
};

test.each<readonly [string, () => World | Promise<World>, Run, RegExp]>([
    ["a working cluster", working, {}, /has data and a quorum.*--discard i-1\./s],
    [
        "a node that the cluster does not have",
        working,
        { discard: "i-9" },
        /i-9, which is not one of its nodes/,
    ],
    ["a survivor of a lost quorum", () => new World(3, [NONE, "old", NONE]), {}, /Vault's quorum/],
    ["a stopped node", () => withFirstNode({ state: "stopped" }), {}, /Cannot tell/],
    [
        "a node held before its termination",
        () => withFirstNode({ lifecycle: "Terminating:Wait" }),
        {},
        /Cannot tell/,
    ],
    ["a detached node", () => withFirstNode({ lifecycle: undefined }), {}, /Cannot tell/],
    [
        "a closed tunnel",
        () => edited(empty(), (world) => (world.elsewhere = SILENT)),
        {},
        /Cannot tell.*connection was refused/,
    ],
    [
        "a working group, at an empty cluster's address",
        () => edited(working(), (world) => (world.elsewhere = { kind: "uninitialised" })),
        {},
        /have data/,
    ],
    [
        "another cluster's address",
        () => edited(working(), (world) => (world.elsewhere = FOREIGN)),
        { discard: "i-1" },
        /leads to another cluster/,
    ],
    ["another key", empty, { snapshotKey: `${KEY}0` }, /neither the snapshot's/],
    ["a newer server's snapshot", empty, { savedBy: "2.10.0" }, /nodes run 2.6.1, which may not read/],
    ["a snapshot without KMS", empty, { snapshotKey: undefined }, /not sealed with AWS KMS/],
    ["a disabled key", () => edited(empty(), (world) => (world.keyState = "Disabled")), {}, /state Disabled/],
    ["a deleted key", () => edited(empty(), (world) => (world.keyState = undefined)), {}, /does not exist/],
    ["no confirmation", empty, { confirm: () => Promise.reject(new Error("No.")) }, /No\./],
    [
        "a cluster that a stopped rebuild left intact",
        () => runUntil(working(), "resize 0", { discard: "i-1" }),
        {},
        /has data and a quorum/,
    ],
    [
        "another snapshot halfway",
        () => runUntil(empty(), "reboot"),
        { digest: "other" },
        /has restored another snapshot/,
    ],
    [
        "a first node that somebody else initialised",
        async () =>
            edited(await runUntil(empty(), "initialise"), ({ nodes }) =>
                Object.assign(nodes[0] ?? {}, { data: "theirs", isVoter: true }),
            ),
        {},
        /has data and a quorum/,
    ],
    [
        "a newer snapshot after success",
        () => rebuilt(() => undefined),
        { discard: "i-1", digest: "newer" },
        /has data and a quorum/,
    ],
    [
        "a closed tunnel after success",
        () => rebuilt((world) => (world.elsewhere = SILENT)),
        { discard: "i-1" },
        /have data/,
    ],
    [
        "replaced nodes after success",
        () => rebuilt(({ nodes }) => nodes.map((node) => delete node.rebuiltFrom)),
        { discard: "i-1" },
        /has data and a quorum/,
    ],
])("nothing is changed with %s", async (_title, create, run, message) => {
    const world = await create();
    world.changes.length = 0;
    await expect(world.run(run)).rejects.toThrow(message);
    expect(world.changes).toEqual([]);
});

test("data that arrives while the question is open is not discarded", async () => {
    const world = empty();
    const confirm = () => Promise.resolve(void (world.nodes = working().nodes));
    await expect(world.run({ confirm })).rejects.toThrow("has data and a quorum");
    expect(world.changes).toEqual([]);
});

test("a replica of the snapshot's key opens it", async () => {
    const world = empty();
    await world.run({ snapshotKey: KEY.replace("eu-west-3", "eu-central-1") });
    expectRebuilt(world);
});

test("naming a new node starts over with another snapshot", async () => {
    const world = await runUntil(empty(), "reboot");
    await world.run({ digest: "other", discard: "i-4" });
    expectRebuilt(world, "other");
});

test("no node is terminated if the snapshot of a volume fails", async () => {
    const world = working();
    const onCall = (): void => {
        world.volumeSnapshots = world.volumeSnapshots.map((each) =>
            each.node === "i-2" ? { ...each, state: "error" } : each,
        );
    };
    await expect(world.run({ discard: "i-1", onCall })).rejects.toThrow("Delete snap-i-2");
    expect([world.terminated, world.desiredSize]).toEqual([[], 3]);
});

test("a tunnel that stays closed is named, and the next run goes on", async () => {
    const world = await runUntil(empty(), "initialise");
    world.elsewhere = SILENT;
    await expect(world.run()).rejects.toThrow(/Gave up.*reopen it through i-4/);
    world.elsewhere = undefined;
    await world.run();
    expectRebuilt(world);
});

test("without an administrator, the rebuild ends when all nodes are in service", async () => {
    const world = edited(empty(), (each) => (each.hasAdministrator = false));
    expect(await world.run()).toMatchObject({ hasChanged: true, voters: undefined });
    expect(world.nodes.map(({ lifecycle, data }) => [lifecycle, data])).toEqual(
        Array(3).fill(["InService", "snapshot"]),
    );
});

test("the longest progress fits into a tag, and an unknown one is refused", () => {
    const progress = {
        step: "restoring",
        started: new Date(0).toISOString(),
        node: "i-0123456789abcdef0",
        snapshot: `20261222T174518Z-${Number.MAX_SAFE_INTEGER}`,
        digest: "0123456789abcdef",
        temporaryId: "f81d4fae-7dec-11d0-a765-00a0c91e6bf6",
    } as const;
    expect(formatProgress(progress).length).toBeLessThanOrEqual(256);
    expect(parseProgress(formatProgress(progress))).toEqual(progress);
    expect(() => parseProgress("step=dancing")).toThrow("progress, is invalid");
});

test("a rebuild stops if somebody else keeps removing its progress", async () => {
    const world = empty();
    const onCall = (): void => void (world.tag = undefined);
    await expect(world.run({ onCall })).rejects.toThrow("nobody else is rebuilding");
    expect(world.terminated).toEqual([]);
});

test("a rebuild whose node cannot launch gives Auto Scaling's reason, and goes on once it can", async () => {
    const world = empty();
    world.launchFailure = "No capacity.";
    await expect(world.run()).rejects.toThrow("waiting for one new node to be in service. No capacity.");
    world.launchFailure = undefined;
    await world.run();
    expectRebuilt(world);
});

describe("the upload's time", () => {
    const withLink = (uploadMs: number | undefined, readTimeoutMs = 30_000) =>
        Object.assign(working(), { uploadMs, readTimeoutMs });
    const delayCall = (world: World, call: string, seconds: number) => (name: string) => {
        for (let passed = 0; name === call && passed < seconds; passed += 3) world.tick();
    };

    test.each([
        [28_000, 0, 30_000, /after 30 s.*about 28 s.*"A slow link"/s],
        [undefined, 30, 30_000, /about 30 s/],
        [6_000_000, 0, 5_400_000, /after 5400 s.*own network\.$/s],
    ])(
        "of %d ms, from a bucket that takes %d s, is refused by a limit of %d ms",
        async (ms, read, limit, reason) => {
            const world = withLink(ms, limit);
            await expect(
                world.run({ discard: "i-1", onCall: delayCall(world, "verify", read) }),
            ).rejects.toThrow(reason);
            expect(world.changes).toEqual([]);
        },
    );

    test.each([
        [26_000, 1e9, /^$/],
        [undefined, 13e6, /^$/],
        [undefined, 15e6, /may fail.*500.0 kB a second/],
    ])("of %d ms for %d bytes is accepted, with the warning %s", async (ms, size, expected) => {
        const world = withLink(ms);
        const confirm: Run["confirm"] = (_start, _situation, warning = "") => {
            expect(warning).toMatch(expected);
            return Promise.resolve();
        };
        await world.run({ discard: "i-1", size, confirm });
        expectRebuilt(world);
    });

    test("does not count against the limit for a step", async () => {
        const world = withLink(72 * 60_000, 5_400_000);
        await world.run({ discard: "i-1", onCall: delayCall(world, "restore", 72 * 60) });
        expectRebuilt(world);
    });

    test("does not stop a rebuild that has restored its snapshot", async () => {
        const world = await runUntil(working(), "reboot", { discard: "i-1" });
        world.uploadMs = 60_000;
        await world.run();
        expectRebuilt(world);
    });
});
