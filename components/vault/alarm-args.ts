/** Defines the `alarms` argument of VaultCluster and VaultBackup. */
import type * as pulumi from "@pulumi/pulumi";

/** Sends alarms to an SNS topic, whose policy must allow `cloudwatch.amazonaws.com` and `events.amazonaws.com` to publish. */
export interface VaultAlarmsArgs {
    /**
     * ARN of a standard SNS topic in the component's region.
     *
     * @remedy Nobody would be notified. Set it to the ARN of an SNS topic.
     */
    topicArn: pulumi.Input<string>;
}
