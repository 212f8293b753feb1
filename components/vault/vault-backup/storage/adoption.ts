/** Finds the ids with which VaultBackup's `adopt` option imports the existing buckets, KMS keys and test-restore role. */
import * as pulumi from "@pulumi/pulumi";
import { parseKmsKeyId, ignoreNotFound, type FindId } from "../../../shared/adoption";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import { readLastOutputs } from "../../../shared/state/read-state";
import { aws } from "./aws";
import { drillRoleName } from "./identity";
import type { BackupSettings } from "../settings";

/** Matches a KMS key's ARN. The bucket's policy contains only one: the key that encrypts the snapshots. */
const KEY_ARN = /arn:aws[a-z-]*:kms:[a-z0-9-]+:\d{12}:key\/[A-Za-z0-9-]+/;

/** Creates the lookup of import ids. Snapshots need their KMS key, so a bucket is never imported without it. */
export function createBackupIdFinder(
    parent: pulumi.ComponentResource,
    name: string,
    settings: BackupSettings,
): FindId {
    const buckets = [
        { prefix: name, output: "bucketName", place: settings },
        { prefix: `${name}-copy`, output: "copyBucketName", place: settings.copy },
    ];
    return async (child) => {
        if (child.name === `${name}-drill-role`) {
            const lookup = aws("iam/getRole").getRole(
                { name: drillRoleName(settings.bucketName) },
                { parent },
            );
            return (await ignoreNotFound(lookup))?.name;
        }
        const bucket = buckets.find(({ prefix }) =>
            [`${prefix}-key`, `${prefix}-bucket`].includes(child.name),
        );
        if (bucket?.place === undefined) return undefined;
        const { region } = bucket.place;
        const bucketName = await valueIfKnown(pulumi.output(bucket.place.bucketName));
        if (bucketName === undefined) return undefined;
        // Skip the import if the stack already has the bucket and key. If the import id's format differed from the
        // stored id's, Pulumi would replace the resource, which deletes it.
        if ((await readLastOutputs(parent))[bucket.output] === bucketName) return undefined;
        const lookup = aws("s3/getBucketPolicy").getBucketPolicy({ bucket: bucketName, region }, { parent });
        const keyArn = KEY_ARN.exec((await ignoreNotFound(lookup))?.policy ?? "")?.[0];
        if (keyArn === undefined) return undefined;
        const id = child.name === `${bucket.prefix}-key` ? parseKmsKeyId(keyArn) : bucketName;
        // The AWS provider looks in its own region, unless the id ends in `@region`.
        const providerRegion = await aws("getRegion").getRegion({}, { parent });
        return providerRegion.region === region ? id : `${id}@${region}`;
    };
}
