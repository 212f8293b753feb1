/** Defines VaultBackup: an S3 bucket for Vault snapshots, and the Kubernetes jobs that save and prune them. */
import * as pulumi from "@pulumi/pulumi";
import { resolvePlanned } from "../../shared/access/planned-values";
import { withImports, type FindId } from "../../shared/adoption";
import { ProtectionAnchor } from "../../shared/anchor";
import { createInputGate } from "../../shared/guard";
import { isObject } from "../../shared/arguments/type-guards";
import { warn } from "../../shared/warn";
import { withMockFallback } from "../../shared/mock-fallback";
import { createBackupAlarms } from "./alarms";
import { createBackupIdFinder } from "./storage/adoption";
import type { VaultBackupArgs } from "./args";
import { aws } from "./storage/aws";
import { createBackupStorage } from "./storage/bucket";
import { createCopyStorage } from "./copy/storage";
import { checkAgainstDeployed } from "./update-checks";
import { drillImageWarning } from "./jobs/drill-server";
import { createIdentity, BASE_ROLE_PURPOSES, drillRoleName, type RolePurpose } from "./storage/identity";
import { createBackupSchema } from "./schema";
import { resolveBackupSettings, type BackupSettings } from "./settings";
import type { BackupLocation } from "./storage/policies";
import { loadSnapshotProgram } from "./jobs/program";
import { Workloads } from "./jobs/workloads";
import { Component } from "../../shared/component";
import { warnAboutBundle } from "../../pki/certificate-warnings";

/**
 * Saves verified snapshots of Vault or OpenBao to an S3 bucket. One CronJob saves snapshots, and another deletes all
 * but the newest `keepLast`. Both run `portcullis snapshot` on the official Node image. The component creates and
 * protects the bucket and its KMS key. Writing, deleting and reading snapshots each have a separate IAM role and
 * service account. With `drill`, a third job tests the newest snapshot by restoring it to a temporary server.
 *
 * Vault must already have the role that `auth` logs in with, and the KV mount `vault.canaryMount`. The jobs' code is
 * stored in a ConfigMap that is too large for client-side apply. It needs server-side apply, the default of
 * @pulumi/kubernetes.
 */
export class VaultBackup extends Component {
    public readonly bucketName: pulumi.Output<string>;
    /** ARN of the key that encrypts the snapshots. */
    public readonly kmsKeyArn: pulumi.Output<string>;
    /** ARN of the IAM role that saves snapshots, for the service account `<objectName>-save`. */
    public readonly writerRoleArn: pulumi.Output<string>;
    /** ARN of the IAM role that deletes old snapshots. */
    public readonly retentionRoleArn: pulumi.Output<string>;
    /**
     * ARN of the IAM role that reads snapshots. Run verify or restore jobs as its service account,
     * `<objectName>-restore`.
     */
    public readonly restoreRoleArn: pulumi.Output<string>;
    /** ARN of the IAM role for drills (test restores); undefined without `drill`. */
    public readonly drillRoleArn: pulumi.Output<string | undefined>;
    /** The second bucket's name; undefined without `copyTo`. */
    public readonly copyBucketName: pulumi.Output<string | undefined>;
    /** ARN of the key that encrypts the copies; undefined without `copyTo`. */
    public readonly copyKmsKeyArn: pulumi.Output<string | undefined>;
    /** ARN of the IAM role that copies snapshots and prunes the copies; undefined without `copyTo`. */
    public readonly copyRoleArn: pulumi.Output<string | undefined>;

    /**
     * Predicts the value of `drillRoleArn`, for VaultCluster's `sealUsers` (the roles that may use the cluster's
     * auto-unseal key). The drill needs that key, so the cluster is declared before the backup and cannot use its
     * outputs.
     *
     * @param backup the bucket's AWS account, name and partition (default: "aws")
     */
    public static drillRoleArnOf(backup: {
        readonly account: string;
        readonly bucketName: string;
        readonly partition?: "aws" | "aws-cn" | "aws-us-gov" | "aws-eusc";
    }): string {
        const { account, bucketName, partition = "aws" } = backup;
        return `arn:${partition}:iam::${account}:role/${drillRoleName(bucketName)}`;
    }

