/**
 * The package's Vault clients behind HAProxy, on five OpenBao nodes whose own addresses drop every connection. The cluster
 * is then restored to three nodes that clients reach directly.
 */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { createReadStream, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, before, describe, it } from "mocha";
import { HEALTH_CHECK_PATH } from "../../../../components/vault/vault-cluster/resources/balancer";
import { anySchema } from "../../../../provider/vault/client/client";
import { loadVaultAccess } from "../../../../provider/vault/client/connect";
import { vaultInitialization } from "../../../../provider/vault/initialization/initialization";
import { nodeRelease, type NodeReleaseInputs } from "../../../../provider/vault/nodes/node-release";
import { connectToActiveNode } from "../../../../provider/vault/snapshot/active-node";
import { checkArchive } from "../../../../provider/vault/snapshot/archive/archive";
import { downloadAndVerify } from "../../../../provider/vault/snapshot/checked-download";
import { CREDENTIALS } from "../../../../tools/services/aws/moto-calls";
import { createOpensslAuthority } from "../../../../tools/services/pki/openssl-authority";
import { findFreePorts, type RunningServer } from "../../../../tools/services/shared/server";
import { pollUntil } from "../../../../tools/services/shared/poll";
import {
    findHaproxy,
    startHaproxy,
    type BalancerSettings,
    type Haproxy,
} from "../../../../tools/services/vault/haproxy";
import { initialiseVault } from "../../../../tools/services/vault/vault-calls";
import { withFastAutopilot, type VaultCluster } from "../../../../tools/services/vault/vault-cluster";
import { foundOrSkip } from "../../../support/shared/skip";
import { ground, type Ground } from "../../../support/vault/cluster/cluster-ground";
import { checkedInputs, contextOf } from "../../../support/vault/initialization-context";
import { createBucket, objectKeys, s3Call, uploadsIn } from "../../../support/vault/snapshot/s3-calls";
import { openSilentAddress, type SilentAddress } from "../../../support/vault/silent-address";
import { snapshotProgram, type SnapshotProgram } from "../../../support/vault/snapshot/snapshot-program";
import { prepareRole, type AppRole } from "../../../support/vault/snapshot/snapshot-role";

const BUCKET = "snapshots-behind-a-balancer";

