/** Tests that a drill starts only for a harmless snapshot, passes only if the data matches, and leaves no data. */
import { readdirSync, writeFileSync, appendFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { drillSnapshot } from "../../../../../../cli/vault/snapshot/drill/drill";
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
} from "../../../../provider/vault/snapshot/fixture";

const vault = useScriptedServer();
const createFolder = useTemporaryFolders();
const inventory = { mounts: { "kv/": "kv" }, auth: {}, policies: [], issuers: {}, namespaces: [] };
let workDir: string;
let archive: Buffer;
let warnings: string[];

/** The temporary root token is not in the snapshot, so only the drill's role can read the canary. */
const serveCanary = (nonce?: string): Script => ({
    [READ_CANARY]: ({ token }) =>
        token === "s.root" ? refuse(403) : { data: nonce && { nonce, written_at: "" } },
});

beforeEach(async () => {
    warnings = [];
    workDir = createFolder();
    archive = await buildArchive();
    vault.answer({
        ...ACTIVE_NODE,
        ...serveCanary("saved"),
        [DOWNLOAD]: archive,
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
    await expect(drill(changes)).rejects.toThrow(reason);
    expect(vault.listCalls()).toEqual([]);
});

test("no server is started for a snapshot with a Shamir seal", async () => {
    archive = await buildArchive({ "core/seal-config": '{"type":"shamir"}' });
    await expect(drill()).rejects.toThrow("has a Shamir seal");
    expect(vault.listCalls()).toEqual([]);
});

test("a snapshot that matches its manifest passes", async () => {
    expect(await drill()).toMatchObject({ inventory });
    expect(vault.listWrites()).toEqual(["POST sys/init", RESTORE]);
    expect(readdirSync(workDir)).toEqual([]);
});

test("a snapshot without a canary is compared by its inventory", async () => {
    vault.answer(serveCanary());
    expect(await drill({ canary: undefined })).toMatchObject({ inventory });
    expect(vault.listCalls(/cubbyhole/)).toHaveLength(2);
});

test("a snapshot is not sent to a server with another seal key", async () => {
    vault.answer({ [DOWNLOAD]: await buildArchive({}, { sealKey: OTHER_KEY }) });
    await expect(drill()).rejects.toThrow("is not the snapshot's");
    expect(vault.listWrites()).toEqual(["POST sys/init"]);
});

test.each<[string, Script]>([
    ["its last entry is 41", { "GET sys/leader": { ...LEADER, raft_applied_index: 41 } }],
    ["cannot sign in", { "POST auth/approle/login": refuse(400) }],
    ["its canary (a test value) is missing", serveCanary()],
    ["its canary (a test value) differs", serveCanary("other")],
    ["the mount kv/ is missing", { "GET sys/mounts": { data: {} } }],
])("the drill fails: %s", async (reason, script) => {
    vault.answer(script);
    await expect(drill()).rejects.toThrow(reason);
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
    await expect(drill()).rejects.toThrow(reason);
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
    await expect(drill({}, getOptions())).rejects.toThrow(reason);
    expect([vault.listCalls(/sys\//), readdirSync(workDir)]).toEqual([[], []]);
});

test.each([
    'raft snapshot restore failed postUnseal: error="failed to setup audit table"',
    "failed to audit request: path=portcullis-canary/snapshot",
])("ends with a remedy as soon as the server logs: %s", async (line) => {
    const program = writeRelay();
    appendFileSync(program, `console.error(${JSON.stringify(`[ERROR] core: ${line}`)});`);
    await expect(drill({}, { program })).rejects.toThrow("file_path=stdout");
});

test.each([
    ["SIGKILL", /ran out of memory.*drill\.memory/s],
    ["SIGTERM", /exited unexpectedly/],
])("a server that drops the upload, and then ends with %s, fails with %s", async (signal, reason) => {
    const [program, trigger] = [writeRelay(), join(createFolder(), "end")];
    appendFileSync(
        program,
        `setInterval(() => require("node:fs").existsSync(${JSON.stringify(trigger)}) && setTimeout(() => process.kill(process.pid, "${signal}"), 100), 20);`,
    );
    vault.answer({
        [RESTORE]: () => {
            writeFileSync(trigger, "");
            throw new Error("The connection is cut.");
        },
    });
    await expect(drill({}, { program })).rejects.toThrow(reason);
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
