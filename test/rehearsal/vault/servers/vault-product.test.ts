/** A cluster of HashiCorp's Vault, from the configuration that its nodes get: it leads itself, and its service watches over it. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, describe, it } from "mocha";
import { findMoto } from "../../../../tools/services/aws/moto";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findVault } from "../../../../tools/services/vault/programs";
import { foundOrSkip } from "../../../support/shared/skip";
import { wantsReplacement } from "../../../support/vault/cluster/instance-refresh";
import { showLogs, startAgentCluster, type AgentCluster } from "../../../support/vault/cluster/vault-agents";

describe("a cluster of HashiCorp's Vault", function () {
    this.timeout(180_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-product-"));
    let agents: AgentCluster;

    before(async function () {
        const program = foundOrSkip(this, await findVault());
        const moto = foundOrSkip(this, await findMoto());
        agents = await startAgentCluster({ program, moto, directory, nodes: 3, pace: 4 });
    });
    after(async () => {
        await (agents as AgentCluster | undefined)?.close();
        rmSync(directory, { recursive: true, force: true });
    });
    afterEach(function () {
        showLogs(this, agents);
    });

    it("has its active node protected, and lets a node leave whose instance is to end", async () => {
        const leader = await agents.leader();
        await pollUntil("the active node is protected", 30_000, () =>
            Promise.resolve(agents.scaling.protectedInstances().has(leader.node.id)),
        );
        const added = await agents.launch({});
        await pollUntil("it has joined", 60_000, () =>
            Promise.resolve(!agents.scaling.isHeld(added.node.id)),
        );
        agents.scaling.terminate(leader.node.id);
        await pollUntil("it has left", 60_000, () => Promise.resolve(!leader.node.isRunning()));
        await agents.cluster.destroy(leader.node);
        await agents.cluster.waitUntilSettled();
        assert.equal(await agents.cluster.write("after", "the change"), true);
    });

    it("has a node replaced that Raft removed, which Vault seals for good", async () => {
        await agents.launch({});
        await agents.cluster.waitUntilSettled();
        const [removed] = await agents.followers();
        assert.ok(removed);
        await agents.cluster.remove(removed.node.id);
        await pollUntil("it is reported", 60_000, () => Promise.resolve(wantsReplacement(agents, removed)));
        assert.match(removed.log(), /Raft has removed this node/);
    });
});
