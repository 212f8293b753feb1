/** Tests that NodeRelease lets an upgrade start only after a good snapshot of the right cluster. */
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "@jest/globals";
import { loadVaultAccess, type VaultAccess } from "../../../../../provider/vault/client/connect";
import { nodeRelease, type NodeReleaseInputs } from "../../../../../provider/vault/nodes/node-release";
import { useTemporaryFolders } from "../../../cleanup";
import { EMPTY_NODE, LOGIN, useCluster } from "../initialization/fixture";
import { refuse, type Script } from "../scripted-server";
import { buildArchive, DOWNLOAD, LEADER, STATUS } from "../snapshot/fixture";

const { vault, buildContext } = useCluster();
const createFolder = useTemporaryFolders();
let folder: string;
let inputs: NodeReleaseInputs;

beforeEach(async () => {
    folder = createFolder();
    inputs = {
        cluster: "vault",
        nodes: 3,
        image: "new",
        program: "2.6.2",
        content: "0",
        architecture: "x86_64",
        instanceTypes: ["m6i.large"],
        rolling: true,
        refreshes: 1,
        region: "eu-west-3",
        providerRegion: "eu-west-3",
        snapshot: { ...vault.target, serverName: "", folder },
    };
    vault.answer({ [DOWNLOAD]: await buildArchive() });
});

function connect(access: Partial<VaultAccess> = {}) {
    const context = buildContext(access);
    return { ...context, client: () => context.client };
}
const buildState = () => ({ ...inputs, image: "old", clusterId: "own" });
const create = () => nodeRelease.create(inputs, connect());
const update = (access?: Partial<VaultAccess>) =>
    nodeRelease.update("vault", buildState(), inputs, connect(access));
const preview = async (access?: Partial<VaultAccess>) =>
    nodeRelease.verify?.(buildState(), inputs, connect(access));
const changeSnapshot = (change: object) => Object.assign(inputs.snapshot ?? {}, change);

test.each(Object.entries({ create, update }))(
    "%s saves a snapshot that only its owner can read",
    async (_title, run) => {
        await run();
        const files = readdirSync(folder).map((name) => join(folder, name));
        expect(files.map((file) => [readFileSync(file), statSync(file).mode & 0o777])).toEqual([
            [vault.script[DOWNLOAD], 0o600],
        ]);
    },
);

test.each(Object.entries({ preview, create, update }))(
    "%s refuses to save another cluster",
    async (_title, run) => {
        vault.answer({ "GET sys/seal-status": { ...STATUS, cluster_id: "other", cluster_name: "other" } });
        await expect(run()).rejects.toMatchObject({
            code: "AmbiguousMatch",
            property: "upgrades.snapshotFolder",
        });
        expect(vault.listCalls(/login|snapshot/)).toEqual([]);
    },
);

test("only the id of the cluster that answers adopts it", async () => {
    vault.answer({ "GET sys/seal-status": { ...STATUS, cluster_id: "other" } });
    const adopt = (adoptedClusterId: string) =>
        nodeRelease.update("vault", buildState(), inputs, connect({ adoptedClusterId }));
    await expect(adopt("third")).rejects.toThrow("ADOPT_CLUSTER=other");
    expect(await adopt("other")).toMatchObject({ clusterId: "other" });
});

test.each<[string, Script, RegExp]>([
    ["the node is empty", { "GET sys/seal-status": EMPTY_NODE }, /is not initialised/],
    ["Vault is down", { [LOGIN]: refuse(503, "Vault is sealed") }, /sealed.*SKIP_SNAPSHOT=vault/s],
    ["the download is denied", { [DOWNLOAD]: refuse(403) }, /HTTP 403/],
    [
        "the archive is damaged",
        { [DOWNLOAD]: Buffer.from("damaged") },
        /no node was replaced.*(archive|gzip)/,
    ],
    ["the archive is stale", { "GET sys/leader": { ...LEADER, raft_applied_index: 43 } }, /an old copy/],
])("the upgrade stops, and leaves no file, if %s", async (_title, script, reason) => {
    vault.answer(script);
    await expect(update()).rejects.toThrow(reason);
    expect(readdirSync(folder)).toEqual([]);
});

test("the upgrade stops without an administrator's certificate", async () => {
    await expect(
        nodeRelease.update("vault", buildState(), inputs, connect({ identity: undefined })),
    ).rejects.toThrow("Missing administrator certificate");
});

test("an empty node stops the first upgrade too", async () => {
    vault.answer({ "GET sys/seal-status": EMPTY_NODE });
    await expect(create()).rejects.toThrow("is not initialised");
});

test("a new cluster is not called", async () => {
    inputs.refreshes = 0;
    await create();
    expect(vault.calls).toEqual([]);
});

test("a new folder is closed to other users, and to Git", async () => {
    const created = join(folder, "snapshots");
    changeSnapshot({ folder: created });
    await update();
    expect(statSync(created).mode & 0o777).toBe(0o700);
    expect(readFileSync(join(created, ".gitignore"), "utf8")).toBe("*\n");
});

test("the upgrade stops if the folder cannot be written", async () => {
    writeFileSync(join(folder, "file"), "");
    changeSnapshot({ folder: join(folder, "file", "snapshots") });
    await expect(update()).rejects.toThrow(/no node was replaced.*cannot be written \(ENOTDIR\)/);
});

test.each(Object.entries({ preview, update }))(
    "%s goes on without a snapshot only if the variable names the cluster",
    async (_title, run) => {
        vault.answer({ "GET sys/seal-status": EMPTY_NODE });
        const skip = (name: string) => {
            const { skippedSnapshot } = loadVaultAccess(() => undefined, { PORTCULLIS_SKIP_SNAPSHOT: name });
            return run({ skippedSnapshot });
        };
        for (const name of ["", "true", "staging"])
            await expect(skip(name)).rejects.toThrow("no node was replaced");
        await skip("vault");
    },
);

test.each<[Record<string, string>, boolean, number]>([
    [{ CI: "true" }, true, 0],
    [{ KUBERNETES_SERVICE_HOST: "10.0.0.1" }, true, 0],
    [{ CI: "true" }, false, 1],
    [{ CI: "false" }, true, 1],
])("with %j and isDefaultFolder: %s, %i snapshots are saved", async (environment, isDefaultFolder, count) => {
    changeSnapshot({ isDefaultFolder });
    const saving = update({ isPipeline: loadVaultAccess(() => undefined, environment).isPipeline });
    if (count === 0) await expect(saving).rejects.toThrow("a folder that the pipeline keeps");
    else await saving;
    expect(readdirSync(folder)).toHaveLength(count);
});
