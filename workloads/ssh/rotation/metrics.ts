/** Defines the CloudWatch metrics of SSH key rotation, and builds the log entry that publishes them. */
import type { LogEntry } from "./dependencies";

/**
 * The metrics count workers: the machines that accept the rotated SSH key. The metrics have one dimension, `Secret`,
 * whose value is the ARN of the secret that holds the key.
 */
export const METRICS = {
    namespace: "Portcullis/SshKeyRotation",
    dimension: "Secret",
    /** The number of running workers that accepted the key when the rotation tried an SSH login. */
    ready: "WorkersReady",
    /** The number of running workers on which a key's removal failed, or that login, unless they have just started. */
    quarantined: "WorkersQuarantined",
} as const;

/** Builds an entry in CloudWatch's embedded metric format, which only requires permission to write logs. */
export function buildMetricsEntry(
    secretArn: string,
    counts: { readonly ready: number; readonly quarantined: number },
    now: Date,
): LogEntry {
    const definitions = [METRICS.ready, METRICS.quarantined].map((Name) => ({ Name, Unit: "Count" }));
    return {
        event: "workers",
        _aws: {
            Timestamp: now.getTime(),
            CloudWatchMetrics: [
                { Namespace: METRICS.namespace, Dimensions: [[METRICS.dimension]], Metrics: definitions },
            ],
        },
        [METRICS.dimension]: secretArn,
        [METRICS.ready]: counts.ready,
        [METRICS.quarantined]: counts.quarantined,
    };
}
