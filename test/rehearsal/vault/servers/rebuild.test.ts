/** `portcullis snapshot rebuild` as the recovery page shows it, on real clusters of three nodes in two regions. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { listElements, readText } from "../../../support/aws/xml";
import { vaultInitialization } from "../../../../provider/vault/initialization/initialization";
import { findMoto } from "../../../../tools/services/aws/moto";
import { REGION } from "../../../../tools/services/aws/moto-calls";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { foundOrSkip } from "../../../support/shared/skip";
import {
    readPageCommand,
    SECOND_REGION,
    setRebuildScene,
    type RebuildScene,
} from "../../../support/vault/snapshot/rebuild-scene";
import type { RunningGroup } from "../../../support/vault/snapshot/running-group";
import { rootFromShares } from "../../../support/vault/vault-root";

const raftSchema = z.object({
    data: z.object({
        config: z.object({ servers: z.array(z.object({ node_id: z.string(), voter: z.boolean() })) }),
    }),
});

for (const [product, findProgram] of [
    ["OpenBao", findOpenBao],
    ["Vault", findVault],
] as const)
    describe(`rebuilding a cluster of ${product}`, function () {
        this.timeout(400_000);
        let scene: RebuildScene;

        before(async function () {
            scene = await setRebuildScene(
                foundOrSkip(this, await findProgram()),
                foundOrSkip(this, await findMoto()),
                3,
            );
        });
        // Undefined if the suite was skipped.
        after(() => (scene as RebuildScene | undefined)?.close());

        async function assertRebuilt(group: RunningGroup): Promise<void> {
            const { servers } = raftSchema.parse(
                await scene.call(group, "GET", "sys/storage/raft/configuration"),
            ).data.config;
            const voters = servers.filter(({ voter }) => voter).map(({ node_id: id }) => id);
            assert.deepEqual(
                voters.sort(),
                group
                    .nodes()
                    .map(({ id }) => id)
                    .sort(),
            );
            assert.equal(voters.length, 3);
            assert.deepEqual(await scene.listNotes(group), ["before"]);
            assert.match(JSON.stringify(await scene.call(group, "GET", "notes/before")), /"text":"kept"/);
            const xml = await group.query("autoscaling", "DescribeAutoScalingGroups");
            assert.deepEqual([readText(xml, "MinSize"), readText(xml, "DesiredCapacity")], ["3", "3"]);
            assert.doesNotMatch(xml, /portcullis:rebuild/);
        }

        it("goes back in the same region, although the first run is killed while it has the root token", async () => {
            const { first } = scene;
            const [node] = first.nodes();
            const command = readPageCommand("All of Vault's nodes", 1).map((word) =>
                word.startsWith("i-") ? (node?.id ?? "") : word,
            );
            const killed = scene.start(first, command);
            const removeHandler = scene.proxy.use({
                "autoscaling:CreateOrUpdateTags": (call, next) => {
                    if (call.form["Tags.member.1.Value"]?.includes("step=restoring") === true)
                        killed.child.kill("SIGKILL");
                    return next();
                },
            });
            const ending: unknown = await once(killed.child, "close");
            removeHandler();
            assert.deepEqual(ending, [null, "SIGKILL"], killed.printed.err);

            const { code, out, err } = await scene.run(first, command);
            assert.equal(code, 0, err);
            await assertRebuilt(first);
            assert.doesNotMatch(
                killed.printed.err + err + out + JSON.stringify(scene.proxy.calls),
                /\b(hv)?s\.\w{24}/,
            );
            // Three old nodes, and the one whose token was lost.
            const snapshots = await first.query("ec2", "DescribeSnapshots", {
                "Filter.1.Name": "tag-key",
                "Filter.1.Value.1": "portcullis:node",
            });
            assert.equal(listElements(snapshots, "snapshotId").length, 4);
            const refreshed = await vaultInitialization.read(first.address, scene.state, scene.context);
            assert.deepEqual(refreshed?.state, scene.state);
        });

        it("comes back under the replica's key while the first region is off, and a second stack takes it over", async () => {
            await scene.first.close();
            scene.proxy.switchOffRegion(REGION);
            const from = scene.proxy.calls.length;
            const second = await scene.addGroup(scene.keys.replica);
            const { code, err } = await scene.run(second, readPageCommand("Vault's region", 0), {
                AWS_REGION: SECOND_REGION,
            });
            assert.equal(code, 0, err);
            await assertRebuilt(second);
            assert.deepEqual(
                [...new Set(scene.proxy.calls.slice(from).map(({ region }) => region))],
                [SECOND_REGION],
            );

            const owner = "vault/recovery example-vault";
            await assert.rejects(
                vaultInitialization.create(scene.declare(second, { owner }), scene.context),
                /set `adopt: true`/,
            );
            const { state } = await vaultInitialization.create(
                scene.declare(second, { owner, adopt: true }),
                scene.context,
            );
            assert.deepEqual(
                [state.clusterId, state.encryptedShares],
                [scene.state.clusterId, scene.state.encryptedShares],
            );
            assert.deepEqual(
                vaultInitialization.diff(state, scene.declare(second, { owner }), new Date()).changed,
                [],
            );
            // Vault takes shares only once `portcullis-recover` has changed its configuration.
            if (product === "Vault") return;
            const shares = await Promise.all(
                scene.pgp.holders.map(({ decrypt }, index) => decrypt(state.encryptedShares?.[index] ?? "")),
            );
            const socketPath = `${second.nodes()[0]?.directory ?? ""}/data/recovery.sock`;
            assert.ok(await rootFromShares("http://localhost", shares, { socketPath }));
        });
    });
