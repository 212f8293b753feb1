/** Names, lists and retention: what a bucket's list says of snapshots, and what a prune would delete. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import {
    buildCatalogue,
    type ReadObject,
    type Catalogue,
} from "../../../../../workloads/vault/snapshot-jobs/catalogue";
import { selectForPruning } from "../../../../../workloads/vault/snapshot-jobs/prune";
import { buildManifest } from "../../../../support/vault/snapshot/manifests";
import {
    validateLocation,
    manifestKey,
    parseSnapshotId,
    parseSnapshotKey,
    formatSnapshotId,
    snapshotKey,
} from "../../../../../provider/vault/snapshot/names";

const ORIGIN = { savedBy: "main", address: "https://main", nodes: ["1@main"] };
const PLACE = { prefix: "vault/", cluster: "main" };
const seconds = fc.integer({ min: 0, max: 4_000_000_000 }).map((each) => new Date(each * 1_000));

describe("names", () => {
    test("are read back as they were written, for any time and index", async () => {
        await fc.assert(
            fc.property(seconds, fc.maxSafeNat(), (savedAt, index) => {
                const id = formatSnapshotId(savedAt, index);
                expect(parseSnapshotId(id)).toEqual({ id, savedAt, index });
                expect(parseSnapshotKey(PLACE, snapshotKey(PLACE, id))).toEqual({
                    kind: "snapshot",
                    name: { id, savedAt, index },
                });
                expect(parseSnapshotKey(PLACE, manifestKey(PLACE, id))).toMatchObject({ kind: "manifest" });
                expect(
                    parseSnapshotKey({ ...PLACE, cluster: "mai" }, snapshotKey(PLACE, id)),
                ).toBeUndefined();
            }),
        );
    });

    test.each([
        "vault/main/20261122T173000Z-1.snap.json.old",
        "vault/main/20261122T173000Z-1.snap.snap",
        "vault/main/20261122T173000Z-01.snap",
        "vault/main/20261122T173000Z-.snap",
        "vault/main/20261322T173000Z-1.snap",
        "vault/main/20260230T173000Z-1.snap",
        "vault/main/deep/20261122T173000Z-1.snap",
        "vault/main/.snap",
        "vault/main20261122T173000Z-1.snap",
        "xvault/main/20261122T173000Z-1.snap",
    ])("of others are none: %s", (key) => {
        expect(parseSnapshotKey(PLACE, key)).toBeUndefined();
    });

    test.each([
        ["cluster", "", "/"],
        ["cluster", "", ".."],
        ["cluster", "", "a/b"],
        ["prefix", "vault", "main"],
        ["prefix", "/", "main"],
        ["prefix", "a//", "main"],
        ["prefix", "*/", "main"],
        ["prefix", "a/../", "main"],
        ["prefix", "./", "main"],
    ])("take no %s that leads elsewhere: %j %j", (property, prefix, cluster) => {
        expect(() => {
            validateLocation({ prefix, cluster });
        }).toThrow(expect.objectContaining({ code: "InvalidConfiguration", property }));
    });
});

/** A bucket in any state: some with manifests, some without, manifests alone, and what is of others. */
const buckets = fc
    .uniqueArray(
        fc.record({
            savedAt: seconds,
            index: fc.nat(1_000),
            modified: fc.integer({ min: 0, max: 20 }),
            kind: fc.constantFrom("good", "good", "good", "incomplete", "orphan", "other"),
        }),
        { selector: ({ savedAt, index }) => formatSnapshotId(savedAt, index), maxLength: 40 },
    )
    .map((made) =>
        made.flatMap(({ savedAt, index, modified, kind }): ReadObject[] => {
            const id = formatSnapshotId(savedAt, index);
            const object = (key: string) => ({ key, size: 1, lastModified: new Date(modified * 1_000) });
            const snapshot = object(snapshotKey(PLACE, id));
            const text = JSON.stringify({ ...buildManifest("main", savedAt, index), ...ORIGIN });
            const manifest = { ...object(manifestKey(PLACE, id)), text };
            if (kind === "good") return [manifest, snapshot];
            if (kind === "incomplete") return [snapshot];
            return kind === "orphan" ? [manifest] : [object(`vault/main/${id}`), object(`other/${id}.snap`)];
        }),
    );

