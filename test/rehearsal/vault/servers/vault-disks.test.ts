/** Real clusters whose disks fill up or hang: what the alarms read, and the remedies of the emergency page. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";
import { listNodeAlarms } from "../../../../components/vault/vault-cluster/audit/node-metrics";
import { findMoto } from "../../../../tools/services/aws/moto";
import { callQuery } from "../../../../tools/services/aws/moto-calls";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { shellBlocks } from "../../../support/shared/pages";
import { foundOrSkip } from "../../../support/shared/skip";
import { runOnNode } from "../../../support/vault/cluster/node-shell";
import {
    showLogs,
    startAgentCluster,
    type AgentCluster,
    type ServedNode,
} from "../../../support/vault/cluster/vault-agents";

/** Each node publishes at least once in this time, at the pace of this test. */
const WINDOW_SECONDS = 15;
const LIMIT = 120_000;
const MOUNT_DISK = `truncate -s 200M disk; mkfs.ext4 -q -m 0 disk; mv data before; mkdir data
mount -o loop disk data; cp -a before/. data; mkdir -p data/log/journal`;

const inFolder = ({ node }: ServedNode, script: string) =>
    execFileSync("sh", ["-ec", script], { cwd: node.directory, stdio: "pipe" });

for (const [product, find] of [
    ["openbao", findOpenBao],
    ["vault", findVault],
] as const)
    describe(`the disks of a cluster of ${product}`, function () {
        this.timeout(400_000);
        let agents: AgentCluster;

        /** Returns the declared alarms whose condition holds for what the nodes have just published. */
        async function listBreached(): Promise<string[]> {
            const breached: string[] = [];
            for (const alarm of listNodeAlarms(agents.cluster.name)) {
                const text = await callQuery(agents.moto.url, "monitoring", {
                    Action: "GetMetricStatistics",
                    Version: "2010-08-01",
                    Namespace: alarm.namespace,
                    MetricName: alarm.metricName as string,
                    StartTime: new Date(Date.now() - WINDOW_SECONDS * 1_000).toISOString(),
                    EndTime: new Date().toISOString(),
                    Period: "60",
                    "Statistics.member.1": alarm.statistic,
                });
                const value = new RegExp(`<${alarm.statistic}>(.*?)<`).exec(text)?.[1];
                const isBelow = Number(value) < Number(alarm.threshold);
                const holds = alarm.comparisonOperator === "LessThanThreshold" ? isBelow : !isBelow;
                if (value === undefined ? alarm.treatMissingData === "breaching" : holds)
                    breached.push(alarm.nameSuffix);
            }
            return breached;
        }
        const waitForAlarms = (...names: string[]) =>
            pollUntil(`the alarms are [${names.join()}]`, LIMIT, async () => {
                await sleep(1_000);
                return (await listBreached()).join() === names.join();
            });
        async function followPage(served: ServedNode, heading: string): Promise<void> {
            const script = shellBlocks("docs/emergency/lost.md", heading).join("");
            const { code, stderr } = await runOnNode(agents, served, script.replaceAll("openbao", product));
            assert.equal(code, 0, stderr);
        }
        async function assertRecovered(): Promise<void> {
            await waitForAlarms();
            assert.equal(await agents.cluster.write("after", "x"), true);
            assert.equal(await agents.cluster.read("before"), "kept");
            assert.deepEqual(agents.scaling.calls(), []);
        }

        before(async function () {
            if (process.getuid?.() !== 0 || !existsSync("/dev/loop-control"))
                foundOrSkip(this, { missing: "mounting a disk image needs root and loop devices" });
            agents = await startAgentCluster({
                program: foundOrSkip(this, await find()),
                moto: foundOrSkip(this, await findMoto()),
                directory: mkdtempSync(join(tmpdir(), "portcullis-disks-")),
                nodes: 3,
                pace: 10,
            });
            for (const served of agents.served()) {
                await served.node.stop();
                inFolder(served, MOUNT_DISK);
                await served.startServer();
            }
            await pollUntil("it takes a write", LIMIT, () => agents.cluster.write("before", "kept"));
        });
        afterEach(function () {
            showLogs(this, agents);
        });
        after(async () => {
            if ((agents as AgentCluster | undefined) === undefined) return;
            const folders = agents.served().map(({ node }) => join(node.directory, "data"));
            for (const folder of folders) spawnSync("fsfreeze", ["--unfreeze", folder]);
            await agents.close();
            for (const folder of folders) spawnSync("umount", ["--lazy", folder]);
            rmSync(agents.cluster.directory, { recursive: true, force: true });
        });

        it("alarm while one is filling, and Vault still serves", async () => {
            await waitForAlarms();
            inFolder(await agents.leader(), "fallocate -l 140M data/log/journal/system@1.journal");
            await waitForAlarms("disk-filling");
        });

        it("alarm when all are full, and the page's remedy brings Vault back", async () => {
            for (const served of agents.served())
                inFolder(served, "for _ in 1 2 3; do cat /dev/zero >> data/log/syslog || sync -f data; done");
            // Raft's files have free pages of their own.
            await pollUntil(
                "a write fails",
                LIMIT,
                async () => !(await agents.cluster.write(`filler-${Date.now()}`, "x".repeat(2_000))),
            );
            await waitForAlarms("not-serving", "disk-filling");
            for (const served of agents.served()) {
                await followPage(served, "On each node: free its disk");
                // As systemd does, if the server has ended at a failed write.
                if (!served.node.isRunning()) await served.startServer();
            }
            for (const served of agents.served()) await served.waitForReport(/ready to serve/);
            await assertRecovered();
        });

        it("alarm when the leader's hangs, and the page's remedy brings Vault back", async () => {
            const leader = await agents.leader();
            inFolder(leader, "mountpoint -q data && fsfreeze --freeze data");
            await waitForAlarms("not-serving");
            await followPage(leader, "On the active node: end a server whose disk hangs");
            await waitForAlarms();
            inFolder(leader, "fsfreeze --unfreeze data");
            await assertRecovered();
        });

        it("alarm when no node reports", async () => {
            for (const { agent } of agents.served()) await agent().end("SIGKILL");
            await waitForAlarms("metrics-missing");
        });
    });
