/** Tests that only a complete, fresh snapshot reaches the bucket. */
import { resolve } from "node:path";
import threads from "node:worker_threads";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { saveSnapshot, type SaveOptions } from "../../../../../provider/vault/snapshot/save";
import { refuse, useScriptedServer, type Script } from "../scripted-server";
import { ACTIVE_NODE, buildArchive, DOWNLOAD, LEADER, LOCATION, MemoryStore, READ_CANARY } from "./fixture";

const vault = useScriptedServer();
const WRITE_CANARY = "POST portcullis-canary/snapshot";
let store: MemoryStore;
const save = (changes: Partial<SaveOptions> = {}) =>
    saveSnapshot({
        vault: vault.target,
        login: { by: "approle", mount: "approle", roleId: "role-id", secretId: "secret-id" },
        store,
        location: LOCATION,
        canaryMount: "portcullis-canary",
        report: () => undefined,
        ...changes,
    });

afterEach(() => {
    jest.restoreAllMocks();
});

beforeEach(async () => {
    // A thread cannot load TypeScript here, so the one that checks the archive runs the built file.
    const { Worker } = threads;
    const builtFile = resolve("dist/provider/vault/snapshot/archive/check-thread.js");
    jest.spyOn(threads, "Worker").mockImplementation((_file, options) => new Worker(builtFile, options));
    store = new MemoryStore();
    vault.answer({
        ...ACTIVE_NODE,
        "POST auth/approle/login": { auth: { client_token: "s.job" } },
        [DOWNLOAD]: await buildArchive(),
    });
});

test("a save writes the canary first and the manifest last, and revokes its token", async () => {
    const { key, manifest } = await save();
    expect([...store.objects.keys()]).toEqual([key, `${key}.json`]);
    expect(store.objects.get(key)).toEqual(vault.script[DOWNLOAD]);
    expect(vault.listCalls(/^POST (?!.*login)|raft/)).toEqual([
        WRITE_CANARY,
        DOWNLOAD,
        WRITE_CANARY,
        "POST auth/token/revoke-self",
    ]);
    expect(vault.listBodies(WRITE_CANARY)).toMatchObject([
        { nonce: manifest.canary.nonce },
        { last_good_index: "42" },
    ]);
});

test.each<[string, Script, RegExp]>([
    ["is damaged", { [DOWNLOAD]: Buffer.from("damaged") }, /gzip/],
    ["is older than its canary", { "GET sys/leader": { ...LEADER, raft_applied_index: 43 } }, /an old copy/],
    [
        "is older than the last one",
        { [READ_CANARY]: { data: { nonce: "", written_at: "", last_good_index: 43, last_good_at: "" } } },
        /went backwards/,
    ],
])("the upload is aborted if the snapshot %s", async (_title, script, reason) => {
    vault.answer(script);
    await expect(save()).rejects.toThrow(reason);
    expect([store.objects.size, store.aborted.length]).toEqual([0, 1]);
    expect(vault.listCalls().at(-1)).toBe("POST auth/token/revoke-self");
});

test("no credentials are sent over plain HTTP, or for a folder outside the prefix", async () => {
    await expect(save({ vault: { address: vault.plainAddress } })).rejects.toMatchObject({
        property: "VAULT_ADDR",
    });
    await expect(save({ location: { prefix: "", cluster: "../vault" } })).rejects.toMatchObject({
        property: "cluster",
    });
    expect(vault.listCalls()).toEqual([]);
});

test("a rejected login does not show the secret id", async () => {
    vault.answer({ "POST auth/approle/login": refuse(400, "invalid secret-id") });
    await expect(save()).rejects.toThrow("(invalid [secret])");
});

test("a role inside a namespace is told why it cannot save", async () => {
    vault.answer({
        "POST team/auth/approle/login": { auth: { client_token: "s.job" } },
        [DOWNLOAD]: refuse(403),
    });
    await expect(save({ namespace: "team" })).rejects.toThrow("only a role of the root namespace");
    expect(store.objects.size).toBe(0);
});
