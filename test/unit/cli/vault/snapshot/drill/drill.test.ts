/** Tests that a drill starts only for a harmless snapshot, passes only if the data matches, and leaves no data. */
import { readdirSync, writeFileSync, appendFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { drillSnapshot } from "../../../../../../cli/vault/snapshot/drill/drill";
import { DrillFailed } from "../../../../../../cli/vault/snapshot/drill/failed";
import type { NodeOptions } from "../../../../../../cli/vault/snapshot/drill/node";
import type { Manifest } from "../../../../../../provider/vault/snapshot/manifest";
import { useTemporaryFolders } from "../../../../cleanup";
import { refuse, Reply, useScriptedServer, type Script } from "../../../../provider/vault/scripted-server";
import {
    ACTIVE_NODE,
    buildArchive,
    DOWNLOAD,
    LEADER,
    MemoryStore,
    OTHER_KEY,
    READ_CANARY,
    RESTORE,
    serveMarker,
} from "../../../../provider/vault/snapshot/fixture";

const vault = useScriptedServer();
const createFolder = useTemporaryFolders();
const inventory = { mounts: { "kv/": "kv" }, auth: {}, policies: [], issuers: {}, namespaces: [] };
let workDir: string;
let archive: Buffer;
let warnings: string[];

const FORCE = `${RESTORE}-force`;
const serveCanary = (nonce?: string): Script => ({
    [READ_CANARY]: { data: nonce && { nonce, written_at: "" } },
});

/** Expects an error with this reason, and returns whether it is a verdict on the snapshot. */
async function isVerdict(run: Promise<unknown>, reason: string | RegExp): Promise<boolean> {
    await expect(run).rejects.toThrow(reason);
    return (await run.catch((error: unknown) => error)) instanceof DrillFailed;
}

beforeEach(async () => {
    warnings = [];
    workDir = createFolder();
    archive = await buildArchive();
    vault.answer({
        ...ACTIVE_NODE,
        ...serveCanary("saved"),
        ...serveMarker(() => vault.listCalls().includes(FORCE)),
        [DOWNLOAD]: archive,
        [RESTORE]: refuse(500, "failed checking integrity of snapshot"),
        "POST sys/init": { root_token: "s.root" },
        "POST auth/approle/login": { auth: { client_token: "s.drill" } },
        "GET sys/mounts": { data: { "kv/": { type: "kv" } } },
        "GET sys/auth": { data: {} },
    });
});
afterEach(() => void jest.restoreAllMocks());

/** Writes a server program that listens as the drill configures it, and relays to the scripted server. */
function writeRelay(): string {
    const path = join(createFolder(), "server.cjs");
    const source = `#!${process.execPath}
const { readFileSync } = require("node:fs");
const [, port] = /api_addr.*:(\\d+)/.exec(readFileSync("server.hcl", "utf8"));
const files = { cert: readFileSync("tls.pem"), key: readFileSync("tls.key") };
require("node:tls").createServer(files, (client) => {
    const server = require("node:net").connect(${new URL(vault.plainAddress).port}, "127.0.0.1");
    require("node:stream").pipeline(client, server, client, () => {});
}).listen(Number(port), "127.0.0.1");
`;
    writeFileSync(path, source, { mode: 0o700 });
    return path;
}

async function drill(changes: Partial<Manifest> = {}, node: Partial<NodeOptions> = {}, namespace?: string) {
    const store = new MemoryStore();
    return drillSnapshot({
        store,
        snapshot: store.addSnapshot(archive, 1, { inventory, ...changes }),
        login: { by: "approle", mount: "approle", roleId: "role-id", secretId: "secret-id" },
        node: {
            program: writeRelay(),
            seal: { type: "awskms", settings: [] },
            workDir,
            environment: {},
            ...node,
        },
        namespace,
        isolated: false,
        report: (event) => {
            if (event.event === "warning") warnings.push(event.text);
        },
    });
}

test.each<[string, Partial<Manifest>]>([
    ["can act on other systems", { inventory: { ...inventory, mounts: { "db/": "database" } } }],
    ["does not record its mounts", { inventory: undefined }],
    ["does not record its mounts", { inventory: undefined, sealKey: undefined }],
    ["does not match its manifest", { sha256: "0".repeat(64) }],
])("no server is started: %s", async (reason, changes) => {
    expect(await isVerdict(drill(changes), reason)).toBe("sha256" in changes);
    expect(vault.listCalls()).toEqual([]);
});

test("no server is started for a snapshot with a Shamir seal", async () => {
    archive = await buildArchive({ "core/seal-config": '{"type":"shamir"}' });
    expect(await isVerdict(drill(), "has a Shamir seal")).toBe(false);
    expect(vault.listCalls()).toEqual([]);
});

test("a snapshot that matches its manifest passes", async () => {
    expect(await drill()).toMatchObject({ inventory });
    expect(vault.listCalls(/^POST sys\/(init|storage)/)).toEqual(["POST sys/init", RESTORE, FORCE]);
    expect(readdirSync(workDir)).toEqual([]);
});

test("the server never gets the snapshot's audit devices", async () => {
    archive = await buildArchive({ "core/audit": "collector", "core/mounts": "kv" });
    await drill();
    const uploads = vault.calls.filter(({ line }) => line.startsWith(RESTORE));
    const sent = uploads.map(({ bytes }) => gunzipSync(bytes).toString("latin1")).join();
    expect([sent.includes("core/mounts"), sent.includes("core/audit")]).toEqual([true, false]);
});

test("the drill fails if the server accepts the snapshot, and keeps its data", async () => {
    vault.answer(
        serveMarker(() => {
            const later = Date.now() + 60_000;
            if (vault.listCalls().includes(FORCE)) jest.spyOn(Date, "now").mockReturnValue(later);
            return false;
        }),
    );
    expect(await isVerdict(drill(), "has not applied it")).toBe(true);
});

test("a snapshot without a canary is compared by its inventory", async () => {
    vault.answer(serveCanary());
    expect(await drill({ canary: undefined })).toMatchObject({ inventory });
});

test("a snapshot is not sent to a server with another seal key", async () => {
    vault.answer({ [DOWNLOAD]: await buildArchive({}, { sealKey: OTHER_KEY }) });
    expect(await isVerdict(drill(), "is not the snapshot's")).toBe(false);
    expect(vault.listWrites()).toEqual(["POST sys/init"]);
});

test.each([
    ["is not the snapshot's", refuse(400, "possibly the snapshot is using a different autoseal key")],
    ["TMPDIR", refuse(500, "no space left on device")],
])("nothing is forced on a server that has not opened the sealed digests: %s", async (reason, answer) => {
    vault.answer({ [RESTORE]: answer });
    expect(await isVerdict(drill(), reason)).toBe(false);
    expect(vault.listWrites()).toEqual(["POST sys/init", RESTORE]);
});

test.each<[string, Script]>([
    ["TMPDIR", { [FORCE]: refuse(500, "no space left on device") }],
    ["cannot sign in", { "POST auth/approle/login": refuse(400) }],
    ["HTTP 403", { [READ_CANARY]: refuse(403) }],
])("a broken set-up is no verdict on the snapshot: %s", async (reason, script) => {
    vault.answer(script);
    expect(await isVerdict(drill(), reason)).toBe(false);
});

test.each<[string, Script]>([
    ["its last entry is 41", { "GET sys/leader": { ...LEADER, raft_applied_index: 41 } }],
    ["its canary (a test value) is missing", serveCanary()],
    ["its canary (a test value) differs", serveCanary("other")],
    ["the mount kv/ is missing", { "GET sys/mounts": { data: {} } }],
])("the drill fails: %s", async (reason, script) => {
    vault.answer(script);
    expect(await isVerdict(drill(), reason)).toBe(true);
    expect(readdirSync(workDir)).toEqual([]);
});

test("a role in a namespace cannot vouch for a canary outside it", async () => {
    vault.answer({ "POST team/auth/approle/login": { auth: { client_token: "s.drill" } } });
    await expect(drill({}, {}, "team")).rejects.toThrow("is in the namespace team");
    expect(readdirSync(workDir)).toEqual([]);
});

test.each([
    ["did not answer within", "GET sys/seal-status"],
    ["does not unseal by itself", "GET sys/health"],
])("no snapshot is sent to a server that %s", async (reason, call) => {
    vault.answer({
        [call]: () => {
            const later = Date.now() + 3_600_000;
            jest.spyOn(Date, "now").mockReturnValue(later);
            return new Reply(503, { sealed: true });
        },
    });
    expect(await isVerdict(drill(), reason)).toBe(false);
    expect([vault.listCalls(/storage/), readdirSync(workDir)]).toEqual([[], []]);
});

const sha256 = "0".repeat(64);
const locatePlugin = (key: string) => ({
    key,
    sha256,
    location: { bucket: "plugins", region: "eu-west-3", endpoint: vault.plainAddress },
});

test.each<[string, () => Partial<NodeOptions>]>([
    ["plugin has the SHA-256", () => ({ plugin: { path: writeRelay(), sha256 } })],
    ["cannot be read and run", () => ({ plugin: { path: join(workDir, "missing"), sha256 } })],
    ["cannot be downloaded", () => ({ plugin: locatePlugin("missing") })],
    ["cannot be unpacked", () => ({ plugin: locatePlugin("other.tgz") })],
    ["Cannot create a folder", () => ({ workDir: join(workDir, "missing") })],
])("no server is started: %s", async (reason, getOptions) => {
    vault.answer({ "GET plugins/other.tgz": await buildArchive() });
    expect(await isVerdict(drill({}, getOptions()), reason)).toBe(false);
    expect([vault.listCalls(/sys\//), readdirSync(workDir)]).toEqual([[], []]);
});

test("the drill fails as soon as the server logs a failed restore", async () => {
    const program = writeRelay();
    appendFileSync(program, 'console.error("[ERROR] core: raft snapshot restore failed postUnseal");');
    expect(await isVerdict(drill({}, { program }), "cannot decrypt or load")).toBe(true);
});

test.each([
    ["SIGKILL", "applying snapshot", /ran out of memory.*drill\.memory/s, false],
    ["SIGTERM", "applying snapshot: no space left on device", /drill\.storage/, false],
    ["SIGTERM", "", /exited unexpectedly/, false],
    ["SIGTERM", "applying snapshot", /cannot decrypt or load/, true],
])("a server that ends with %s, having logged %j, fails with %s", async (signal, line, reason, isBad) => {
    const [program, trigger] = [writeRelay(), join(createFolder(), "end")];
    appendFileSync(
        program,
        `console.error("${line}"); setInterval(() => require("node:fs").existsSync(${JSON.stringify(trigger)}) && setTimeout(() => process.kill(process.pid, "${signal}"), 100), 20);`,
    );
    vault.answer({
        ...serveMarker(() => false),
        [FORCE]: () => {
            writeFileSync(trigger, "");
            throw new Error("The connection is cut.");
        },
    });
    expect(await isVerdict(drill({}, { program }), reason)).toBe(isBad);
    expect(readdirSync(workDir)).toEqual([]);
});

test.each([
    [3, 1],
    [4, 0],
    [undefined, 0],
])("memory for %s copies of the snapshot gives %d warnings", async (copies, count) => {
    jest.spyOn(process, "constrainedMemory").mockReturnValue(
        copies === undefined ? 0 : 2 ** 28 + copies * archive.length,
    );
    await drill();
    expect(warnings).toEqual(Array(count).fill(expect.stringContaining("drill.memory")));
});
