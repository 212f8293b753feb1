/** Which snapshots are copied to the second bucket, and in which order. */
import { expect, test } from "@jest/globals";
import type { StoredSnapshot } from "../../../../../workloads/vault/snapshot-jobs/catalogue";
import { selectForCopying } from "../../../../../workloads/vault/snapshot-jobs/copy";
import { buildManifest } from "../../../../support/vault/snapshot/manifests";

const toTime = (letter: string) => new Date(letter.charCodeAt(0) * 1_000);

/** One snapshot for each letter, which also stands for its time. `written` has those that were written at another. */
const toSnapshots = (ids: string, written: Record<string, string> = {}): StoredSnapshot[] =>
    ids.split("").map((id) => {
        const times = { savedAt: toTime(id), lastModified: toTime(written[id] ?? id) };
        const manifest = { ...buildManifest("main", times.savedAt, 1), address: "https://main" };
        return {
            id,
            key: id,
            index: 1,
            size: 1,
            ...times,
            manifest,
            drill: undefined,
            isRewritten: false,
        };
    });

test.each([
    ["all, oldest first", "cba", "", 5, "abc"],
    ["no more than the target keeps", "dcba", "a", 2, "cd"],
    ["none that the target has pruned", "dcba", "dc", 2, ""],
    ["none that is older than a copy", "dcba", "ca", 5, "d"],
    ["new ones after the source lost the copied ones", "e", "ba", 5, "e"],
])("selects %s", (_title, source, target, keepLast, expected) => {
    const selected = selectForCopying(toSnapshots(source), toSnapshots(target), keepLast);
    expect(selected.map(({ id }) => id).join("")).toBe(expected);
});

test.each([
    ["a copied snapshot was written again", toSnapshots("bdc", { b: "e" }), toSnapshots("cb")],
    ["a pruned snapshot was put back", toSnapshots("adc", { a: "e" }), toSnapshots("c")],
    ["a copy has a name in the future", toSnapshots("dz", { z: "b" }), toSnapshots("z", { z: "c" })],
])("selects just the new snapshot after %s", (_title, source, target) => {
    expect(selectForCopying(source, target, 5).map(({ id }) => id)).toEqual(["d"]);
});
