/** Creates VaultBackup's alarms, which watch the KMS keys of the snapshots and of their copies. */
import type * as pulumi from "@pulumi/pulumi";
import type { ComponentContext } from "../../shared/component-context";
import type { ArnScope } from "../../shared/iam-policies";
import { createKeyAlarms } from "../key-alarms";
import type { CopyStorage } from "./copy/storage";
import { aws } from "./storage/aws";

interface BackupKeys {
    /** The first bucket's region, which need not be the provider's. */
    readonly region: string;
    readonly location: pulumi.Output<ArnScope>;
    readonly keyArn: pulumi.Output<string>;
    readonly copy: CopyStorage | undefined;
}

export function createBackupAlarms(
    context: ComponentContext,
    topicArn: pulumi.Output<string>,
    { region, location, keyArn, copy }: BackupKeys,
): readonly pulumi.Resource[] {
    const description = "A key of Vault's snapshots is disabled or to be deleted";
    return createKeyAlarms({ ...context, aws, region, topicArn }, description, {
        scope: location,
        arns: copy === undefined ? [keyArn] : [keyArn, copy.kmsKeyArn],
        otherRegions: copy === undefined || copy.settings.region === region ? [] : [copy.settings.region],
    });
}
