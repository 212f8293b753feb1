/** Which snapshots are copied to the second bucket, and in which order. */
import { expect, test } from "@jest/globals";
import type { StoredSnapshot } from "../../../../../workloads/vault/snapshot-jobs/catalogue";
import { selectForCopying } from "../../../../../workloads/vault/snapshot-jobs/copy";

/** One snapshot for each letter. */
const toSnapshots = (ids: string): StoredSnapshot[] =>
    ids.split("").map((id) => {
        const time = new Date(0);
        return { id, key: id, manifestKey: id, index: 1, size: 1, savedAt: time, lastModified: time };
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
