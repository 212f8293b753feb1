/** Tests that only a complete, fresh snapshot reaches the bucket. */
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import threads from "node:worker_threads";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { anySchema, createVaultClient } from "../../../../../provider/vault/client/client";
import { StoreFailed } from "../../../../../provider/shared/bucket/store-failed";
import { saveSnapshot, type SaveOptions } from "../../../../../provider/vault/snapshot/save";
import { connectToActiveNode } from "../../../../../provider/vault/snapshot/active-node";
import { saveSnapshotToFile } from "../../../../../provider/vault/snapshot/save-to-file";
import { useTemporaryFolders } from "../../../cleanup";
import { answerInTurn, refuse, Reply, useScriptedServer, type Script } from "../scripted-server";
import {
    ACTIVE_NODE,
    buildArchive,
    DOWNLOAD,
    LEADER,
    LOCATION,
    MemoryStore,
    READ_CANARY,
    spreadRequests,
} from "./fixture";

const { Worker } = threads;
const vault = useScriptedServer();
const createFolder = useTemporaryFolders();
const WRITE_CANARY = "POST portcullis-canary/snapshot";
const readWritten = () => ({ data: vault.listBodies(WRITE_CANARY).at(-1) });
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
    const builtFile = resolve("dist/provider/vault/snapshot/archive/check-thread.js");
    jest.spyOn(threads, "Worker").mockImplementation((_file, options) => new Worker(builtFile, options));
    store = new MemoryStore();
    vault.answer({
        ...ACTIVE_NODE,
        "POST auth/approle/login": { auth: { client_token: "s.job" } },
        [DOWNLOAD]: await buildArchive(),
        [READ_CANARY]: readWritten,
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
        { nonce: manifest.canary?.nonce },
        { last_good_index: "42" },
    ]);
});

test.each([
    ["another save has replaced", { data: { nonce: "theirs", written_at: "" } }],
    ["cannot be read again", refuse(403)],
])("the manifest does not name a canary that %s", async (_title, answer) => {
    vault.answer({ [READ_CANARY]: () => (vault.listCalls().includes(DOWNLOAD) ? answer : readWritten()) });
    expect((await save()).manifest.canary).toBeUndefined();
    expect(vault.listWrites()).toEqual([WRITE_CANARY]);
});

test("a save that may have read the same index as another begins again, before it has a name", async () => {
    jest.spyOn(Math, "random").mockReturnValue(0);
    const theirs = { data: { nonce: "theirs", written_at: "" } };
    vault.answer({ [READ_CANARY]: () => (vault.listWrites().length === 1 ? theirs : readWritten()) });
    const { manifest } = await save();
    expect(vault.listCalls(/POST portcullis|raft/)).toEqual([
        WRITE_CANARY,
        WRITE_CANARY,
        DOWNLOAD,
        WRITE_CANARY,
    ]);
    expect(manifest.canary?.nonce).toBe(vault.listBodies(WRITE_CANARY)[1]?.nonce);
});

test.each([
    ["PreconditionFailed", 1, 2],
    ["ConditionalRequestConflict", 1, 2],
    ["PreconditionFailed", 10, 0],
    ["AccessDenied", 1, 0],
])("a save that meets %s %d times leaves %d objects", async (reason, times, objects) => {
    jest.spyOn(Math, "random").mockReturnValue(0);
    const upload = store.upload.bind(store);
    const refuseName = () =>
        Promise.reject(new StoreFailed("CompleteMultipartUpload", "name", { code: reason }));
    jest.spyOn(store, "upload").mockImplementation((key) => ({
        ...upload(key),
        ...(store.aborted.length < times && { complete: refuseName }),
    }));
    const isSaved = await save().then(Boolean, () => false);
    expect([isSaved, store.objects.size]).toEqual([objects > 0, objects]);
});

test("overlapping saves to one file all succeed, and leave a whole snapshot", async () => {
    const folder = createFolder();
    const saveToFile = async () => {
        const node = await connectToActiveNode(vault.target);
        await saveSnapshotToFile(node, "s.job", join(folder, "vault.snap")).finally(() => {
            node.close();
        });
    };
    await Promise.all([saveToFile(), saveToFile(), saveToFile()]);
    expect(readdirSync(folder)).toEqual(["vault.snap"]);
    expect(readFileSync(join(folder, "vault.snap"))).toEqual(vault.script[DOWNLOAD]);
});

test.each<[string, Script, RegExp]>([
    ["is damaged", { [DOWNLOAD]: Buffer.from("damaged") }, /gzip/],
    ["is older than its canary", { "GET sys/leader": { ...LEADER, raft_applied_index: 43 } }, /an old copy/],
    [
        "is older than the last one",
        {
            [READ_CANARY]: () => ({
                data: {
                    nonce: "",
                    written_at: "",
                    last_good_index: 43,
                    last_good_at: "",
                    ...readWritten().data,
                },
            }),
        },
        /went backwards/,
    ],
])("the upload is aborted if the snapshot %s", async (_title, script, reason) => {
    vault.answer(script);
    await expect(save()).rejects.toThrow(reason);
    expect([store.objects.size, store.aborted.length]).toEqual([0, 1]);
    expect(vault.listCalls().at(-1)).toBe("POST auth/token/revoke-self");
});

