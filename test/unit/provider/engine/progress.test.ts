/** Which start and end entries in a state mean that an update did not finish. */
import { expect, test } from "@jest/globals";
import { listUnfinished, type ProgressEntry } from "../../../../provider/engine/progress";

const start = (run: string, pair = 1): ProgressEntry => ({ kind: "start", run, pair });
const end = (run: string, pair = 1, ...deletions: string[]): ProgressEntry => ({
    kind: "end",
    run,
    pair,
    deletions,
});

test.each<[string, ProgressEntry[], number]>([
    ["an update that has ended", [start("a"), end("a")], 0],
    ["a first update that has not", [start("a")], 1],
    ["the end of an earlier update", [start("b"), end("a")], 1],
    ["late children that have not ended", [start("a"), end("a"), start("a", 2)], 1],
    ["a deletion that has not happened", [start("a"), end("a", 1, "kept")], 1],
    ["a destroy that has begun", [start("a"), { ...end("a"), anchor: "gone" }], 1],
    ["an anchor that exists", [start("a"), { ...end("a"), anchor: "kept" }], 0],
    ["a deletion that has happened", [start("a"), end("a", 1, "gone")], 0],
    ["a child that was declared late", [start("a"), end("a", 1, "kept"), start("a", 2), end("a", 2)], 0],
    ["an earlier update's late children", [start("b"), end("b", 1, "kept"), start("a", 2), end("a", 2)], 1],
])("%s", (_what, entries, count) => {
    const resources = entries.map((progress) => ({ outputs: { progress } }));
    expect(listUnfinished(resources, new Set(["kept"]))).toHaveLength(count);
});
