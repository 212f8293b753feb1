/** Tests the snapshot commands without AWS: on SeaweedFS, with an OpenBao that has a Shamir seal and no TLS. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { HeadObjectCommand, ListMultipartUploadsCommand } from "@aws-sdk/client-s3";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { openS3 } from "../../../../provider/shared/bucket/s3";
import type { ObjectStore } from "../../../../provider/shared/bucket/store";
import { BLOCK_BYTES } from "../../../../provider/vault/snapshot/download";
import { findOpenBao } from "../../../../tools/services/vault/programs";
import { renderStaticSeal } from "../../../../tools/services/vault/seals";
import { callVaultApi } from "../../../../tools/services/vault/vault-calls";
import { withEnvironment } from "../../../support/shared/environment";
import { foundOrSkip } from "../../../support/shared/skip";
import { usePlainServers, type PlainServer } from "../../../support/vault/snapshot/plain-servers";
import { fill } from "../../../support/vault/snapshot/snapshot-ground";

const WHEN_REQUIRED = {
    AWS_REQUEST_CHECKSUM_CALCULATION: "WHEN_REQUIRED",
    AWS_RESPONSE_CHECKSUM_VALIDATION: "WHEN_REQUIRED",
};
const readKey = (out: string): string => z.object({ saved: z.string() }).parse(JSON.parse(out)).saved;

describe("snapshots on SeaweedFS", () => {
    const servers = usePlainServers();
    let bao: PlainServer;
    let command: string;
    let store: ObjectStore;
    const call = (method: string, path: string, body?: object) =>
        callVaultApi(bao.url, method, path, { token: bao.token, body });
    const run = (line: string) => servers.runSuccessfully(line, { ...bao.environment, ...WHEN_REQUIRED });

    before(async function () {
        const program = foundOrSkip(this, await findOpenBao());
        ({ command } = program);
        bao = await servers.startActive({ program });
        await withEnvironment(
            { ...servers.store.environment, AWS_PROFILE: "", AWS_SESSION_TOKEN: "" },
            async () => {
                store = await openS3({ bucket: "backups", endpoint: servers.store.url });
                // The client reads its key at the first call.
                await store.list("");
            },
        );
    });
    after(() => (store as ObjectStore | undefined)?.close());

    it("are saved in parts, listed, verified, copied, pruned and restored beside the team's objects", async () => {
        const theirs = ["main/20200101T000000Z-1.snap", "main/nightly.snap", "main/nightly.snap.json"];
        for (const key of theirs) await store.put(key, "theirs");
        // The first save has the SDK's default checksums.
        await servers.runSuccessfully(`save --s3-endpoint ${servers.store.url}`, bao.environment);
        await fill(bao.url, bao.token, 5);
        const Key = readKey((await run("save")).out);
        const { ETag } = await servers.store.client.send(new HeadObjectCommand({ Bucket: "backups", Key }));
        assert.match(ETag ?? "", /-2"$/);
        assert.equal((await run("list")).out.match(/"id"/g)?.length, 2);
        assert.match((await run("copy --to-bucket copies")).out, /"kept":2/);
        await run("prune --keep-last 1");
        assert.deepEqual(
            (await store.list("main/")).map(({ key }) => key).sort(),
            [...theirs, Key, `${Key}.json`].sort(),
        );
        assert.ok((await run("verify")).out.includes(Key));

        for (const path of ["bulk/0", "portcullis-canary/snapshot"]) await call("DELETE", path);
        assert.match((await run("restore latest --bucket copies --confirm main")).out, /"result":"restored"/);
        await call("GET", "bulk/0");
    });

    it("leave the team's entry at the canary's path, and are restored without a canary", async () => {
        await call("PUT", "portcullis-canary/snapshot", { password: "theirs" });
        assert.match((await run("save")).err, /holds an entry that is not a canary/);
        await call("DELETE", "portcullis-canary/snapshot");
        await run("restore latest --confirm main");
        assert.match(
            JSON.stringify(await call("GET", "portcullis-canary/snapshot")),
            /"data":\{"password":"theirs"\}/,
        );
    });

    it("are saved by a role that can do nothing else, and a drill names their Shamir seal", async () => {
        await call("PUT", "sys/policies/acl/snapshot", {
            policy: 'path "sys/storage/raft/snapshot" { capabilities = ["read"] }',
        });
        assert.match((await run("save")).err, /gets no canary/);
        const sealFile = join(servers.directory, "seal.hcl");
        writeFileSync(sealFile, renderStaticSeal(servers.directory));
        const { err } = await servers.run(
            `drill --server ${command} --seal-file ${sealFile}`,
            bao.environment,
        );
        assert.match(err, /has a Shamir seal.*--force-shamir/);
        assert.deepEqual(
            (await store.list("main/")).filter(({ key }) => key.includes("drill")),
            [],
        );
    });

    it("are not listed with a wrong key", async () => {
        const { err } = await servers.run("list", { AWS_SECRET_ACCESS_KEY: "wrong" });
        assert.match(err, /SignatureDoesNotMatch.*Check AWS_ACCESS_KEY_ID/);
    });

    const uploadParts = async (key: string, ...parts: readonly Buffer[]): Promise<void> => {
        const upload = store.upload(key);
        try {
            for (const part of parts) await upload.write(part);
            await upload.complete();
        } catch (error) {
            assert.equal(await upload.abort(), undefined);
            throw error;
        }
    };
    const ways: readonly (readonly [string, (key: string, letter: string) => Promise<void>])[] = [
        ["as a manifest is", (key, letter) => store.put(key, letter)],
        ["in one part", (key, letter) => uploadParts(key, Buffer.from(letter))],
        [
            "in two parts",
            (key, letter) => uploadParts(key, Buffer.alloc(BLOCK_BYTES, letter), Buffer.from(letter)),
        ],
    ];
    for (const [what, write] of ways) {
        it(`overwrite nothing if written ${what}`, async () => {
            const key = `once/${what.replaceAll(" ", "-")}`;
            await write(key, "a");
            await assert.rejects(write(key, "b"), {
                problem: /PreconditionFailed/,
                remedy: /^An object with this name already exists and was not changed/,
            });
            assert.deepEqual([...new Set((await buffer(store.get(key))).toString())], ["a"]);
            const { Uploads = [] } = await servers.store.client.send(
                new ListMultipartUploadsCommand({ Bucket: "backups" }),
            );
            assert.deepEqual(Uploads, []);
        });
    }
});
