/** Defines the `alarms` argument of VaultCluster and VaultBackup. */
import type * as pulumi from "@pulumi/pulumi";

/** Sends alarms to an SNS topic. Its default policy is enough, unless it is encrypted or in another account. */
export interface VaultAlarmsArgs {
    /**
     * ARN of a standard SNS topic in the component's region.
     *
     * @remedy Nobody would be notified. Set it to the ARN of an SNS topic.
     */
    topicArn: pulumi.Input<string>; // @neutral
}
