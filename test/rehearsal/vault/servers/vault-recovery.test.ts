/** The commands of docs/emergency/ that run on nodes, as printed, on real clusters with their node services. */
import assert from "node:assert/strict";
import { appendFileSync, cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import type { ProgramResult } from "../../../../tools/pulumi/processes";
import { findMoto } from "../../../../tools/services/aws/moto";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { shellBlocks } from "../../../support/shared/pages";
import { foundOrSkip } from "../../../support/shared/skip";
import { wantsReplacement } from "../../../support/vault/cluster/instance-refresh";
import { runOnNode } from "../../../support/vault/cluster/node-shell";
import {
    startAgentCluster,
    type AgentCluster,
    type ServedNode,
} from "../../../support/vault/cluster/vault-agents";

const block = (heading: string): string => shellBlocks("docs/emergency/lost.md", heading).join("");
const ROOT_TOKEN = shellBlocks("docs/emergency/locked-out.md", "On the active node: make a root token").join(
    "",
);
const SAVE = block("On each survivor: save its data");
const LEAD = block("On the newest survivor: make it the leader");
const USE_SAVED = block("On a new node: use saved data");

const autopilotState = z.object({
    data: z.object({ servers: z.record(z.string(), z.object({ last_term: z.number() })) }),
});

for (const [product, find, nodes] of [
    ["openbao", findOpenBao, 5],
    ["vault", findVault, 3],
] as const) {
    describe(`recovering a cluster of ${product}`, function () {
        this.timeout(240_000);
        const directory = mkdtempSync(join(tmpdir(), "portcullis-recover-"));
        let agents: AgentCluster;
        let shares: readonly string[];

        before(async function () {
            const program = foundOrSkip(this, await find());
            const moto = foundOrSkip(this, await findMoto());
            agents = await startAgentCluster({ program, moto, directory, nodes, pace: 4 });
            shares = agents.cluster.recoveryShares;
        });
        after(async () => {
            // Undefined if the suite was skipped.
            await (agents as AgentCluster | undefined)?.close();
            rmSync(directory, { recursive: true, force: true });
        });

        const configurationOf = ({ node }: ServedNode): string => join(node.directory, "server.hcl");
        async function assertRootToken({ stdout, stderr, code }: ProgramResult): Promise<void> {
            assert.equal(code, 0, stderr);
            const { text } = await agents.cluster.call("GET", "auth/token/lookup-self", {
                token: stdout.trim(),
            });
            assert.match(text, /"policies":\["root"\]/);
        }
        async function assertClosed({ node }: ServedNode): Promise<void> {
            const { status } = await node.request("GET", "sys/generate-root/attempt");
            assert.equal(status, product === "vault" ? 403 : 405);
        }
        async function terminate(served: ServedNode): Promise<void> {
            await served.agent().end("SIGKILL");
            await agents.cluster.destroy(served.node);
        }
        async function waitForNoLeader({ node }: ServedNode): Promise<void> {
            await pollUntil("the node is not active", 30_000, async () => (await node.health()) !== 200);
        }
        async function save(served: ServedNode): Promise<{ term: number; index: number; folder: string }> {
            const { stdout, stderr } = await runOnNode(agents, served, SAVE);
            const [, term, index, folder] = /^Term (\d+), index (\d+)\. Saved in (\S+)\n$/.exec(stdout) ?? [];
            assert.ok(folder, stderr);
            return { term: Number(term), index: Number(index), folder };
        }

        it("makes a root token from shares as people paste them, and leaves the API closed", async () => {
            const leader = await agents.leader();
            const configuration = readFileSync(configurationOf(leader), "utf8");
            const hex = Buffer.from(shares[2] ?? "", "base64").toString("hex");
            const input = `\uFEFF"${shares[0]}",\r\n\r\n  ${hex}`;
            const run = await runOnNode(agents, leader, ROOT_TOKEN, input);
            await assertRootToken(run);
            assert.equal(run.stderr, "1 of 2 shares.\n");
            await assertClosed(leader);
            assert.equal(readFileSync(configurationOf(leader), "utf8"), configuration);
            assert.equal(readdirSync(leader.node.directory).includes("root-token.json"), false);
        });

        it("takes each share in a run of its own, after an attempt with a wrong share", async () => {
            const leader = await agents.leader();
            const wrong = Buffer.alloc(33, 7).toString("base64");
            const failed = await runOnNode(agents, leader, ROOT_TOKEN, `${shares[0]}\n${wrong}\n`);
            assert.deepEqual([failed.code, failed.stdout], [1, ""]);
            assert.match(failed.stderr, /The server failed: /);
            await assertClosed(leader);
            const first = await runOnNode(agents, leader, ROOT_TOKEN, shares[1]);
            assert.deepEqual([first.code, first.stdout], [1, ""]);
            assert.match(first.stderr, /^1 of 2 shares\.\nMore shares are needed/);
            await assertClosed(leader);
            await assertRootToken(await runOnNode(agents, leader, ROOT_TOKEN, shares[0]));
        });

        if (product === "vault") {
            it("names the active node at a standby", async () => {
                const [standby] = await agents.followers();
                assert.ok(standby);
                const { stderr } = await runOnNode(agents, standby, ROOT_TOKEN, shares.join("\n"));
                assert.equal(stderr, `Run this on the active node, ${(await agents.leader()).node.url}\n`);
            });

            it("closes the API that a killed run left open", async () => {
                const leader = await agents.leader();
                appendFileSync(
                    configurationOf(leader),
                    '\nenable_unauthenticated_access = ["generate-root"]\n',
                );
                await runOnNode(agents, leader, "systemctl reload vault");
                await assertRootToken(await runOnNode(agents, leader, ROOT_TOKEN, shares.join("\n")));
                await assertClosed(leader);
            });
        } else {
            it("makes a root token at a standby too", async () => {
                const [standby] = await agents.followers();
                assert.ok(standby);
                await assertRootToken(await runOnNode(agents, standby, ROOT_TOKEN, shares.join("\n")));
            });
        }

        it("refuses to split a cluster that has a quorum, even if its own TLS files are unusable", async () => {
            const [standby] = await agents.followers();
            assert.ok(standby);
            const { pid } = standby.node.process();
            const { code, stderr } = await runOnNode(
                agents,
                standby,
                `export PORTCULLIS_TLS=${directory}/none\n${LEAD}`,
            );
            assert.equal(code, 1);
            assert.match(stderr, /is active: the cluster has a quorum\. Nothing was changed\./);
            assert.equal(standby.node.process().pid, pid);
        });

        it("keeps the last write after a lost quorum, and takes new nodes", async () => {
            const { cluster } = agents;
            const leader = await agents.leader();
            const [survivor, ...others] = await agents.followers();
            assert.ok(survivor);
            // Of five nodes, a second one survives, with older data.
            const behind = nodes === 5 ? others.pop() : undefined;
            await behind?.node.stop();
            // Without these, no write is acknowledged before the survivor has it.
            const [first] = others;
            assert.ok(first);
            await terminate(first);
            // Enough for Raft's log to need several levels of pages.
            for (let index = 0; index < 40; index++)
                await cluster.write(`filler-${index}`, "x".repeat(3_000));
            const state = await cluster.call("GET", "sys/storage/raft/autopilot/state");
            const term = autopilotState.parse(JSON.parse(state.text)).data.servers[leader.node.id]?.last_term;
            assert.equal(await cluster.write("last", "before the loss"), true);
            await Promise.all([leader, ...others.slice(1)].map(terminate));
            await behind?.startServer();

            const early = await agents.launch({});
            assert.match((await runOnNode(agents, early, SAVE)).stderr, /This node has no data/);
            const newest = await save(survivor);
            assert.equal(newest.term, term);
            if (behind !== undefined) assert.ok((await save(behind)).index <= newest.index - 41);
            assert.deepEqual(await save(survivor), newest);
            assert.equal(wantsReplacement(agents, survivor), false);

            const { code, stderr } = await runOnNode(agents, survivor, LEAD);
            assert.equal(code, 0, stderr);
            if (behind !== undefined) {
                await pollUntil("the other survivor asks to be replaced", 60_000, () =>
                    Promise.resolve(wantsReplacement(agents, behind) && !behind.node.isRunning()),
                );
                await terminate(behind);
            }
            assert.equal(await cluster.read("last"), "before the loss");
            await cluster.waitUntilSettled();
            assert.equal((await cluster.servers()).length, 2);
            assert.equal(await cluster.write("next", "after the recovery"), true);
            assert.equal(wantsReplacement(agents, survivor), false);
        });

        it("recovers on a new node from the data of a survivor that was reclaimed", async () => {
            const { cluster } = agents;
            const leader = await agents.leader();
            await Promise.all((await agents.followers()).map(terminate));
            await waitForNoLeader(leader);
            const volume = join(directory, "volume");
            // A volume's snapshot is taken while the server runs.
            cpSync(join(leader.node.directory, "data"), volume, {
                recursive: true,
                filter: (path) => !path.endsWith(".sock"),
            });
            await terminate(leader);
            const fresh = await agents.launch({});
            const script = `SAVED=${volume}\n${USE_SAVED.replaceAll("openbao", product)}`;
            const { code, stderr } = await runOnNode(agents, fresh, script);
            assert.equal(code, 0, stderr);
            assert.equal(await cluster.read("next"), "after the recovery");
            await agents.launch({});
            await cluster.waitUntilSettled();
        });
    });
}