/** A good snapshot, saved and written to the bucket in those seconds. */
function snapshotAt(saved: number, modified: number): readonly [ReadObject, ReadObject] {
    const id = formatSnapshotId(new Date(saved * 1_000), saved);
    const lastModified = new Date(modified * 1_000);
    const [manifest, snapshot] = [manifestKey(PLACE, id), snapshotKey(PLACE, id)];
    return [
        {
            key: manifest,
            size: 1,
            lastModified,
            text: JSON.stringify({ ...buildManifest("main", new Date(saved * 1_000), saved), ...ORIGIN }),
        },
        { key: snapshot, size: 1, lastModified },
    ];
}

describe("retention", () => {
    const parts = (objects: readonly ReadObject[], keepLast: number) => {
        const catalogue: Catalogue = buildCatalogue(objects, PLACE);
        return { catalogue, pruning: selectForPruning(catalogue, keepLast) };
    };

    test("keeps exactly the newest, or all where there are fewer, and touches nothing else", async () => {
        await fc.assert(
            fc.property(buckets, fc.integer({ min: 1, max: 45 }), (objects, keepLast) => {
                const { catalogue, pruning } = parts(objects, keepLast);
                expect(catalogue.good.filter((each) => pruning.keep.includes(each))).toEqual(pruning.keep);
                expect(catalogue.good.filter((each) => !pruning.keep.includes(each))).toEqual(pruning.drop);
                const newest = catalogue.good.slice(0, keepLast);
                expect(pruning.keep).toEqual(expect.arrayContaining(newest));
                const oldestKept = Math.min(...newest.map(({ lastModified }) => +lastModified));
                const byName = [...catalogue.good].sort((one, other) => +other.savedAt - +one.savedAt);
                const oldestName = byName.slice(0, keepLast).at(-1)?.savedAt ?? new Date(0);
                for (const { savedAt } of pruning.drop) expect(+savedAt).toBeLessThanOrEqual(+oldestName);
                const agree = catalogue.good.every((each, index) => each.id === byName[index]?.id);
                if (agree) expect(pruning.keep).toHaveLength(newest.length);
                for (const { lastModified } of pruning.drop)
                    expect(+lastModified).toBeLessThanOrEqual(oldestKept);
                const deleted = pruning.drop.flatMap((each) => [each.key, manifestKey(PLACE, each.id)]);
                for (const key of catalogue.incomplete) expect(deleted).not.toContain(key);
                for (const { key } of [...deleted.map((each) => ({ key: each })), ...pruning.orphans])
                    expect(parseSnapshotKey(PLACE, key)).toBeDefined();
                for (const { key, lastModified } of pruning.orphans) {
                    expect(+lastModified).toBeLessThan(oldestKept);
                    expect(objects.map((each) => each.key)).not.toContain(key.replace(/\.json$/, ""));
                }
            }),
        );
    });

    test("keeps exactly the newest where times and names agree", async () => {
        await fc.assert(
            fc.property(
                fc.integer({ min: 0, max: 40 }),
                fc.integer({ min: 1, max: 45 }),
                (count, keepLast) => {
                    const objects = Array.from({ length: count }, (_, index) =>
                        snapshotAt(index, index),
                    ).flat();
                    const { pruning } = parts(objects, keepLast);
                    expect(pruning.keep).toHaveLength(Math.min(keepLast, count));
                },
            ),
        );
    });

    test("keeps the newest by name too where a copy gave all of them new times", () => {
        const objects = [snapshotAt(1, 3), snapshotAt(2, 2), snapshotAt(3, 1)].flat();
        const { pruning } = parts(objects, 1);
        expect(pruning.keep.map(({ index }) => index)).toEqual([1, 3]);
        expect(pruning.drop.map(({ index }) => index)).toEqual([2]);
    });

    test("counts nothing as good that is empty", () => {
        const [manifest, snapshot] = snapshotAt(1, 1);
        for (const objects of [
            [{ ...manifest, size: 0, text: "" }, snapshot],
            [manifest, { ...snapshot, size: 0 }],
        ]) {
            const { good, incomplete, damaged } = buildCatalogue(objects, PLACE);
            expect([good, incomplete, damaged.map(({ index }) => index)]).toEqual([[], [], [1]]);
        }
    });

    test("is the same whatever the order of the list", async () => {
        await fc.assert(
            fc.property(buckets, fc.integer({ min: 1, max: 10 }), (objects, keepLast) => {
                const keys = (list: readonly ReadObject[]): readonly string[] =>
                    parts(list, keepLast).pruning.drop.map(({ key }) => key);
                expect(keys([...objects].reverse())).toEqual(keys(objects));
            }),
        );
    });

    test.each([0, -1, 1.5, Number.NaN])("never keeps %p", (keepLast) => {
        expect(() => parts([], keepLast)).toThrow("must always be kept");
    });
});
