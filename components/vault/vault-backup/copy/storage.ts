/** Creates the second bucket of a VaultBackup with `copyTo`, or refers to the existing one. */
import * as pulumi from "@pulumi/pulumi";
import type { CopySettings, BackupContext } from "../settings";
import { createBackupStorage } from "../storage/bucket";
import type { BackupLocation } from "../storage/policies";

export interface CopyStorage {
    readonly settings: CopySettings;
    readonly location: pulumi.Output<BackupLocation>;
    readonly kmsKeyArn: pulumi.Output<string>;
    /** The resources that must exist before anything is written. */
    readonly bucketConfig: readonly pulumi.Resource[];
}

/** @param original the first bucket's location. The copy has the same folder. */
export function createCopyStorage(
    context: BackupContext,
    original: pulumi.Output<BackupLocation>,
): CopyStorage | undefined {
    const { args, gate } = context;
    const settings = context.settings.copy;
    if (args.copyTo === undefined || settings === undefined) return undefined;
    const { kmsKeyArn, objectLock } = args.copyTo;
    const { region } = settings;
    const location = pulumi
        .all([original, settings.bucketName])
        .apply(([first, bucketName]) => ({ ...first, bucketName, region }));
    if (kmsKeyArn !== undefined) return { settings, location, kmsKeyArn: gate(kmsKeyArn), bucketConfig: [] };
    const copyContext = {
        ...context,
        name: `${context.name}-copy`,
        retention: { retainOnDelete: true } as const,
    };
    // The key's policy stays known while the bucket's name is not.
    const keyScope = original.apply((first) => ({ ...first, region }));
    const { key, bucketConfig } = createBackupStorage(copyContext, location, settings, objectLock, keyScope);
    return { settings, location, kmsKeyArn: key.arn, bucketConfig };
}
