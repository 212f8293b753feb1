/** Save, drill and restore from a file on each supported server, sealed by a KMS that the machine does not trust. */
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import { basename, dirname, join } from "node:path";
import { after, before, describe, it } from "mocha";
import { listen } from "../../../../emulators/shared/listening";
import { checkSnapshotFile, restoreFile } from "../../../../cli/vault/snapshot/restore/restore-file";
import { findFreePorts } from "../../../../tools/services/shared/server";
import { findOpenBao, findVault, NEWEST_OPENBAO_VERSION } from "../../../../tools/services/vault/programs";
import { findSealPlugin, type SealPluginFile } from "../../../../tools/services/vault/seal-plugin";
import { renderKmsSeal } from "../../../../tools/services/vault/seals";
import { callVaultApi, sendVaultRequest } from "../../../../tools/services/vault/vault-calls";
import { foundOrSkip } from "../../../support/shared/skip";
import { Drills, eventsOf } from "../../../support/vault/snapshot/drills";
import { AGENT_KEY_ID, startPodIdentityAgent } from "../../../support/vault/snapshot/pod-identity-agent";
import { createBucket, s3Call } from "../../../support/vault/snapshot/s3-calls";
import { InterceptingProxy } from "../../../support/vault/proxy";
import { snapshotGround, type SnapshotGround } from "../../../support/vault/snapshot/snapshot-ground";
import { snapshotProgram, type SnapshotProgram } from "../../../support/vault/snapshot/snapshot-program";

const SERVERS = [
    { title: "OpenBao 2.6", find: () => findOpenBao(), needsPlugin: false },
    { title: "Vault 2.0", find: findVault, needsPlugin: false },
    {
        title: "OpenBao 2.7 with a seal plugin",
        find: () => findOpenBao(NEWEST_OPENBAO_VERSION),
        needsPlugin: true,
    },
];

function pluginBlock({ path, sha256 }: SealPluginFile): string {
    return `plugin_directory = "${dirname(path)}"
plugin "kms" "awskms" {\n  command = "${basename(path)}"\n  sha256sum = "${sha256}"\n}\n`;
}

