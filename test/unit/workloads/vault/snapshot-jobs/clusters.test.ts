/** Tests that nothing done for one cluster prunes, hides or stands in for another's snapshots in the same folder. */
import { describe, expect, test } from "@jest/globals";
import { copySnapshots } from "../../../../../workloads/vault/snapshot-jobs/copy";
import { pruneSnapshots } from "../../../../../workloads/vault/snapshot-jobs/prune";
import { findSnapshot } from "../../../../../workloads/vault/snapshot-jobs/verify";
import { buildArchive, LOCATION, MemoryStore } from "../../../provider/vault/snapshot/fixture";
import { fillFolder, idOf, listDays, PROD, recordDrill, STAGING } from "./folder";

const CLONE = { ...STAGING, clusterId: "prod" };
/** Capitals are saved by a backup with a name. */
const ORIGINS = {
    p: PROD,
    s: STAGING,
    P: { ...PROD, savedBy: "prod" },
    S: { ...STAGING, savedBy: "staging" },
    // A new cluster in production's place.
    n: { ...PROD, clusterId: "new" },
    N: { ...PROD, clusterId: "new", savedBy: "prod" },
    // A server that was restored from production's snapshot, and one with the names of its nodes too.
    c: CLONE,
    C: { ...CLONE, savedBy: "staging" },
    J: { ...PROD, savedBy: "staging" },
    // Production from another machine, through a tunnel, and with new nodes.
    i: { ...PROD, host: "elsewhere" },
    t: { ...PROD, address: "https://127.0.0.1:8200" },
    m: { ...PROD, nodes: ["2@p", "3@p"] },
    u: { ...PROD, nodes: ["3@p"] },
    U: { ...PROD, nodes: ["3@p"], savedBy: "prod" },
    // As release 0.6.0 and earlier saved production and staging.
    o: { ...PROD, isOld: true },
    z: { ...STAGING, isOld: true },
};
const fill = (history: string) => fillFolder(history, ORIGINS);

async function copy(source: MemoryStore, target: MemoryStore, keepLast: number): Promise<string[]> {
    const warnings: string[] = [];
    const warn = (text: string) => void warnings.push(text);
    await copySnapshots({ source, target, location: LOCATION, keepLast, onCopied: () => undefined, warn });
    await pruneSnapshots(target, LOCATION, keepLast);
    return warnings;
}

