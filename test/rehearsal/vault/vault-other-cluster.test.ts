/** A stack knows its Vault cluster: on the real engine, with an address that leads to one OpenBao after another. */
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { join, resolve } from "node:path";
import { Readable } from "node:stream";
import { beforeEach, describe, it } from "mocha";
import { z } from "zod";
import { sendSnapshot } from "../../../cli/vault/snapshot/restore/send";
import { createVaultAgent } from "../../../provider/vault/client/transport";
import { CliProfile } from "../../../sdk/aws";
import { VaultInitialization, type VaultInitializationArgs } from "../../../sdk/vault";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { pollUntil } from "../../../tools/services/shared/poll";
import { renderStaticSeal } from "../../../tools/services/vault/seals";
import {
    callVaultApi,
    sendVaultRequest,
    getHealthStatus,
    initialiseVault,
} from "../../../tools/services/vault/vault-calls";
import { changesOf, skipWherePlain } from "../../support/shared/deployment";
import { failureOf, toldBy } from "../../support/shared/secrets";
import type { VaultGate } from "../../support/vault/vault-gate";
import { signedIn } from "../../support/vault/vault-root";
import { useVaultScene, type VaultScene } from "../../support/vault/vault-scene";

const URN = "urn:pulumi:test::gatehouse::pulumi-nodejs:dynamic/vault:VaultInitialization::vault";

