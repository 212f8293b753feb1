/** Vault behind Tinyproxy: real servers over TLS, and for snapshots a bucket and a Pushgateway. */
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { after, before, describe, it } from "mocha";
import { listen } from "../../../../emulators/shared/listening";
import {
    findTinyproxy,
    startTinyproxy,
    type RunningProxy,
} from "../../../../tools/services/shared/tinyproxy";
import { withEnvironment } from "../../../support/shared/environment";
import { foundOrSkip } from "../../../support/shared/skip";
import { fill, snapshotGround, type SnapshotGround } from "../../../support/vault/snapshot/snapshot-ground";
import { snapshotProgram } from "../../../support/vault/snapshot/snapshot-program";
import { signedIn } from "../../../support/vault/vault-root";
import { useVaultScene, type VaultScene } from "../../../support/vault/vault-scene";

describe("Vault behind a proxy", function () {
    this.timeout(400_000);
    let proxy: RunningProxy;
    let at: SnapshotGround;
    const ends: (() => Promise<void>)[] = [];

    before(async function () {
        proxy = await startTinyproxy(foundOrSkip(this, await findTinyproxy()));
        ends.push(proxy.end);
        at = foundOrSkip(this, await snapshotGround());
        ends.push(at.close);
        await fill(at.bao.url, at.rootToken, 3);
    });
    after(() => Promise.all(ends.map((end) => end())));

    const run = (args: readonly string[], more = {}) =>
        snapshotProgram(at.directory).run(args, {
            ...at.environment,
            VAULT_ADDR: at.bao.url,
            ...proxy.environment,
            ...more,
        });
    const tunnel = (): string => `CONNECT ${new URL(at.bao.url).host}`;

    it("saves, reports and restores through it", async () => {
        const gateway = await listen(
            createServer((request, response) => request.resume().on("end", () => response.end())),
        );
        ends.push(gateway.close);
        const metrics = `http://127.0.0.1:${gateway.port}`;
        const saving = await run(["save", "--push-metrics", metrics]);
        assert.equal(saving.code, 0, saving.err);
        const requests = proxy.takeRequests();
        assert.ok(requests.includes(tunnel()));
        assert.ok(
            requests.some(
                (line) => line.startsWith(`PUT ${at.s3.url}/${at.bucket}/`) && line.includes("partNumber"),
            ),
        );
        assert.equal(
            requests.at(-1)?.split("/source@")[0],
            `PUT ${metrics}/metrics/job/portcullis-snapshot-save/cluster/main`,
        );

        const restoring = await run(["restore", "latest", "--confirm", "main"], {
            VAULT_TOKEN: at.rootToken,
        });
        assert.equal(restoring.code, 0, restoring.err);
        assert.ok(proxy.takeRequests().includes(tunnel()));
    });

    it("does not keep trying a wrong password of the proxy", async () => {
        const { code, err } = await run(["save"], { https_proxy: `ada:hidden@${proxy.host}` });
        assert.ok(
            err.includes(`the proxy http://${proxy.host} requires a valid user name and password`),
            err,
        );
        assert.doesNotMatch(err, /hidden/);
        assert.notEqual(code, 0);
        // The search for the active node opens another connection every 100 ms until one has answered.
        assert.ok(proxy.takeRequests().filter((line) => line === tunnel()).length < 10);
    });

    describe("VaultInitialization", () => {
        let scene: VaultScene;
        useVaultScene(3, (set) => (scene = set));

        it("initialises a server, and its administrator signs in with a client certificate", async () => {
            const address = (await scene.emptyNode()).server.url;
            const expected = `CONNECT ${new URL(address).host}`;
            proxy.takeRequests();
            await withEnvironment(proxy.environment, async () => {
                await scene.initialised(address);
                assert.deepEqual([...new Set(proxy.takeRequests())], [expected]);
                await signedIn(address, scene.authority, scene.alice, "administrator-alice");
                assert.deepEqual(proxy.takeRequests(), [expected]);
            });
        });
    });
});
