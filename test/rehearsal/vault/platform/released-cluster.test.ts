/**
 * A ProductionVault that 0.6.0 deployed, on nodes that boot from that release's user data and run its agent. It is
 * upgraded to today's package with an unchanged program, and then loses all spot capacity.
 */
import assert from "node:assert/strict";
import { readFileSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { after, afterEach, before, describe, it } from "mocha";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { BUILDING } from "../../../support/kubernetes/kubernetes";
import { installRelease } from "../../../support/shared/releases/released-package";
import { foundOrSkip } from "../../../support/shared/skip";
import { HOLDER_FILES } from "../../../support/vault/production-files";
import type { Instance } from "../../../support/vault/rehearsal/cloud/auto-scaling-group";
import { copyExample, requestSignatures, signOffline } from "../../../support/vault/rehearsal/deploying";
import { addToCluster, EDITS } from "../../../support/vault/rehearsal/edits";
import { openGround, type Ground } from "../../../support/vault/rehearsal/ground";
import {
    block,
    listNotes,
    MINUTES,
    mountNotes,
    runOnNode,
    signIn,
    waitForFullCluster,
} from "../../../support/vault/rehearsal/manual";
import { checkAuditLog } from "../../../support/vault/rehearsal/operating";

const ROOT = resolve(__dirname, "../../../..");
const NODES = 3;
const AGENT = "dist/workloads/vault/node/agent.py";

for (const [product, find] of [
    ["OpenBao", findOpenBao],
    ["Vault", findVault],
] as const)
    describe(`a cluster of 0.6.0 on ${product}`, function () {
        this.timeout(30 * MINUTES);
        this.bail(true);
        let ground: Ground;
        let releasedAgent: string;
        const written: string[] = [];

        const listSpot = () => ground.region.group.running.filter(({ isSpot }) => isSpot);
        const readAgent = (node: Instance) => runOnNode(node, "cat /usr/local/lib/portcullis/agent.py");

        function useModules(folder: string): void {
            const link = join(ground.workstation.project, "node_modules");
            rmSync(link);
            symlinkSync(join(folder, "node_modules"), link);
        }

        /** Writes a note, which shows that the cluster serves, and checks that it has every earlier one. */
        async function writeNote(name: string): Promise<void> {
            await pollUntil(`the note ${name} is written`, 3 * MINUTES, async () => {
                await (
                    await signIn(ground)
                )("POST", `notes/${name}`, { name });
                return true;
            });
            written.push(name);
            const stored = await listNotes(await signIn(ground));
            assert.deepEqual(
                written.filter((note) => !stored.includes(note)),
                [],
            );
        }

        before(async function () {
            this.timeout(BUILDING);
            const server = foundOrSkip(this, await find());
            ground = await openGround(this, server, "tls");
            const { workstation, directory } = ground;
            const { workDir } = foundOrSkip(this, await installRelease("0.6.0", join(directory, "release")));
            releasedAgent = readFileSync(join(workDir, "node_modules/pulumi-portcullis", AGENT), "utf8");
            await copyExample(ground, "vault", server);
            await workstation.run(block("reference/topics/vault-on-aws", "Without Kubernetes"));
            workstation.edit(
                "index.ts",
                /authority: \{.*?\n {4}cluster: \{.*?\n {4}\},/s,
                `cluster: { nodes: ${NODES} },`,
            );
            if (product === "Vault") workstation.edit("index.ts", ...EDITS.useHashiCorpVault);
            for (const [name, key] of Object.entries(HOLDER_FILES)) workstation.write(name, key);
            useModules(workDir);
        });
        afterEach(() => {
            ground.cloud.assertNoFaults();
        });
        // It is unset if the suite was skipped.
        after(() => (ground as Ground | undefined)?.close());

        it("runs that release's agent, on spot instances alone", async () => {
            await requestSignatures(ground);
            await signOffline(ground);
            await ground.workstation.run(block("start/vault", "6. Deploy the cluster"));
            const leader = await waitForFullCluster(ground, NODES);
            await mountNotes(await signIn(ground));
            await writeNote("before-the-upgrade");
            assert.equal(await readAgent(leader), releasedAgent);
            assert.equal(listSpot().length, NODES);
        });

        it("upgrades with one replacement of its nodes, and keeps its data and its key", async () => {
            const { workstation, region } = ground;
            const oldNodes = region.group.running;
            useModules(ROOT);
            const printed = await workstation.run("pulumi up");
            assert.match(printed, /The 3 nodes of example-vault will be replaced/);
            assert.doesNotMatch(printed, /aws:kms:Key .*(replac|updat|creat)/);
            const leader = await waitForFullCluster(ground, NODES);
            await writeNote("after-the-upgrade");
            assert.equal(await readAgent(leader), readFileSync(join(ROOT, AGENT), "utf8"));
            assert.ok(oldNodes.every(({ state }) => state === "Terminated"));
            assert.equal(listSpot().length, NODES - 1);

            await workstation.run("pulumi up --expect-no-changes");
            assert.deepEqual([region.group.refreshes.length, region.group.instances.length], [1, 2 * NODES]);
        });

        it("serves from its on-demand node once all spot instances are interrupted, and grows back", async () => {
            const { group } = ground.region;
            group.hasSpotCapacity = false;
            await Promise.all(listSpot().map((instance) => group.interrupt(instance)));
            await pollUntil("the spot instances are gone", 3 * MINUTES, () => listSpot().length === 0);
            await writeNote("alone");
            assert.equal(group.running.length, 1);

            group.hasSpotCapacity = true;
            await waitForFullCluster(ground, NODES);
            await writeNote("grown-back");
            // The node that served the first note ran 0.6.0, which sent no log.
            await checkAuditLog(
                ground,
                written.slice(1).map((name) => `notes/${name}`),
            );
        });

        it("is recovered from that node if they go without notice, and grows on demand", async () => {
            const { workstation, region } = ground;
            region.group.hasSpotCapacity = false;
            await Promise.all(listSpot().map((instance) => region.group.terminate(instance)));
            const [survivor = assert.fail()] = region.group.running;
            const runbook = (heading: string) => block("emergency/lost", heading);
            await workstation.run(block("emergency/locked-out", "List the nodes"));
            await workstation.run(runbook("Protect the survivors"));
            await runOnNode(survivor, runbook("On each survivor: save its data"));
            await runOnNode(survivor, runbook("On the newest survivor: make it the leader"));
            await workstation.run(runbook("Let the group refill the cluster"));
            await writeNote("recovered");

            workstation.edit("index.ts", ...addToCluster("onDemandBase: 2"));
            await workstation.run("pulumi up --skip-preview");
            await waitForFullCluster(ground, 2);
            await writeNote("on-demand");
        });
    });
