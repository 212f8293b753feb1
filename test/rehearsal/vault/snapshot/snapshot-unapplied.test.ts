/** Every way to restore, against a real server behind a proxy that accepts the upload and does not pass it on. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { findMoto } from "../../../../tools/services/aws/moto";
import { findOpenBao, findVault, type VaultProgram } from "../../../../tools/services/vault/programs";
import { renderKmsSeal } from "../../../../tools/services/vault/seals";
import { callVaultApi, getHealthStatus } from "../../../../tools/services/vault/vault-calls";
import { foundOrSkip } from "../../../support/shared/skip";
import { InterceptingProxy, type Interceptor } from "../../../support/vault/proxy";
import { usePlainServers } from "../../../support/vault/snapshot/plain-servers";
import {
    readPageCommand,
    setRebuildScene,
    type RebuildScene,
} from "../../../support/vault/snapshot/rebuild-scene";
import { objectKeys, s3Answer } from "../../../support/vault/snapshot/s3-calls";

const BUCKET = ["--bucket", "example-vault-backup", "--cluster", "vault-backup"];
const UPLOAD = "/v1/sys/storage/raft/snapshot";
const NOT_APPLIED = /accepted the snapshot, but has not applied it/;
const tokenSchema = z.object({ auth: z.object({ client_token: z.string() }) });
const swallowAt =
    (path: string): Interceptor =>
    ({ method, url }) =>
        method === "POST" && url === path ? "swallow" : undefined;

/** Returns a program that runs the server on another port, behind a proxy that swallows a forced upload. */
const renderLosingServer = (command: string) => `#!${process.execPath}
const { readFileSync, writeFileSync } = require("node:fs");
const https = require("node:https");
const config = readFileSync("server.hcl", "utf8");
const [, port] = /api_addr.*:(\\d+)/.exec(config);
writeFileSync("server.hcl", config.replace(/(\\n +address += ")127.0.0.1/, (_, start) => start + "127.0.0.2"));
const server = require("node:child_process").spawn(${JSON.stringify(command)}, process.argv.slice(2), { stdio: "inherit" });
process.on("SIGTERM", () => server.kill("SIGKILL"));
server.on("exit", () => process.exit());
https.createServer({ cert: readFileSync("tls.pem"), key: readFileSync("tls.key") }, (request, response) => {
    const { method, url: path, headers } = request;
    if (path.endsWith("-force")) return request.resume().on("end", () => response.writeHead(204).end());
    const options = { host: "127.0.0.2", port, method, path, headers, rejectUnauthorized: false };
    const relay = (answer) => answer.pipe(response.writeHead(answer.statusCode, answer.headers));
    request.pipe(https.request(options, relay).on("error", () => response.destroy()));
}).listen(Number(port), "127.0.0.1");
`;