    /** @throws PortcullisError `InvalidInput`, which lists every problem with the arguments and its remedy */
    constructor(name: string, args: VaultBackupArgs, opts?: pulumi.ComponentResourceOptions) {
        // With `adopt`, existing resources are imported, and `findId` looks up their ids. The lookup needs `this`,
        // which exists only after `super` has received the options, so `findId` is assigned later.
        let findId: FindId | undefined = undefined;
        const shouldAdopt = isObject(args) && args.adopt === true;
        const options = shouldAdopt ? withImports(opts, async (child) => findId?.(child)) : opts;
        super({ type: "portcullis:index:VaultBackup" }, name, options);
        const parsed = this.parseArgs(args, createBackupSchema(name, new Date()));
        warnAboutBundle(this, "vault.caBundle", parsed.vault.caBundle);
        const context = this.createChildContext(parsed);
        const settings = resolveBackupSettings(name, parsed);
        // The resource inputs that are wrapped in `gate` resolve only after all checks have passed.
        const gate = createInputGate(
            resolvePlanned(parsed).then(() => checkAgainstDeployed(context, parsed, settings.copy)),
        );
        const lookUpId = createBackupIdFinder(this, name, settings);
        findId = (child) => context.guard(() => lookUpId(child));
        const snapshotProgram = loadSnapshotProgram();
        const { objectLock } = parsed;
        // The keys need the location, and the buckets their keys, so no storage changes before the checks have passed.
        const location = gate(lookUpLocation(settings, this));

        const { bucket, key, bucketConfig } = createBackupStorage(context, location, settings, objectLock);
        const copy =
            parsed.copyTo &&
            settings.copy &&
            createCopyStorage(context, parsed.copyTo, settings.copy, location, gate);
        const drillCopy = parsed.drill?.source === "copy" ? copy : undefined;
        const createRole = (purpose: RolePurpose) => {
            const source = (purpose === "drill" ? drillCopy : undefined) ?? { location, kmsKeyArn: key.arn };
            const usesBoth = copy !== undefined && (purpose === "restore" || purpose === "copy");
            return createIdentity(context, purpose, {
                args: parsed,
                settings,
                gate,
                location: source.location,
                kmsKeyArn: source.kmsKeyArn,
                copy: usesBoth
                    ? pulumi.output({ location: copy.location, kmsKeyArn: copy.kmsKeyArn })
                    : undefined,
            });
        };
        const roles = {
            save: createRole("save"),
            prune: createRole("prune"),
            restore: createRole("restore"),
        };
        // The IAM resources that must exist before pods can use these three roles.
        const grants = BASE_ROLE_PURPOSES.flatMap((purpose) => roles[purpose].grants);

        const workloads = new Workloads(context, parsed, settings, gate, snapshotProgram);
        const prerequisites = workloads.createPrerequisites();
        workloads.createSaveJob(roles.save, withMockFallback(key.arn, ""), [
            ...bucketConfig,
            ...grants,
            ...prerequisites,
        ]);
        workloads.createPruneJob(roles.prune, [...bucketConfig, ...grants, ...prerequisites]);
        const copyRole = copy && createRole("copy");
        if (copy && copyRole) workloads.createCopyJob(copyRole, copy, [...bucketConfig, ...prerequisites]);
        this.copyBucketName = pulumi.output(settings.copy?.bucketName);
        this.copyKmsKeyArn = pulumi.output(copy?.kmsKeyArn);
        this.copyRoleArn = pulumi.output(copyRole?.role.arn);
        this.drillRoleArn = pulumi.output(undefined);
        if (settings.drill !== undefined) {
            pulumi.output(settings.drill.image).apply((image) => {
                const warning = drillImageWarning(image);
                if (warning !== undefined) warn(warning, this);
            });
            const drillRole = createRole("drill");
            workloads.createDrill(settings.drill, drillRole, [
                ...(drillCopy?.bucketConfig ?? bucketConfig),
                ...prerequisites,
            ]);
            this.drillRoleArn = drillRole.role.arn;
        }
        workloads.createAlerts();
        const keys = {
            region: settings.region,
            location,
            keyArn: key.arn,
            copy,
            permissionsBoundary: parsed.permissionsBoundary,
        };
        const alarms = parsed.alarms ? createBackupAlarms(context, gate(parsed.alarms.topicArn), keys) : [];
        // An Anchor is an empty resource that depends on the jobs. With deletion protection, it is protected, which
        // keeps `destroy` from deleting the jobs and their dependencies.
        new ProtectionAnchor(context, [...workloads.finalResources, ...alarms]);

        this.bucketName = bucket.bucket;
        this.kmsKeyArn = key.arn;
        this.writerRoleArn = roles.save.role.arn;
        this.retentionRoleArn = roles.prune.role.arn;
        this.restoreRoleArn = roles.restore.role.arn;
        this.registerOutputs({
            bucketName: this.bucketName,
            kmsKeyArn: this.kmsKeyArn,
            writerRoleArn: this.writerRoleArn,
            retentionRoleArn: this.retentionRoleArn,
            restoreRoleArn: this.restoreRoleArn,
            drillRoleArn: this.drillRoleArn,
            copyBucketName: this.copyBucketName,
            copyKmsKeyArn: this.copyKmsKeyArn,
            copyRoleArn: this.copyRoleArn,
        });
    }
}

/** Looks up the AWS account and partition, which the policies need for their ARNs. */
function lookUpLocation(settings: BackupSettings, parent: pulumi.Resource): pulumi.Output<BackupLocation> {
    const { bucketName, folder, region } = settings;
    const identity = aws("getCallerIdentity").getCallerIdentityOutput({}, { parent });
    const partitionInfo = aws("getPartition").getPartitionOutput({}, { parent });
    return pulumi.all([identity, partitionInfo]).apply(([{ accountId }, { partition }]) => ({
        account: accountId,
        partition,
        region,
        bucketName,
        folder,
    }));
}