describe("prune", () => {
    test.each<[string, string, string | undefined, number[]]>([
        ["all of a cluster whose saves have stopped", "PPSSS", "staging", [1, 2, 5]],
        ["all of a replaced cluster", "ppnn", undefined, [1, 2, 4]],
        ["all of a cluster that was replaced for a while", "PNNP", "prod", [1, 2, 3, 4]],
        ["all of another backup", "PSPSPS", "staging", [1, 3, 5, 6]],
        ["the original's, beside a cluster that was restored from it", "PCPC", "staging", [1, 3, 4]],
        ["the original's, beside such a twin with its nodes' names", "PPJJ", "staging", [1, 2, 4]],
        ["what has no name, if two backups have its id", "oPpCC", "staging", [1, 2, 3, 5]],
        ["the original's without a name, and what shows it", "pCpCCC", "staging", [1, 2, 3, 6]],
        ["its own newest, and all that others have saved since", "PPcc", "prod", [2, 3, 4]],
        ["a backup's newest, although it is pruned without its name", "PPcc", undefined, [2, 4]],
        ["another cluster's old manifests", "oozzSS", "staging", [1, 2, 6]],
        ["what shows that it was there before its stand-in", "pppnpp", undefined, [3, 4, 6]],
        ["what shows that it took another's address", "nnpptt", undefined, [1, 2, 4, 6]],
        ["only the newest, while the nodes are replaced", "ppmmuu", undefined, [6]],
        ["only the newest, after all were replaced at once", "ppuu", undefined, [4]],
        ["only the newest, whatever the machine and the address", "ptpipi", undefined, [6]],
        ["only the newest, after an upgrade from 0.6.0", "ooUU", "prod", [4]],
        ["only the newest, after a save by hand", "PtP", "prod", [3]],
    ])("keeps %s", async (_title, history, savedBy, days) => {
        const store = await fill(history);
        await pruneSnapshots(store, { ...LOCATION, savedBy }, 1);
        // The second prune has only what the first has left to go by.
        await pruneSnapshots(store, { ...LOCATION, savedBy }, 1);
        expect(await listDays(store)).toEqual(days);
    });

    test.each(["pspsps", "ppsss", "pcp", "pnpn", "ozoz", "PSPS", "PPss"])(
        "without a name, fails after %s, and works once the backup has saved under one",
        async (history) => {
            const store = await fill(history);
            await expect(pruneSnapshots(store, LOCATION, 1)).rejects.toThrow(
                /Nothing is pruned.*--saved-by/s,
            );
            const named = { ...LOCATION, savedBy: "mine" };
            await expect(pruneSnapshots(store, named, 1)).rejects.toThrow("mine has saved no snapshot");
            expect(await listDays(store)).toHaveLength(history.length);
            for (const day of [20, 21, 22])
                store.addSnapshot(await buildArchive(), day, { ...PROD, savedBy: "mine" });
            await pruneSnapshots(store, named, 1);
            expect((await listDays(store)).filter((day) => day > 20)).toEqual([22]);
        },
    );

    test("works again once the other cluster's snapshots are deleted", async () => {
        const store = await fill("ppcp");
        await expect(pruneSnapshots(store, LOCATION, 1)).rejects.toThrow(/Two servers.*https:..staging/);
        await store.delete([`vault/${idOf(3)}.snap`, `vault/${idOf(3)}.snap.json`]);
        await pruneSnapshots(store, LOCATION, 1);
        expect(await listDays(store)).toEqual([4]);
    });

    test.each<[string, string | undefined, string | undefined]>([
        ["", "prod", undefined],
        ["ps", undefined, "Nothing is pruned"],
        ["S", "prod", "Nothing is pruned"],
        ["pn", undefined, idOf(1)],
        ["PcP", "prod", idOf(2)],
        ["PS", "prod", undefined],
    ])("has nothing to delete after %j for %s, and warns: %s", async (history, savedBy, text) => {
        const { drop, notice } = await pruneSnapshots(await fill(history), { ...LOCATION, savedBy }, 1);
        expect([drop, notice]).toEqual([[], text && expect.stringContaining(text)]);
    });

    test("keeps each backup's own number", async () => {
        const store = await fill("pspsPSPS");
        await pruneSnapshots(store, { ...LOCATION, savedBy: "staging" }, 1);
        await pruneSnapshots(store, { ...LOCATION, savedBy: "prod" }, 3);
        expect(await listDays(store)).toEqual([3, 5, 7, 8]);
    });

    test.each<[string, number[], boolean]>([
        ["two servers with the same nodes", [500, 100, 510, 110], true],
        ["two rebuilds from older snapshots", [500, 100, 600, 550], false],
        ["a second rebuild from an even older one", [500, 300, 310, 100], false],
    ])("takes the Raft indexes of %s for what they are", async (_title, indexes, isRefused) => {
        const store = new MemoryStore();
        for (const [at, index] of indexes.entries()) {
            const id = idOf(at + 1).replace("-42", `-${index}`);
            store.addSnapshot(await buildArchive(), at + 1, { ...PROD, id, index });
        }
        const outcome = await pruneSnapshots(store, LOCATION, 1).then(() => "pruned", String);
        expect(outcome).toContain(isRefused ? "Two servers" : "pruned");
        expect(await listDays(store)).toHaveLength(isRefused ? 4 : 1);
    });

    test.each<[string, Record<number, "passed" | "failed">, number[]]>([
        ["the last that passed", { 1: "passed", 2: "passed" }, [2, 5]],
        ["the last that passed, and a later failure", { 1: "passed", 2: "failed", 3: "failed" }, [1, 3, 5]],
        ["the last that has not failed", { 4: "failed", 5: "failed" }, [3, 5]],
        ["no failure before the last that passed", { 2: "failed", 5: "passed" }, [5]],
    ])("keeps %s", async (_title, drills, days) => {
        const store = await fill("ppppp");
        for (const [day, result] of Object.entries(drills)) await recordDrill(store, Number(day), result);
        await pruneSnapshots(store, LOCATION, 1);
        expect(await listDays(store)).toEqual(days);
        const ids = days.map(idOf);
        expect([...store.objects.keys()].filter((key) => !ids.some((id) => key.includes(id)))).toEqual([]);
    });

    test("keeps the last that passed of each cluster, also by the folder's receipt", async () => {
        const store = await fill("PSPSPS");
        const receipt = { version: 1, snapshot: idOf(1), at: "2026-01-02T00:00:00.000Z", result: "passed" };
        await store.put("vault/last-drill.json", JSON.stringify(receipt));
        await recordDrill(store, 4, "passed");
        for (const savedBy of ["prod", "staging"]) await pruneSnapshots(store, { ...LOCATION, savedBy }, 1);
        expect(await listDays(store)).toEqual([1, 4, 5, 6]);
    });

    test("keeps an earlier snapshot that passed, if the later one was written again since its drill", async () => {
        const store = await fill("ppp");
        for (const day of [1, 2]) await recordDrill(store, day, "passed");
        await store.delete([`vault/${idOf(2)}.snap`]);
        store.addSnapshot(await buildArchive(), 2, PROD);
        await pruneSnapshots(store, LOCATION, 1);
        expect(await listDays(store)).toContain(1);
    });

    test("keeps a snapshot that was not written again, beside a newer one that was", async () => {
        const store = await fill("ppp");
        const key = `vault/${idOf(3)}.snap`;
        const archive = store.objects.get(key) ?? Buffer.of();
        await store.delete([key]);
        store.objects.set(key, archive);
        await pruneSnapshots(store, LOCATION, 1);
        expect(await listDays(store)).toEqual([2, 3]);
    });

    test("does not count a damaged snapshot, and leaves it", async () => {
        const store = await fill("ppp");
        await store.put(`vault/${idOf(3)}.snap.json`, "{}");
        await pruneSnapshots(store, LOCATION, 1);
        expect(await listDays(store)).toEqual([2]);
        expect(store.objects.has(`vault/${idOf(3)}.snap`)).toBe(true);
    });

    test("deletes nothing if a receipt cannot be fetched", async () => {
        const store = await fill("pp");
        await recordDrill(store, 1, "passed");
        const { getText } = store;
        store.getText = (key) => (key.includes("drill") ? Promise.reject(new Error("denied")) : getText(key));
        await expect(pruneSnapshots(store, LOCATION, 1)).rejects.toThrow("denied");
        expect(store.objects.size).toBe(5);
    });
});

