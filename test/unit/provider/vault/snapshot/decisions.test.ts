/** Small decisions about snapshots: what is stale, and what a manifest may say. */
import { describe, expect, test } from "@jest/globals";
import {
    serializeManifest,
    parseManifest,
    type Manifest,
} from "../../../../../provider/vault/snapshot/manifest";
import { SnapshotRefused } from "../../../../../provider/vault/snapshot/errors";
import { assertSnapshotIsFresh } from "../../../../../provider/vault/snapshot/save";

test.each([
    [10, 10, 0, true],
    [11, 10, 10, true],
    [9, 10, 0, false],
    [10, 10, 11, false],
])("index %i, where the node had %i and the last good one %i: fresh is %p", (index, written, last, fresh) => {
    const judge = () => {
        assertSnapshotIsFresh(index, written, last);
    };
    if (fresh) expect(judge).not.toThrow();
    else expect(judge).toThrow(SnapshotRefused);
});

describe("a manifest", () => {
    const manifest: Manifest = {
        version: 1,
        id: "20261122T173000Z-5",
        cluster: "main",
        clusterId: "c",
        serverVersion: "2.6.2",
        size: 9,
        sha256: "a".repeat(64),
        index: 5,
        term: 1,
        savedAt: "2026-11-22T17:30:00.000Z",
        canary: { mount: "portcullis-canary", key: "snapshot", nonce: "n" },
    };

    test("is read back as it was written", () => {
        expect(parseManifest(serializeManifest(manifest), manifest.id, "main")).toEqual(manifest);
    });

    test.each([
        ["none at all", "", /is invalid/],
        ["cut short", serializeManifest(manifest).slice(0, -5), /is invalid/],
        [
            "of a later form",
            serializeManifest(manifest).replace('"version": 1', '"version": 2'),
            /is invalid/,
        ],
        ["without a digest", serializeManifest({ ...manifest, sha256: "" }), /is invalid/],
        [
            "another's",
            serializeManifest({ ...manifest, id: "20261122T173000Z-6" }),
            /belongs to another snapshot/,
        ],
        [
            "another cluster's",
            serializeManifest({ ...manifest, cluster: "other" }),
            /belongs to another snapshot/,
        ],
        [
            "of another time than its name's",
            serializeManifest({ ...manifest, savedAt: "2020-11-22T17:30:00.000Z" }),
            /belongs to another snapshot/,
        ],
        [
            "of an older index than its name's",
            serializeManifest({ ...manifest, index: 4 }),
            /belongs to another/,
        ],
        ["of no server", serializeManifest({ ...manifest, clusterId: "" }), /is invalid/],
        [
            "of a canary that leads elsewhere",
            serializeManifest({
                ...manifest,
                canary: { key: "snapshot", nonce: "nonce", mount: "../../v1/database/creds/app?x=" },
            }),
            /is invalid/,
        ],
    ])("is refused where it is %s", (_what, text, why) => {
        expect(() => parseManifest(text, manifest.id, "main")).toThrow(why);
    });
});