test.each(["process.exit(0)", "throw new Error()"])(
    "the upload is aborted if the thread that checks the archive ends by %s",
    async (code) => {
        jest.spyOn(threads, "Worker").mockImplementation(() => new Worker(code, { eval: true }));
        await expect(save()).rejects.toThrow("the thread that checks it stopped");
        expect([store.objects.size, store.aborted.length]).toEqual([0, 1]);
    },
);

test("no credentials are sent over exposed HTTP, or for a folder outside the prefix", async () => {
    await expect(save({ vault: { address: vault.exposedAddress } })).rejects.toMatchObject({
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

test.each([400, 403])("a login that gets HTTP %d is not told to use an administrator", async (status) => {
    vault.answer({ "POST auth/approle/login": refuse(status) });
    await expect(save()).rejects.toThrow("Check that the auth method is enabled");
});

test("a role inside a namespace is told why it cannot save", async () => {
    vault.answer({
        "POST team/auth/approle/login": { auth: { client_token: "s.job" } },
        [DOWNLOAD]: refuse(403),
    });
    await expect(save({ namespace: "team" })).rejects.toThrow("only a role of the root namespace");
    expect(store.objects.size).toBe(0);
});

test.each<[string, Script]>([
    ["is not a canary", { [READ_CANARY]: { data: { password: "theirs" } } }],
    ["is not a canary", { [READ_CANARY]: { data: { nonce: "", written_at: "", password: "theirs" } } }],
    ["HTTP 403", { [READ_CANARY]: refuse(403) }],
])("an entry that may be the team's is not overwritten: %s", async (reason, script) => {
    vault.answer(script);
    const report = jest.fn();
    expect((await save({ report })).manifest.canary).toBeUndefined();
    expect(report).toHaveBeenCalledWith({ event: "warning", text: expect.stringContaining(reason) });
    expect(vault.listWrites()).toEqual([]);
});

test("a mount that was named for the canary must be KV version 1", async () => {
    vault.answer({
        "GET secret/snapshot": new Reply(404, { data: null }),
        "POST secret/snapshot": refuse(404),
    });
    await expect(save({ canaryMount: "secret" })).rejects.toThrow("secret is not a KV version 1 mount");
    expect(store.objects.size).toBe(0);
});

test.each([
    ["file", { ha_enabled: false }],
    ["consul", { ha_enabled: true, is_self: true }],
    ["postgresql", { ha_enabled: true, leader_address: "other" }],
])("the storage %s is named before the login", async (type, leader) => {
    vault.answer({
        "GET sys/leader": leader,
        "GET sys/seal-status": { initialized: true, sealed: false, storage_type: type },
    });
    await expect(save()).rejects.toThrow(`(Raft), but this server's storage is "${type}"`);
    expect(vault.listCalls(/POST/)).toEqual([]);
});

test.each<Script>([
    { [DOWNLOAD]: refuse(404, "unsupported path") },
    { "GET sys/health": refuse(400, "operation only available in root namespace") },
])("an address without the snapshot endpoint is explained: %j", async (script) => {
    vault.answer(script);
    await expect(save()).rejects.toThrow(/does not offer snapshots.*managed service/s);
});

test("https:// for a server without TLS is explained", async () => {
    const client = createVaultClient({ address: vault.plainAddress.replace("http", "https") }, undefined, {
        retryWindowMs: 0,
    });
    await expect(client.call("GET", "sys/health", anySchema)).rejects.toThrow("use its http:// address");
});

test("behind an HTTP balancer, a standby's redirect, old snapshot and incomplete one are discarded", async () => {
    const [old, fresh] = [await buildArchive({}, { index: 41 }), await buildArchive()];
    vault.answer({
        ...spreadRequests(),
        [DOWNLOAD]: answerInTurn(refuse(307), old, fresh.subarray(0, -30), fresh),
    });
    const { key } = await save();
    expect(store.objects.get(key)).toEqual(fresh);
});

test("an HTTP balancer is named if no download reaches the active node", async () => {
    vault.answer({ ...spreadRequests(), [DOWNLOAD]: refuse(307) });
    await expect(save()).rejects.toThrow(/HTTP balancer.*vault-active.*TCP/s);
    expect(store.objects.size).toBe(0);
});

test("the token follows a standby to a leader without TLS after the opt-in, once that has the cluster's id", async () => {
    const { host } = new URL(vault.exposedAddress);
    const readLeaderId = answerInTurn(
        { initialized: true, sealed: false, cluster_id: "other" },
        { initialized: true, sealed: false, cluster_id: "own" },
    );
    vault.answer({
        "GET sys/leader": ({ headers }) => ({
            ...LEADER,
            is_self: headers.host === host,
            leader_address: vault.exposedAddress,
        }),
        "GET sys/seal-status": ({ headers }) =>
            headers.host === host ? readLeaderId() : { initialized: true, sealed: false, cluster_id: "own" },
    });
    await save({ vault: { address: vault.plainAddress, allowPlainHttp: true } });
    const calls = vault.calls.filter(({ headers, line }) => headers.host === host && /seal|login/.test(line));
    expect(calls.slice(0, 2)).toMatchObject([
        { line: "GET sys/seal-status" },
        { line: "GET sys/seal-status" },
    ]);
    expect(calls.map(({ line }) => line)).toContain("POST auth/approle/login");
});
