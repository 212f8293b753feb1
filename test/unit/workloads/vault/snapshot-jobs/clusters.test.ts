/** Tests that nothing done for one cluster prunes, hides or stands in for another's snapshots in the same folder. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { listSnapshots } from "../../../../../workloads/vault/snapshot-jobs/catalogue";
import { groupByCluster } from "../../../../../workloads/vault/snapshot-jobs/clusters";
import { copySnapshots } from "../../../../../workloads/vault/snapshot-jobs/copy";
import { pruneSnapshots } from "../../../../../workloads/vault/snapshot-jobs/prune";
import { findSnapshot, findSnapshotToCheck } from "../../../../../workloads/vault/snapshot-jobs/verify";
import { buildArchive, LOCATION, MemoryStore } from "../../../provider/vault/snapshot/fixture";
import { fillFolder, idOf, listDays, PROD, recordDrill, STAGING } from "./folder";

const CLONE = { ...STAGING, server: "clone", clusterId: "prod", restoredFrom: "prod" };
/** Capitals are saved by a VaultBackup. */
const ORIGINS = {
    p: PROD,
    s: STAGING,
    P: { ...PROD, savedBy: "prod" },
    S: { ...STAGING, savedBy: "staging" },
    // A new cluster in production's place.
    n: { ...PROD, server: "new", clusterId: "new" },
    N: { ...PROD, server: "new", clusterId: "new", savedBy: "prod" },
    // Staging, restored from production's snapshot.
    c: CLONE,
    R: { ...CLONE, savedBy: "staging" },
    // Restored from a snapshot that was taken by hand after production's of the second day.
    h: { ...CLONE, address: PROD.address, previous: "2026-01-02T00:00:00.000Z" },
    // Such a server with the names of production's nodes, which looks like production through a tunnel.
    j: { ...PROD, address: STAGING.address },
    J: { ...PROD, savedBy: "staging" },
    // The same at production's address too, as in a second installation of one chart. Another machine saves it.
    i: { ...PROD, host: "elsewhere" },
    // Staging in another Kubernetes cluster: with production's address, and then with its nodes' names too.
    a: { ...CLONE, address: PROD.address },
    w: { ...CLONE, address: PROD.address, nodes: PROD.nodes },
    C: { ...CLONE, address: PROD.address, nodes: PROD.nodes, savedBy: "staging" },
    // Such servers without a canary. The second has had fewer elections.
    b: { clusterId: "prod", address: PROD.address, nodes: STAGING.nodes },
    e: { clusterId: "prod", address: PROD.address, nodes: PROD.nodes, term: 2 },
    // Production through a tunnel, and with new nodes.
    t: { ...PROD, address: "https://127.0.0.1:8200" },
    m: { ...PROD, nodes: ["2@p", "3@p"] },
    u: { ...PROD, nodes: ["3@p"] },
    U: { ...PROD, nodes: ["3@p"], savedBy: "prod" },
    // The restored server through the same tunnel.
    v: { ...CLONE, address: "https://127.0.0.1:8200" },
    // As release 0.6.0 and earlier saved production, staging and the restored server.
    o: { ...PROD, isOld: true },
    z: { ...STAGING, isOld: true },
    k: { ...CLONE, isOld: true },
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
        ["all of a cluster that was replaced for a while", "PNNP", "prod", [2, 3, 4]],
        ["all of another backup", "PSPSPS", "staging", [1, 3, 5, 6]],
        ["all of other backups before its first save", "PPP", "staging", [1, 2, 3]],
        ["all old manifests before its first save", "ooo", "staging", [1, 2, 3]],
        ["the original's, beside a cluster that was restored from it", "PCPC", "staging", [1, 3, 4]],
        ["the original's, although an old manifest has the id of both", "oPCoC", "staging", [1, 2, 4, 5]],
        ["all of a restored cluster that an old release saves", "PkkP", "prod", [2, 3, 4]],
        [
            "the original's, if an old release saved the restored server last",
            "ookkcc",
            undefined,
            [1, 2, 3, 4, 6],
        ],
        ["the original's, if an old release saved both by turns", "okokR", "staging", [1, 2, 3, 4, 5]],
        ["old manifests of other nodes, although it names their last", "oouu", undefined, [1, 2, 3, 4]],
        ["the original's, beside a restored server at the same address", "ppaa", undefined, [1, 2, 4]],
        ["the original's, beside one that was restored from a later backup", "pphaa", undefined, [1, 2, 5]],
        ["the original's, beside such a twin at another address", "ppjj", undefined, [1, 2, 3, 4]],
        ["the original's, beside such a twin at its own address", "ppii", undefined, [1, 2, 3, 4]],
        ["the original's old manifests, beside such a twin", "ooii", undefined, [1, 2, 4]],
        ["what somebody saved by hand in between, and the link to it", "ppptppp", undefined, [3, 4, 5, 7]],
        ["the original's, beside such a twin with a name", "ppJJ", "staging", [1, 2, 4]],
        ["the original's old manifests, beside such a twin with a name", "ooJJ", "staging", [1, 2, 4]],
        ["its own newest, although such a twin has saved since", "PPjj", "prod", [2, 3, 4]],
        ["old manifests, which do not say whose they are", "ooo", undefined, [1, 2, 3]],
        ["the original's, beside one that has no canary either", "ppbb", undefined, [1, 2, 4]],
        ["the original's, beside one that has its nodes' names too", "ppwww", undefined, [1, 2, 3, 5]],
        ["the original's, beside one that only its Raft term gives away", "ppee", undefined, [1, 2, 4]],
        ["all old manifests, under a name", "oozzSS", "staging", [1, 2, 3, 4, 6]],
        ["the original's old manifests, if the restored server saves first", "ooRR", "staging", [1, 2, 4]],
        ["the restored server's, if that saves first", "ooRPP", "prod", [1, 2, 3, 5]],
        ["the original's, beside a restored server behind the same tunnel", "ttvv", undefined, [1, 2, 4]],
        ["only the newest of one job, while its nodes are replaced", "ppmmuu", undefined, [6]],
    ])("keeps %s", async (_title, history, savedBy, days) => {
        const store = await fill(history);
        await pruneSnapshots(store, { ...LOCATION, savedBy }, 1);
        expect(await listDays(store)).toEqual(days);
    });

    test.each(["pspsps", "ppsss", "ppcc", "papa", "ppwpw", "okok", "ozoz", "PSPS"])(
        "without a name, deletes nothing after %s, and says why",
        async (history) => {
            const { drop, notice } = await pruneSnapshots(await fill(history), LOCATION, 1);
            expect([drop, notice]).toEqual([[], expect.stringContaining("--saved-by")]);
        },
    );

    test("keeps each backup's own number", async () => {
        const store = await fill("pspsPSPS");
        await pruneSnapshots(store, { ...LOCATION, savedBy: "staging" }, 1);
        await pruneSnapshots(store, { ...LOCATION, savedBy: "prod" }, 3);
        expect(await listDays(store)).toEqual([1, 2, 3, 4, 5, 7, 8]);
    });

    test("does not split a cluster in two, of which one would stay for ever", async () => {
        const store = await fill("pppmuuu");
        await recordDrill(store, 1, "passed");
        await pruneSnapshots(store, LOCATION, 1);
        expect(await listDays(store)).toEqual([1, 4, 7]);
        await recordDrill(store, 7, "passed");
        await pruneSnapshots(store, LOCATION, 1);
        expect(await listDays(store)).toEqual([7]);
    });

    test("leaves every snapshot in its cluster, whatever the history", async () => {
        const listClusters = async (store: MemoryStore, days?: readonly number[]) =>
            groupByCluster((await listSnapshots(store, LOCATION)).good).map(({ snapshots }) =>
                snapshots
                    .map(({ savedAt }) => savedAt.getUTCDate())
                    .filter((day) => days?.includes(day) ?? true),
            );
        const histories = fc.array(fc.constantFrom("p", "m", "u", "w"), { minLength: 5, maxLength: 9 });
        await fc.assert(
            fc.property(histories, async (letters) => {
                const [whole, store] = [
                    await fill(`pp${letters.join("")}`),
                    await fill(`pp${letters.join("")}`),
                ];
                await recordDrill(store, 1 + (letters.length % 4), "passed");
                await pruneSnapshots(store, LOCATION, 1);
                expect(await listClusters(store)).toEqual(await listClusters(whole, await listDays(store)));
            }),
            { numRuns: 150 },
        );
    });

    test("keeps old manifests whose archives it cannot read, names them, and still restores", async () => {
        const store = await fill("oopp");
        store.get = async function* () {
            yield await Promise.reject(new Error("denied"));
        };
        const { notice } = await pruneSnapshots(store, LOCATION, 1);
        expect(notice).toContain(`${idOf(2)} and ${idOf(1)}`);
        expect(await listDays(store)).toEqual([1, 2, 3, 4]);
        expect((await findSnapshot(store, LOCATION, "latest")).manifest.id).toBe(idOf(4));
    });

    test("does not take a damaged archive for a link between two clusters", async () => {
        const store = await fill("ookkc");
        store.objects.get(`vault/${idOf(3)}.snap`)?.fill(0);
        await expect(findSnapshot(store, LOCATION, "latest")).rejects.toThrow("2 clusters");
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
    test.each(["ps", "pn", "PN", "pc", "PR", "oz", "tv", "pa", "pu", "ok", "pj", "pi", "pJ", "Pi", "pt"])(
        "is refused for a restore after %s",
        async (history) => {
            const store = await fill(history);
            await expect(findSnapshot(store, LOCATION, "latest")).rejects.toThrow(
                new RegExp(`${idOf(2)} of the cluster .* and ${idOf(1)} of the cluster prod`),
            );
            expect((await findSnapshot(store, LOCATION, idOf(1))).manifest.clusterId).toBe("prod");
        },
    );

    test.each(["oop", "PtP", "ptp", "pmu", "ooU"])(
        "is the one cluster's newest after %s",
        async (history) => {
            expect((await findSnapshot(await fill(history), LOCATION, "latest")).manifest.id).toBe(idOf(3));
        },
    );

    test.each(["ooi", "ooJ", "ooU"])(
        "waits after %s until the job of 0.6.0 has missed a turn",
        async (history) => {
            const store = await fill(history);
            const findAt = (time: string) => findSnapshot(store, LOCATION, "latest", new Date(time));
            await expect(findAt("2026-01-03T11:00:00Z")).rejects.toThrow(
                `${idOf(2)} with a release up to 0.6.0`,
            );
            expect((await findAt("2026-01-03T13:00:00Z")).manifest.id).toBe(idOf(3));
        },
    );

    test("does not wait for a job of 0.6.0 that saved the newest, and is refused if it saves again", async () => {
        const now = new Date("2026-01-02T01:00:00Z");
        expect((await findSnapshot(await fill("oo"), LOCATION, "latest", now)).manifest.id).toBe(idOf(2));
        await expect(findSnapshot(await fill("ooio"), LOCATION, "latest")).rejects.toThrow("2 clusters");
    });

    test("is the newest after a restore in place, but not if both servers go on saving", async () => {
        expect((await findSnapshot(await fill("ppww"), LOCATION, "latest")).manifest.id).toBe(idOf(4));
        await expect(findSnapshot(await fill("ppwpw"), LOCATION, "latest")).rejects.toThrow("2 clusters");
    });

    test("is refused after a twin was restored again from the original's later backup", async () => {
        await expect(
            findSnapshot(
                await fillFolder("ipi", { ...ORIGINS, p: { ...PROD, previous: "" } }),
                LOCATION,
                "latest",
            ),
        ).rejects.toThrow("2 clusters");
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

    const findToCheck = async (store: MemoryStore, savedBy?: string) => {
        const warnings: string[] = [];
        const warn = (text: string) => void warnings.push(text);
        const { manifest } = await findSnapshotToCheck(store, { ...LOCATION, savedBy }, "latest", warn);
        return [manifest.id, warnings.length];
    };

    test.each<[string, string | undefined, number, number]>([
        ["PSS", "prod", 1, 0],
        ["PCC", "prod", 1, 0],
        ["oSS", "prod", 1, 0],
        ["Pii", "prod", 1, 0],
        ["PPN", "prod", 3, 1],
        ["ppn", undefined, 3, 1],
        ["oop", undefined, 3, 0],
        ["pnp", undefined, 3, 1],
    ])("to check after %s, for %s, is that of day %d", async (history, savedBy, day, warnings) => {
        expect(await findToCheck(await fill(history), savedBy)).toEqual([idOf(day), warnings]);
    });

    test.each(["ps", "pc", "PC", "oz", "oos", "pnpn", "ppii", "ppjj"])(
        "to check is refused after %s",
        async (history) => {
            await expect(findToCheck(await fill(history))).rejects.toThrow("has snapshots of 2 clusters");
        },
    );

    test.each(["SS", "ss"])("to check is never another backup's, after %s", async (history) => {
        await expect(findToCheck(await fill(history), "prod")).rejects.toThrow("that prod saved");
    });

    test.each(["PSS", "PCC"])(
        "is not hidden by another cluster's damaged snapshot after %s",
        async (history) => {
            const store = await fill(history);
            store.objects.set(`vault/${idOf(3)}.snap`, Buffer.of());
            expect(await findToCheck(store, "prod")).toEqual([idOf(1), 0]);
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

    test.each(["ppii", "ppjj", "ppJJ"])(
        "gets the original's newest beside a twin's, after %s",
        async (history) => {
            const target = new MemoryStore();
            await copy(await fill(history), target, 1);
            expect(await listDays(target)).toEqual([2, 4]);
        },
    );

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
