/** Tests what `portcullis snapshot restore` checks before it replaces a server's data, and what it waits for. */
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { restore, restoreFromFile } from "../../../../../../cli/vault/snapshot/restore/command";
import { APPLY_DELAY_MS, waitUntilRestored } from "../../../../../../cli/vault/snapshot/restore/upload";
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
    LEADER,
    LOCATION,
    MemoryStore,
    OTHER_KEY,
    READ_CANARY,
    RESTORE,
    spreadRequests,
    STATUS,
} from "../../../../provider/vault/snapshot/fixture";
import { runAction } from "../run-action";
import { mockTerminal } from "../../../shared/fake-terminal";

const vault = useScriptedServer();
const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
const MEMBERS = "GET sys/storage/raft/configuration";
const MARKER = "cubbyhole/portcullis-restore";
const listMembers = (...ids: string[]) => ({
    data: { config: { servers: ids.map((id) => ({ node_id: id })) } },
});
const listRestores = () => vault.listCalls(/^POST sys\/storage/);
const CANARY = { data: { nonce: "saved", written_at: "" } };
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
        [READ_CANARY]: answerInTurn(undefined, CANARY),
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
        await run();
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
        ["The token cannot read", { [DOWNLOAD]: refuse(403), [READ_CANARY]: refuse(403) }],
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
        expect(await run({ forceShamir: true })).toContain('"sealed":true');
        expect(listRestores()).toEqual([RESTORE, RESTORE, `${RESTORE}-force`]);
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
        [`POST ${MARKER}`]: () => {
            writeFileSync(file, Buffer.alloc(archive.length));
            return {};
        },
    });
    await expect(restoreLocal()).rejects.toThrow("changed after it was checked");
    expect(vault.listWrites()).toEqual([`POST ${MARKER}`, `DELETE ${MARKER}`]);
});

test("a missing file, a device and a truncated file are refused before any call", async () => {
    await expect(runAction(() => restoreFromFile(file, flags))).rejects.toThrow("ENOENT");
    await expect(runAction(() => restoreFromFile(devNull, flags))).rejects.toThrow("a pipe or a device");
    archive = archive.subarray(0, -20);
    await expect(restoreLocal()).rejects.toThrow("not a complete snapshot");
    expect(vault.listCalls()).toEqual([]);
});

describe("a server that accepts the snapshot, but keeps its old data,", () => {
    /** Lets the restore's deadline pass, so that it gives up after this answer. */
    function answerLate(data: unknown) {
        if (listRestores().length > 0) jest.spyOn(Date, "now").mockReturnValue(Date.now() + 3_600_000);
        return { data };
    }
    afterEach(() => {
        jest.restoreAllMocks();
    });

    test.each([
        ["a file", restoreLocal],
        ["a bucket", restoreStored],
        ["a bucket, without a canary", () => restoreStored({}, archive, { canary: undefined })],
    ])("fails a restore from %s", async (_source, run) => {
        vault.answer({
            [READ_CANARY]: () => answerLate({ nonce: "old", written_at: "" }),
            [`GET ${MARKER}`]: () => answerLate(vault.listBodies(`POST ${MARKER}`)[0]),
        });
        await expect(run()).rejects.toThrow("not serving the restored data");
    });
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

test("a snapshot is not sent again after a lost answer", async () => {
    vault.answer({
        [RESTORE]: () => {
            throw new Error("The connection is cut.");
        },
    });
    await expect(restoreLocal()).rejects.toThrow(/it may have been restored.*http_read_timeout/s);
    expect(listRestores()).toEqual([RESTORE]);
});

test("a canary that the server had before counts only once it has had time to apply the snapshot", async () => {
    // The clock runs fast, to shorten the wait.
    const [start, origin] = [Date.now(), performance.now()];
    const clock = jest
        .spyOn(Date, "now")
        .mockImplementation(() => start + Math.round((performance.now() - origin) * 5));
    let [sentAt, readAt] = [Infinity, 0];
    vault.answer({
        [RESTORE]: () => {
            sentAt = Date.now();
            return {};
        },
        [READ_CANARY]: () => {
            readAt = Date.now();
            return CANARY;
        },
    });
    await restoreStored().finally(() => {
        clock.mockRestore();
    });
    expect(readAt - sentAt).toBeGreaterThanOrEqual(APPLY_DELAY_MS);
});

test("a token that cannot write the marker is not told that the data was replaced", async () => {
    const start = Date.now();
    let skipped = 0;
    const clock = jest.spyOn(Date, "now").mockImplementation(() => start + skipped);
    vault.answer({
        [`POST ${MARKER}`]: refuse(403),
        [`GET ${MARKER}`]: refuse(403),
        "GET sys/leader": () => {
            if (listRestores().length > 0) skipped += APPLY_DELAY_MS;
            return LEADER;
        },
    });
    const printed = await restoreLocal().finally(() => {
        clock.mockRestore();
    });
    expect(printed).toContain('"replaced":false');
});

describe("a slow or large upload", () => {
    afterEach(() => void jest.restoreAllMocks());

    test.each([
        [500, "read tcp: i/o timeout", "http_read_timeout = "],
        [504, "", "Check the server before"],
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

    describe.each([
        ["a file", restoreLocal],
        ["a bucket", restoreStored],
    ])("from %s", (_source, run) => {
        /** The upload takes ten minutes. Afterwards, the server refuses the token, unless it has kept its data. */
        function runSlowly(ttl: number | undefined, nextLeader: string, keepsData = false): Promise<string> {
            let now = Date.now();
            jest.spyOn(Date, "now").mockImplementation(() => now);
            const isSent = () => listRestores().length > 0;
            const read = () => {
                if (!isSent()) return undefined;
                now += APPLY_DELAY_MS;
                const marker = vault.calls.find(({ line }) => line === `POST ${MARKER}`)?.body ?? {};
                return keepsData ? { data: { nonce: "later", written_at: "", ...marker } } : refuse(403);
            };
            vault.answer({
                "GET auth/token/lookup-self": ttl === undefined ? refuse(403) : { data: { ttl } },
                "GET sys/leader": () => ({ ...LEADER, leader_cluster_address: isSent() ? nextLeader : "a" }),
                [RESTORE]: () => ({ at: (now += 600_000) }),
                [READ_CANARY]: read,
                [`GET ${MARKER}`]: read,
            });
            return run();
        }

        test.each([0, 3_600])(
            "counts as restored if a token of %d s is refused, by any leader",
            async (ttl) => {
                expect(await runSlowly(ttl, "b")).toContain('"replaced":true');
            },
        );

        test.each([300, undefined])("is unchecked if a token of %s s may have expired", async (ttl) => {
            expect(await runSlowly(ttl, "a")).toContain('"replaced":false');
        });

        test.each([
            [300, false],
            [3_600, true],
        ])("fails after a hand-over, with a token of %d s", async (ttl, keepsData) => {
            await expect(runSlowly(ttl, "b", keepsData)).rejects.toThrow("Another node became active");
        });
    });

    test("gets more time to be applied", async () => {
        const applyInAnHour = (size: number) => {
            jest.spyOn(Date, "now").mockReturnValueOnce(0).mockReturnValue(3_600_000);
            return waitUntilRestored(size, () => Promise.resolve("applied"));
        };
        expect(await applyInAnHour(2 ** 31)).toBe("applied");
        await expect(applyInAnHour(1e6)).rejects.toThrow("not serving");
    });
});
