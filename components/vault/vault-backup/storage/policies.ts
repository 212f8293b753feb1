/** Builds the policy documents for VaultBackup's bucket, its KMS key and its IAM roles. */
import { RECEIPT_EXTENSION } from "../../../../provider/vault/snapshot/names";
import {
    allowAccount,
    keyAdminStatement,
    policyDocument,
    SEAL_ACTIONS,
    viaServiceCondition,
    allow,
    type ArnScope,
    type PolicyDocument,
    type Statement,
} from "../../../shared/aws/policies";

/** The location of one cluster's snapshots. */
export interface BackupLocation extends ArnScope {
    readonly bucketName: string;
    /** The key prefix of the snapshots, ending with a slash. */
    readonly folder: string;
}

function bucketArn({ partition, bucketName }: BackupLocation): string {
    return `arn:${partition}:s3:::${bucketName}`;
}

/**
 * Denies requests without TLS 1.2 or later, and uploads that ask for any encryption except SSE-KMS with `kmsKeyArn`.
 * Uploads without encryption headers are allowed: the bucket's default encrypts them with that key.
 */
export function buildBucketPolicy(location: BackupLocation, kmsKeyArn: string): PolicyDocument {
    const bucket = bucketArn(location);
    const createDenial =
        (action: string, Resource: readonly string[]) =>
        (Sid: string, Condition: Statement["Condition"]): Statement => ({
            Sid,
            Effect: "Deny",
            Principal: "*",
            Action: [action],
            Resource,
            Condition,
        });
    const denyRequests = createDenial("s3:*", [bucket, `${bucket}/*`]);
    const denyUploads = createDenial("s3:PutObject", [`${bucket}/*`]);
    const sseHeader = "s3:x-amz-server-side-encryption";
    const keyHeader = "s3:x-amz-server-side-encryption-aws-kms-key-id";
    return policyDocument([
        denyRequests("NothingInClear", { Bool: { "aws:SecureTransport": "false" } }),
        denyRequests("NoTlsBefore12", { NumericLessThan: { "s3:TlsVersion": "1.2" } }),
        // StringNotEquals also matches a missing header. `Null: "false"` requires the header to be present.
        denyUploads("NoOtherEncryption", {
            StringNotEquals: { [sseHeader]: "aws:kms" },
            Null: { [sseHeader]: "false" },
        }),
        denyUploads("NoOtherKey", {
            StringNotEquals: { [keyHeader]: kmsKeyArn },
            Null: { [keyHeader]: "false" },
        }),
        // An upload that names the algorithm but no key would get the AWS managed key.
        denyUploads("NoKeyOfS3", { StringEquals: { [sseHeader]: "aws:kms" }, Null: { [keyHeader]: "true" } }),
        denyUploads("NoKeyOfTheCaller", { Null: { [`${sseHeader}-customer-algorithm`]: "false" } }),
    ]);
}

/** Lets administrators manage and delete the key. Other principals may use it only through S3, if IAM allows them. */
export function buildBackupKeyPolicy(scope: ArnScope): PolicyDocument {
    return policyDocument([
        keyAdminStatement(scope),
        {
            ...allowAccount("SnapshotsThroughS3", scope, ["kms:Decrypt", "kms:GenerateDataKey"]),
            Condition: viaS3Condition(scope),
        },
    ]);
}

/** Lets the save job write snapshots, but not read, list or delete them. */
export function buildWriterPolicy(location: BackupLocation, kmsKeyArn: string): PolicyDocument {
    return policyDocument([
        allowObjects("WriteSnapshots", ["s3:AbortMultipartUpload", "s3:PutObject"], location),
        // Multipart uploads need kms:Decrypt, because S3 decrypts the data key for each part.
        allowKey("EncryptThem", ["kms:Decrypt", "kms:GenerateDataKey"], { location, kmsKeyArn }),
    ]);
}

