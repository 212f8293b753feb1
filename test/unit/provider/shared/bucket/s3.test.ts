/** Tests that a denied or partial answer of S3 never passes for a missing object, a whole list or a deletion. */
import { expect, test } from "@jest/globals";
import { openS3 } from "../../../../../provider/shared/bucket/s3";
import { useFakeAws } from "../../../cli/aws/fake-aws";

const aws = useFakeAws();

function openAnswering(body: string, status = 200) {
    aws.respond = () => ({ status, body });
    return openS3({ bucket: "backup", endpoint: aws.url });
}

test.each([
    ["cut short", "<IsTruncated>true</IsTruncated>"],
    ["without name, size or time", "<Contents><Key>a</Key></Contents>"],
])("a list is refused: %s", async (reason, content) => {
    const store = await openAnswering(`<ListBucketResult>${content}</ListBucketResult>`);
    await expect(store.list("")).rejects.toThrow(reason);
});

test("a deletion fails if S3 keeps one object, although the call succeeds", async () => {
    const store = await openAnswering(
        "<DeleteResult><Error><Key>locked</Key><Code>AccessDenied</Code></Error></DeleteResult>",
    );
    await expect(store.delete(["other", "locked"])).rejects.toThrow(/locked.*AccessDenied/);
});

test("an object that is denied is not missing", async () => {
    const store = await openAnswering("<Error><Code>AccessDenied</Code></Error>", 403);
    await expect(store.getText("manifest")).rejects.toThrow("AccessDenied");
});

test("a text beyond the limit is refused", async () => {
    const store = await openAnswering("x".repeat(16_777_217));
    await expect(store.getText("manifest")).rejects.toThrow("more than 16777216 bytes");
});

test("no part is sent without an upload id", async () => {
    const store = await openAnswering("<InitiateMultipartUploadResult/>");
    await expect(store.upload("snapshot").write(Buffer.from("part"))).rejects.toThrow("no upload ID");
    expect(aws.requests).toEqual([""]);
});
