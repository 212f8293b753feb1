/** Drills of a server whose audit devices are within the drill's reach, and of saves that overlap. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { findFreePorts } from "../../../../tools/services/shared/server";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { renderKmsSeal } from "../../../../tools/services/vault/seals";
import { callVaultApi } from "../../../../tools/services/vault/vault-calls";
import { foundOrSkip } from "../../../support/shared/skip";
import { Drills } from "../../../support/vault/snapshot/drills";
import { snapshotGround, type SnapshotGround } from "../../../support/vault/snapshot/snapshot-ground";
import { snapshotProgram, type SnapshotProgram } from "../../../support/vault/snapshot/snapshot-program";

const savedSchema = z.object({ manifest: z.object({ id: z.string() }) });

for (const [product, findProgram] of Object.entries({ Vault: findVault, OpenBao: findOpenBao }))
    describe(`a drill of ${product}`, function () {
        this.timeout(240_000);
        let at: SnapshotGround;
        let program: SnapshotProgram;
        let drills: Drills;
        let collector: Server;
        let connections = 0;
        let address: string;
        const write = (path: string, body: object) =>
            callVaultApi(at.bao.url, "PUT", path, { token: at.rootToken, body });

        before(async function () {
            const server = foundOrSkip(this, await findProgram());
            const [port = 0] = await findFreePorts(1);
            address = `127.0.0.1:${port}`;
            collector = createServer((socket) => {
                connections += 1;
                socket
                    .on("error", () => undefined)
                    .resume()
                    .unref();
            });
            await once(collector.listen(port, "127.0.0.1"), "listening");
            const declared = `audit "socket" "declared" { options { address = "${address}" } }`;
            const extraConfig =
                product === "OpenBao" ? `unsafe_allow_api_audit_creation = true\n${declared}` : "";
            at = foundOrSkip(this, await snapshotGround({ program: server, kms: true, extraConfig }));
            program = snapshotProgram(at.directory);
            drills = await Drills.prepare(at, program);
            writeFileSync(join(at.directory, "seal.hcl"), renderKmsSeal(at.moto, at.sealKeyArn ?? ""));
        });
        // Undefined if the suite was skipped.
        after(async () => {
            await (at as SnapshotGround | undefined)?.close();
            (collector as Server | undefined)?.close();
        });

        it("passes for each of several saves that overlap, and each of them restores", async () => {
            const saves = await Promise.all(
                Array.from({ length: 5 }, () => program.run(["save"], at.environment)),
            );
            for (const { code, err } of saves) assert.equal(code, 0, err);
            const ids = saves.map(({ out }) => savedSchema.parse(JSON.parse(out)).manifest.id);
            assert.equal(new Set(ids).size, saves.length);
            for (const { code, err } of await Promise.all(ids.map((id) => drills.run({ args: [id] }))))
                assert.equal(code, 0, err);
            for (const id of ids) {
                const environment = { ...at.environment, VAULT_TOKEN: at.rootToken };
                const { code, err } = await program.run(["restore", id, "--confirm", "main"], environment);
                assert.equal(code, 0, err);
            }
        });

        it("reaches none of the cluster's audit devices", async () => {
            const file = join(at.directory, "audit.log");
            await write("sys/audit/file", { type: "file", options: { file_path: file } });
            await write("sys/audit/socket", { type: "socket", options: { address } });
            await write("sys/audit/local", { type: "socket", local: true, options: { address } });
            const { manifest } = await drills.save();
            await at.bao.end("SIGKILL");
            const readReached = () => [connections, readFileSync(file).length];
            const reached = readReached();
            assert.ok(reached.every((count) => count > 0));
            const { code, err } = await drills.run({ args: [manifest.id] });
            assert.equal(code, 0, err);
            assert.deepEqual(readReached(), reached);
        });
    });
