/** Tests what `portcullis snapshot restore` checks before it replaces a server's data, and what it waits for. */
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { restore, restoreFromFile } from "../../../../../../cli/vault/snapshot/restore/command";
import { APPLY_DELAY_MS } from "../../../../../../cli/vault/snapshot/restore/outcome";
import type { RestoreFlags } from "../../../../../../cli/vault/snapshot/settings";
import type { Manifest } from "../../../../../../provider/vault/snapshot/manifest";
import { useEnvironment, useTemporaryFolders } from "../../../../cleanup";
import {
    answerInTurn,
    refuse,
    useScriptedServer,
    type Script,
} from "../../../../provider/vault/scripted-server";
import {
    ACTIVE_NODE,
    buildArchive,
    DOWNLOAD,
    LOCATION,
    LOOK_UP,
    MemoryStore,
    OTHER_KEY,
    RESTORE,
    serveMarker,
    spreadRequests,
    STATUS,
    UNWRAP,
    WRAP,
} from "../../../../provider/vault/snapshot/fixture";
import { runAction } from "../run-action";
import { mockTerminal } from "../../../shared/fake-terminal";

const vault = useScriptedServer();
const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
const MEMBERS = "GET sys/storage/raft/configuration";
const listMembers = (...ids: string[]) => ({
    data: { config: { servers: ids.map((id) => ({ node_id: id })) } },
});
const listRestores = () => vault.listCalls(/^POST sys\/storage/);
const unknown = (text: string) => ({
    cause: 21,
    message: expect.stringMatching(`"result":"unknown","replaced":null.*${text}`),
});
let archive: Buffer;
let file: string;
let flags: RestoreFlags;

// The server is a single node of another cluster, with the snapshot's seal key.
beforeEach(async () => {
    const folder = createFolder();
    const [vaultCaFile, tokenFile] = [join(folder, "ca.pem"), join(folder, "token")];
    writeFileSync(vaultCaFile, vault.target.caCertificatePem);
    writeFileSync(tokenFile, "s.root");
    flags = {
        prefix: "",
        json: true,
        confirm: "vault",
        vaultAddress: vault.target.address,
        vaultCaFile,
        tokenFile,
    };
    file = join(folder, "vault.snap");
    archive = await buildArchive();
    vault.answer({
        ...ACTIVE_NODE,
        "GET sys/health": () => (listRestores().length > 0 ? STATUS : { ...STATUS, cluster_id: "new" }),
        [MEMBERS]: listMembers("a"),
        [DOWNLOAD]: await buildArchive({ "core/cluster/local/info": "new" }),
        ...serveMarker(() => listRestores().length > 0),
    });
});

function restoreLocal(changes: Partial<RestoreFlags> = {}): Promise<string> {
    writeFileSync(file, archive);
    return runAction(() => restoreFromFile(file, { ...flags, ...changes }));
}

function restoreStored(
    changes: Partial<RestoreFlags> = {},
    stored = archive,
    saved: Partial<Manifest> = {},
): Promise<string> {
    const { key, manifest } = new MemoryStore().addSnapshot(archive, 1, saved);
    vault.answer({ [`GET backup/${key}`]: stored, [`GET backup/${key}.json`]: manifest });
    const bucket = { ...LOCATION, bucket: "backup", region: "eu-west-3", s3Endpoint: vault.plainAddress };
    return runAction(() => restore(manifest.id, { ...flags, ...changes, ...bucket }));
}