for (const [product, findProgram] of Object.entries({ OpenBao: findOpenBao, Vault: findVault }))
    describe(`${product}, if it accepts a snapshot and does not apply it`, function () {
        this.timeout(240_000);
        const plain = usePlainServers();
        let program: VaultProgram;
        let scene: RebuildScene;
        let proxy: InterceptingProxy;
        let ways: Readonly<Record<"latest" | "name" | "file", readonly string[]>>;

        const createToken = async (body: object) =>
            tokenSchema.parse(await scene.call(scene.first, "POST", "auth/token/create", body)).auth
                .client_token;
        const restore = (way: readonly string[], VAULT_TOKEN: string, VAULT_ADDR = proxy.url) =>
            scene.run(scene.first, ["snapshot", "restore", ...way], { VAULT_ADDR, VAULT_TOKEN });
        const listKeys = () => objectKeys(scene.motoUrl, "example-vault-backup");

        before(async function () {
            program = foundOrSkip(this, await findProgram());
            scene = await setRebuildScene(program, foundOrSkip(this, await findMoto()), 1);
            proxy = await new InterceptingProxy(scene.first.address).open();
            proxy.intercept(swallowAt(UPLOAD));
            const key = (await listKeys()).find((each) => each.endsWith(".snap")) ?? "";
            const archive = await s3Answer(scene.motoUrl, "GET", `/example-vault-backup/${key}`);
            writeFileSync(join(scene.directory, "vault.snap"), Buffer.from(await archive.arrayBuffer()));
            const health = await scene.call(scene.first, "GET", "sys/health");
            const stored = [...BUCKET, "--confirm", "vault-backup"];
            ways = {
                latest: ["latest", ...stored],
                name: [key.replaceAll(/^.*\/|\.snap$/g, ""), ...stored],
                file: [
                    "--file",
                    "vault.snap",
                    "--confirm",
                    z.object({ cluster_name: z.string() }).parse(health).cluster_name,
                ],
            };
        });
        // Undefined if the suite was skipped.
        after(async () => {
            await (proxy as InterceptingProxy | undefined)?.close();
            await (scene as RebuildScene | undefined)?.close();
        });

        it("fails a restore by name, of the latest and of a file, also if the token ends meanwhile", async () => {
            const token = await scene.signIn(scene.first);
            const runs = await Promise.all([
                ...Object.values(ways).map((way) => restore(way, token)),
                // The marker and the upload use it up.
                restore(ways.latest, await createToken({ num_uses: 2 })),
                restore(ways.file, await createToken({ num_uses: 3 })),
                restore(ways.latest, await createToken({ ttl: "14s" })),
                restore(ways.latest, await createToken({ type: "batch" })),
            ]);
            for (const { code, out, err } of runs) {
                assert.deepEqual([code, out], [1, ""], err);
                assert.match(err, NOT_APPLIED);
            }
            assert.deepEqual(await scene.listNotes(scene.first), ["after", "before"]);
        });

        it("leaves the result unknown to a token that cannot create the marker", async () => {
            const policy = 'path "sys/storage/raft/snapshot" { capabilities = ["read", "update"] }';
            await scene.call(scene.first, "PUT", "sys/policies/acl/restorer", { policy });
            const token = await createToken({ policies: ["restorer"], no_default_policy: true });
            for (const { code, out, err } of await Promise.all(
                Object.values(ways).map((way) => restore(way, token)),
            )) {
                assert.equal(code, 21, err);
                assert.match(out, /^\{"result":"unknown","replaced":null,"sealed":false,/);
            }
        });

        it("fails a drill", async () => {
            const server = join(scene.directory, "losing-server.cjs");
            writeFileSync(server, renderLosingServer(program.command), { mode: 0o700 });
            writeFileSync(
                join(scene.directory, "seal.hcl"),
                renderKmsSeal({ url: scene.motoUrl }, scene.keys.primary),
            );
            const login = [
                "--role-id-file",
                scene.role.roleIdFile,
                "--secret-id-file",
                scene.role.secretIdFile,
            ];
            const flags = [...BUCKET, ...login, "--server", server, "--seal-file", "seal.hcl"];
            const { code, err } = await scene.run(scene.first, ["snapshot", "drill", ...flags]);
            assert.equal(code, 1, err);
            assert.match(err, NOT_APPLIED);
        });

        it("fails a forced restore, whose result is unknown once the server has sealed itself", async () => {
            const [source, target] = await Promise.all([
                plain.startActive({ program }),
                plain.startActive({ program }),
            ]);
            await plain.runSuccessfully("save", source.environment);
            const losing = await new InterceptingProxy(target.url).open();
            losing.intercept(swallowAt(`${UPLOAD}-force`));
            const force = (VAULT_ADDR: string) =>
                plain.run("restore latest --confirm main --force-shamir", {
                    ...target.environment,
                    VAULT_ADDR,
                });
            assert.match((await force(losing.url).finally(() => losing.close())).err, NOT_APPLIED);
            await callVaultApi(target.url, "GET", "sys/mounts", { token: target.token });
            const { code, out } = await force(target.url);
            assert.deepEqual([code, await getHealthStatus(target.url)], [21, 503]);
            assert.match(out, /"result":"unknown".*"sealed":true/);
        });

        it("is restored without the proxy, by a token that the upload uses up", async () => {
            const { code, out, err } = await restore(
                ways.latest,
                await createToken({ num_uses: 2 }),
                scene.first.address,
            );
            assert.equal(code, 0, err);
            assert.match(out, /"result":"restored"/);
            assert.deepEqual(await scene.listNotes(scene.first), ["before"]);
        });

        it("fails a rebuild, which the next run finishes", async () => {
            proxy.intercept((incoming) => {
                // A connection that the proxy keeps would still lead to the terminated node.
                incoming.headers.connection = "close";
                return swallowAt(UPLOAD)(incoming);
            });
            const rebuild = readPageCommand("All of Vault's nodes", 0);
            const discard = ["--discard", scene.first.nodes()[0]?.id ?? ""];
            const failed = await scene.run(scene.first, [...rebuild, ...discard], { VAULT_ADDR: proxy.url });
            assert.deepEqual([failed.code, failed.out], [1, ""], failed.err);
            assert.match(failed.err, NOT_APPLIED);
            const { code, err } = await scene.run(scene.first, rebuild);
            assert.equal(code, 0, err);
            assert.deepEqual(await scene.listNotes(scene.first), ["before"]);
        });
    });
