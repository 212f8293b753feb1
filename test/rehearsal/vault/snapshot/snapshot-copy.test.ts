/** Copies of snapshots in a second region: how they get there, and that they open while the first region is off. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { formatKmsSealBlock } from "../../../../components/vault/vault-backup/jobs/drill";
import { errorResponse } from "../../../../tools/services/aws/mock/calls";
import { MotoProxy } from "../../../../tools/services/aws/mock/moto-proxy";
import { CREDENTIALS, REGION } from "../../../../tools/services/aws/moto-calls";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { startSingleNode, type RunningVault } from "../../../../tools/services/vault/single-node";
import { callVaultApi, initialiseVault } from "../../../../tools/services/vault/vault-calls";
import { foundOrSkip } from "../../../support/shared/skip";
import { Drills } from "../../../support/vault/snapshot/drills";
import { createBucket, objectKeys, s3Call, uploadsIn } from "../../../support/vault/snapshot/s3-calls";
import { fill, snapshotGround, type SnapshotGround } from "../../../support/vault/snapshot/snapshot-ground";
import { snapshotProgram, type SnapshotProgram } from "../../../support/vault/snapshot/snapshot-program";

const SECOND = "eu-central-1";
const COPY = "snapshots-copy";

for (const [product, findProgram] of [
    ["OpenBao", findOpenBao],
    ["Vault", findVault],
] as const) {
    describe(`copies of ${product}'s snapshots in a second region`, function () {
        this.timeout(180_000);
        let at: SnapshotGround;
        let program: SnapshotProgram;
        let drills: Drills;
        let aws: MotoProxy;
        let endpoint: string;
        let restored: RunningVault | undefined;

        before(async function () {
            const server = foundOrSkip(this, await findProgram());
            const options = { program: server, checksResourceArns: true, replicaRegion: SECOND };
            at = foundOrSkip(this, await snapshotGround(options));
            aws = new MotoProxy(at.moto.url);
            endpoint = await aws.listen("127.0.0.1");
            await createBucket(at.moto.url, COPY, SECOND);
            program = snapshotProgram(at.directory);
            drills = await Drills.prepare(at, program);
        });
        after(async () => {
            await restored?.end("SIGKILL");
            (aws as MotoProxy | undefined)?.close();
            await (at as SnapshotGround | undefined)?.close();
        });

        const copy = (...flags: string[]) =>
            program.run(["copy", "--to-bucket", COPY, "--to-region", SECOND, ...flags], {
                ...at.environment,
                PORTCULLIS_SNAPSHOT_S3_ENDPOINT: endpoint,
            });
        const listCopies = () => objectKeys(at.moto.url, COPY);
        const keysOf = (...snapshots: readonly { saved: string }[]) =>
            snapshots.flatMap(({ saved }) => [saved, `${saved}.json`]).sort();

        if (product === "OpenBao") {
            it("finishes a copy that was interrupted before its manifest", async () => {
                const allow = aws.use({
                    "s3:PUT": (call, next) =>
                        call.path.includes(".json")
                            ? errorResponse(call, "AccessDenied", "No.", 403)
                            : next(),
                });
                assert.equal((await copy().finally(allow)).code, 1);
                assert.deepEqual(await listCopies(), [drills.saved.saved]);
                const again = await copy();
                assert.equal(again.code, 0, again.err);
                assert.deepEqual(await listCopies(), keysOf(drills.saved));
                assert.match((await copy()).out, /"copied":\[\]/);
            });

            it("leaves nothing of a damaged snapshot, copies the next one, and fails", async () => {
                const damaged = await drills.save();
                await s3Call(at.moto.url, "PUT", `/${at.bucket}/${damaged.saved}`, "other bytes");
                const next = await drills.save();
                const run = await copy();
                assert.equal(run.code, 1);
                assert.match(run.err, new RegExp(`${damaged.manifest.id} does not match its manifest`));
                assert.deepEqual(await listCopies(), keysOf(drills.saved, next));
                assert.equal(await uploadsIn(at.moto.url, COPY), 0);
            });

            it("keeps the copies of deleted snapshots, and prunes by its own count", async () => {
                const [, , ...newer] = await listCopies();
                // The next archive has several parts.
                await fill(at.bao.url, at.rootToken, 6);
                for (const key of await at.keys())
                    await s3Call(at.moto.url, "DELETE", `/${at.bucket}/${key}`);
                assert.match((await copy("--keep-last", "1")).err, /no good snapshot/);
                assert.equal((await listCopies()).length, 4);
                const newest = await drills.save();
                const run = await copy("--keep-last", "2");
                assert.equal(run.code, 0, run.err);
                assert.deepEqual(await listCopies(), [...newer, ...keysOf(newest)]);
            });
        }

        it("verifies, drills and restores the copy under the replica, without a call to the first region", async () => {
            const token = at.rootToken;
            await callVaultApi(at.bao.url, "PUT", "team/kv/data/db", {
                token,
                body: { data: { word: "kept" } },
            });
            const { manifest } = await drills.save();
            assert.equal(manifest.sealKey, at.sealKeyArn);
            assert.equal((await copy()).code, 0);
            await at.bao.end("SIGKILL");
            aws.switchOffRegion(REGION);
            const firstCall = aws.calls.length;

            const replica = String(at.sealKeyArn).replace(REGION, SECOND);
            const seal = formatKmsSealBlock(replica).replace("}", `  endpoint = "${endpoint}"\n}`);
            const sealFile = join(at.directory, "replica.hcl");
            writeFileSync(sealFile, seal);
            const credentials = { ...CREDENTIALS, AWS_REGION: SECOND, AWS_EC2_METADATA_DISABLED: "true" };
            const environment = {
                ...credentials,
                PORTCULLIS_SNAPSHOT_BUCKET: COPY,
                PORTCULLIS_SNAPSHOT_S3_ENDPOINT: endpoint,
                PORTCULLIS_SNAPSHOT_SEAL_FILE: sealFile,
            };
            const verified = await program.run(["verify"], { ...at.environment, ...environment });
            assert.match(verified.out, new RegExp(manifest.id), verified.err);
            const drilled = await drills.run({ args: [], environment });
            assert.equal(drilled.code, 0, drilled.err);

            const directory = join(at.directory, "second");
            mkdirSync(directory);
            const tls = at.certificate;
            restored = await startSingleNode({
                program: at.program,
                directory,
                tls,
                seal,
                environment: credentials,
            });
            const restore = await program.run(["restore", "latest", "--confirm", "main"], {
                ...at.environment,
                ...environment,
                VAULT_ADDR: restored.url,
                VAULT_TOKEN: (await initialiseVault(restored.url)).token,
            });
            assert.equal(restore.code, 0, restore.err);
            const secret = await callVaultApi(restored.url, "GET", "team/kv/data/db", { token });
            assert.match(JSON.stringify(secret), /"word":"kept"/);
            assert.deepEqual([...new Set(aws.calls.slice(firstCall).map(({ region }) => region))], [SECOND]);
        });
    });
}
