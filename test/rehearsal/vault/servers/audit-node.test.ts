/** A node with `audit`, booted from its user data under a real systemd: no way of going loses an acknowledged request. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";
import { z } from "zod";
import { packService } from "../../../../components/vault/vault-cluster/node/service";
import { buildNodeRole, NODE_ROLE } from "../../../../provider/vault/initialization/configure";
import { NODE_POLICY, POLICIES } from "../../../../provider/vault/initialization/policies";
import { startAwsMock, type AwsMock } from "../../../../tools/services/aws/mock";
import { LogService } from "../../../../tools/services/aws/mock/logs";
import { findMoto } from "../../../../tools/services/aws/moto";
import { callJson } from "../../../../tools/services/aws/moto-calls";
import { buildLibraryEnvironment, fetchDebianPackages } from "../../../../tools/services/shared/debian";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findCloudInit } from "../../../../tools/services/vault/cloud-init";
import { findOpenBao } from "../../../../tools/services/vault/programs";
import { foundOrSkip } from "../../../support/shared/skip";
import { findUnloggedWrites, listEntries, listNotes } from "../../../support/vault/cluster/audit-entries";
import { startNodeMachine, type BootedNode } from "../../../support/vault/cluster/booted-node";

const AUDIT = { logGroup: "vault-audit", file: "/var/log/openbao/audit.log" };
const [SERVER, SHIPPER] = ["openbao.service", "portcullis-audit.service"];
const LIMIT = 120_000;

describe("a node that sends its audit log", function () {
    this.timeout(400_000);
    const logs = new LogService();
    const ending: (() => unknown)[] = [];
    let aws: AwsMock;
    let node: BootedNode;
    let packages: readonly string[];
    let token = "";
    let written: string[] = [];
    let writeCount = 0;

    const on = async (...command: [string, ...string[]]): Promise<string> => {
        const { code, stdout, stderr } = await node.machine().run(command, buildLibraryEnvironment(packages));
        assert.equal(code, 0, stderr);
        return stdout.trim();
    };
    const put = async (path: string, body: object): Promise<string> => {
        const { status, text } = await node.ask("PUT", path, { token, body });
        assert.ok(status < 300, text);
        return text;
    };
    const write = async (count: number, data: object = { value: "x" }): Promise<void> => {
        for (let index = 0; index < count; index++) {
            const path = `secret/${writeCount++}`;
            await put(path, data);
            written.push(path);
        }
    };
    const messages = () => logs.listMessages(AUDIT.logGroup, node.id);
    const listMissing = () => findUnloggedWrites(messages(), written);
    const waitUntil = (what: string, isTrue: () => boolean) =>
        pollUntil(what, LIMIT, () => Promise.resolve(isTrue()));
    const waitForHealth = (status: number) =>
        pollUntil(
            `its health is ${status}`,
            LIMIT,
            async () => (await node.ask("GET", "sys/health")).status === status,
        );
    const rotate = () =>
        on(
            join(packages[0] ?? "", "usr/sbin/logrotate"),
            "-f",
            "-s",
            "/run/rotated",
            "/etc/logrotate.d/portcullis",
        );
    /** Stops both in one transaction, by a conflict, as shutdown.target does. */
    const shutDown = () =>
        on(
            "systemd-run",
            "--wait",
            "-p",
            `Conflicts=${SHIPPER} ${SERVER}`,
            "-p",
            `After=${SHIPPER} ${SERVER}`,
            "true",
        );

    before(async function () {
        this.timeout(900_000);
        const { bavail, blocks } = statfsSync(tmpdir());
        if (bavail < blocks * 0.2)
            foundOrSkip(this, {
                missing: `${tmpdir()} is over 80% full, so the shipper would discard entries`,
            });
        packages = foundOrSkip(this, await fetchDebianPackages(["logrotate", "libpopt0"])).folders;
        const cloudInit = foundOrSkip(this, await findCloudInit());
        const program = foundOrSkip(this, await findOpenBao());
        aws = await startAwsMock(foundOrSkip(this, await findMoto()));
        const directory = mkdtempSync(join(tmpdir(), "portcullis-audit-node-"));
        ending.push(
            () => aws.end(),
            () => {
                rmSync(directory, { recursive: true, force: true });
            },
        );
        aws.use(logs.handlers());
        await callJson(aws.url, "logs", "Logs_20140328.CreateLogGroup", { logGroupName: AUDIT.logGroup });
        const changes = { audit: AUDIT, nodes: 1 } as const;
        node = foundOrSkip(
            this,
            await startNodeMachine({ directory, program, moto: aws, cloudInit, changes }),
        );
        ending.unshift(() => node.close());
        await Promise.all([node.putSecret(), node.putService(packService().value)]);
        await node.cloudInit();
        await waitForHealth(501);
        const made = await put("sys/init", { recovery_shares: 1, recovery_threshold: 1 });
        token = z.object({ root_token: z.string() }).parse(JSON.parse(made)).root_token;
        await waitForHealth(200);
        await put("sys/mounts/secret", { type: "kv" });
        await put(`sys/policies/acl/${NODE_POLICY}`, { policy: POLICIES[NODE_POLICY] });
        await put("sys/auth/cert", { type: "cert" });
        const { authorities: authorityPem, serverName } = node.tls;
        await put(`auth/cert/certs/${NODE_ROLE}`, buildNodeRole({ authorityPem, dnsNames: [serverName] }));
    });
    after(async () => {
        for (const end of ending) await end();
    });
    afterEach(async function () {
        logs.fault = undefined;
        if (this.currentTest?.state === "failed")
            console.log(await on("journalctl", "-n", "40", "-u", "portcullis-*"));
        assert.deepEqual(logs.violations, []);
    });

    it("sends it from a sandbox, across a rotation", async () => {
        await write(5);
        await rotate();
        await write(5);
        await waitUntil("all writes are in the log", () => listMissing().length === 0);
        const pid = await on("systemctl", "show", "-P", "MainPID", SHIPPER);
        assert.equal(await on("stat", "-c", "%U", `/proc/${pid}`), "openbao");
        assert.equal(await on("ls", "-A", `/proc/${pid}/root/var/lib/openbao`), "");
        assert.match(await on("systemd-analyze", "--no-pager", "security", SHIPPER), /: [01]\.\d OK/);
    });

    it("sends after a power cut what an outage had kept back, and nothing twice", async () => {
        await waitUntil("a heartbeat arrives", () => listNotes(messages(), "heartbeat").length > 0);
        logs.fault = "unavailable";
        await write(5);
        await rotate();
        await write(5);
        await node.restart();
        logs.fault = undefined;
        await waitUntil("all writes are in the log", () => listMissing().length === 0);
        const entries = listEntries(messages());
        assert.equal(new Set(entries).size, entries.length);
    });

    it("sends its last requests at a shutdown, while a client writes", async () => {
        await waitForHealth(200);
        const writing = write(2_000).catch(() => undefined);
        await shutDown();
        await writing;
        assert.deepEqual(listMissing(), []);
        assert.deepEqual(listNotes(messages().slice(-1), "stop").length, 1);
    });

    it("gives up the oldest entries before an outage fills the disk, keeps serving, and says so", async () => {
        await on(
            "sh",
            "-c",
            "mount -t tmpfs -o size=4m,mode=750,uid=$(id -u openbao) tmpfs /var/log/openbao",
        );
        // The agent's sandbox does not see a later mount.
        await on("systemctl", "restart", SHIPPER, SERVER, "portcullis-agent.service");
        await waitForHealth(200);
        logs.fault = "unavailable";
        written = [];
        // Each write logs its key twice, so that four of them pass the limit of 80%.
        for (let round = 0; round < 4; round++) {
            await write(1, { ["k".repeat(450_000)]: "x" });
            await rotate();
            await sleep(1_100);
        }
        await write(1);
        await pollUntil("a file is given up", LIMIT, async () =>
            (await on("journalctl", "-o", "cat", "-u", SHIPPER)).includes("the disk was nearly full"),
        );
        logs.fault = undefined;
        await waitUntil("the rest is in the log", () => listMissing().length === 1);
        assert.deepEqual(listMissing(), written.splice(0, 1));
        const losses = listNotes(messages(), "loss").filter(({ bytes }) => bytes !== undefined);
        assert.equal(losses.length, 1);
        assert.ok(Number(losses[0]?.bytes) > 900_000);
    });

    it("reports the requests that it serves while the log's disk is full", async () => {
        const countLosses = () =>
            listNotes(messages(), "loss").filter(({ reason }) => reason === "the disk was full").length;
        const before = countLosses();
        await on("sh", "-c", "! cat /dev/zero > /var/log/openbao/filler");
        await write(20);
        await waitUntil("the loss is reported", () => countLosses() > before);
        await on("rm", "/var/log/openbao/filler");
        await waitUntil("its end is reported", () => countLosses() > before + 1);
        // This entry ends the line that was torn.
        await write(1);
        assert.ok(listMissing().length > 15);
        written = [];
    });

    it("delays its termination until the log is sent", async () => {
        const countCalls = (action: string): number =>
            aws.calls.filter((call) => call.action === action && call.form.LifecycleHookName === "leave")
                .length;
        logs.fault = "unavailable";
        await write(5);
        node.terminate();
        // The first heartbeat tells the node that its draining is over.
        await waitUntil("the hook is extended", () => countCalls("RecordLifecycleActionHeartbeat") > 1);
        assert.match(await on("cat", "/etc/openbao/server.hcl"), /"Connection" = \["close"\]/);
        assert.equal(await on("systemctl", "show", "-P", "ActiveState", SERVER), "inactive");
        assert.equal(countCalls("CompleteLifecycleAction"), 0);
        let missingAtTheEnd: readonly string[] | undefined;
        aws.use({
            "autoscaling:CompleteLifecycleAction": (_call, next) => {
                missingAtTheEnd ??= listMissing();
                return next();
            },
        });
        logs.fault = undefined;
        await waitUntil("the hook is completed", () => countCalls("CompleteLifecycleAction") > 0);
        assert.deepEqual(missingAtTheEnd, []);
    });
});
