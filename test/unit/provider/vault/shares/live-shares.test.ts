/** Which recovery shares count as live after an attempt has ended, including endings that are hard to cause on a server. */
import { expect, test } from "@jest/globals";
import { determineLiveShares } from "../../../../../provider/vault/shares/live-shares";
import type { ShareBackup, StoredKey } from "../../../../../provider/vault/shares/model";

const holders = ["a", "b", "c"];
const facts = { count: 3, threshold: 2, holders };
const request = { recipients: holders, threshold: 2, generation: 1 };
const live = { ...facts, request, pgpFingerprints: holders, encryptedShares: ["old a", "old b", "old c"] };
const change = {
    request: { ...request, generation: 2 },
    pgpKeysDigest: "",
    nonce: "ours",
    keyDigest: "before",
    sealKey: "first",
};
const backup = { nonce: "ours", shares: { c: "new c", b: "new b", a: "new a" } };

test.each<[string, Partial<StoredKey>, ShareBackup | undefined, string | undefined]>([
    ["verified", {}, backup, "new a"],
    ["dropped before consent", { keyDigest: "before" }, undefined, "old a"],
    ["dropped after consent", { keyDigest: "before" }, backup, "old a"],
    ["followed by another with a backup", {}, { ...backup, nonce: "theirs" }, undefined],
    ["followed by another without a backup", { hasBackup: false }, backup, undefined],
    ["followed by a new seal key", { sealKey: "replica" }, backup, undefined],
    ["stored with another threshold", { threshold: 3 }, backup, undefined],
    ["backed up in part", {}, { ...backup, shares: { a: "new a" } }, undefined],
])("an attempt that was %s", (_title, difference, found, expected) => {
    const stored = { ...facts, keyDigest: "after", sealKey: "first", hasBackup: true, ...difference };
    expect(determineLiveShares({ live, change }, stored, found).encryptedShares?.[0]).toBe(expected);
});
