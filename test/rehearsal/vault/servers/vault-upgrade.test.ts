/** An upgrade of five nodes of 0.5.0 to today's, with the next server version: one by one, while a client writes. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";
import { findMoto } from "../../../../tools/services/aws/moto";
import { tagInstance } from "../../../../tools/services/aws/moto-calls";
import { pollUntil } from "../../../../tools/services/shared/poll";
import {
    PREVIOUS_OPENBAO_VERSION,
    findOpenBao,
    type VaultProgram,
} from "../../../../tools/services/vault/programs";
import { withFastAutopilot } from "../../../../tools/services/vault/vault-cluster";
import { buildRelease } from "../../../support/shared/releases/released-package";
import { foundOrSkip } from "../../../support/shared/skip";
import { refreshInstances, wantsReplacement } from "../../../support/vault/cluster/instance-refresh";
import {
    showLogs,
    startAgentCluster,
    type AgentCluster,
    type ServedNode,
} from "../../../support/vault/cluster/vault-agents";
import { lost, startWriter } from "../../../support/vault/cluster/cluster-writer";

describe("an upgrade by the group's instance refresh", function () {
    this.timeout(900_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-upgrade-"));
    let agents: AgentCluster;
    let next: VaultProgram;

    before(async function () {
        const former = foundOrSkip(this, await findOpenBao(PREVIOUS_OPENBAO_VERSION));
        next = foundOrSkip(this, await findOpenBao());
        const moto = foundOrSkip(this, await findMoto());
        const built = await buildRelease("0.5.0");
        const { path } = foundOrSkip(this, "why" in built ? { missing: built.why } : built);
        const firstAgent = join(dirname(path), "dist/workloads/vault/node/agent.py");
        let isOld = true;
        // Its servers had the default limits on requests.
        const change = (text: string) =>
            withFastAutopilot(
                isOld ? text.replace(/^ *(http_\w+_timeout|max_request_\w+) .*\n/gm, "") : text,
            );
        // A look at the members every five seconds, and turns of half a second.
        agents = await startAgentCluster({
            program: former,
            moto,
            directory,
            pace: 4,
            firstAgent,
            cluster: { change },
        });
        isOld = false;
    });

    after(async () => {
        await (agents as AgentCluster | undefined)?.close();
        rmSync(directory, { recursive: true, force: true });
    });

    afterEach(function () {
        showLogs(this, agents);
    });

    const running = (): readonly ServedNode[] => agents.served().filter(({ node }) => node.isRunning());
    const isUnhealthy = (served: ServedNode): boolean => wantsReplacement(agents, served);

    it("replaces the active node last, hands over the lead once, and loses no write", async () => {
        const first = await agents.leader();
        await pollUntil("the active node is protected", 30_000, () =>
            Promise.resolve([...agents.scaling.protectedInstances()].join() === first.node.id),
        );
        const writer = startWriter(agents.cluster, "upgrade", 20);
        await sleep(1_000);
        const leaders = new Set([first.node.id]);
        const replaced = await refreshInstances(agents, { program: next, version: 2 }, async () => {
            leaders.add((await agents.leader()).node.id);
        });
        assert.equal(replaced.length, 5);
        assert.equal(replaced.at(-1), first);
        // The second one is that of the new version to whom the last of the old ones handed over.
        assert.equal(leaders.size, 2);
        await writer.stop();
        assert.equal(running().length, 5);
        const versions = await Promise.all(
            running().map(async ({ node }) => {
                const { text } = await node.request("GET", "sys/health");
                return (JSON.parse(text) as { readonly version: string }).version;
            }),
        );
        assert.deepEqual([...new Set(versions)], [next.version]);
        assert.deepEqual(await lost(agents.cluster, writer), []);
        console.log(
            `      ${writer.acknowledged().size} writes, the longest pause ${writer.longestPause().toFixed(0)} ms`,
        );
        assert.ok(writer.acknowledged().size > 1_000);
    });

    it("replaces an older node at once where the lead comes back to it from a newer one", async () => {
        const newer = await agents.leader();
        await tagInstance(agents.moto.url, newer.node.id, "aws:ec2launchtemplate:version", "3");
        await tagInstance(agents.moto.url, newer.node.id, "portcullis:release", "3");
        // Some looks at the members, by which the others know who leads.
        await sleep(12_000);
        assert.deepEqual(running().filter(isUnhealthy), []);
        await newer.node.request("PUT", "sys/step-down", { token: agents.cluster.token });
        await pollUntil("an older node leads", 30_000, async () => (await agents.leader()) !== newer);
        const older = await agents.leader();
        await pollUntil("it asks to be replaced", 30_000, () => Promise.resolve(isUnhealthy(older)));
        assert.deepEqual(running().filter(isUnhealthy), [older]);
    });

    it("holds a new instance whose node does not join, and no other one ends for it", async () => {
        const stuck = await agents.launch({
            program: next,
            version: 4,
            // It knows another cluster's nodes alone, and answers that it is not initialised, for ever.
            change: (configuration) => configuration.replace(/tag_value=\S+/, "tag_value=another"),
        });
        assert.equal(await stuck.node.health(), 501);
        await sleep(12_000);
        assert.equal(agents.scaling.isHeld(stuck.node.id), true);
        assert.equal(running().filter((served) => served !== stuck).length, 5);
    });
});
