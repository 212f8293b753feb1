/** Five nodes of the real server, from the configuration of real nodes: kills, replacements and full disks. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";
import { getRecoverySocketPath } from "../../../../components/vault/vault-cluster/node/server-config";
import { buildAutopilotBody } from "../../../../provider/vault/initialization/configure";
import { pollUntil } from "../../../../tools/services/shared/poll";
import {
    keepConfiguration,
    withFastAutopilot,
    type VaultCluster,
} from "../../../../tools/services/vault/vault-cluster";
import { ground, type Ground } from "../../../support/vault/cluster/cluster-ground";
import { lost, startWriter, type Writer } from "../../../support/vault/cluster/cluster-writer";
import { rootFromShares } from "../../../support/vault/vault-root";
import { foundOrSkip } from "../../../support/shared/skip";

describe("a cluster of five nodes", function () {
    this.timeout(120_000);
    let at: Ground;
    let cluster: VaultCluster;
    let writer: Writer | undefined;
    const followers = async () => {
        const leader = await cluster.leader();
        return cluster.nodes().filter((node) => node !== leader);
    };

    before(async function () {
        at = foundOrSkip(this, await ground());
        const autopilot = buildAutopilotBody({ nodes: 5, autopilot: {} });
        cluster = await at.cluster({ telemetry: true, change: keepConfiguration, autopilot });
    });
    afterEach(() => writer?.stop());
    after(() => (at as Ground | undefined)?.close());

    it("boots from the configuration of real nodes: five voters that found one another by their tag", async () => {
        const servers = await cluster.servers();
        const wanted = cluster.nodes().map(({ id, address }) => `${id} ${address}:8201 true`);
        assert.deepEqual(
            servers.map(({ node_id: id, address, voter }) => `${id} ${address} ${voter}`).sort(),
            wanted.sort(),
        );
        assert.equal(servers.filter(({ leader }) => leader).length, 1);
    });

    it("answers a read at a standby with what was just written there", async () => {
        const { token } = cluster;
        await cluster.call("POST", "sys/auth/approle", { body: { type: "approle" } });
        for (const standby of await followers()) {
            for (let index = 0; index < 5; index++) {
                const path = `auth/approle/role/${standby.id}-${index}`;
                const written = await standby.request("POST", path, { token, body: { token_ttl: 60 } });
                const read = await standby.request("GET", path, { token });
                assert.deepEqual([written.status, read.status], [204, 200]);
            }
        }
    });

    it("lets the holders of recovery shares make a root token on a node, and nobody over the network", async () => {
        const [node] = cluster.nodes();
        assert.ok(node);
        const attempt = await node.request("GET", "sys/generate-root/attempt");
        assert.equal(attempt.status, 405);
        const socket = getRecoverySocketPath({ data: join(node.directory, "data") });
        // Who may not write to a socket cannot connect to it.
        assert.equal(statSync(socket).mode & 0o022, 0);
        const token = await rootFromShares("http://localhost", cluster.recoveryShares, {
            socketPath: socket,
        });
        const { status } = await node.request("GET", "auth/token/lookup-self", { token: token ?? "" });
        assert.equal(status, 200);
    });

    it("answers by a certificate for its name, over TLS 1.2 at least", () => {
        const [node] = cluster.nodes();
        const handshake = (...args: readonly string[]): string =>
            execFileSync(
                "openssl",
                [
                    ...[
                        "s_client",
                        "-connect",
                        `${node?.address}:8200`,
                        "-CAfile",
                        cluster.tls.paths.authorities,
                    ],
                    ...["-verify_return_error", "-verify_hostname", cluster.tls.serverName, ...args],
                ],
                { input: "", encoding: "utf8", stdio: ["pipe", "pipe", "ignore"] },
            );
        assert.match(handshake("-tls1_2"), /Verification: OK/);
        // SECLEVEL=0 lets openssl itself offer it.
        assert.throws(() => handshake("-tls1_1", "-cipher", "DEFAULT@SECLEVEL=0"));
    });

    it("serves metrics on a port of their own, and nothing else there", async () => {
        const node = await cluster.leader();
        const metrics = "sys/metrics?format=prometheus";
        const open = await node.request("GET", metrics, { port: 8203 });
        assert.equal(open.status, 200);
        assert.match(open.text, /^vault_core_active/m);
        assert.equal((await node.request("GET", "sys/health", { port: 8203 })).status, 404);
        assert.equal((await node.request("GET", metrics, { token: cluster.token })).status, 403);
    });

    it("writes each request to both audit devices, with no secret in the clear", async () => {
        assert.equal(await cluster.write("audited", "a-value-to-look-for"), true);
        const leader = await cluster.leader();
        const journal = leader.process().log();
        const file = readFileSync(join(cluster.directory, "audit", "audit.log"), "utf8");
        for (const log of [journal, file]) {
            assert.match(log, /"path":"secret\/data\/audited"/);
            assert.doesNotMatch(log, /a-value-to-look-for/);
            assert.equal(log.includes(cluster.token), false);
        }
    });

    it("goes on writing after two nodes were killed, the leader one of them, and loses nothing", async () => {
        writer = startWriter(cluster, "two");
        await pollUntil("something is written", 10_000, () =>
            Promise.resolve((writer?.acknowledged().size ?? 0) > 20),
        );
        const [other] = await followers();
        assert(other);
        const killed = [await cluster.leader(), other];
        const began = performance.now();
        await Promise.all(killed.map((node) => node.kill()));
        const since = () =>
            [...(writer?.acknowledged().values() ?? [])].filter((write) => write.began > began);
        await pollUntil("writing goes on", 30_000, () => Promise.resolve(since().length > 0));
        await writer.stop();
        assert.deepEqual(await lost(cluster, writer), []);
        await Promise.all(killed.map((node) => node.start()));
        await cluster.waitUntilSettled();
    });

    it("acknowledges nothing after three were killed, and has all it acknowledged when they return", async () => {
        writer = startWriter(cluster, "three");
        await pollUntil("something is written", 10_000, () =>
            Promise.resolve((writer?.acknowledged().size ?? 0) > 20),
        );
        const killed = [await cluster.leader(), ...(await followers()).slice(0, 2)];
        await Promise.all(killed.map((node) => node.kill()));
        const gone = performance.now();
        const refused = writer.refused();
        await sleep(6_000);
        const late = [...writer.acknowledged()].filter(([, { ended }]) => ended > gone);
        assert.deepEqual(late, []);
        assert(writer.refused() > refused, "no write was refused");
        await Promise.all(killed.map((node) => node.start()));
        await pollUntil("writing goes on", 60_000, () => cluster.write("after-three", "written"));
        await writer.stop();
        assert.deepEqual(await lost(cluster, writer), []);
        await cluster.waitUntilSettled();
    });

    // Each case goes on from the one before, and the last one leaves two nodes.
    describe("whose nodes come and go, as spot instances do", function () {
        this.timeout(360_000);
        const addTwo = () => Promise.all([1, 2].map(() => cluster.add({ change: withFastAutopilot })));
        const destroyTwo = async (): Promise<void> => {
            const nodes = [await cluster.leader(), ...(await followers()).slice(0, 1)];
            await Promise.all(nodes.map((node) => cluster.destroy(node)));
        };

        before(async () => {
            const body = {
                ...buildAutopilotBody({ nodes: 5, autopilot: {} }),
                // The least that the server takes: with five minutes, the default, the later tests would wait for as long.
                dead_server_last_contact_threshold: "60s",
                server_stabilization_time: "1s",
            };
            await cluster.call("PUT", "sys/storage/raft/autopilot/configuration", { body });
        });

        it("has five voters and all data after ten replacements, of every node twice", async () => {
            writer = startWriter(cluster, "replaced");
            const gone: string[] = [];
            for (let round = 0; round < 5; round++) {
                // Replacements are started first, and each node leaves Raft before it is ended: as its service does it.
                await addTwo();
                await cluster.waitUntilSettled();
                for (const node of cluster.nodes().slice(0, 2)) {
                    await cluster.remove(node.id);
                    await cluster.destroy(node);
                    await cluster.waitUntilSettled();
                    gone.push(node.id);
                }
            }
            await writer.stop();
            const servers = await cluster.servers();
            assert.equal(gone.length, 10);
            assert.equal(servers.filter(({ voter }) => voter).length, 5);
            assert.deepEqual(
                servers.filter(({ node_id: id }) => gone.includes(id)),
                [],
            );
            assert(writer.acknowledged().size > 100);
            assert.deepEqual(await lost(cluster, writer), []);
        });

        it("lives on where two are killed, replaced without a word to Raft, and two more are killed", async () => {
            writer = startWriter(cluster, "untold");
            await destroyTwo();
            await addTwo();
            // Seven voters would need four: with the dead among them, another two would end the cluster.
            await cluster.waitUntilSettled(180_000);
            assert.equal((await cluster.servers()).length, 5);
            await destroyTwo();
            await pollUntil("writes go on", 30_000, () => cluster.write("after", "written"));
            await writer.stop();
            assert.deepEqual(await lost(cluster, writer), []);
        });

        it("lives on where nothing replaces those two, and a third is killed", async () => {
            writer = startWriter(cluster, "drought");
            // Five voters would need three: the dead are to be out of the count, which a larger minimum forbids.
            await cluster.waitUntilSettled(180_000);
            assert.equal((await cluster.servers()).length, 3);
            await cluster.destroy(await cluster.leader());
            await pollUntil("writes go on", 30_000, () => cluster.write("after", "written"));
            await writer.stop();
            assert.deepEqual(await lost(cluster, writer), []);
        });
    });
});

describe("a server whose audit log is on a full disk", function () {
    this.timeout(60_000);
    let at: Ground;

    before(async function () {
        at = foundOrSkip(this, await ground());
    });
    after(() => (at as Ground | undefined)?.close());

    /** Starts the only node again with a device in the log's place that is always full; undefined where none can be made. */
    async function onFullDisk(change?: (text: string) => string): Promise<VaultCluster | undefined> {
        const cluster = await at.cluster({ nodes: 1, ...(change && { change }) });
        const [node] = cluster.nodes();
        await node?.stop();
        const log = join(cluster.directory, "audit", "audit.log");
        rmSync(log);
        try {
            // One's own and not the machine's: the server sets its mode.
            execFileSync("mknod", [log, "c", "1", "7"], { stdio: "ignore" });
        } catch {
            console.log("      skipped: only root can make a device that is always full");
            return undefined;
        }
        await node?.start();
        return cluster;
    }

    it("goes on by its second audit device", async function () {
        const cluster = await onFullDisk();
        if (cluster === undefined) this.skip();
        await pollUntil("a write is acknowledged", 20_000, () => cluster.write("one", "value"));
        assert.equal(await cluster.read("one"), "value");
        assert.match(
            cluster.nodes()[0]?.process().log() ?? "",
            /"backend failed to log request".*"backend":"file\/"/,
        );
    });

    it("would answer nothing without that", async function () {
        const cluster = await onFullDisk((text) =>
            text.replace(/\naudit "file" "journal" \{[\s\S]*?\n\}\n/, ""),
        );
        if (cluster === undefined) this.skip();
        const [node] = cluster.nodes();
        await sleep(3_000);
        const answer = await node?.request("GET", "sys/mounts", { token: cluster.token });
        assert.equal(answer?.status, 500);
    });
});
