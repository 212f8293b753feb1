/** Defines VaultBackup: an S3 bucket for Vault snapshots, and the Kubernetes jobs that save and prune them. */
import * as pulumi from "@pulumi/pulumi";
import { compareWithChildren, refuseSwaps, reportGains } from "../../shared/access/gains";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { withPolicyCheck } from "../../shared/aws/adopted-policies";
import { withImports, type FindId } from "../../shared/aws/adoption";
import { createInputGate } from "../../shared/pulumi/guard";
import { isObject } from "../../shared/arguments/type-guards";
import { warn } from "../../shared/pulumi/warn";
import { inheritNamespace } from "../namespaces";
import { createAwsBackup } from "./aws-backup";
import { chooseFolder } from "./folder";
import { compareBackup, listCaBundles } from "./gains";
import { createBackupIdFinder, refuseRetainedCopy } from "./storage/adoption";
import type { VaultBackupArgs } from "./args";
import { checkAgainstDeployed } from "./update-checks";
import { drillRoleName } from "./storage/identity";
import { createBackupSchema } from "./schema";
import { resolveBackupSettings } from "./settings";
import { loadSnapshotProgram } from "./jobs/program";
import { Workloads } from "./jobs/workloads";
import { Component } from "../../shared/component";
import { warnAboutBackup, NAMESPACE_WARNING } from "./warnings";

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
        // With `adopt`, existing resources are imported, and `findId` looks up their ids. The lookup needs `this`,
        // which exists only after `super` has received the options, so `findId` is assigned later.
        let findId: FindId | undefined = undefined;
        const shouldAdopt = isObject(args) && args.adopt === true;
        const options = shouldAdopt ? withImports(opts, async (child) => findId?.(child)) : opts;
        super({ type: "portcullis:index:VaultBackup" }, name, options);
        const parsed = this.parseArgs(args, createBackupSchema(name, new Date(), args));
        warnAboutBackup(this, parsed);
        inheritNamespace([args.auth])?.apply((namespace) => {
            if (namespace !== undefined) warn(`auth: ${NAMESPACE_WARNING}`, this);
        });
        const isOnAws = parsed.existingBucket === undefined;
        const context = this.createChildContext(parsed);
        const folder = pulumi.output(chooseFolder(context, parsed));
        const settings = resolveBackupSettings(
            name,
            parsed,
            folder,
            inheritNamespace([args.auth, args.drill?.auth]),
        );
        const caBundles = compareWithChildren(context, listCaBundles(parsed));
        const swaps = refuseSwaps(context, caBundles, parsed.allowLockout, parsed.adopt);
        // The resource inputs that are wrapped in `gate` resolve only after all checks have passed.
        const gate = createInputGate(
            Promise.all([resolvePlanned(parsed), swaps])
                .then(() => checkAgainstDeployed(context, parsed, settings.copy))
                .then(() => context.guard(() => refuseRetainedCopy(context, parsed, settings))),
        );
        const lookUpId = withPolicyCheck(
            context,
            createBackupIdFinder(context, settings),
            parsed.allowLockout,
        );
        findId = (child) => context.guard(() => lookUpId(child));
        const workloads = new Workloads(context, parsed, settings, gate, loadSnapshotProgram());
        const onAws = isOnAws ? createAwsBackup(context, parsed, settings, gate, workloads) : undefined;
        if (!isOnAws) {
            const prerequisites = workloads.createPrerequisites();
            workloads.createSaveJob(prerequisites);
            workloads.createPruneJob(prerequisites);
        }
        workloads.createAlerts();
        reportGains(
            context,
            caBundles,
            compareWithChildren(context, compareBackup(parsed, settings, onAws?.roles ?? {})),
        );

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
        const jobs = pulumi.all(workloads.finalResources.map(({ urn }) => urn));
        this.registerOutputs({
            ...this.collectOutputs(),
            bucketName: isOnAws ? this.bucketName : jobs.apply(() => settings.bucketName),
            clusterName: jobs.apply(() => this.clusterName),
            savedBy: jobs.apply(() => this.savedBy),
        });
    }
}
