/** Defines the fields that VaultBackup's two buckets have in common, and the name that follows from the first. */
import { integerField, textField } from "../../../shared/arguments/fields";
import { schemaFor } from "../../../shared/arguments/schema";
import type { ObjectLockArgs } from "../args";

/** Dots are not allowed, because S3's wildcard TLS certificate does not cover bucket names with dots. */
const BUCKET_NAME = /^[a-z0-9][a-z0-9-]{1,61}[a-z0-9]$/;
/** Prefixes and suffixes that S3 reserves. */
const RESERVED_NAME = /^(?:xn--|sthree-|amzn-s3-demo-)|(?:-s3alias|--ol-s3|--x-s3|--table-s3)$/;
const MAX_DAYS = 36_500;

export const bucketNameField = textField(
    (name) => BUCKET_NAME.test(name) && !RESERVED_NAME.test(name),
    "Invalid bucket name for S3 over TLS. Use 3 to 63 lower-case letters, digits and hyphens, without the prefixes and suffixes that S3 reserves.",
);

export const daysField = integerField(1, MAX_DAYS, `Give a whole number of days from 1 to ${MAX_DAYS}.`);

export const keepLastField = integerField(
    1,
    999_999,
    "At least one good snapshot must be kept. Give a whole number from 1 to 999999.",
);

export const objectLockSchema = schemaFor<ObjectLockArgs>().fields({ days: daysField });

/** IAM's limit for the length of a role's name. */
const MAX_ROLE_NAME_LENGTH = 64;
const DRILL_SUFFIX = "-drill";
/** The longest bucket name that still yields a valid name for the drill's role. */
export const MAX_BUCKET_NAME_WITH_DRILL = MAX_ROLE_NAME_LENGTH - DRILL_SUFFIX.length;

/** Names the drill's role after the bucket. Bucket names are globally unique, so the role's name cannot collide. */
export function drillRoleName(bucketName: string): string {
    return `${bucketName}${DRILL_SUFFIX}`;
}
