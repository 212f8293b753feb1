/** Replaces all nodes of a real cluster between two saves, which have no name, as on the start page. */
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { after, describe, it } from "mocha";
import { z } from "zod";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { startVaultCluster } from "../../../../tools/services/vault/vault-cluster";
import { foundOrSkip } from "../../../support/shared/skip";
import { snapshotGround } from "../../../support/vault/snapshot/snapshot-ground";
import { snapshotProgram } from "../../../support/vault/snapshot/snapshot-program";
import { prepareRole } from "../../../support/vault/snapshot/snapshot-role";

const manifestSchema = z.object({ id: z.string(), clusterId: z.string(), nodes: z.array(z.string()) });
const resultSchema = z.object({ manifest: manifestSchema });

for (const [product, find] of Object.entries({ OpenBao: findOpenBao, Vault: findVault })) {
    describe(`the snapshots of ${product}`, function () {
        this.timeout(300_000);
        const ends: (() => unknown)[] = [];
        after(async () => {
            for (const end of ends.reverse()) await end();
        });

        it("stay one series through a rolling replacement of all nodes", async function () {
            const program = foundOrSkip(this, await find());
            const ground = foundOrSkip(this, await snapshotGround({ program, kms: true }));
            ends.push(ground.close);
            const directory = join(ground.directory, "cluster");
            mkdirSync(directory);
            const cluster = await startVaultCluster({ program, moto: ground.moto, directory, nodes: 3 });
            ends.push(cluster.close);
            const role = await prepareRole(directory, (await cluster.leader()).url, cluster.token);
            const run = async (line: string): Promise<unknown> => {
                const { code, out, err } = await snapshotProgram(directory).run(line.split(" "), {
                    ...ground.environment,
                    VAULT_ADDR: (await cluster.leader()).url,
                    VAULT_CACERT: cluster.tls.paths.authorities,
                    VAULT_TLS_SERVER_NAME: cluster.tls.serverName,
                    VAULT_TOKEN: cluster.token,
                    PORTCULLIS_SNAPSHOT_ROLE_ID_FILE: role.roleIdFile,
                    PORTCULLIS_SNAPSHOT_SECRET_ID_FILE: role.secretIdFile,
                });
                assert.equal(code, 0, err);
                return JSON.parse(out);
            };

            const first = resultSchema.parse(await run("save")).manifest;
            for (const old of cluster.nodes()) {
                await cluster.add();
                await cluster.waitUntilSettled();
                await cluster.remove(old.id);
                await cluster.destroy(old);
            }
            await pollUntil("it takes a write", 60_000, () => cluster.write("shop", "saved"));
            const second = resultSchema.parse(await run("save")).manifest;
            assert.equal(second.clusterId, first.clusterId);
            assert.ok(!second.nodes.some((node) => first.nodes.includes(node)));

            assert.ok(await cluster.write("shop", "overwritten"));
            const restored = resultSchema.parse(await run("restore latest --confirm main")).manifest;
            assert.equal(restored.id, second.id);
            await pollUntil(
                "the secret is back",
                60_000,
                async () => (await cluster.readAll(["shop"]))[0] === "saved",
            );
            await run("save");
            assert.deepEqual(await run("prune --keep-last 1"), { kept: 1, deleted: [second.id, first.id] });
        });
    });
}
