/** OpenBao 2.7 with its seal plugin: on a node that boots from its user data, and as an upgrade from 2.6. */
import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { packService } from "../../../../components/vault/vault-cluster/node/service";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findCloudInit } from "../../../../tools/services/vault/cloud-init";
import {
    findOpenBao,
    NEWEST_OPENBAO_VERSION,
    type VaultProgram,
} from "../../../../tools/services/vault/programs";
import { findSealPlugin, type SealPluginFile } from "../../../../tools/services/vault/seal-plugin";
import { foundOrSkip } from "../../../support/shared/skip";
import { startNodeMachine, type BootedNode } from "../../../support/vault/cluster/booted-node";
import { ground, type Ground } from "../../../support/vault/cluster/cluster-ground";

describe("OpenBao's seal plugin", function () {
    this.timeout(600_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-seal-plugin-"));
    let at: Ground;
    let program: VaultProgram;
    let sealPlugin: SealPluginFile;
    let booted: BootedNode | undefined;

    before(async function () {
        program = foundOrSkip(this, await findOpenBao(NEWEST_OPENBAO_VERSION));
        sealPlugin = foundOrSkip(this, await findSealPlugin());
        at = foundOrSkip(this, await ground());
    });
    after(async () => {
        await booted?.close();
        // Undefined if the suite was skipped.
        await (at as Ground | undefined)?.close();
        rmSync(directory, { recursive: true, force: true });
    });

    it("unseals a booted node, which starts nothing while the file has another digest", async function () {
        const path = "/usr/lib/openbao-plugin-kms-aws";
        const node = foundOrSkip(
            this,
            await startNodeMachine({
                directory,
                program,
                sealPlugin: { path, sha256: sealPlugin.sha256 },
                moto: at.moto,
                cloudInit: foundOrSkip(this, await findCloudInit()),
            }),
        );
        booted = node;
        const { root, run } = node.machine();
        const output = async (script: string): Promise<string> =>
            (await run(["sh", "-c", script])).stdout.trim();
        const waitForHealth = (status: number) =>
            pollUntil(
                `the health is ${status}`,
                90_000,
                async () => (await node.ask("GET", "sys/health")).status === status,
            );

        writeFileSync(join(root, path), "another program");
        await node.putSecret();
        await node.putService(packService().value);
        await node.cloudInit();
        await pollUntil("the plugin is refused", 90_000, async () =>
            (await output("journalctl -o cat -u portcullis-boot")).includes("the seal plugin has the digest"),
        );
        assert.equal(await output("systemctl is-active openbao"), "inactive");
        assert.equal(await output("ls -A /usr/local/lib/portcullis/plugins"), "");

        copyFileSync(sealPlugin.path, join(root, path));
        await waitForHealth(501);
        const body = { recovery_shares: 1, recovery_threshold: 1 };
        assert.equal((await node.ask("PUT", "sys/init", { body })).status, 200);
        await waitForHealth(200);

        const plugin = await output("pgrep -x kms-aws");
        await output("systemctl kill --kill-who=main --signal=KILL openbao");
        await pollUntil(
            "the plugin has ended",
            30_000,
            async () => !(await output("pgrep -x kms-aws")).split("\n").includes(plugin),
        );
        await waitForHealth(200);
        assert.match(await output("pgrep -x kms-aws"), /^\d+$/);
    });

    it("carries a cluster's data from 2.6 to 2.7", async () => {
        // Only the real plugin can read what the built-in seal wrote: with the stand-in, the first step is left out.
        const cluster = await at.cluster({ nodes: 1, ...(!sealPlugin.isReal && { sealPlugin }) });
        assert.equal(await cluster.write("old", "from 2.6"), true);
        for (const release of [...(sealPlugin.isReal ? [{ sealPlugin }] : []), { program, sealPlugin }]) {
            const old = await cluster.leader();
            await cluster.add(release);
            await cluster.waitUntilSettled();
            await cluster.remove(old.id);
            await cluster.destroy(old);
        }
        const node = await cluster.leader();
        await node.stop();
        await node.start();
        await pollUntil("it has unsealed itself", 30_000, async () => (await node.health()) === 200);
        assert.ok(
            (await node.request("GET", "sys/health")).text.includes(`"version":"${NEWEST_OPENBAO_VERSION}"`),
        );
        assert.equal(await cluster.read("old"), "from 2.6");
    });
});