for (const { title, find, needsPlugin } of SERVERS) {
    describe(`snapshots of ${title}`, function () {
        this.timeout(600_000);
        let at: SnapshotGround;
        let kms: InterceptingProxy | undefined;
        let plugin: SealPluginFile | undefined;
        let program: SnapshotProgram;
        let drills: Drills;
        const drill = (more: string, args: readonly string[] = [], environment = {}) => {
            const file = join(at.directory, "kms-seal.hcl");
            writeFileSync(
                file,
                `${more}${renderKmsSeal({ ...at.moto, url: kms?.url ?? "" }, at.sealKeyArn ?? "")}`,
            );
            return drills.run({
                args: ["--seal-file", file, ...args],
                environment: { NODE_EXTRA_CA_CERTS: at.caFile, ...environment },
            });
        };

        before(async function () {
            const server = foundOrSkip(this, await find());
            if (needsPlugin) plugin = foundOrSkip(this, await findSealPlugin());
            const more = `cluster_name = "production"\n${plugin === undefined ? "" : pluginBlock(plugin)}`;
            at = foundOrSkip(this, await snapshotGround({ program: server, kms: true, extraConfig: more }));
            kms = await new InterceptingProxy(at.moto.url, { tls: at.certificate }).open();
            program = snapshotProgram(at.directory);
            drills = await Drills.prepare(at, program);
        });
        after(async () => {
            await kms?.close();
            await (at as SnapshotGround | undefined)?.close();
        });

        it("pass a drill without --isolated, on Pod Identity, whose server trusts what Node trusts", async () => {
            const agent = await startPodIdentityAgent(at.directory);
            const signers = new Set<string>();
            const recordSigner = ({ headers }: IncomingMessage): undefined => {
                const [, key, service] =
                    /Credential=(\w+)\/\d+\/[\w-]+\/(\w+)/.exec(headers.authorization ?? "") ?? [];
                signers.add(`${service} ${key}`);
            };
            for (const proxy of [kms, at.s3]) proxy?.intercept(recordSigner);
            const run = await drill(plugin === undefined ? "" : pluginBlock(plugin), [], {
                AWS_ACCESS_KEY_ID: "",
                AWS_SECRET_ACCESS_KEY: "",
                ...agent.environment,
            }).finally(agent.close);
            assert.equal(run.code, 0, run.err);
            assert.ok(signers.delete(`s3 ${AGENT_KEY_ID}`));
            // The stand-in for the plugin does not call KMS.
            assert.ok(signers.delete(`kms ${AGENT_KEY_ID}`) || needsPlugin);
            assert.deepEqual([...signers], []);
            assert.deepEqual(eventsOf(run), ["whole", "starting", "started", "taken", "answering"]);
            drills.nothingLeft(run);
        });

        it("are restored from a file", async () => {
            const [file, token] = [join(at.directory, "saved.snap"), at.rootToken];
            writeFileSync(
                file,
                (await sendVaultRequest(`${at.bao.url}/v1/sys/storage/raft/snapshot`, "GET", { token }))
                    .bytes,
            );
            await callVaultApi(at.bao.url, "PUT", "sys/policies/acl/later", {
                token,
                body: { policy: "# later" },
            });
            const run = await program.run(["restore", "--file", file, "--confirm", "production"], {
                VAULT_ADDR: at.bao.url,
                VAULT_CACERT: at.caFile,
                VAULT_TOKEN: token,
            });
            assert.equal(run.code, 0, run.err);
            await assert.rejects(
                callVaultApi(at.bao.url, "GET", "sys/policies/acl/later", { token }),
                /HTTP 404/,
            );
        });

        // The stand-in for the plugin names no key.
        if (!needsPlugin) {
            it("are not restored from a file of the same cluster, if that names another seal key", async () => {
                const file = await checkSnapshotFile(join(at.directory, "saved.snap"));
                const restored = restoreFile({
                    vault: { address: at.bao.url, caCertificatePem: readFileSync(at.caFile, "utf8") },
                    token: at.rootToken,
                    file: { ...file, sealKey: `${file.sealKey ?? ""}0` },
                    report: () => undefined,
                });
                await assert.rejects(restored, /seal key .* is not the snapshot's/);
            });
        }

        if (!needsPlugin) return;

        it("pass a drill that downloads the plugin, and none without it or with another digest", async () => {
            const { path = "", sha256 = "" } = plugin ?? {};
            const [port = 0] = await findFreePorts(1);
            const tls = { cert: at.certificate.certificatePem, key: at.certificate.privateKeyPem };
            const mirror = await listen(
                createServer(tls, ({ url }, outgoing) => {
                    if (url === "/file") outgoing.end(readFileSync(path));
                    else outgoing.writeHead(url === "/release" ? 302 : 404, { location: "/file" }).end();
                }),
                port,
            );
            const withPlugin = (name: string, digest: string) =>
                drill("", [
                    "--seal-plugin",
                    `https://127.0.0.1:${port}/${name}`,
                    "--seal-plugin-sha256",
                    digest,
                ]);
            try {
                const passed = await withPlugin("release", sha256);
                assert.equal(passed.code, 0, passed.err);
                drills.refused(await withPlugin("release", "0".repeat(64)), /has the SHA-256 \w+, not 0+\./);
                drills.refused(
                    await withPlugin("other", sha256),
                    /cannot be downloaded from .* \(HTTP 404\)/,
                );
                const without = await drill("");
                drills.refused(without, /exited unexpectedly/);
                assert.match(String(without.events.at(-1)?.remedy), /set --seal-plugin/);
            } finally {
                await mirror.close();
            }
        });

        it("pass a drill with the published archive in S3, and say why another object is of no use", async () => {
            const { path = "", sha256 = "" } = plugin ?? {};
            copyFileSync(path, join(at.directory, "openbao-plugin-kms-aws_linux_amd64_v1"));
            writeFileSync(join(at.directory, "LICENSE"), "MPL");
            const pack = (files: string) =>
                execSync(`tar -c ${files} | gzip -1`, { cwd: at.directory, maxBuffer: Infinity });
            const objects = {
                "plugin.tar.gz": pack("LICENSE openbao-plugin-*"),
                "other.tar.gz": pack("LICENSE"),
                "page.tar.gz": "<html>",
            };
            await createBucket(at.moto.url, "programs");
            for (const [key, body] of Object.entries(objects))
                await s3Call(at.moto.url, "PUT", `/programs/${key}`, body);
            const withObject = (key: string) =>
                drill("", ["--seal-plugin", `s3://programs/${key}`, "--seal-plugin-sha256", sha256]);
            const passed = await withObject("plugin.tar.gz");
            assert.equal(passed.code, 0, passed.err);
            drills.refused(await withObject("other.tar.gz"), /has no file named openbao-plugin-kms-aws/);
            drills.refused(await withObject("page.tar.gz"), /cannot be unpacked \(Z_DATA_ERROR\)/);
            drills.refused(await withObject("missing"), /plugin cannot be downloaded\..*NoSuchKey/);
        });
    });
}
