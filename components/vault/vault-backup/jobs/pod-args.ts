/** Declares the `pod` argument of VaultBackup. */
import type * as pulumi from "@pulumi/pulumi";

/** A container's resource requests or limits. */
export interface BackupResourceAmounts {
    /** CPU in cores, such as "1" or "0.5", or in millicores, such as "500m". */
    cpu?: string; // @sample "1"
    /** Memory in Mi or Gi, such as "512Mi". The container of the drill (test restore) uses `drill.memory` instead. */
    memory?: string;
    /** Disk space for logs, in Mi or Gi. The drill's container gets this amount plus `drill.storage` plus 1Gi. */
    ephemeralStorage?: string; // @sample "2Gi"
}

/** Requests and limits. Defaults for the amounts that you omit are adjusted so that no request exceeds its limit. */
export interface BackupResourcesArgs {
    /** Default: 100m of CPU and 128Mi of memory. */
    requests?: BackupResourceAmounts;
    /** Default: 384Mi of memory. */
    limits?: BackupResourceAmounts;
}

/** A taint that the pods tolerate. */
export interface BackupTolerationArgs {
    /** The taint's key. Omit it, with the operator "Exists", to match every key. */
    key?: string;
    /** Default: "Equal". */
    operator?: "Equal" | "Exists";
    /** The taint's value, with the operator "Equal". Default: empty. */
    value?: string;
    /** Default: every effect. */
    effect?: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
    /** How long a running pod stays on its node after a "NoExecute" taint is added. Default: forever. */
    tolerationSeconds?: number;
}

/** Settings for the pods of all jobs. Labels and variables that the jobs rely on cannot be overridden. */
export interface BackupPodArgs {
    /** Resources of every container, including the drill's init container. */
    resources?: BackupResourcesArgs; // @neutral
    /** Secrets in the jobs' namespace for pulling `image` and `drill.image`. Default: none. @omissible */
    imagePullSecrets?: {
        /** @remedy Give the name of a Secret in the jobs' namespace. */
        name: pulumi.Input<string>; // @noGain
    }[];
    /** Default: none. */
    tolerations?: BackupTolerationArgs[]; // @neutral
    /** Labels that a node must have. Default: none. */
    nodeSelector?: Record<string, pulumi.Input<string>>; // @neutral
    /** Extra pod labels. If your own NetworkPolicy selects them, the drill may gain network access. Default: none. */
    labels?: Record<string, pulumi.Input<string>>; // @neutral
    /** Default: none. */
    annotations?: Record<string, pulumi.Input<string>>; // @neutral
    /**
     * Extra environment variables for the jobs. Values are literal: `$(NAME)` is not expanded. They are visible to
     * anyone who can read the CronJobs. Default: none.
     */
    env?: Record<string, pulumi.Input<string>>; // @omissible
}