describe("latest", () => {
    test.each(["ps", "pn", "PN", "PC", "PJ", "Pn", "oz"])(
        "is refused, with each cluster's newest, after %s",
        async (history) => {
            const store = await fill(history);
            for (const text of [`${idOf(1)} of the cluster prod`, `${idOf(2)} of the cluster`])
                await expect(findSnapshot(store, LOCATION, "latest")).rejects.toThrow(text);
            expect((await findSnapshot(store, LOCATION, idOf(1))).manifest.clusterId).toBe("prod");
        },
    );

    test.each(["oop", "PtP", "PPt", "ptp", "pmu", "ppu", "ppi", "ooU", "pnp", "PNP"])(
        "is the one cluster's newest after %s",
        async (history) => {
            expect((await findSnapshot(await fill(history), LOCATION, "latest")).manifest.id).toBe(idOf(3));
        },
    );

    test.each(["pcp", "PcP", "psp", "PSP", "pnpnp", "PNPNP", "oos"])(
        "is refused after %s",
        async (history) => {
            await expect(findSnapshot(await fill(history), LOCATION, "latest")).rejects.toThrow(
                "Name the snapshot",
            );
        },
    );

    test("names the lost cluster's last snapshot after a second loss, and not the first stand-in", async () => {
        const store = await fill("pnp");
        store.addSnapshot(await buildArchive(), 4, { ...PROD, clusterId: "newer" });
        await expect(findSnapshot(store, LOCATION, "latest")).rejects.toThrow(`from before is ${idOf(3)}`);
    });

    test("is the later of two overlapping saves, although the earlier one ended last", async () => {
        const store = new MemoryStore();
        // This bucket's clock starts on the first of February.
        const { manifest } = store.addSnapshot(await buildArchive(), 32, { nodes: PROD.nodes });
        const savedAt = "2026-01-31T23:59:00.000Z";
        store.addSnapshot(await buildArchive(), 31, {
            nodes: PROD.nodes,
            id: "20260131T235900Z-42",
            savedAt,
        });
        expect((await findSnapshot(store, LOCATION, "latest")).manifest).toEqual(manifest);
    });

    const findToCheck = async (store: MemoryStore, savedBy: string) =>
        (await findSnapshot(store, { ...LOCATION, savedBy }, "latest")).manifest.id;

    test.each<[string, number]>([
        ["PSS", 1],
        ["PCC", 1],
        ["Pii", 1],
        ["ooP", 3],
        ["PNP", 3],
        ["PnP", 3],
    ])("of a backup is, after %s, that of day %d", async (history, day) => {
        expect(await findToCheck(await fill(history), "prod")).toBe(idOf(day));
    });

    test("is never that of a cluster in a lost one's place, until that is restored or deleted", async () => {
        const [restored, deleted] = [await fill("PNN"), await fill("PNN")];
        await expect(findToCheck(restored, "prod")).rejects.toThrow(
            /initialised again.*restore its snapshot by name.*"vault\/<snapshot>."/s,
        );
        restored.addSnapshot(await buildArchive(), 4, ORIGINS.P);
        expect(await findToCheck(restored, "prod")).toBe(idOf(4));
        await deleted.delete([`vault/${idOf(1)}.snap`, `vault/${idOf(1)}.snap.json`]);
        expect(await findToCheck(deleted, "prod")).toBe(idOf(3));
    });

    test.each(["SS", "ss", "zz"])("to check is never another backup's, after %s", async (history) => {
        await expect(findToCheck(await fill(history), "prod")).rejects.toThrow("that prod saved");
    });

    test.each(["PSS", "PCC"])(
        "is not hidden by another cluster's damaged snapshot after %s",
        async (history) => {
            const store = await fill(history);
            store.objects.set(`vault/${idOf(3)}.snap`, Buffer.of());
            expect(await findToCheck(store, "prod")).toBe(idOf(1));
            await expect(findToCheck(store, "staging")).rejects.toThrow("was changed");
        },
    );
});

