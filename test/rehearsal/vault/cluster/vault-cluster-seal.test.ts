/** The key service away: a running server goes on, and one that starts stays sealed until it is back, and no longer. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { after, before, describe, it } from "mocha";
import { buildSystemdFiles } from "../../../../components/vault/vault-cluster/node/units";
import { pollUntil } from "../../../../tools/services/shared/poll";
import type { VaultCluster } from "../../../../tools/services/vault/vault-cluster";
import type { ClusterNode } from "../../../../tools/services/vault/vault-node";
import { InterceptingProxy } from "../../../support/vault/proxy";
import { ground, type Ground } from "../../../support/vault/cluster/cluster-ground";
import { foundOrSkip } from "../../../support/shared/skip";

/** What the unit says of a server that has ended. */
function restartsAfter(): number {
    const unit = buildSystemdFiles({
        product: "openbao",
        binary: { path: "/usr/bin/bao" },
        clusterName: "vault",
        nodes: 5,
        region: "eu-west-3",
        serverName: "vault.test",
        lifecycleHook: "leave",
        joinHook: "join",
        rolling: true,
        telemetry: false,
        kmsKeyArn: "",
        tlsSecretArn: "",
    }).find(({ path }) => path.endsWith("/openbao.service"));
    assert.match(unit?.text ?? "", /^Restart=always$/m);
    // Without this systemd gives up after five starts in ten seconds; with five seconds between them, never, by luck.
    assert.match(unit?.text ?? "", /^StartLimitIntervalSec=0$/m);
    return Number(/^RestartSec=(\d+)$/m.exec(unit?.text ?? "")?.[1]) * 1_000;
}

/** Does what systemd does by the unit, until told to stop: starts the server again whenever it has ended. */
function supervise(
    node: ClusterNode,
    pause: number,
): { readonly starts: () => number; readonly stop: () => Promise<void> } {
    let going = true;
    let starts = 0;
    const work = async (): Promise<void> => {
        while (going) {
            if (node.isRunning()) {
                await sleep(50);
                continue;
            }
            if (starts > 0) await sleep(pause);
            starts++;
            await node.start().catch(() => undefined);
        }
    };
    const done = work();
    return {
        starts: () => starts,
        stop: () => {
            going = false;
            return done;
        },
    };
}

describe("a server whose key service is away", function () {
    this.timeout(90_000);
    let at: Ground;
    /** Stands before the key service. */
    let keys: InterceptingProxy;
    let cluster: VaultCluster;
    let node: ClusterNode;

    before(async function () {
        at = foundOrSkip(this, await ground());
        keys = await new InterceptingProxy(at.moto.url).open();
        cluster = await at.cluster({ nodes: 1, moto: { ...at.moto, url: keys.url } });
        const [only] = cluster.nodes();
        assert(only);
        node = only;
        assert.equal(await cluster.write("kept", "value"), true);
    });
    after(async () => {
        await (keys as InterceptingProxy | undefined)?.close();
        await (at as Ground | undefined)?.close();
    });

    const returned = () =>
        pollUntil(
            "it is active and has its data",
            30_000,
            async () => (await cluster.read("kept")) === "value",
        );

    it("goes on where it is unsealed already", async () => {
        await keys.close();
        assert.equal(await cluster.write("without", "keys"), true);
        assert.equal(await node.health(), 200);
        await keys.open();
    });

    it("stays sealed where it cannot decrypt, and opens by itself once it can", async () => {
        await node.stop();
        keys.intercept(({ headers }) =>
            headers["x-amz-target"] === "TrentService.Decrypt" ? "refuse" : undefined,
        );
        await node.start();
        await sleep(3_000);
        assert.equal(await node.health(), 503);
        await assert.rejects(cluster.read("kept"));
        keys.intercept();
        await returned();
    });

    it("ends where nothing answers at its start, and serves once its unit has started it after the return", async () => {
        await node.stop();
        await keys.close();
        const unit = supervise(node, restartsAfter());
        try {
            await pollUntil("it was started twice", 30_000, () => Promise.resolve(unit.starts() >= 2));
            assert.equal(await node.health(), 0);
            assert.equal(node.isRunning(), false);
            await keys.open();
            await returned();
        } finally {
            await unit.stop();
        }
    });
});
