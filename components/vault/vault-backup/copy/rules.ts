/** Applies the defaults of VaultBackup's `copyTo` argument, and validates it and a drill from the copy. */
import type { CheckFailure } from "../../../../provider/engine/resource";
import { isRegion, isSamePartition } from "../../../../provider/shared/region";
import type { VaultBackupArgs } from "../args";
import { parseKmsKeyRegion } from "../jobs/drill-rules";
import { listUnmetRules, passesIfKnown, singleFailure } from "../rules";
import { validateSchedule } from "../schedules";
import type { CopySettings } from "../settings";
import { validateBucketArgs } from "../storage/bucket-rules";

/** Applies the defaults, some of which are the first bucket's settings. */
export function resolveCopySettings(args: VaultBackupArgs): CopySettings | undefined {
    const { copyTo } = args;
    if (copyTo === undefined) return undefined;
    return {
        bucketName: copyTo.bucketName ?? `${args.bucketName}-copy`,
        region: copyTo.region,
        keepLast: copyTo.keepLast ?? args.retention?.keepLast ?? 30,
        noncurrentDays: copyTo.noncurrentDays ?? args.noncurrentDays ?? 30,
        schedule: copyTo.schedule ?? "43 * * * *",
    };
}

export function validateCopyArgs(args: VaultBackupArgs): readonly CheckFailure[] {
    const { copyTo, drill } = args;
    const copy = resolveCopySettings(args);
    if (copyTo === undefined || copy === undefined) {
        if (drill?.source !== "copy") return [];
        return singleFailure("drill.source", "There is no copy to restore from. Set copyTo, or remove this.");
    }
    const { region, kmsKeyArn, keepLast = 1 } = copyTo;
    const isCreated = kmsKeyArn === undefined;
    const notManaged =
        "With kmsKeyArn, the component does not configure the bucket. Set this on the bucket itself.";
    const defaultNote =
        copyTo.bucketName === undefined ? ' It defaults to bucketName with "-copy" appended.' : "";
    const bucketFailures = validateBucketArgs({ ...copyTo, bucketName: copy.bucketName });
    return [
        ...bucketFailures.map(({ property, reason }) => ({
            property: `copyTo.${property}`,
            reason: property === "bucketName" ? reason + defaultNote : reason,
        })),
        ...validateSchedule("copyTo.schedule", copy.schedule),
        ...listUnmetRules(
            [
                [
                    copy.bucketName !== args.bucketName,
                    "bucketName",
                    "This is the first bucket. Give another name.",
                ],
                [
                    isCreated || copyTo.bucketName !== undefined,
                    "bucketName",
                    "It is missing. Give the name of the existing bucket that kmsKeyArn encrypts.",
                ],
                [
                    !isCreated || region !== args.region,
                    "region",
                    "A copy in the same region and account would be lost with the snapshots. Give another region, or the bucketName and kmsKeyArn of a bucket in another account.",
                ],
                [
                    !isRegion(region) || isSamePartition(region, args.region),
                    "region",
                    `A role cannot reach another partition. Give a region in the partition of ${args.region}.`,
                ],
                [
                    isCreated || passesIfKnown(kmsKeyArn, (arn) => parseKmsKeyRegion(arn) === region),
                    "kmsKeyArn",
                    `Give the ARN of the bucket's key, which is in its region: "arn:aws:kms:${region}:123456789012:key/…".`,
                ],
                [
                    Number.isInteger(keepLast) && keepLast >= 1 && keepLast <= 999_999,
                    "keepLast",
                    "At least one good snapshot must be kept. Give a whole number from 1 to 999999.",
                ],
                [isCreated || copyTo.noncurrentDays === undefined, "noncurrentDays", notManaged],
                [isCreated || copyTo.objectLock === undefined, "objectLock", notManaged],
            ],
            "copyTo.",
        ),
        ...listUnmetRules([
            [
                drill?.source !== "copy" ||
                    region === args.region ||
                    passesIfKnown(drill.seal.kmsKeyArn, (arn) => parseKmsKeyRegion(arn) !== args.region),
                "drill.seal.kmsKeyArn",
                `With a key in ${args.region}, the drill would not show that the copy opens without that region. Give a replica, such as cluster.kmsReplicaArns["${region}"], or remove drill.source.`,
            ],
        ]),
    ];
}