describe("the copy", () => {
    test("gets and keeps each cluster's newest", async () => {
        const target = new MemoryStore();
        await copy(await fill("ppnn"), target, 1);
        expect(await listDays(target)).toEqual([2, 4]);
        await copy(await fill("ppnnnn"), target, 1);
        expect(await listDays(target)).toEqual([2, 6]);
    });

    test.each(["PPJJ", "PPCC"])("gets the original's newest beside a twin's, after %s", async (history) => {
        const target = new MemoryStore();
        await copy(await fill(history), target, 1);
        expect(await listDays(target)).toEqual([2, 4]);
    });

    test("gets all of two servers that it cannot tell apart, and what shows a stand-in", async () => {
        const [mixed, target] = [new MemoryStore(), new MemoryStore()];
        await expect(copy(await fill("ppcpc"), mixed, 1)).rejects.toThrow("Nothing is pruned");
        expect(await listDays(mixed)).toEqual([1, 2, 3, 4, 5]);
        await copy(await fill("ppnpp"), target, 1);
        expect((await findSnapshot(target, LOCATION, "latest")).manifest.id).toBe(idOf(5));
    });

    test("gets a snapshot that is older than another cluster's copy", async () => {
        const [source, target] = [await fill("ps"), await fill("ps")];
        await target.delete([`vault/${idOf(1)}.snap`, `vault/${idOf(1)}.snap.json`]);
        await copy(source, target, 1);
        expect(await listDays(target)).toEqual([1, 2]);
    });

    test("keeps the last snapshot that passed a drill in the first bucket", async () => {
        const [source, target] = [await fill("p"), new MemoryStore()];
        await copy(source, target, 1);
        await recordDrill(source, 1, "passed");
        for (const day of [2, 3]) {
            source.addSnapshot(await buildArchive(), day, PROD);
            await copy(source, target, 1);
        }
        expect(await listDays(target)).toEqual([1, 3]);
    });

    test("only warns of a replaced cluster's changed snapshot", async () => {
        const [source, target] = [await fill("pn"), new MemoryStore()];
        source.objects.get(`vault/${idOf(1)}.snap`)?.fill(0);
        expect(await copy(source, target, 1)).toEqual([expect.stringContaining(idOf(1))]);
        expect(await listDays(target)).toEqual([2]);
    });
});
