/** What comes before an upgrade: a snapshot of a real OpenBao, without which no node is replaced. */
import assert from "node:assert/strict";
import { createReadStream, existsSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, it } from "mocha";
import { loadVaultAccess } from "../../../../provider/vault/client/connect";
import {
    nodeRelease,
    type NodeReleaseInputs,
    type NodeReleaseState,
} from "../../../../provider/vault/nodes/node-release";
import { checkArchive } from "../../../../provider/vault/snapshot/archive/archive";
import { contextOf, type State } from "../../../support/vault/initialization-context";
import { TEST_SERVER, type IssuedKeyPair } from "../../../../tools/services/pki/openssl-authority";
import { useVaultScene, type VaultScene } from "../../../support/vault/vault-scene";
import { logTo } from "../../../support/shared/results";

describe("a new release of a cluster's nodes", function () {
    this.timeout(120_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-release-"));
    let scene: VaultScene;

    useVaultScene(3, (set) => (scene = set));
    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    const clusterCalled = async (name: string): Promise<State> =>
        scene.initialised((await scene.emptyNode({ extraConfig: `cluster_name = "${name}"` })).server.url);

    /** What the nodes run before. */
    const from = (address: string, folder: string): NodeReleaseInputs => ({
        cluster: "vault",
        nodes: 5,
        image: "ubuntu (ami-1)",
        program: "2.6.2",
        content: "0",
        architecture: "x86_64",
        instanceTypes: ["m6i.large"],
        rolling: true,
        region: "eu-west-3",
        providerRegion: "eu-west-3",
        snapshot: {
            folder,
            address,
            serverName: TEST_SERVER,
            caCertificatePem: scene.authority.certificatePem,
        },
    });

    /** Goes from one image to the next, as this person; gives what was told, and the folder for the snapshot. */
    const upgrade = async (
        address: string,
        person: IssuedKeyPair | undefined,
        changes: Partial<NodeReleaseInputs> = { image: "ubuntu (ami-2)" },
    ): Promise<{ readonly told: readonly string[]; readonly folder: string }> => {
        const folder = join(mkdtempSync(join(directory, "to-")), "snapshots");
        const state = from(address, folder);
        const told: string[] = [];
        const { client, ...others } = contextOf(person);
        const context = { ...others, client: () => client, log: logTo(told) };
        await nodeRelease.update("vault", state, { ...state, ...changes }, context);
        return { told, folder };
    };

    it("begins with a snapshot, whole, and readable by its owner alone", async () => {
        const { address } = await clusterCalled("vault");
        const { told, folder } = await upgrade(address, scene.alice);
        const [, file = "", ...others] = readdirSync(folder).sort();
        assert.deepEqual(others, []);
        assert.match(file, /^vault-\d{8}T\d{6}Z-\d+\.snap$/);
        const path = join(folder, file);
        const { size } = await checkArchive(createReadStream(path));
        assert.deepEqual(told, [`Saved before the upgrade: ${path}, ${size} bytes.`]);
        assert.equal(statSync(path).mode & 0o777, 0o600);

        const same = await upgrade(address, scene.alice, { nodes: 3 });
        assert.equal(existsSync(same.folder), false, "nothing is saved where no node is replaced");
    });

    it("does not begin where nobody may take the snapshot", async () => {
        const { address } = await clusterCalled("vault");
        await assert.rejects(
            upgrade(address, undefined),
            /so no node was replaced\. Missing administrator certificate.* PORTCULLIS_SKIP_SNAPSHOT=vault/,
        );
        await assert.rejects(upgrade(address, scene.authority.client("mallory")), /HTTP 400/);
    });

    it("needs no certificate for a new cluster, and saves one that was there before the resource", async () => {
        const folder = mkdtempSync(join(directory, "first-"));
        const { client, ...others } = contextOf(scene.alice);
        const nobody = (): never => assert.fail("the files of an administrator may not be there yet");
        await nodeRelease.create(from("https://127.0.0.1:1", folder), { ...others, client: nobody });
        assert.deepEqual(readdirSync(folder), []);
        const { address } = await clusterCalled("vault");
        await nodeRelease.create(
            { ...from(address, folder), refreshes: 1 },
            { ...others, client: () => client },
        );
        assert.equal(readdirSync(folder).length, 1);
    });

    it("takes no other cluster's snapshot for its own: by name at first, and by id from then on", async () => {
        const folder = mkdtempSync(join(directory, "other-"));
        const contextWith = (adopted = "") => ({
            ...contextOf(scene.alice),
            client: () =>
                loadVaultAccess(() => undefined, {
                    VAULT_CLIENT_CERT: scene.alice.certificate,
                    VAULT_CLIENT_KEY: scene.alice.privateKey,
                    PORTCULLIS_ADOPT_CLUSTER: adopted,
                }),
        });
        const next = (address: string) => ({ ...from(address, folder), image: `ubuntu at ${address}` });
        const assertRefused = async (
            state: NodeReleaseState,
            address: string,
            words: RegExp,
            adopted?: string,
        ) => {
            const context = contextWith(adopted);
            await assert.rejects(async () => nodeRelease.verify?.(state, next(address), context), words);
            await assert.rejects(nodeRelease.update("vault", state, next(address), context), words);
        };
        const [own, namesake, staging] = await Promise.all(["vault", "vault", "staging"].map(clusterCalled));
        assert.ok(own?.clusterId && namesake?.clusterId && staging?.clusterId);

        const first = from(own.address, folder);
        await assertRefused(
            first,
            staging.address,
            /no node was replaced.* is "staging" .* those of "vault"/,
        );
        assert.deepEqual(readdirSync(folder), []);
        const state = await nodeRelease.update("vault", first, next(own.address), contextWith());
        const both = new RegExp(
            `${namesake.clusterId}.*${own.clusterId}.*ADOPT_CLUSTER=${namesake.clusterId}`,
        );
        await assertRefused(state, namesake.address, both, staging.clusterId);
        await assertRefused(state, (await scene.emptyNode()).server.url, /is not initialised/);
        assert.equal(readdirSync(folder).length, 1);

        const adopting = contextWith(namesake.clusterId);
        await nodeRelease.verify?.(state, next(namesake.address), adopting);
        const adopted = await nodeRelease.update("vault", state, next(namesake.address), adopting);
        const resized = await nodeRelease.update(
            "vault",
            adopted,
            { ...next(namesake.address), nodes: 3 },
            contextWith(),
        );
        assert.equal(resized.clusterId, namesake.clusterId);
    });
});
