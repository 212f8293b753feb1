/** Declares the settings from which VaultBackup's resources are built. */
import type { DrillSettings } from "./jobs/drill-rules";

/** VaultBackup's plain arguments (never Pulumi outputs), with their defaults applied. */
export interface BackupSettings {
    /** Prefix of the names of the Kubernetes objects. */
    readonly name: string;
    readonly usesPodIdentity: boolean;
    readonly namespace: string;
    readonly clusterName: string;
    readonly prefix: string;
    /** The snapshots' folder in the bucket: `<prefix><clusterName>/`. */
    readonly folder: string;
    readonly bucketName: string;
    readonly region: string;
    readonly image: string;
    readonly schedule: string;
    readonly timeoutSeconds: number;
    readonly keepLast: number;
    readonly pruneSchedule: string;
    /** The KV mount of the canary: a random value that is read back to verify a restore. */
    readonly canaryMount: string;
    readonly vaultNamespace: string | undefined;
    /** How many days S3 keeps deleted and overwritten objects. */
    readonly noncurrentDays: number;
    /** An alert fires if the last successful save (or, below, prune) is older than this. */
    readonly maxAgeSeconds: number;
    readonly maxPruneAgeSeconds: number;
    /** The settings of scheduled test restores. */
    readonly drill: DrillSettings | undefined;
    /** The settings of the second bucket. */
    readonly copy: CopySettings | undefined;
    /** The address of the Prometheus Pushgateway. */
    readonly pushMetrics: string | undefined;
}

/** The plain arguments in `copyTo`, with their defaults applied. */
export type CopySettings = Pick<
    BackupSettings,
    "bucketName" | "region" | "keepLast" | "noncurrentDays" | "schedule"
>;
