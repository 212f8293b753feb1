/** Defines VaultBackup: an S3 bucket for Vault snapshots, and the Kubernetes jobs that save and prune them. */
import * as pulumi from "@pulumi/pulumi";
import { compareWithChildren, refuseSwaps, reportGains } from "../../shared/access/gains";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { prepareImports } from "../../shared/aws/adoption";
import { createInputGate } from "../../shared/pulumi/guard";
import { isObject } from "../../shared/arguments/type-guards";
import { inheritNamespace } from "../namespaces";
import { createAwsBackup } from "./aws-backup";
import { chooseFolder } from "./folder";
import { compareBackup, listCaBundles } from "./gains";
import { createBackupIdFinder, refuseRetainedCopy } from "./storage/adoption";
import type { VaultBackupArgs } from "./args";
import { checkAgainstDeployed } from "./update-checks";
import { createBackupSchema, type ParsedBackupArgs } from "./schema";
import { resolveBackupSettings } from "./settings";
import { loadSnapshotProgram } from "./jobs/program";
import { Workloads } from "./jobs/workloads";
import { Component } from "../../shared/component";
import type { Context } from "../../shared/children/context";
import { warnAboutBackup } from "./warnings";
import { drillRoleName } from "./storage/bucket-fields";

/**
 * Saves verified snapshots of Vault or OpenBao to an S3 bucket. One CronJob saves snapshots, and another deletes all
 * but the newest `keepLast`. Both run `portcullis snapshot` on the official Node image. The component creates and
 * protects the bucket and its KMS key. Writing, deleting and reading snapshots each have a separate IAM role and
 * service account. With `drill`, a third job tests the newest snapshot by restoring it to a temporary server.
 *
 * With `existingBucket`, it only declares the two jobs, for a bucket of yours at any store with S3's API, and does not
 * need `@pulumi/aws`.
 *
 * Vault must already have the role that `auth` logs in with, and should have the KV mount `vault.canaryMount`. The
 * jobs' code is stored in a ConfigMap that is too large for client-side apply. It needs server-side apply, the
 * default of `@pulumi/kubernetes`.
 */
export class VaultBackup extends Component {
    public readonly bucketName: pulumi.Output<string>;
    /** The snapshots' folder, for `--cluster` of `portcullis snapshot`. */
    public readonly clusterName: pulumi.Output<string>;
    /** The name under which the jobs save, for `--saved-by` of `portcullis snapshot`. */
    public readonly savedBy: pulumi.Output<string>;
    /** ARN of the key that encrypts the snapshots; empty with `existingBucket`. */
    public readonly kmsKeyArn: pulumi.Output<string>;
    /** ARN of the IAM role that saves snapshots; empty with `existingBucket`. */
    public readonly writerRoleArn: pulumi.Output<string>;
    /** ARN of the IAM role that deletes old snapshots; empty with `existingBucket`. */
    public readonly retentionRoleArn: pulumi.Output<string>;
    /**
     * ARN of the IAM role that reads snapshots. Run verify or restore jobs as its service account,
     * `<objectName>-restore`. Empty with `existingBucket`.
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
        const imports = prepareImports(opts, isObject(args) && args.adopt === true);
        super({ type: "portcullis:index:VaultBackup" }, name, imports.options);
        const parsed = this.parseArgs(args, createBackupSchema(name, new Date(), args));
        warnAboutBackup(this, parsed, args.auth);
        const context = checkChanges(this.createChildContext(parsed), parsed, args);
        const { settings, folder } = context;
        imports.findWith(createBackupIdFinder(context));
        const workloads = new Workloads(context, parsed, settings, context.gate, loadSnapshotProgram());
        const onAws = parsed.existingBucket === undefined ? createAwsBackup(context, workloads) : undefined;
        if (onAws === undefined) workloads.createJobsForExistingBucket();
        workloads.createAlerts();
        const gains = compareWithChildren(context, compareBackup(parsed, settings, onAws?.roles ?? {}));
        reportGains(context, context.caBundles, gains);

        // Programs rely on the type of the next four ARNs, so they are empty rather than undefined.
        const none = pulumi.output("");
        this.kmsKeyArn = onAws?.key.arn ?? none;
        this.writerRoleArn = onAws?.roles.save.role.arn ?? none;
        this.retentionRoleArn = onAws?.roles.prune.role.arn ?? none;
        this.restoreRoleArn = onAws?.roles.restore.role.arn ?? none;
        this.bucketName = onAws?.bucket.bucket ?? pulumi.output(settings.bucketName);
        this.clusterName = folder.clusterName;
        this.savedBy = folder.savedBy;
        this.drillRoleArn = pulumi.output(onAws?.roles.drill?.role.arn);
        this.copyBucketName = pulumi.output(settings.copy?.bucketName);
        this.copyKmsKeyArn = pulumi.output(onAws?.copy?.kmsKeyArn);
        this.copyRoleArn = pulumi.output(onAws?.roles.copy?.role.arn);
        // `status` takes stored outputs for a finished deployment, and without AWS none would wait for a resource.
        this.registerOutputs({
            ...this.collectOutputs(),
            bucketName: onAws ? this.bucketName : workloads.afterJobs(this.bucketName),
            clusterName: workloads.afterJobs(this.clusterName),
            savedBy: workloads.afterJobs(this.savedBy),
        });
    }
}

/**
 * Starts the checks. Returns the context whose `gate` delays an input until they have passed.
 * @param given the arguments as the program gave them
 */
function checkChanges(context: Context, args: ParsedBackupArgs, given: VaultBackupArgs) {
    const folder = pulumi.output(chooseFolder(context, args));
    const rolesNamespace = inheritNamespace([given.auth, given.drill?.auth]);
    const settings = resolveBackupSettings(context.name, args, folder, rolesNamespace);
    const caBundles = compareWithChildren(context, listCaBundles(args));
    const swaps = refuseSwaps(context, caBundles, args.allowLockout, args.adopt);
    const passed = Promise.all([resolvePlanned(args), swaps])
        .then(() => checkAgainstDeployed(context, args, settings.copy))
        .then(() => context.guard(() => refuseRetainedCopy(context, args, settings)));
    return { ...context, args, settings, folder, caBundles, gate: createInputGate(passed) };
}
