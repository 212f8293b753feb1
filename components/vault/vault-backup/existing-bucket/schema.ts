/** Defines the defaults and limits of VaultBackup's `existingBucket`, and refuses what only works on AWS. */
import type * as pulumi from "@pulumi/pulumi";
import { classifyTransport } from "../../../../provider/vault/client/plain-http";
import { secretKeyField, secretNameField } from "../../../kubernetes/api/fields";
import { textField } from "../../../shared/arguments/fields";
import { ifKnown, isGiven, refuseIf, rule } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import { addressField, createCaBundleField } from "../../connection-validation";
import type { ExistingBucketArgs, VaultBackupArgs } from "../args";
import { locatePage } from "../../../../provider/shared/manual";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";

/** Other stores have their own rules for these names. The bucket's name is sent in the path, so it may have dots. */
export const existingLocationFields = {
    bucketName: textField(
        /^[A-Za-z0-9][\w.-]{0,254}$/,
        'Invalid bucket name. Give only the name, such as "backups", and a folder as prefix.',
    ),
    region: textField(
        /^[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/,
        'Invalid region. Use the name that the store gives it, such as "eu-west-2".',
    ),
};

export function createExistingBucketSchema(now: Date) {
    return schemaFor<ExistingBucketArgs>()
        .fields({
            endpoint: textField(
                (text) => addressField.safeParse(text).success,
                'Invalid endpoint. Use only scheme, host and port, without the bucket, for example "https://oos.eu-west-2.outscale.com".',
            ),
            secretName: secretNameField,
            accessKeyIdKey: secretKeyField.default("AWS_ACCESS_KEY_ID"),
            secretAccessKeyKey: secretKeyField.default("AWS_SECRET_ACCESS_KEY"),
            caBundle: createCaBundleField(now),
        })
        .check(
            refuseIf(
                (bucket) =>
                    bucket.allowPlainHttp !== true && classifyTransport(bucket.endpoint) === "exposed",
                "endpoint",
                `Over http://, anyone on the network path could copy the snapshots or impersonate the store. Use an https:// endpoint, or accept the risk with ${nameArgument("allowPlainHttp", "true")} beside it.`,
            ),
            refuseIf(
                (bucket) => bucket.accessKeyIdKey === bucket.secretAccessKeyKey,
                "secretAccessKeyKey",
                `This key is the same as ${spellArgument("accessKeyIdKey")}. Give the key of the Secret that holds the secret key.`,
            ),
        );
}

const NO_ROLES = "the jobs use the access key in its Secret, and have no IAM roles. Remove this.";
const NOT_CONFIGURED =
    "the component does not configure the bucket. Remove this, and set it on the bucket itself.";

/** Each reason completes "With existingBucket, …". */
const AWS_ARGUMENTS = [
    ["oidcProviderArn", NO_ROLES],
    ["podIdentity", NO_ROLES],
    ["permissionsBoundary", NO_ROLES],
    ["noncurrentDays", NOT_CONFIGURED],
    ["objectLock", NOT_CONFIGURED],
    ["tags", "there is nothing on AWS to tag. Remove this."],
    ["alarms", "there is no KMS key to watch. Remove this. To learn of failing jobs, set alerts."],
    [
        "copyTo",
        "there is no IAM role or KMS key for a copy on AWS. Remove this, and declare a second VaultBackup for the second bucket.",
    ],
    [
        "drill",
        `no drill can be scheduled: the job unseals its server with AWS KMS, through an IAM role. Remove this. With a transit seal or another auto-unseal, run \`portcullis snapshot drill --seal-file\` yourself. With a Shamir seal, restore to a spare server, and unseal it with your keys. Without a drill, each archive is checked while it is uploaded, but is never read back or restored. See "Without a drill" in ${locatePage("docs/operate/snapshots.md")}.`,
    ],
] as const;

export const existingBucketRule = rule<pulumi.Unwrap<VaultBackupArgs>>((args, refuse) => {
    for (const [key, reason] of AWS_ARGUMENTS)
        if (isGiven(args, key)) refuse(key, `With ${spellArgument("existingBucket")}, ${reason}`);
    if (ifKnown(args, "adopt") === true)
        refuse(
            "adopt",
            `With ${spellArgument("existingBucket")}, the bucket stays yours, and nothing is imported. Remove this.`,
        );
    for (const [variable, key] of [
        ["PORTCULLIS_SNAPSHOT_S3_ENDPOINT", "endpoint"],
        ["AWS_CA_BUNDLE", "caBundle"],
    ] as const)
        if (variable in (args.pod?.env ?? {}) && key in (args.existingBucket ?? {}))
            refuse(
                `pod.env["${variable}"]`,
                `${spellArgument(`existingBucket.${key}`)} sets this variable. Remove it.`,
            );
});
