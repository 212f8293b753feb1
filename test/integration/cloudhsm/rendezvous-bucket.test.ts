/** Runner and approvers meet in a bucket, where no disk reaches both. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { GENESIS } from "../../../provider/cloudhsm/ledger/ledger";
import { manifestDigest, createManifest } from "../../../provider/cloudhsm/manifest/manifest";
import { openExchange } from "../../../provider/cloudhsm/exchange/exchange";
import { readTokenFile } from "../../../provider/cloudhsm/token/token-file";
import { openS3 } from "../../../provider/shared/bucket/s3";
import { findMoto, startMoto, type RunningMoto } from "../../../tools/services/aws/moto";
import { approvalData, tokenText } from "../../support/cloudhsm/quorum";
import { foundOrSkip } from "../../support/shared/skip";

const NOW = new Date("2026-03-01T12:00:00Z");
const SETTINGS = {
    AWS_ACCESS_KEY_ID: "key",
    AWS_SECRET_ACCESS_KEY: "secret",
    AWS_REGION: "eu-west-3",
} as const;

describe("a rendezvous in a bucket", function () {
    const own = { ...process.env };
    let moto: RunningMoto | undefined;

    before(async function () {
        this.timeout(600_000);
        moto = await startMoto(foundOrSkip(this, await findMoto()));
        Object.assign(process.env, SETTINGS, { AWS_ENDPOINT_URL: moto.url });
        const made = await fetch(`${moto.url}/quorum`, {
            method: "PUT",
            headers: { Authorization: "AWS4-HMAC-SHA256 Credential=key/20260301/us-east-1/s3/aws4_request" },
        });
        assert.equal(made.status, 200);
    });
    after(async () => {
        process.env = own;
        await moto?.end();
    });

    it("hands on manifests, approvals, tokens and signatures, and forgets them", async () => {
        const runner = openExchange("s3://quorum/production");
        const approver = openExchange("s3://quorum/production/");
        const manifest = createManifest({
            cluster: "cluster-likphkxygsn",
            requester: "admin",
            previous: GENESIS,
            policy: "a".repeat(64),
            notAfter: NOW,
            operation: { action: "deleteUser", username: "bob", role: "admin" },
        });
        const digest = manifestDigest(manifest);
        const text = tokenText(approvalData("admin", NOW));
        const token = readTokenFile(text);
        assert(token.kind === "service");
        const bucket = await openS3({ bucket: "quorum" });
        await bucket.put(`production/manifest-${digest}.json`, "somebody else's");
        await runner.postManifest(manifest, ["approval"]);
        await runner.postToken(manifest, text);
        assert.deepEqual(await approver.manifest(digest), manifest);
        assert.deepEqual(await approver.approvals(digest), ["approval"]);
        // Too large for a token, and for any text of this package.
        for (const [first, size] of [
            ["b", 100_000],
            ["c", 2_000_000],
        ] as const)
            await bucket.put(`production/token-${digest}-${first.repeat(64)}.json`, "x".repeat(size));
        const [posted, ...others] = await approver.tokens();
        assert.deepEqual(others, []);
        assert.deepEqual(posted?.token, token);
        const signature = { username: "alice", signature: Buffer.from("signature") };
        await approver.postSignature(token, signature);
        assert.deepEqual(await runner.signatures(token), [signature]);
        await runner.clearToken(token);
        await runner.clearManifest(digest);
        const left = (await bucket.list("")).map(({ key }) => key.slice(-10));
        assert.deepEqual(left, ["bbbbb.json", "ccccc.json"]);
    });

    it("names what is wrong with its address", async () => {
        await assert.rejects(
            openExchange("s3://Quorum").tokens(),
            /Invalid bucket address: s3:\/\/Quorum\. Use the form s3:\/\/bucket\/prefix, /,
        );
    });
});