describe.each([
    ["a file", restoreLocal],
    ["a bucket", restoreStored],
])("from %s", (_source, run) => {
    test("the archive is sent once, without force", async () => {
        expect(await run()).toContain('"result":"restored","replaced":true');
        expect(listRestores()).toEqual([RESTORE]);
        expect(vault.calls.find(({ line }) => line === RESTORE)?.bytes).toEqual(archive);
    });

    test("a terminal is told the last steps", async () => {
        Reflect.deleteProperty(flags, "json");
        const { isTTY } = process.stdout;
        process.stdout.isTTY = true;
        const printed = await run().finally(() => (process.stdout.isTTY = isTTY));
        expect(printed).toMatch(/`pulumi up --refresh`, and then `portcullis status --live`.*\n$/);
    });

    test.each([
        ["vault", [RESTORE]],
        ["yes", []],
    ])("after the typed answer %s, the restores are %j", async (answer, restores) => {
        Reflect.deleteProperty(flags, "confirm");
        mockTerminal(createFolder(), () => answer);
        const printed = await run()
            .catch(String)
            .finally(() => jest.restoreAllMocks());
        expect(printed.includes("Nothing was restored")).toBe(restores.length === 0);
        expect(listRestores()).toEqual(restores);
    });

    test.each([
        ["vaultAddress", "No Vault address"],
        ["tokenFile", "No Vault token"],
    ])("nothing is sent without %s", async (flag, reason) => {
        Reflect.deleteProperty(flags, flag);
        await expect(run()).rejects.toThrow(reason);
        expect(listRestores()).toEqual([]);
    });

    test("nothing is sent if another name is confirmed", async () => {
        await expect(run({ confirm: "other" })).rejects.toThrow("Nothing was restored");
        expect(vault.listWrites()).toEqual([]);
    });

    test("the archive is sent over plain HTTP after the opt-in", async () => {
        await run({ vaultAddress: vault.exposedAddress, allowPlainHttp: true });
        expect(vault.calls.find(({ line }) => line === RESTORE)?.bytes).toEqual(archive);
    });

    test("nothing is sent through an HTTP balancer that also reaches standbys", async () => {
        vault.answer(spreadRequests());
        await expect(run()).rejects.toThrow(/HTTP balancer.*vault-active/s);
        expect(listRestores()).toEqual([]);
    });

    test("the token is not sent without verified TLS", async () => {
        await expect(run({ vaultAddress: vault.exposedAddress })).rejects.toThrow("--allow-plain-http");
        setVariable("VAULT_SKIP_VERIFY", "true");
        await expect(run()).rejects.toThrow("VAULT_SKIP_VERIFY is set");
        expect(vault.listCalls(/sys\//)).toEqual([]);
    });

    test.each<[string, Script]>([
        ["is sealed", { "GET sys/health": { ...STATUS, sealed: true } }],
        ["is not initialised", { "GET sys/health": { ...STATUS, initialized: false } }],
        ["has 3 nodes", { [MEMBERS]: listMembers("a", "b", "c") }],
        ["cannot read how many nodes", { [MEMBERS]: refuse(403) }],
    ])("nothing is sent: %s", async (reason, script) => {
        vault.answer(script);
        await expect(run()).rejects.toThrow(reason);
        expect(vault.listWrites()).toEqual([]);
    });

    test("nothing is sent to a server with another seal key", async () => {
        vault.answer({ [DOWNLOAD]: await buildArchive({}, { sealKey: OTHER_KEY }) });
        await expect(run()).rejects.toThrow("is not the snapshot's");
        expect(vault.listWrites()).toEqual([]);
    });

    test.each<[string, string, Partial<RestoreFlags>, string]>([
        ["awskms", "shamir", { forceShamir: true }, "Do not force"],
        ["shamir", "awskms", { forceShamir: true }, "without a seal block"],
        ["shamir", "shamir", {}, "Shamir unseal keys differ"],
    ])("a snapshot of %s is not forced on a server of %s with %j", async (saved, type, changes, reason) => {
        archive = await buildArchive({ "core/seal-config": JSON.stringify({ type: saved }) });
        vault.answer({
            [RESTORE]: refuse(400, "another seal key"),
            "GET sys/seal-status": { initialized: true, type, sealed: true },
        });
        await expect(run(changes)).rejects.toThrow(reason);
        expect(listRestores()).toEqual([RESTORE]);
    });

    test("--force-shamir forces a Shamir snapshot only if its keys are the obstacle", async () => {
        archive = await buildArchive({ "core/seal-config": '{"type":"shamir"}' });
        vault.answer({
            [RESTORE]: answerInTurn(refuse(403), refuse(400, "another seal key")),
            "GET sys/seal-status": { initialized: true, type: "shamir", sealed: true },
        });
        await expect(run({ forceShamir: true })).rejects.toThrow("HTTP 403");
        vault.calls = [];
        await expect(run({ forceShamir: true })).rejects.toMatchObject(unknown('"sealed":true'));
        expect(listRestores()).toEqual([RESTORE, `${RESTORE}-force`]);
    });
});

test("an object that differs from its manifest never arrives whole", async () => {
    await expect(restoreStored({}, Buffer.alloc(archive.length))).rejects.toThrow(
        "does not match its manifest",
    );
    expect(listRestores()).toEqual([]);
});

test("a file that changes after its check never arrives whole", async () => {
    vault.answer({
        [LOOK_UP]: () => {
            writeFileSync(file, Buffer.alloc(archive.length));
            return {};
        },
    });
    await expect(restoreLocal()).rejects.toThrow("changed after it was checked");
    expect(vault.listWrites()).toEqual([WRAP, LOOK_UP, UNWRAP]);
});

test("a missing file, a device and a truncated file are refused before any call", async () => {
    await expect(runAction(() => restoreFromFile(file, flags))).rejects.toThrow("ENOENT");
    await expect(runAction(() => restoreFromFile(devNull, flags))).rejects.toThrow("a pipe or a device");
    archive = archive.subarray(0, -20);
    await expect(restoreLocal()).rejects.toThrow("not a complete snapshot");
    expect(vault.listCalls()).toEqual([]);
});

test("a file is not sent by a token that cannot compare it with the server", async () => {
    vault.answer({ [DOWNLOAD]: refuse(403) });
    await expect(restoreLocal()).rejects.toThrow("The token cannot read");
    expect(vault.listWrites()).toEqual([]);
});

describe.each([
    ["a file", restoreLocal],
    ["a bucket", restoreStored],
])("once the server has a snapshot from %s", (_source, run) => {
    afterEach(() => void jest.restoreAllMocks());
    const GONE = refuse(400, "wrapping token is not valid or does not exist");
    const cutConnection = () => {
        throw new Error("The connection is cut.");
    };

    /** After the upload, each look at the marker gets the next answer, and takes so long. */
    function answerLooks(stepMs: number, ...answers: Parameters<typeof answerInTurn>): void {
        let now = Date.now();
        jest.spyOn(Date, "now").mockImplementation(() => now);
        const next = answerInTurn(...answers);
        vault.answer({ [LOOK_UP]: () => (listRestores().length === 0 ? {} : ((now += stepMs), next())) });
    }

    test("the restore fails if the marker stays, and deletes it", async () => {
        answerLooks(APPLY_DELAY_MS, {});
        await expect(run()).rejects.toMatchObject({
            cause: 1,
            message: expect.stringContaining("has not applied it"),
        });
        expect(vault.listWrites().at(-1)).toBe(UNWRAP);
    });

    test("it is restored if the marker goes after a while, whatever becomes of the token", async () => {
        answerLooks(APPLY_DELAY_MS - 1, {}, refuse(503), refuse(503), GONE);
        expect(await run()).toContain('"result":"restored"');
        expect(vault.calls.filter(({ line, token }) => line === LOOK_UP && token !== undefined)).toEqual([]);
    });

    test.each([refuse(403, "permission denied"), refuse(400, "other"), refuse(404), refuse(503)])(
        "the result is unknown if the server only says %j",
        async (answer) => {
            answerLooks(400_000, answer);
            await expect(run()).rejects.toMatchObject(unknown("has not answered"));
        },
    );

    test("the result is unknown if the marker may have expired", async () => {
        answerLooks(86_400_000, GONE);
        await expect(run()).rejects.toMatchObject(unknown("has expired"));
    });

    test.each<Script>([{ [WRAP]: refuse(403) }, { [WRAP]: {} }, { [LOOK_UP]: GONE }])(
        "the result is unknown without a marker: %j",
        async (script) => {
            vault.answer(script);
            await expect(run()).rejects.toMatchObject(unknown("sys/wrapping/wrap"));
            expect(listRestores()).toEqual([RESTORE]);
        },
    );

    test("a forced restore fails if the server neither seals itself nor loses the marker", async () => {
        archive = await buildArchive({ "core/seal-config": '{"type":"shamir"}' });
        answerLooks(APPLY_DELAY_MS, {});
        vault.answer({
            [RESTORE]: refuse(400, "another seal key"),
            "GET sys/seal-status": { ...STATUS, type: "shamir" },
        });
        await expect(run({ forceShamir: true })).rejects.toThrow("has not applied it");
    });

    test.each([cutConnection, () => refuse(504)])(
        "the marker decides if the answer is lost: %#",
        async (lose) => {
            vault.answer({ [RESTORE]: lose });
            expect(await run()).toContain('"result":"restored"');
            vault.calls = [];
            answerLooks(APPLY_DELAY_MS, {});
            await expect(run()).rejects.toMatchObject(unknown("Before you try again.*http_read_timeout"));
            expect(listRestores()).toEqual([RESTORE]);
        },
    );
});

test.each([
    ["\n", "is empty"],
    ["s.root\nmore", "Invalid token"],
])("the token %j is refused", async (token, reason) => {
    const tokenFile = join(createFolder(), "token");
    writeFileSync(tokenFile, token);
    await expect(restoreLocal({ tokenFile })).rejects.toThrow(reason);
    expect(vault.listCalls()).toEqual([]);
});

describe("a slow or large upload", () => {
    afterEach(() => void jest.restoreAllMocks());

    test.each([
        [500, "read tcp: i/o timeout", "http_read_timeout = "],
        [413, "", "max_request_size"],
        [500, "no space left on device", "TMPDIR"],
        [403, "permission denied", "token renew"],
        [500, "another fault", "Check the server's log"],
    ])("that ends with HTTP %d %s gets the remedy: %s", async (status, message, remedy) => {
        vault.answer({ [RESTORE]: refuse(status, message) });
        await expect(restoreLocal()).rejects.toThrow(remedy);
    });

    test("that is cut off names the server's limit", async () => {
        // More than the sockets buffer.
        const entries = Array.from(
            { length: 800 },
            (_, index) => [index, randomBytes(10_000).toString("base64")] as const,
        );
        archive = await buildArchive(Object.fromEntries(entries));
        const serve = vault.serve.bind(vault);
        jest.spyOn(vault, "serve").mockImplementation((request, response) =>
            request.headers.expect === undefined
                ? serve(request, response)
                : Promise.reject(new Error("cut")),
        );
        await expect(restoreLocal()).rejects.toThrow(/nothing was restored.*http_read_timeout/s);
    });

    test("gets more time to be applied", async () => {
        archive = await buildArchive({ large: randomBytes(9_000).toString("base64") });
        let now = Date.now();
        jest.spyOn(Date, "now").mockImplementation(() => now);
        const next = answerInTurn(refuse(503), refuse(503), refuse(400, "wrapping token is not valid"));
        const steps = [300_001];
        vault.answer({
            [LOOK_UP]: () => (listRestores().length === 0 ? {} : ((now += steps.pop() ?? 0), next())),
        });
        expect(await restoreLocal()).toContain('"result":"restored"');
    });
});
