/** Tests series that change their name or their server, beside the clones that look like them. */
import { describe, expect, test } from "@jest/globals";
import { pruneSnapshots } from "../../../../../workloads/vault/snapshot-jobs/prune";
import { findSnapshot } from "../../../../../workloads/vault/snapshot-jobs/verify";
import { LOCATION, type MemoryStore } from "../../../provider/vault/snapshot/fixture";
import { fillFolder, idOf, listDays, PROD, recordDrill, STAGING, type Origins } from "./folder";

const MOVED = { ...STAGING, clusterId: "prod" };
/** Capitals are saved by a backup with a name. */
const ORIGINS: Origins = {
    p: PROD,
    O: { ...PROD, savedBy: "old" },
    N: { ...PROD, savedBy: "new" },
    // Another server, while it is empty and after production was restored into it.
    e: STAGING,
    E: { ...STAGING, savedBy: "old" },
    S: { ...STAGING, savedBy: "new" },
    m: MOVED,
    M: { ...MOVED, savedBy: "old" },
    C: { ...MOVED, savedBy: "new" },
};
const fill = (history: string) => fillFolder(history, ORIGINS);
const prune = (store: MemoryStore, keepLast: number, savedBy?: string) =>
    pruneSnapshots(store, { ...LOCATION, savedBy }, keepLast);
const findLatest = (store: MemoryStore) => findSnapshot(store, LOCATION, "latest");

async function expectLatest(store: MemoryStore, day: number): Promise<void> {
    expect((await findLatest(store)).manifest.id).toBe(idOf(day));
}

describe("a cluster that is restored into an empty one at another address", () => {
    test.each<[string, string | undefined, number[]]>([
        ["pppemmm", undefined, [3, 4, 6, 7]],
        ["OOOeMMM", undefined, [3, 4, 6, 7]],
        ["OOOeMMM", "old", [3, 4, 6, 7]],
        ["OOOEMMM", "old", [3, 4, 6, 7]],
        ["pOpemmm", undefined, [2, 3, 4, 6, 7]],
        ["pOpemMM", "old", [3, 4, 6, 7]],
        ["pppEmmm", undefined, [3, 4, 6, 7]],
    ])("goes on after %s, pruned for %s, and the stray snapshot stays", async (history, savedBy, days) => {
        const store = await fill(history);
        await prune(store, 2, savedBy);
        expect((await prune(store, 2, savedBy)).notice).toContain(idOf(4));
        expect(await listDays(store)).toEqual(days);
        await expectLatest(store, 7);
    });

    test.each(["OeO", "OSM", "OeMeM"])("is not assumed after %s", async (history) => {
        await expect(findLatest(await fill(history))).rejects.toThrow("2 series");
    });
});

describe("a backup with another name may be a clone's", () => {
    test.each(["ONp", "ONNNN", "OCCCC", "ONONNN"])("so it never takes over, after %s", async (history) => {
        const store = await fill(history);
        await expect(findLatest(store)).rejects.toThrow(/series of snapshots.*saved by new.*saved by old/);
        await prune(store, 1, "new");
        expect(await listDays(store)).toContain(history.lastIndexOf("O") + 1);
    });

    test("until the old name's snapshots are deleted, as the notice says", async () => {
        const store = await fill("ONN");
        expect((await prune(store, 1, "new")).notice).toMatch(/saved by old.*delete the objects/);
        await store.delete([...store.objects.keys()].filter((key) => key.startsWith(`vault/${idOf(1)}.`)));
        await expectLatest(store, 3);
    });
});

test("a refusal says which objects to delete, and that works", async () => {
    const store = await fill("pepp");
    await recordDrill(store, 2, "passed");
    await expect(prune(store, 1)).rejects.toThrow('keys start with "vault/<snapshot>."');
    await store.delete([...store.objects.keys()].filter((key) => key.startsWith(`vault/${idOf(2)}.`)));
    await prune(store, 1);
    expect([...store.objects.keys()].filter((key) => key.includes(idOf(2)))).toEqual([]);
    expect(await listDays(store)).toEqual([4]);
});

test.each([
    ["OSOSOS", 2],
    ["SS", 0],
])("prune counts only its own series as kept, after %s", async (history, kept) => {
    expect((await prune(await fill(history), 2, "old")).kept).toBe(kept);
});
