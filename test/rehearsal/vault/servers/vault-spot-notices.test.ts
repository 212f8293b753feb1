/** Real clusters, at their real pace, in which all nodes but one get a spot interruption notice. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, it } from "mocha";
import { findMoto } from "../../../../tools/services/aws/moto";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findHaproxy } from "../../../../tools/services/vault/haproxy";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { keepConfiguration } from "../../../../tools/services/vault/vault-cluster";
import { foundOrSkip } from "../../../support/shared/skip";
import { lost, startWriter } from "../../../support/vault/cluster/cluster-writer";
import { showLogs, startAgentCluster, type AgentCluster } from "../../../support/vault/cluster/vault-agents";

const NOTICE_MS = 120_000;
/** As VaultInitialization sets it. `min_quorum` must not keep a node from leaving, or a new one from voting. */
const autopilot = {
    cleanup_dead_servers: true,
    dead_server_last_contact_threshold: "5m",
    min_quorum: 3,
    server_stabilization_time: "10s",
};

describe("spot notices for all nodes but one", function () {
    this.timeout(600_000);
    let agents: AgentCluster | undefined;

    afterEach(async function () {
        if (agents === undefined) return;
        showLogs(this, agents);
        await agents.close();
        rmSync(agents.cluster.directory, { recursive: true, force: true });
        agents = undefined;
    });

    for (const [product, find, nodes] of [
        ["OpenBao", findOpenBao, 5],
        ["Vault", findVault, 3],
    ] as const)
        it(`lose no write of ${nodes} nodes of ${product}, with the leader and without, and it grows back`, async function () {
            const started = (agents = await startAgentCluster({
                program: foundOrSkip(this, await find()),
                moto: foundOrSkip(this, await findMoto()),
                directory: mkdtempSync(join(tmpdir(), "portcullis-spot-")),
                nodes,
                cluster: { autopilot, change: keepConfiguration },
                balancer: { haproxy: foundOrSkip(this, await findHaproxy()), lagMs: 20_000 },
            }));
            const { cluster, scaling } = started;
            const writer = startWriter(cluster, "spot", 200);
            try {
                for (const hitsLeader of [true, false]) {
                    const all = [await started.leader(), ...(await started.followers())];
                    const noticed = hitsLeader ? all.slice(0, -1) : all.slice(1);
                    const start = Date.now();
                    const interruption = new Date(start + NOTICE_MS);
                    for (const { metadata } of noticed) metadata.announce({ interruption });
                    await pollUntil("all have left", NOTICE_MS, () =>
                        noticed.every(({ hasGivenUp }) => hasGivenUp()),
                    );
                    console.log(`      ${noticed.length} nodes left in ${Date.now() - start} ms`);
                    for (const { destroy } of noticed) await destroy();
                    assert.equal((await cluster.servers()).length, 1);
                    assert.equal(await cluster.write("alone", "x"), true);

                    const added = await Promise.all(noticed.map(() => started.launch({})));
                    await pollUntil("all vote", 180_000, () =>
                        added.every(({ node }) => !scaling.isHeld(node.id)),
                    );
                    assert.equal((await cluster.servers()).filter(({ voter }) => voter).length, nodes);
                }
            } finally {
                await writer.stop();
            }
            assert.ok(writer.acknowledged().size > 50);
            assert.deepEqual(await lost(cluster, writer), []);
        });
});