describe("behind a balancer, with nodes that clients cannot reach", function () {
    this.timeout(300_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-balancer-"));
    const balancers: RunningServer[] = [];
    let at: Ground;
    let haproxy: Haproxy;
    let silent: SilentAddress;
    let cluster: VaultCluster;
    let program: SnapshotProgram;
    let role: AppRole;
    /** The address of a balancer that picks a node at random. */
    let address: string;
    /** Whether new nodes advertise their own address. */
    let areNodesReachable = false;

    async function startBalancer(settings: Partial<BalancerSettings> = {}): Promise<string> {
        const listen = `127.0.0.1:${(await findFreePorts(1))[0]}`;
        const healthCheck = { path: HEALTH_CHECK_PATH, matcher: "200", interval: 10, timeout: 6 };
        balancers.push(
            await startHaproxy(haproxy, {
                directory,
                listen,
                backends: cluster.nodes().map(({ url }) => new URL(url).host),
                healthCheck: { ...healthCheck, healthyThreshold: 2, unhealthyThreshold: 2 },
                ...settings,
            }),
        );
        return `https://${listen}`;
    }
    const tunnelToStandby = async (): Promise<string> => {
        const leader = await cluster.leader();
        const standby = cluster.nodes().find((node) => node !== leader && node.isRunning());
        return startBalancer({ backends: [new URL(standby?.url ?? "").host] });
    };
    const targetAt = (url: string) => ({
        address: url,
        serverName: cluster.tls.serverName,
        caCertificatePem: cluster.tls.authorities,
    });
    const buildEnvironment = (url: string) => ({
        ...CREDENTIALS,
        VAULT_ADDR: url,
        VAULT_CACERT: cluster.tls.paths.authorities,
        VAULT_TLS_SERVER_NAME: cluster.tls.serverName,
        PORTCULLIS_SNAPSHOT_ROLE_ID_FILE: role.roleIdFile,
        PORTCULLIS_SNAPSHOT_SECRET_ID_FILE: role.secretIdFile,
        PORTCULLIS_SNAPSHOT_BUCKET: BUCKET,
        PORTCULLIS_SNAPSHOT_CLUSTER: "main",
        // One job saves through many addresses.
        PORTCULLIS_SNAPSHOT_SAVED_BY: "nightly",
        PORTCULLIS_SNAPSHOT_S3_ENDPOINT: at.moto.url,
    });
    const run = (url: string, ...args: readonly string[]) =>
        program.run(args, { ...buildEnvironment(url), VAULT_TOKEN: cluster.token });
    const succeeds = async (url: string, ...args: readonly string[]): Promise<void> => {
        const { code, err } = await run(url, ...args);
        assert.equal(code, 0, err);
    };

    before(async function () {
        haproxy = foundOrSkip(this, await findHaproxy());
        at = foundOrSkip(this, await ground());
        silent = await openSilentAddress();
        cluster = await at.cluster({
            nodes: 5,
            // Clusters of earlier releases have standbys that answer reads from their own, older data.
            change: (configuration) =>
                areNodesReachable
                    ? withFastAutopilot(configuration)
                    : withFastAutopilot(configuration)
                          .replace(/^api_addr .*$/m, `api_addr = "https://${silent.host}"`)
                          .replace(/^disable_standby_reads .*$/m, ""),
        });
        program = snapshotProgram(directory);
        await createBucket(at.moto.url, BUCKET);
        role = await prepareRole(directory, (await cluster.leader()).url, cluster.token);
        address = await startBalancer();
        assert.ok(await cluster.write("survivor", "still here"));
    });
    after(async () => {
        for (const balancer of balancers) await balancer.end("SIGKILL");
        await (at as Ground | undefined)?.close();
        await (silent as SilentAddress | undefined)?.close();
        rmSync(directory, { recursive: true, force: true });
    });

    for (const spread of ["random", "roundrobin"] as const) {
        it(`every download comes from the active node, with ${spread} spreading`, async () => {
            const url = await startBalancer({ algorithm: spread });
            for (let count = 0; count < 10; count += 1) {
                const node = await connectToActiveNode(targetAt(url));
                try {
                    await cluster.write("count", String(count));
                    const written = await node.readIndex();
                    assert.ok((await downloadAndVerify(node, cluster.token)).index >= written);
                } finally {
                    node.close();
                }
            }
            await succeeds(url, "save");
        });
    }

    it("the active node is found again after the balancer closes an idle connection, and after it steps down", async () => {
        const node = await connectToActiveNode(
            targetAt(await startBalancer({ algorithm: "roundrobin", idleTimeout: 1 })),
        );
        const isActive = async (): Promise<boolean> =>
            (await node.server.call("GET", "sys/health", anySchema, { acceptStatuses: [429] })).status ===
            200;
        try {
            await sleep(1_500);
            assert.equal(await isActive(), true);
            const leader = await cluster.leader();
            await leader.request("PUT", "sys/step-down", { token: cluster.token });
            await pollUntil("another node leads", 30_000, async () => {
                // Keeps the connection from being idle.
                await isActive();
                return (await leader.health()) === 429;
            });
            await downloadAndVerify(node, cluster.token);
            assert.equal(await isActive(), true);
        } finally {
            node.close();
        }
    });

    it("a restore brings the data back", async () => {
        await cluster.write("restored", "before");
        await succeeds(address, "save");
        await cluster.write("restored", "after");
        await succeeds(address, "restore", "latest", "--confirm", "main");
        assert.equal(await cluster.read("restored"), "before");
    });

    it("a file is restored to the cluster that it is from, also under another leader, and to no other of several nodes", async () => {
        const file = join(directory, "own.snap");
        const leader = await cluster.leader();
        writeFileSync(
            file,
            (await leader.request("GET", "sys/storage/raft/snapshot", { token: cluster.token })).bytes,
        );
        await cluster.write("restored", "after the file");
        await leader.stop();
        await leader.start();
        await succeeds(address, "restore", "--file", file, "--confirm", cluster.name);
        assert.equal(await cluster.read("restored"), "before");

        const foreign = resolve("test/unit/provider/vault/snapshot/openbao-2.6.2.archive");
        const { events } = await run(address, "restore", "--file", foreign, "--confirm", cluster.name);
        assert.match(String(events.at(-1)?.problem), /is from another cluster, and this one has 5 nodes/);
    });

    it("a tunnel to a standby is refused with a remedy, and a tunnel to the active node works", async () => {
        const { code, events } = await run(await tunnelToStandby(), "save");
        assert.equal(code, 1);
        assert.match(String(events.at(-1)?.problem), /all reached a standby.* did not answer in time/);
        assert.match(String(events.at(-1)?.remedy), /point it at the load balancer or the active node/);
        await succeeds(
            await startBalancer({ backends: [new URL((await cluster.leader()).url).host] }),
            "save",
        );
    });

    it("a save that starts as the leader dies comes from the next one", async () => {
        const leader = await cluster.leader();
        await leader.kill();
        await succeeds(address, "save");
        await leader.start();
        await pollUntil("it is back", 30_000, async () => (await leader.health()) === 429);
    });

    // This revokes the root token, until the restore below brings it back.
    it("VaultInitialization takes the cluster over and follows changes, and an upgrade gets its snapshot", async () => {
        const authority = createOpensslAuthority(join(directory, "people"));
        const [alice, bob] = [authority.client("alice"), authority.client("bob")];
        const tunnel = await tunnelToStandby();
        const contextWith = (recoveryToken = "") => ({
            ...contextOf(alice),
            client: loadVaultAccess(() => undefined, {
                VAULT_CLIENT_CERT: alice.certificate,
                VAULT_CLIENT_KEY: alice.privateKey,
                PORTCULLIS_VAULT_RECOVERY_TOKEN: recoveryToken,
            }),
        });
        const inputsWith = (url: string, people: Record<string, typeof alice>) =>
            checkedInputs({
                ...targetAt(url),
                owner: "platform/test vault",
                adopt: true,
                secretsManager: { prefix: "unused", region: "eu-west-3" },
                administrators: Object.entries(people).map(([name, { certificatePem }]) => ({
                    name,
                    certificatePem,
                })),
            });
        const created = await vaultInitialization.create(
            inputsWith(address, { alice }),
            contextWith(cluster.token),
        );
        let { state } = created;
        for (let count = 0; count < 4; count += 1) {
            const inputs = inputsWith(
                count % 4 < 2 ? address : tunnel,
                count % 2 === 0 ? { alice, bob } : { alice },
            );
            state = await vaultInitialization.update(created.id, state, inputs, contextWith());
            const read = await vaultInitialization.read(created.id, state, contextWith());
            assert.deepEqual([read?.state.condition, read?.state.drifted], ["ready", []]);
        }

        const folder = join(directory, "before-upgrade");
        const release: NodeReleaseInputs = {
            cluster: cluster.name,
            nodes: 5,
            image: "ubuntu (ami-1)",
            program: "2.6.2",
            content: "0",
            architecture: "x86_64",
            instanceTypes: ["m6i.large"],
            rolling: true,
            region: "eu-west-3",
            providerRegion: "eu-west-3",
            snapshot: { folder, ...targetAt(address) },
        };
        const context = { ...contextWith(), client: () => contextWith().client };
        await nodeRelease.update("vault", release, { ...release, image: "ubuntu (ami-2)" }, context);
        await checkArchive(createReadStream(join(folder, readdirSync(folder).sort().at(-1) ?? "")));
    });

    describe("and after the loss of all nodes, with new ones that they can reach", () => {
        const save = (url: string, watch?: (text: string) => void) =>
            program.run(["save"], buildEnvironment(url), watch);

        it("a restore brings the cluster back into one new node, which the others join", async () => {
            for (const balancer of balancers.splice(0)) await balancer.end("SIGKILL");
            for (const node of cluster.nodes()) await cluster.destroy(node);

            areNodesReachable = true;
            const first = await cluster.add();
            const { token: VAULT_TOKEN } = await initialiseVault(first.url);
            const restored = await program.run(["restore", "latest", "--confirm", "main"], {
                ...buildEnvironment(first.url),
                VAULT_TOKEN,
            });
            assert.equal(restored.code, 0, restored.err);
            // Until it starts anew, it speaks to other nodes by keys that the snapshot has replaced.
            await first.stop();
            await first.start();
            await Promise.all([cluster.add(), cluster.add()]);
            await cluster.waitUntilSettled();
            assert.equal((await cluster.servers()).length, 3);
            // By the root token of before: tokens are those of the snapshot.
            assert.equal(await cluster.read("survivor"), "still here");
            assert.equal(await cluster.write("after", "the loss"), true);
        });

        it("a save comes from the node that leads, whichever was asked, under the one name of all certificates", async () => {
            const stored = await objectKeys(at.moto.url, BUCKET);
            const leader = await cluster.leader();
            for (const node of cluster.nodes()) {
                const saved = await save(node.url);
                assert.equal(saved.code, 0, saved.err);
                assert.equal(saved.events[0]?.address, leader.url);
            }
            assert.equal((await objectKeys(at.moto.url, BUCKET)).length, stored.length + 6);
            // Names hold at the leader too: that it is called by its address makes no other name good.
            const [standby] = cluster.nodes().filter((node) => node !== leader);
            const wrong = await program.run(["save"], {
                ...buildEnvironment(standby?.url ?? ""),
                VAULT_TLS_SERVER_NAME: "other.test",
            });
            assert.equal(wrong.code, 1);
            assert.match(String(wrong.events.at(-1)?.problem), /TLS certificate of .* could not be verified/);
        });

        it("a stored snapshot of another cluster is refused before anything is sent", async () => {
            const manifest = `/${BUCKET}/${[...(await objectKeys(at.moto.url, BUCKET))].sort().at(-1) ?? ""}`;
            const text = await s3Call(at.moto.url, "GET", manifest);
            await s3Call(at.moto.url, "PUT", manifest, text.replace(/("clusterId": ")[^"]{8}/, "$100000000"));
            try {
                const foreign = await run(
                    (await cluster.leader()).url,
                    "restore",
                    manifest.replaceAll(/^.*\/|\.snap\.json$/g, ""),
                    "--confirm",
                    "main",
                );
                assert.equal(foreign.code, 1, foreign.err);
                assert.match(
                    String(foreign.events.at(-1)?.problem),
                    /from another cluster, and this one has 3 nodes.*Nothing was sent\./,
                );
                const names = foreign.events.map(({ event }) => event);
                assert.deepEqual(names, ["active-node", "failed"]);
            } finally {
                await s3Call(at.moto.url, "PUT", manifest, text);
            }
        });

        it("a save stores nothing if the leader dies under it; the next one is the new leader's", async () => {
            await cluster.call("PUT", "sys/mounts/bulk", { body: { type: "kv", options: { version: "1" } } });
            const value = randomBytes(384 * 1024).toString("base64");
            for (let index = 0; index < 90; index += 1) {
                await cluster.call("PUT", `bulk/${index}`, {
                    body: { value: `${index}${value.slice(index * 7)}` },
                });
            }
            const stored = await objectKeys(at.moto.url, BUCKET);
            const leader = await cluster.leader();
            let killed = false;
            const saved = await save(leader.url, (text) => {
                if (killed || !text.includes('"streaming"')) return;
                killed = true;
                leader.process().signal("SIGKILL");
            });
            assert.equal(killed, true);
            assert.equal(saved.code, 1, saved.err);
            assert.match(
                String(saved.events.at(-1)?.problem),
                /No answer to GET sys\/storage\/raft\/snapshot/,
            );
            assert.deepEqual(await objectKeys(at.moto.url, BUCKET), stored);
            assert.equal(await uploadsIn(at.moto.url, BUCKET), 0);

            const [other] = cluster.nodes().filter((node) => node.isRunning());
            const next = await save(other?.url ?? "");
            assert.equal(next.code, 0, next.err);
            assert.notEqual(next.events[0]?.address, leader.url);
            assert.equal((await objectKeys(at.moto.url, BUCKET)).length, stored.length + 2);
        });
    });
});
