/** Defines the fields for AWS's names, ids and ARNs that several components take. */
import { z } from "zod";
import { isOidcProviderArn, isRoleArn } from "../../../provider/shared/iam/arn";
import { isRegion } from "../../../provider/shared/region";
import { textField } from "./fields";
import { allowNoValue } from "./schema";

/** The retention periods that CloudWatch Logs offers. */
export const RETENTION_DAYS: readonly number[] = [
    1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653,
];

/** Matches the ARN of a standard SNS topic, and captures its region. */
export const TOPIC_ARN = /^arn:aws[a-z-]*:sns:([a-z0-9-]+):[0-9]{12}:[\w-]{1,256}$/;

export const regionField = textField(isRegion, 'Invalid region. Use the form "eu-west-3".');

export const roleNameField = textField(/^[\w+=,.@-]{1,64}$/, "Not a role name. Use role.name, not the ARN.");

export const roleArnField = textField(
    isRoleArn,
    'Not the ARN of a role. Use the form "arn:aws:iam::123456789012:role/name".',
);

export const policyArnField = textField(
    /^arn:aws[a-z-]*:iam::(?:\d{12}|aws):policy\/\S+$/,
    'Not the ARN of a managed policy. Use the form "arn:aws:iam::123456789012:policy/name".',
);

export const oidcProviderArnField = textField(
    isOidcProviderArn,
    'Not the ARN of an OpenID Connect provider. Use the form "arn:aws:iam::123456789012:oidc-provider/…".',
);

export const kmsKeyArnField = textField(
    /^arn:aws[a-z-]*:kms:[a-z0-9-]+:\d{12}:key\/[A-Za-z0-9-]+$/,
    'Not the ARN of a KMS key. Use the form "arn:aws:kms:eu-west-3:123456789012:key/…", not an id or an alias.',
);

export const topicArnField = textField(TOPIC_ARN, "Not the ARN of a standard SNS topic. Use topic.arn.");

export const subnetIdField = textField(
    /^subnet-[0-9a-f]+$/,
    'Invalid subnet ID. Use IDs such as "subnet-0123456789abcdef0".',
);

export const securityGroupIdField = textField(
    /^sg-[0-9a-f]+$/,
    'Invalid security group ID. Use an ID such as "sg-0123456789abcdef0".',
);

const INVALID_RETENTION = `CloudWatch only allows certain numbers of days. Use one of ${RETENTION_DAYS.join(", ")}, or 0 to keep logs forever.`;

export const logRetentionDaysField = z
    .number(INVALID_RETENTION)
    .refine((days) => days === 0 || RETENTION_DAYS.includes(days), INVALID_RETENTION);

/** Pulumi leaves out a tag without a value. */
export const tagsField = allowNoValue(z.record(z.string(), z.unknown()));
