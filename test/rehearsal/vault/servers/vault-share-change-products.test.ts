/** A holder leaves, on each product as VaultCluster configures it: through a standby, and across a crash of the leader. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, afterEach, before, describe, it } from "mocha";
import { vaultInitialization } from "../../../../provider/vault/initialization/initialization";
import { ROTATION_PATHS } from "../../../../provider/vault/shares/rotation-api";
import { findMoto, startMoto, type RunningMoto } from "../../../../tools/services/aws/moto";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findOpenBao, findVault, NEWEST_OPENBAO_VERSION } from "../../../../tools/services/vault/programs";
import { findSealPlugin } from "../../../../tools/services/vault/seal-plugin";
import { startVaultCluster, type VaultCluster } from "../../../../tools/services/vault/vault-cluster";
import { foundOrSkip } from "../../../support/shared/skip";
import { checkedInputs, contextOf } from "../../../support/vault/initialization-context";
import { findKeyring, runHoldersStep } from "../../../support/vault/share-holders";
import { useVaultScene, type VaultScene } from "../../../support/vault/vault-scene";

const PRODUCTS = [
    ["OpenBao 2.6", findOpenBao, undefined],
    ["OpenBao 2.7", () => findOpenBao(NEWEST_OPENBAO_VERSION), findSealPlugin],
    ["Vault", findVault, undefined],
] as const;

describe("a change of recovery shares on a cluster", function () {
    this.timeout(240_000);
    let scene: VaultScene;
    let moto: RunningMoto | undefined;
    let running: VaultCluster | undefined;

    useVaultScene(4, (set) => (scene = set), { byGpg: true });
    before(async function () {
        moto = await startMoto(foundOrSkip(this, await findMoto()));
    });
    afterEach(() => running?.close());
    after(() => moto?.end("SIGKILL"));

    for (const [title, findProgram, findPlugin] of PRODUCTS) {
        it(`works on ${title}`, async function () {
            assert.ok(moto);
            const { home } = foundOrSkip(this, findKeyring(scene.pgp));
            const program = foundOrSkip(this, await findProgram());
            const sealPlugin = findPlugin && foundOrSkip(this, await findPlugin());
            const directory = mkdtempSync(join(scene.directory, "c-"));
            const cluster = await startVaultCluster({ program, sealPlugin, moto, directory, nodes: 2 });
            running = cluster;
            const leader = await cluster.leader();
            const standby = cluster.nodes().find((node) => node !== leader);
            assert.ok(standby);
            const { product } = program;
            const { serverName, authorities, paths } = cluster.tls;
            const audit = {
                path: "file",
                type: "file",
                options: { file_path: join(directory, "audit.log") },
            };
            const declare = (holders: readonly number[]) =>
                checkedInputs(
                    scene.given(standby.url, {
                        product,
                        serverName,
                        caCertificatePem: authorities,
                        nodes: 3,
                        adopt: true,
                        auditDevices: product === "vault" ? [audit] : undefined,
                        pgpKeys: holders.map((index) => scene.pgp.holders[index]?.publicKey),
                    }),
                );
            const adoption = contextOf(scene.alice, { recoveryToken: cluster.token });
            let { state } = await vaultInitialization.create(declare([0, 1, 2]), adoption);
            const up = async (holders: readonly number[]) => {
                state = await vaultInitialization.update("", state, declare(holders), contextOf(scene.alice));
                writeFileSync(join(directory, "change.json"), JSON.stringify(state.shareChange ?? {}));
                return state.shareStep;
            };
            const environment = {
                VAULT_ADDR: standby.url,
                VAULT_CACERT: paths.authorities,
                VAULT_TLS_SERVER_NAME: serverName,
                GNUPGHOME: home,
            };
            const machine = { program, directory, environment };

            const shares = cluster.recoveryShares.map((input, index) => {
                const recipient = scene.pgp.holders[index]?.fingerprint ?? "";
                return execFileSync("gpg", ["--homedir", home, "-qer", recipient], { input }).toString(
                    "base64",
                );
            });
            writeFileSync(join(directory, "shares.json"), JSON.stringify(shares));

            // The second update cancels the attempt of the first.
            await up([0, 1, 2, 3]);
            await up([3, 1, 2]);
            const seen = await runHoldersStep(machine, "consent", [1, 2]);
            assert.match(seen, new RegExp(`Fingerprints.*${scene.pgp.holders[3]?.fingerprint}`));
            assert.equal(await up([3, 1, 2]), "verification");

            await leader.kill();
            await leader.start();
            await pollUntil("one node is active, and the other follows it", 60_000, async () => {
                const path = `${ROTATION_PATHS[product].base}/init`;
                return (
                    (await standby.request("GET", path, { token: state.shareChange?.token })).status === 200
                );
            });
            assert.equal(await up([3, 1, 2]), "consent");
            assert.equal(state.encryptedShares, undefined);

            await runHoldersStep(machine, "consent", [1, 2]);
            await up([3, 1, 2]);
            const newShares = state.shareChange?.encryptedShares;
            await runHoldersStep(machine, "verification", [0, 1]);
            assert.equal(await up([3, 1, 2]), undefined);
            assert.equal(newShares?.length, 3);
            assert.deepEqual(state.encryptedShares, newShares);
            assert.deepEqual(
                (await vaultInitialization.read("", state, contextOf(scene.alice)))?.state,
                state,
            );
        });
    }
});
