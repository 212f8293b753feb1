/** Defines VaultCluster's `audit` argument. */
import type * as pulumi from "@pulumi/pulumi";

/** Sends every node's audit log to a new log group in CloudWatch Logs. Pulumi never deletes that group. */
export interface AuditLogArgs {
    /**
     * With false, no log is sent, and each node's is deleted with its instance. Changing it replaces the nodes. Default:
     * true.
     */
    enabled?: boolean; // @neutral
    /**
     * How long entries are kept: one of the periods that CloudWatch Logs offers, such as "90d", "365d", "400d", "731d"
     * or "3653d". Shortening it deletes older entries. Default: "400d", or the log group's period if that is longer.
     */
    retention?: string; // @neutral @sample "400d"
    /**
     * ARN of a KMS key that encrypts new entries, in the cluster's region. Its policy must allow CloudWatch Logs to use
     * it, and the account through that service. Default: the service's own encryption.
     */
    kmsKeyArn?: pulumi.Input<string>; // @lockout none @noGain
}
