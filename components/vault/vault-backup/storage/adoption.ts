/** Finds the ids with which VaultBackup's `adopt` option imports the existing buckets, KMS keys and test-restore role. */
import * as pulumi from "@pulumi/pulumi";
import { invalidArgsError } from "../../../../provider/shared/invalid-args";
import { findRetainedPolicy, parseKmsKeyId, ignoreNotFound, type FindId } from "../../../shared/aws/adoption";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import type { Context } from "../../../shared/children/context";
import { listLostStatements } from "../../../../provider/shared/iam/statements";
import type { ReadChildren } from "../../../shared/state/find-deployment";
import { warnNow } from "../../../shared/pulumi/warn";
import type { VaultBackupArgs } from "../args";
import { aws } from "./aws";
import { ROLE_DESCRIPTIONS } from "./identity";
import { buildBucketPolicy } from "./policies";
import type { BackupSettings, BackupContext } from "../settings";
import { spellArgument } from "../../../../provider/shared/text/naming";
import { withPolicyCheck } from "../../../shared/aws/adopted-policies";
import { drillRoleName } from "./bucket-fields";

/** Matches a KMS key's ARN. The bucket's policy contains only one: the key that encrypts the snapshots. */
const KEY_ARN = /arn:aws[a-z-]*:kms:[a-z0-9-]+:\d{12}:key\/[A-Za-z0-9-]+/;

/** Says why a bucket with this policy must not be imported. Every release has given its statements the same ids. */
function findForeignPolicyProblem(bucketName: string, policy: string): string | undefined {
    const keyArn = KEY_ARN.exec(policy)?.[0];
    if (keyArn === undefined || !policy.includes('"NoOtherKey"'))
        return `The bucket ${bucketName} does not have a VaultBackup's policy. Importing it would replace its policy, lifecycle rules and encryption. Give another ${spellArgument("bucketName")}, or use the bucket as it is: with ${spellArgument("existingBucket")}, or for a copy with ${spellArgument("copyTo.kmsKeyArn")}.`;
    const place = { account: "", partition: keyArn.split(":")[1] ?? "", region: "", bucketName, folder: "" };
    const lost = listLostStatements(policy, buildBucketPolicy(place, keyArn));
    if (lost.length === 0) return undefined;
    return `The policy of the bucket ${bucketName} has statements that VaultBackup did not write, and would delete: ${lost.join("; ")}. Undo those changes to the policy first.`;
}

async function hasBucket(readChildren: ReadChildren, suffix: string, bucketName: string): Promise<boolean> {
    return (await readChildren()).some(
        (child) => child.suffix === suffix && child.outputs.bucket === bucketName,
    );
}

/**
 * Refuses to create a copy's bucket that exists. S3 would refuse too, but only after the stack has got a new key.
 * @internal
 */
export async function refuseRetainedCopy(
    { parent, name, readChildren }: Omit<Context, "tags">,
    { adopt, copyTo }: Pick<VaultBackupArgs, "adopt" | "copyTo">,
    { copy }: BackupSettings,
): Promise<void> {
    if (copy === undefined || adopt === true || copyTo?.kmsKeyArn !== undefined) return;
    const bucket = await valueIfKnown(pulumi.output(copy.bucketName));
    if (bucket === undefined || (await hasBucket(readChildren, "copy-bucket", bucket))) return;
    const remedy = `If no other stack manages it, set adopt: true for one update, with its folder as ${spellArgument("clusterName")}; its snapshots are then pruned as new ones arrive. Otherwise give another ${spellArgument("copyTo.bucketName")}.`;
    const policy = await findRetainedPolicy(bucket, () =>
        aws("s3/getBucketPolicy").getBucketPolicy({ bucket, region: copy.region }, { parent }),
    );
    if (policy === undefined) return;
    const reason =
        findForeignPolicyProblem(bucket, policy) === undefined
            ? `The bucket ${bucket} exists already, perhaps left by a destroy. ${remedy}`
            : `The bucket ${bucket} exists already, and its policy has statements that VaultBackup did not write. Give another ${spellArgument("copyTo.bucketName")}. To copy into this bucket without managing it, give its key in ${spellArgument("copyTo.kmsKeyArn")}.`;
    throw invalidArgsError("VaultBackup", name, [{ property: "copyTo", reason }]);
}

/** Creates the lookup of import ids. Snapshots need their KMS key, so a bucket is never imported without it. */
export function createBackupIdFinder(context: BackupContext): FindId {
    const { parent, name, settings, readChildren } = context;
    const buckets = [
        { prefix: name, suffix: "bucket", place: settings },
        { prefix: `${name}-copy`, suffix: "copy-bucket", place: settings.copy },
    ];
    const refuse = (reason: string): never => {
        throw invalidArgsError("VaultBackup", name, [{ property: "adopt", reason }]);
    };
    const findId: FindId = async (child) => {
        if (child.name === `${name}-drill-role`) {
            const query = { name: drillRoleName(settings.bucketName) };
            const role = await ignoreNotFound(aws("iam/getRole").getRole(query, { parent }));
            if (role === undefined || role.description === ROLE_DESCRIPTIONS.drill) return role?.name;
            return refuse(
                `The IAM role ${role.name} does not have the description of a drill's role. Importing it would replace its trust policy. Give another ${spellArgument("bucketName")}, or if it is this backup's role, set its description to "${ROLE_DESCRIPTIONS.drill}".`,
            );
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
        if (await hasBucket(readChildren, bucket.suffix, bucketName)) return undefined;
        const lookup = aws("s3/getBucketPolicy").getBucketPolicy({ bucket: bucketName, region }, { parent });
        const policy = (await ignoreNotFound(lookup))?.policy;
        // A bucket without a policy is not imported, and the AWS provider refuses to create it again.
        if (policy === undefined) return undefined;
        const problem = findForeignPolicyProblem(bucketName, policy);
        if (problem !== undefined) refuse(problem);
        if (child.name === `${bucket.prefix}-bucket`)
            warnNow(
                `adopt: The lifecycle rules and other settings of the bucket ${bucketName} will be replaced with those that the program declares. If you have added rules by hand, which a preview cannot see, save them first with \`aws s3api get-bucket-lifecycle-configuration\`.`,
                parent,
            );
        const keyArn = KEY_ARN.exec(policy)?.[0] ?? "";
        const id = child.name === `${bucket.prefix}-key` ? parseKmsKeyId(keyArn) : bucketName;
        // The AWS provider looks in its own region, unless the id ends in `@region`.
        const providerRegion = await aws("getRegion").getRegion({}, { parent });
        return providerRegion.region === region ? id : `${id}@${region}`;
    };
    const findCheckedId = withPolicyCheck(context, findId, context.args.allowLockout);
    return (child) => context.guard(() => findCheckedId(child));
}
