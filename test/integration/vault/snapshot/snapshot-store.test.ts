/** Objects of snapshots in a bucket of moto: what is there under a name stays as it is. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { openS3 } from "../../../../provider/shared/bucket/s3";
import type { ObjectStore } from "../../../../provider/shared/bucket/store";
import { StoreFailed } from "../../../../provider/shared/bucket/store-failed";
import { findMoto, startMoto, type RunningMoto } from "../../../../tools/services/aws/moto";
import { REGION } from "../../../../tools/services/aws/moto-calls";
import { takeCredentials } from "../../../support/aws/credentials";
import { createBucket, s3Call } from "../../../support/vault/snapshot/s3-calls";
import { foundOrSkip } from "../../../support/shared/skip";

const BUCKET = "snapshots-once";
/** The least that S3 takes for a part that others follow. */
const PART = 5 * 1024 * 1024;

describe("an object of snapshots", function () {
    this.timeout(60_000);
    let giveBack: (() => void) | undefined;
    let moto: RunningMoto;
    let store: ObjectStore;

    before(async function () {
        moto = await startMoto(foundOrSkip(this, await findMoto()));
        await createBucket(moto.url, BUCKET);
        giveBack = takeCredentials();
        store = await openS3({ bucket: BUCKET, region: REGION, endpoint: moto.url });
    });
    after(async () => {
        giveBack?.();
        (store as ObjectStore | undefined)?.close();
        await (moto as RunningMoto | undefined)?.end("SIGKILL");
    });

    const uploaded = async (key: string, ...parts: readonly Buffer[]): Promise<void> => {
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
        ["in one part", (key, letter) => uploaded(key, Buffer.from(letter))],
        ["in two parts", (key, letter) => uploaded(key, Buffer.alloc(PART, letter), Buffer.from(letter))],
    ];
    for (const [what, write] of ways) {
        it(`that is written ${what} takes no other's place`, async () => {
            const key = `main/${what.replaceAll(" ", "-")}`;
            await write(key, "a");
            await assert.rejects(write(key, "b"), (error) => {
                assert.ok(error instanceof StoreFailed);
                assert.match(error.problem, /PreconditionFailed/);
                assert.match(error.remedy, /^An object with this name already exists and was not changed/);
                return true;
            });
            assert.deepEqual([...new Set(await s3Call(moto.url, "GET", `/${BUCKET}/${key}`))], ["a"]);
            assert.doesNotMatch(await s3Call(moto.url, "GET", `/${BUCKET}?uploads`), /<UploadId>/);
        });
    }
});
