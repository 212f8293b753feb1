/** What to do about a bucket that did not answer: the reason decides where it is known. */
import { expect, test } from "@jest/globals";
import { StoreFailed } from "../../../../../provider/shared/bucket/store-failed";

test.each([
    ["Error: Region is missing", /^Set AWS_REGION\.$/],
    ["CredentialsProviderError: Could not load credentials from any providers", /^Sign in to AWS /],
    ["PreconditionFailed: At least one of the preconditions", /^An object with this name already exists/],
    ["SlowDown: Please reduce your request rate.", /^S3 is unavailable/],
    ["Error: connect ECONNREFUSED 127.0.0.1:443", /network path to S3/],
    ["PermanentRedirect: The bucket must be addressed using the specified endpoint.", /in another region/],
    ["InvalidBucketName: Bucket name shouldn't contain '/'", /only the bucket's name/],
    ["AccessDenied: Access Denied", /^Give the role s3:ListBucket /],
])("%s", (why, remedy) => {
    const [code = "", message = ""] = why.split(": ");
    const failed = new StoreFailed("ListObjectsV2", "bucket/", { code, message });
    expect(failed.problem).toBe(`S3 call failed: ListObjectsV2 of bucket/ (${why}).`);
    expect(failed.remedy).toMatch(remedy);
});
