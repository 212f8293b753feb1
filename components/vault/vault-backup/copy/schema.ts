/** Defines the defaults and limits of VaultBackup's `copyTo`, and of a drill from the copy. */
import type * as pulumi from "@pulumi/pulumi";
import { isSamePartition } from "../../../../provider/shared/region";
import { regionField } from "../../../shared/arguments/aws-fields";
import { isGiven, refuseIf, rule } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import type { BackupCopyArgs, VaultBackupArgs } from "../args";
import { parseKmsKeyRegion } from "../jobs/drill-schema";
import { scheduleField } from "../schedules";
import { bucketNameField, daysField, keepLastField, objectLockSchema } from "../storage/bucket-fields";
import { spellArgument } from "../../../../provider/shared/text/naming";

type Values = pulumi.Unwrap<VaultBackupArgs>;

export function deriveCopyName(bucketName: string): string {
    return `${bucketName}-copy`;
}

export const copySchema = schemaFor<BackupCopyArgs>()
    .fields({
        bucketName: bucketNameField,
        region: regionField,
        noncurrentDays: daysField,
        objectLock: objectLockSchema,
        schedule: scheduleField.default("43 * * * *"),
        keepLast: keepLastField,
    })
    .check(
        rule((copy, refuse) => {
            if (!isGiven(copy, "kmsKeyArn")) return;
            if (!isGiven(copy, "bucketName"))
                refuse(
                    "bucketName",
                    `The bucket's name is missing. Give the name of the existing bucket that ${spellArgument("kmsKeyArn")} encrypts.`,
                );
            const notManaged = `With ${spellArgument("kmsKeyArn")}, the component does not configure the bucket. Set this on the bucket itself.`;
            for (const key of ["noncurrentDays", "objectLock"] as const)
                if (isGiven(copy, key)) refuse(key, notManaged);
            const { kmsKeyArn = "", region } = copy;
            const reason = `Give the ARN of the bucket's key, which is in its region: "arn:aws:kms:${region}:123456789012:key/…".`;
            if (parseKmsKeyRegion(kmsKeyArn) !== region) refuse("kmsKeyArn", reason);
        }),
    );

/** The rules that compare the copy with the other arguments. */
export const copyRules = [
    rule<Values>(({ copyTo, bucketName }, refuse) => {
        if (copyTo?.bucketName === bucketName)
            refuse("copyTo.bucketName", "The copy cannot go to the source bucket. Give another name.");
        if (copyTo === undefined || isGiven(copyTo, "bucketName")) return;
        for (const { message } of bucketNameField.safeParse(deriveCopyName(bucketName)).error?.issues ?? [])
            refuse(
                "copyTo.bucketName",
                `${message} It defaults to ${spellArgument("bucketName")} with "-copy" appended.`,
            );
    }),
    rule<Values>(({ copyTo, region }, refuse) => {
        const reason = `An IAM role cannot reach another AWS partition. Give a region in the partition of ${region}.`;
        if (copyTo && !isSamePartition(copyTo.region, region)) refuse("copyTo.region", reason);
    }),
    refuseIf<Values>(
        ({ copyTo, drill }) => drill?.source === "copy" && !copyTo,
        "drill.source",
        `There is no copy to restore from. Set ${spellArgument("copyTo")}, or remove this.`,
    ),
];
