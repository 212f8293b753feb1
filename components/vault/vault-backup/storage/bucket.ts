/** Creates VaultBackup's versioned S3 bucket, and the KMS key that encrypts it. */
import * as pulumi from "@pulumi/pulumi";
import type { ArnScope } from "../../../shared/aws/policies";
import type { ComponentContext } from "../../../shared/children/context";
import type { ObjectLockArgs } from "../args";
import { isAwsVersionAtLeast } from "../../../shared/pulumi/aws";
import { aws } from "./aws";
import type { CopySettings } from "../settings";
import { buildBucketPolicy, buildBackupKeyPolicy, type BackupLocation } from "./policies";

/** The longest waiting period that KMS allows before it deletes a key. */
const DELETION_WINDOW_DAYS = 30;

interface StorageContext extends ComponentContext {
    /** Set for a bucket that outlives the stack, with its key and its configuration. */
    readonly retention?: { readonly retainOnDelete: true };
}

/**
 * Creates the bucket, its key and its configuration. All get the same Pulumi `protect` option. Otherwise a `destroy`
 * that fails on the bucket would still delete the key and the configuration, which must exist before anything is written.
 */
export function createBackupStorage(
    context: StorageContext,
    location: pulumi.Output<BackupLocation>,
    settings: Pick<CopySettings, "bucketName" | "region" | "noncurrentDays">,
    objectLock: ObjectLockArgs | undefined,
    keyScope: pulumi.Output<ArnScope> = location,
) {
    const { name, tags } = context;
    const protectedOpts = { parent: context.parent, ...context.protection, ...context.retention };
    const key = new (aws("kms/key").Key)(
        `${name}-key`,
        {
            description: "Encrypts Vault's snapshots. Without it, none of them can be read ever again.",
            region: settings.region,
            enableKeyRotation: true,
            deletionWindowInDays: DELETION_WINDOW_DAYS,
            policy: keyScope.apply((scope) => JSON.stringify(buildBackupKeyPolicy(scope))),
            tags,
        },
        protectedOpts,
    );
    const bucket = new (aws("s3/bucket").Bucket)(
        `${name}-bucket`,
        // Object Lock is a separate resource below. As an argument here, enabling it later would replace the bucket.
        { bucket: settings.bucketName, region: settings.region, tags },
        // `dependsOn` makes Pulumi delete the bucket before the key. S3 refuses to delete a bucket that still has
        // snapshots, so the key survives as long as any snapshot needs it.
        { ...protectedOpts, dependsOn: [key] },
    );
    // With `deletedWith`, Pulumi does not delete these resources separately from the bucket. If the bucket's deletion
    // fails, the bucket therefore keeps its versioning and its policy.
    const bucketConfigOpts = { ...protectedOpts, deletedWith: bucket };
    const bucketArgs = { bucket: bucket.bucket, region: settings.region };
    const versioning = new (aws("s3/bucketVersioning").BucketVersioning)(
        `${name}-versioning`,
        { ...bucketArgs, versioningConfiguration: { status: "Enabled" } },
        bucketConfigOpts,
    );
    const accessBlock = new (aws("s3/bucketPublicAccessBlock").BucketPublicAccessBlock)(
        `${name}-public-access`,
        {
            ...bucketArgs,
            blockPublicAcls: true,
            blockPublicPolicy: true,
            ignorePublicAcls: true,
            restrictPublicBuckets: true,
        },
        bucketConfigOpts,
    );
    const ownership = new (aws("s3/bucketOwnershipControls").BucketOwnershipControls)(
        `${name}-ownership`,
        { ...bucketArgs, rule: { objectOwnership: "BucketOwnerEnforced" } },
        bucketConfigOpts,
    );
    const encryptionModule = aws("s3/bucketServerSideEncryptionConfiguration");
    const encryption = new encryptionModule.BucketServerSideEncryptionConfiguration(
        `${name}-encryption`,
        {
            ...bucketArgs,
            rules: [
                {
                    applyServerSideEncryptionByDefault: { sseAlgorithm: "aws:kms", kmsMasterKeyId: key.arn },
                    bucketKeyEnabled: true,
                    // S3 blocks SSE-C by default. From 7.14 on, @pulumi/aws may unblock SSE-C unless it is listed here.
                    ...(isAwsVersionAtLeast(14, "VaultBackup") && { blockedEncryptionTypes: ["SSE-C"] }),
                },
            ],
        },
        bucketConfigOpts,
    );
    const lifecycle = new (aws("s3/bucketLifecycleConfiguration").BucketLifecycleConfiguration)(
        `${name}-lifecycle`,
        {
            ...bucketArgs,
            rules: [
                {
                    id: "remains",
                    status: "Enabled",
                    filter: { prefix: "" },
                    abortIncompleteMultipartUpload: { daysAfterInitiation: 1 },
                    noncurrentVersionExpiration: { noncurrentDays: settings.noncurrentDays },
                    expiration: { expiredObjectDeleteMarker: true },
                },
            ],
        },
        // S3 accepts rules for noncurrent versions only after versioning is enabled.
        { ...bucketConfigOpts, dependsOn: [versioning] },
    );
    const lock =
        objectLock &&
        new (aws("s3/bucketObjectLockConfiguration").BucketObjectLockConfiguration)(
            `${name}-object-lock`,
            { ...bucketArgs, rule: { defaultRetention: { mode: objectLock.mode, days: objectLock.days } } },
            // Neither protected nor retained, so that users can remove `objectLock`. The protected bucket policy
            // depends on this resource, which keeps `destroy` from deleting it.
            { parent: context.parent, deletedWith: bucket, dependsOn: [versioning] },
        );
    const locks = lock ? [lock] : [];
    const policyJson = pulumi
        .all([location, key.arn])
        .apply((inputs) => JSON.stringify(buildBucketPolicy(...inputs)));
    const policy = new (aws("s3/bucketPolicy").BucketPolicy)(
        `${name}-bucket-policy`,
        { ...bucketArgs, policy: policyJson },
        // S3 may refuse other changes while the public access block is being applied.
        { ...bucketConfigOpts, dependsOn: [accessBlock, ...locks] },
    );
    const bucketConfig = [versioning, accessBlock, ownership, encryption, lifecycle, policy, ...locks];
    return { bucket, key, bucketConfig };
}