/**
 * Lets the prune job list and delete snapshots, and read their manifests and receipts, but no archive. It cannot delete
 * object versions, so deletions can be undone.
 */
export function buildRetentionPolicy(location: BackupLocation, kmsKeyArn: string): PolicyDocument {
    return policyDocument([...allowReading(location, kmsKeyArn, "*.json"), allowDeletion(location)]);
}

/** Lets the restore role list and read snapshots, but not write them. */
export function buildRestorePolicy(location: BackupLocation, kmsKeyArn: string): PolicyDocument {
    return policyDocument(allowReading(location, kmsKeyArn, "*"));
}

function allowReading(location: BackupLocation, kmsKeyArn: string, pattern: string): readonly Statement[] {
    return [
        allowListing(location),
        allowObjects("ReadSnapshots", ["s3:GetObject"], location, pattern),
        allowKey("DecryptThem", ["kms:Decrypt"], { location, kmsKeyArn }),
    ];
}

/**
 * Lets the drill (test restore) job read snapshots and use the cluster's seal key. Together, these give access to
 * everything that Vault stored. It can write only receipts.
 */
export function buildDrillPolicy(
    location: BackupLocation,
    kmsKeyArn: string,
    sealKeyArn: string,
): PolicyDocument {
    return policyDocument([
        ...buildRestorePolicy(location, kmsKeyArn).Statement,
        allow("OpenTheServer", SEAL_ACTIONS, [sealKeyArn]),
        allowObjects("WriteTheReceipt", ["s3:PutObject"], location, `*${RECEIPT_EXTENSION}`),
        allowKey("EncryptIt", ["kms:GenerateDataKey"], { location, kmsKeyArn }),
    ]);
}

/** A bucket's folder, and the key that encrypts it. */
export interface EncryptedLocation {
    readonly location: BackupLocation;
    readonly kmsKeyArn: string;
}

/** Lets the restore role read both buckets. */
export function buildRestoreBothPolicy(original: EncryptedLocation, copy: EncryptedLocation): PolicyDocument {
    return policyDocument([
        ...buildRestorePolicy(original.location, original.kmsKeyArn).Statement,
        ...buildRestorePolicy(copy.location, copy.kmsKeyArn).Statement.map(nameAfterCopy),
    ]);
}

/** Lets the copy job read both buckets, and write and prune only the copy. It cannot delete object versions. */
export function buildCopyPolicy(original: EncryptedLocation, copy: EncryptedLocation): PolicyDocument {
    return policyDocument([
        ...buildRestoreBothPolicy(original, copy).Statement,
        ...buildWriterPolicy(copy.location, copy.kmsKeyArn).Statement.map(nameAfterCopy),
        nameAfterCopy(allowDeletion(copy.location)),
    ]);
}

/** A policy's statements need distinct ids. */
function nameAfterCopy(statement: Statement): Statement {
    return { ...statement, Sid: `${statement.Sid}InTheCopy` };
}

function allowDeletion(location: BackupLocation): Statement {
    return allowObjects("DeleteSnapshots", ["s3:DeleteObject"], location);
}

function allowObjects(Sid: string, Action: string[], location: BackupLocation, pattern = "*"): Statement {
    return {
        Sid,
        Effect: "Allow",
        Action,
        Resource: [`${bucketArn(location)}/${location.folder}${pattern}`],
    };
}

function allowKey(Sid: string, Action: string[], { location, kmsKeyArn }: EncryptedLocation): Statement {
    return { Sid, Effect: "Allow", Action, Resource: [kmsKeyArn], Condition: viaS3Condition(location) };
}

function allowListing(location: BackupLocation): Statement {
    return {
        ...allow("ListSnapshots", ["s3:ListBucket"], [bucketArn(location)]),
        Condition: { StringEquals: { "s3:prefix": location.folder } },
    };
}

function viaS3Condition(scope: ArnScope): NonNullable<Statement["Condition"]> {
    return { StringEquals: viaServiceCondition("s3", scope) };
}