describe("a stack that has initialised a Vault cluster", function () {
    this.timeout(360_000);
    let scene: VaultScene;
    let directory: string;
    let gate: VaultGate;
    let stack: EngineStack;

    const program =
        (more: () => Partial<VaultInitializationArgs> = () => ({})) =>
        () => {
            const vault = new VaultInitialization("vault", {
                address: gate.url,
                nodes: 1,
                caCertificatePem: scene.authority.certificatePem,
                pgpKeys: scene.pgp.holders.map(({ publicKey }) => publicKey),
                administrators: [{ name: "alice", certificatePem: scene.alice.certificatePem }],
                ...more(),
            });
            return Promise.resolve({ shares: vault.encryptedShares, clusterId: vault.clusterId });
        };
    const open = async (certificate: string, privateKey: string): Promise<EngineStack> =>
        openStack({
            project: "gatehouse",
            stack: "test",
            program: program(),
            directory: join(directory, "stack"),
            workDir: resolve(__dirname, "..", "..", ".."),
            cli: await findPulumi(),
            environment: {
                VAULT_CLIENT_CERT: certificate,
                VAULT_CLIENT_KEY: privateKey,
                VAULT_CACERT: "",
                PORTCULLIS_VAULT_RECOVERY_TOKEN: "",
            },
        });
    /** All have the same seal key, so that each can restore the snapshots of the others. */
    const emptyNode = async (): Promise<string> =>
        (await scene.emptyNode({ seal: renderStaticSeal(directory) })).server.url;
    const idAt = async (url: string): Promise<string> =>
        z.object({ cluster_id: z.string() }).parse(await callVaultApi(url, "GET", "sys/seal-status"))
            .cluster_id;
    const snapshotAt = async (url: string): Promise<Buffer> => {
        const token = await signedIn(url, scene.authority, scene.alice, "administrator-alice");
        return (await sendVaultRequest(`${url}/v1/sys/storage/raft/snapshot`, "GET", { token })).bytes;
    };
    const restore = async (address: string, token: string, snapshot: Buffer, id: string): Promise<void> => {
        const target = { address, caCertificatePem: scene.authority.certificatePem };
        const connection = { target, agent: createVaultAgent({ ...target, keepAlive: false }) };
        await sendSnapshot(connection, token, { chunks: Readable.from([snapshot]), size: snapshot.length });
        await pollUntil(
            "the restored cluster",
            30_000,
            async () => (await idAt(address)) === id && (await getHealthStatus(address)) === 200,
        );
    };

    useVaultScene(3, (set) => (scene = set));
    beforeEach(async function () {
        skipWherePlain(this);
        directory = mkdtempSync(join(scene.directory, "test-"));
        gate = await scene.gate(await emptyNode());
        stack = await open(scene.alice.certificate, scene.alice.privateKey);
    });

    it("refuses another cluster at its address in every operation, and names both", async () => {
        const { outputs } = await stack.up();
        const own = gate.target;
        gate.target = await emptyNode();
        const other = await scene.initialised(gate.target, { nodes: 1 });
        const both = new RegExp(`\\(${other.clusterId ?? ""}\\) is not the one .*\\(${await idAt(own)}\\)`);
        gate.reset();
        assert.match(toldBy(await failureOf(stack.refresh())), both);
        assert.match(toldBy(await failureOf(stack.preview())), both);
        assert.match(toldBy(await failureOf(stack.up())), both);
        assert.deepEqual([...new Set(gate.calls.map(({ path }) => path))], ["/v1/sys/seal-status"]);

        const withoutCertificate = await open("", "");
        gate.reset();
        assert.deepEqual(changesOf(await withoutCertificate.preview()), {});
        assert.deepEqual(gate.calls, []);
        assert.match(toldBy(await failureOf(withoutCertificate.up())), both);

        // The remedy: the same cluster at another address.
        stack = await open(scene.alice.certificate, scene.alice.privateKey);
        const corrected = await stack.up({ program: program(() => ({ address: own })) });
        assert.deepEqual(corrected.outputs, outputs);
    });

    it("keeps its shares and initialises nothing at an empty node, and goes on after a restore", async () => {
        const { outputs } = await stack.up();
        const [id, snapshot] = [await idAt(gate.target), await snapshotAt(gate.target)];
        const empty = await emptyNode();
        const moved = stack.preview({ program: program(() => ({ address: empty })) });
        assert.match(toldBy(await failureOf(moved)), new RegExp(`is not initialised.*${id}`));

        gate.target = empty;
        assert.match(toldBy(await stack.preview()), new RegExp(`is not initialised.*${id}`));
        await failureOf(stack.refresh({ expectNoChanges: true }));
        await stack.refresh();
        assert.match(toldBy(await failureOf(stack.up())), /is not initialised/);
        assert.equal(await getHealthStatus(empty), 501);

        await restore(empty, (await initialiseVault(empty)).token, snapshot, id);
        assert.deepEqual((await stack.up({ refresh: true })).outputs, outputs);
    });

    it("starts over with `--replace`, and gets its shares back with a snapshot of the first cluster", async () => {
        const { outputs } = await stack.up();
        const [id, snapshot] = [await idAt(gate.target), await snapshotAt(gate.target)];
        gate.target = await emptyNode();
        const second = await stack.up({ replace: [URN] });
        assert.equal(second.outputs.clusterId?.value, await idAt(gate.target));

        const token = await signedIn(gate.target, scene.authority, scene.alice, "administrator-alice");
        await restore(gate.target, token, snapshot, id);
        assert.match(
            toldBy(await failureOf(stack.up())),
            /is not the one .*`pulumi up --replace '\*\*::NAME'`/,
        );
        assert.deepEqual((await stack.up({ replace: [URN] })).outputs, outputs);
    });

    it("previews without delay where the cluster does not answer", async () => {
        await stack.up();
        gate.reset({ at: 0, when: "before", forGood: true });
        assert.deepEqual(changesOf(await stack.preview()), {});
        assert.deepEqual(gate.calls.map(({ path }) => path).sort(), [
            "/v1/auth/cert/login",
            "/v1/sys/seal-status",
        ]);
    });

    it("follows saved plans where the holders' keys are unknown at preview", async () => {
        const plan = join(directory, "plan.json");
        const withUnknownKeys = (region: string) =>
            program(() => {
                const { credentialProcess } = new CliProfile("profile", {
                    path: join(directory, "config"),
                    profile: "admin",
                    region,
                    roleArn: "arn:aws:iam::123456789012:role/admin",
                    signIn: { oidc: { url: "https://id.example.org", clientId: "cli" } },
                    command: ["portcullis"],
                });
                const keys = scene.pgp.holders.map(({ publicKey }) => publicKey);
                return { pgpKeys: credentialProcess.apply(() => keys) };
            });
        for (const region of ["eu-west-3", "eu-west-1"]) {
            // The shares are not exported here. The next test shows why.
            const exportId = async () => ({ clusterId: (await withUnknownKeys(region)()).clusterId });
            await stack.preview({ plan, program: exportId });
            await stack.up({ plan, program: exportId });
        }
    });

    it("keeps its shares if Pulumi 3.279 to 3.281 reject a saved plan that exports them", async () => {
        const plan = join(directory, "plan.json");
        await stack.preview({ plan });
        await assert.rejects(stack.up({ plan }), /shares\[<unknown>!=<secret>/);
        assert.equal(await getHealthStatus(gate.target), 200);
        const { outputs } = await stack.up();
        assert.equal(z.array(z.unknown()).parse(outputs.shares?.value).length, scene.pgp.holders.length);
    });
});
