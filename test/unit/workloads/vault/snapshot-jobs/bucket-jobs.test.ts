/** Tests what pruning deletes, what copying writes, and which snapshots are refused by name. */
import { beforeEach, describe, expect, test } from "@jest/globals";
import { copySnapshots } from "../../../../../workloads/vault/snapshot-jobs/copy";
import { pruneSnapshots } from "../../../../../workloads/vault/snapshot-jobs/prune";
import {
    findSnapshot,
    verifySnapshot,
    type SnapshotRef,
} from "../../../../../workloads/vault/snapshot-jobs/verify";
import { buildArchive, LOCATION, MemoryStore } from "../../../provider/vault/snapshot/fixture";

let store: MemoryStore;
let archive: Buffer;
let older: SnapshotRef;
let newer: SnapshotRef;
const listKeys = ({ key }: SnapshotRef) => [key, `${key}.json`];

beforeEach(async () => {
    store = new MemoryStore();
    archive = await buildArchive();
    [older, newer] = [store.addSnapshot(archive, 2), store.addSnapshot(archive, 3)];
});

describe("pruning", () => {
    test("deletes only older snapshots of its cluster, and does not count one without a manifest", async () => {
        const others = ["vault/20260109T000000Z-50.snap", "vault/notes.txt", `other-${older.key}`];
        for (const key of others) store.objects.set(key, archive);
        await pruneSnapshots(store, LOCATION, 1);
        expect([...store.objects.keys()]).toEqual([...listKeys(newer), ...others]);
    });

    test("keeps the manifest of a snapshot that it could not delete", async () => {
        const deleteKeys = store.delete.bind(store);
        store.delete = (keys) =>
            keys.includes(older.key) ? Promise.reject(new Error("denied")) : deleteKeys(keys);
        await expect(pruneSnapshots(store, LOCATION, 1)).rejects.toThrow("denied");
        expect(store.objects.size).toBe(4);
    });

    test("deletes nothing in a dry run", async () => {
        expect((await pruneSnapshots(store, LOCATION, 1, true)).drop).toMatchObject([{ key: older.key }]);
        expect(store.objects.size).toBe(4);
    });

    test.each([
        ["keepLast", 0, LOCATION],
        ["keepLast", Number.NaN, LOCATION],
        ["cluster", 1, { prefix: "", cluster: "" }],
    ])("refuses an invalid %s (keeping %d)", async (property, keepLast, location) => {
        await expect(pruneSnapshots(store, location, keepLast)).rejects.toMatchObject({ property });
        expect(store.objects.size).toBe(4);
    });
});

describe("copying", () => {
    const copyTo = (target: MemoryStore) =>
        copySnapshots({
            source: store,
            target,
            location: LOCATION,
            keepLast: 2,
            onCopied: () => undefined,
            warn: () => undefined,
        });

    test("leaves out a changed snapshot, copies the others, and fails", async () => {
        const target = new MemoryStore();
        store.objects.set(older.key, Buffer.alloc(archive.length));
        await expect(copyTo(target)).rejects.toThrow("does not match its manifest");
        expect([[...target.objects.keys()], target.aborted]).toEqual([listKeys(newer), [older.key]]);
    });

    test("gives no manifest to another archive that is already there", async () => {
        const target = new MemoryStore();
        target.objects.set(newer.key, Buffer.alloc(archive.length));
        await expect(copyTo(target)).rejects.toThrow("does not match its manifest");
        expect(target.objects.has(`${newer.key}.json`)).toBe(false);
    });

    test("fails if the newest snapshot was cut short", async () => {
        store.objects.set(newer.key, archive.subarray(1));
        await expect(copyTo(new MemoryStore())).rejects.toThrow("does not match its manifest");
    });

    test("fails once for an earlier snapshot that was cut short", async () => {
        const target = new MemoryStore();
        store.objects.set(older.key, archive.subarray(1));
        await expect(copyTo(target)).rejects.toThrow("does not match its manifest");
        expect([...target.objects.keys()]).toEqual(listKeys(newer));
        await copyTo(target);
    });

    test("fails if there is nothing to copy", async () => {
        store.objects.clear();
        await expect(copyTo(new MemoryStore())).rejects.toThrow("no good snapshot");
    });
});

test.each<[string, string, () => unknown]>([
    ["../other", "Invalid snapshot name", () => undefined],
    ["20260109T000000Z-50", "has no manifest", () => undefined],
    ["latest", "no good snapshot", () => (store = new MemoryStore())],
    ["latest", "was changed", () => store.objects.set(newer.key, Buffer.of())],
    ["latest", "Cannot tell which", () => store.addSnapshot(archive, 1)],
    ["latest", "was changed", () => store.addSnapshot(archive, 4, { cluster: "other" })],
    [
        "20260104T000000Z-42",
        "belongs to another snapshot",
        () => store.addSnapshot(archive, 4, { cluster: "other" }),
    ],
])("the snapshot %s is refused: %s", async (name, reason, arrange) => {
    arrange();
    await expect(findSnapshot(store, LOCATION, name)).rejects.toThrow(reason);
});

test.each([{ sha256: "0".repeat(64) }, { index: 43 }, { term: 4 }, { size: 9_999 }])(
    "a whole archive fails against a manifest with %j",
    async (changes) => {
        await expect(verifySnapshot(store, store.addSnapshot(archive, 4, changes))).rejects.toThrow(
            "does not match its manifest",
        );
    },
);
