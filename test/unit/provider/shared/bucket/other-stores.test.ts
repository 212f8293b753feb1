/** Tests the S3 calls against stores that lack AWS's newer checksums, conditional writes, KMS or buckets' DNS names. */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { openS3 } from "../../../../../provider/shared/bucket/s3";
import type { ObjectStore } from "../../../../../provider/shared/bucket/store";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";
import { useFakeAws } from "../../../cli/aws/fake-aws";

const aws = useFakeAws();
const setVariable = useEnvironment();
const createFolder = useTemporaryFolders();
const LISTED =
    "<Contents><Key>taken</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>";

/** Refuses requests with such a header, and returns the list of the accepted ones. */
function refuseHeaders(pattern: RegExp, code: string) {
    const accepted: { line: string; hasSignedMd5: boolean }[] = [];
    aws.respond = (body, { method = "", url = "", headers }) => {
        if (Object.keys(headers).some((name) => pattern.test(name)))
            return {
                status: code === "NotImplemented" ? 501 : 400,
                body: `<Error><Code>${code}</Code></Error>`,
            };
        const isSigned = headers.authorization?.includes("content-md5") === true;
        const digest = createHash("md5").update(body).digest("base64");
        accepted.push({
            line: `${method} ${url}`,
            hasSignedMd5: isSigned && headers["content-md5"] === digest,
        });
        return { body: `<Result><UploadId>1</UploadId>${LISTED}</Result>` };
    };
    return accepted;
}

type Operation = (store: ObjectStore, key: string) => Promise<unknown>;
const put: Operation = (store, key) => store.put(key, "café");
const upload: Operation = async (store, key) => {
    const parts = store.upload(key);
    await parts.write(Buffer.from("part"));
    await parts.complete();
};
const run = async (operation: Operation, key = "new") => operation(await openS3({ bucket: "backup" }), key);

describe.each<[string, Operation, number]>([
    ["a put", put, 1],
    ["an upload", upload, 1],
    ["a deletion", (store, key) => store.delete([key]), 1],
    ["a download", (store, key) => store.getText(key), 0],
])("without the newer checksums, %s", (_name, operation, digestCount) => {
    test("works with the variables that its error names", async () => {
        const accepted = refuseHeaders(/checksum|trailer/, "InvalidRequest");
        const settings = [...String(await run(operation).catch(String)).matchAll(/(AWS_\w+)=(\w+)/g)];
        expect(settings).toHaveLength(2);
        for (const [, name = "", value] of settings) setVariable(name, value);
        await run(operation);
        expect(accepted.filter(({ hasSignedMd5 }) => hasSignedMd5)).toHaveLength(digestCount);
    });

    test("works with the profile's keys", async () => {
        const accepted = refuseHeaders(/checksum|trailer/, "InvalidRequest");
        const file = join(createFolder(), "config");
        writeFileSync(
            file,
            "[default]\nrequest_checksum_calculation = when_required\nresponse_checksum_validation = when_required\n",
        );
        // useFakeAws restores this variable.
        process.env.AWS_CONFIG_FILE = file;
        await run(operation);
        expect(accepted.filter(({ hasSignedMd5 }) => hasSignedMd5)).toHaveLength(digestCount);
    });
});

test.each([
    ["a put", put, /PutObject/],
    ["an upload", upload, /^POST.*uploadId/],
])("without conditional writes, %s writes only a new object", async (_name, operation, write) => {
    const accepted = refuseHeaders(/if-none-match/, "NotImplemented");
    await expect(run(operation, "taken")).rejects.toThrow("already exists and was not changed");
    await run(operation);
    expect(accepted.filter(({ line }) => write.test(line))).toMatchObject([
        { line: expect.stringContaining("/new") },
    ]);
});

test("without KMS, the error names the flag", async () => {
    refuseHeaders(/server-side-encryption/, "NotImplemented");
    await expect(upload(await openS3({ bucket: "backup", kmsKeyId: "key" }), "new")).rejects.toThrow(
        "leave out --kms-key-id",
    );
});

test("with AWS_ENDPOINT_URL_S3, the bucket is in the path", async () => {
    const accepted = refuseHeaders(/^$/, "");
    setVariable("AWS_ENDPOINT_URL_S3", aws.url.replace("127.0.0.1", "localhost"));
    await run(put);
    expect(accepted[0]?.line).toMatch(/^PUT \/backup\/new/);
});
