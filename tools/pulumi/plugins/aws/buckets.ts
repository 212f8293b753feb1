/** Defines S3 buckets, and the resources that configure them, for the fake `aws` plugin that tests use. */
import type { ResourceType } from "./resource-type";
import { generateName, DNS_SUFFIX, PARTITION, resolveRegion } from "./names";

const BUCKET: ResourceType = {
    inputs: ["bucket", "region", "objectLockEnabled", "tags"],
    replaceOnChanges: ["bucket", "region", "objectLockEnabled"],
    create({ urn, region: providerRegion, inputs }) {
        const region = resolveRegion(inputs, providerRegion);
        const bucket = typeof inputs.bucket === "string" ? inputs.bucket : generateName(urn, 63);
        return {
            id: bucket,
            outputs: {
                bucket,
                // Unlike other ARNs, a bucket's has no region and no account.
                arn: `arn:${PARTITION}:s3:::${bucket}`,
                bucketRegionalDomainName: `${bucket}.s3.${region}.${DNS_SUFFIX}`,
            },
        };
    },
};

/** Defines a resource that configures a bucket. Changing the bucket replaces the resource. */
function defineBucketSetting(...inputs: readonly string[]): ResourceType {
    return {
        inputs: ["bucket", "region", ...inputs],
        replaceOnChanges: ["bucket", "region"],
        create: ({ inputs: { bucket } }) => ({ id: String(bucket), outputs: {} }),
    };
}

export const BUCKET_TYPES: Readonly<Record<string, ResourceType>> = {
    "aws:s3/bucket:Bucket": BUCKET,
    "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration": defineBucketSetting("rules"),
    "aws:s3/bucketObjectLockConfiguration:BucketObjectLockConfiguration": defineBucketSetting("rule"),
    "aws:s3/bucketObjectv2:BucketObjectv2": {
        inputs: ["bucket", "key", "contentBase64", "contentType", "cacheControl"],
        replaceOnChanges: ["bucket", "key"],
        create: ({ inputs: { bucket, key } }) => ({ id: `${String(bucket)}/${String(key)}`, outputs: {} }),
    },
    "aws:s3/bucketOwnershipControls:BucketOwnershipControls": defineBucketSetting("rule"),
    "aws:s3/bucketPolicy:BucketPolicy": defineBucketSetting("policy"),
    "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock": defineBucketSetting(
        ...["blockPublicAcls", "blockPublicPolicy", "ignorePublicAcls", "restrictPublicBuckets"],
    ),
    "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration":
        defineBucketSetting("rules"),
    "aws:s3/bucketVersioning:BucketVersioning": defineBucketSetting("versioningConfiguration"),
};
