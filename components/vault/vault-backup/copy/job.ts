/** Builds the spec of the CronJob that copies snapshots to the second bucket, and prunes them there. */
import type * as pulumi from "@pulumi/pulumi";
import { buildCronJobSpec, metricsEnvironment, type JobInputs } from "../jobs/cron-job";
import type { ObjectNames } from "../jobs/names";
import type { CopySettings, JobSettings } from "../settings";

/** The job has no access to Vault or to its seal key, so it cannot open what it copies. */
export function buildCopyJobSpec(
    settings: JobSettings<"timeoutSeconds" | "pushMetrics">,
    copy: pulumi.Unwrap<CopySettings>,
    names: ObjectNames,
    { roleArn, pod, kmsKeyArn }: JobInputs & { readonly kmsKeyArn: string },
) {
    return buildCronJobSpec(settings, names, {
        command: "copy",
        schedule: copy.schedule,
        timeoutSeconds: settings.timeoutSeconds,
        roleArn,
        pod,
        environment: {
            PORTCULLIS_SNAPSHOT_TO_BUCKET: copy.bucketName,
            PORTCULLIS_SNAPSHOT_TO_REGION: copy.region,
            PORTCULLIS_SNAPSHOT_TO_KMS_KEY_ID: kmsKeyArn,
            PORTCULLIS_SNAPSHOT_KEEP_LAST: String(copy.keepLast),
            ...metricsEnvironment(settings),
        },
        mounts: [],
    });
}
