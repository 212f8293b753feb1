/** Declares the arguments of VaultBackup, which saves Vault snapshots to S3 with Kubernetes CronJobs. */
import type * as pulumi from "@pulumi/pulumi";
import type { VaultAlarmsArgs } from "../alarm-args";
import type { AlertRuleArgs } from "../../kubernetes/alerts";
import type { JwtAuthArgs } from "../jwt-auth";
import type { BackupPodArgs } from "./jobs/pod-args";

/** The connection to Vault of the job that saves snapshots. */
export interface BackupVaultArgs {
    /**
     * Vault's address, for example "https://vault.example.org:8200".
     *
     * @remedy Give Vault's address, for example "https://vault.example.org:8200".
     */
    address: pulumi.Input<string>; // @noGain
    /** Accepts an http:// `address` that is not on loopback. The job's token is then sent in clear. Default: false. */
    allowPlainHttp?: boolean; // @omissible
    /** CA certificates, PEM, to verify the server. Verification cannot be disabled. Default: the public CAs. */
    caBundle?: pulumi.Input<string>; // @noGain
    /** The name in the server's certificate, if it differs from the host in `address`. */
    serverName?: pulumi.Input<string>; // @neutral
    /**
     * The KV version 1 mount for the canary: a random value that is written before each save, and read back by a
     * drill. Default: "portcullis-canary".
     */
    canaryMount?: pulumi.Input<string>; // @neutral
    /**
     * A Vault namespace, such as "team". The jobs look for their roles and the canary there first, then in the root
     * namespace. Snapshots always cover the whole server, and need a role in the root namespace.
     * Default: that of the roles, if they come from VaultAccess or VaultPki.
     */
    namespace?: pulumi.Input<string>; // @neutral
}

/**
 * The source of the role id and secret id: a store of External Secrets (`secretStore` and `remoteKey`), or a Secret
 * that you provide (`secretName`). Neither id passes through the Pulumi program.
 */
export interface BackupAppRoleArgs {
    /** The auth method's path. Default: "approle". */
    mount?: pulumi.Input<string>; // @omissible
    /**
     * The store that External Secrets reads. Default for `kind`: "SecretStore", in the same namespace. @omissible
     *
     * @remedy Give the store that External Secrets reads: { name: "vault-secrets" }.
     */
    secretStore?: {
        /** @remedy Give the name of the store that External Secrets reads. */
        name: pulumi.Input<string>;
        kind?: "SecretStore" | "ClusterSecretStore"; // @omissible
    };
    /**
     * The secret in the store, for example "platform/vault/snapshot".
     *
     * @remedy Give the name of the secret in the store, for example "platform/vault/snapshot".
     */
    remoteKey?: pulumi.Input<string>;
    /** The property of `remoteKey` that holds the role id. Default: "role_id". */
    roleIdProperty?: string; // @omissible
    /** The property of `remoteKey` that holds the secret id. Default: "secret_id". */
    secretIdProperty?: string; // @omissible
    /** How often External Secrets reads the secret again. Default: "1h". */
    refreshInterval?: string; // @omissible @sample "30m"
    /** A Secret in the jobs' namespace, instead of `secretStore` and `remoteKey`. Pods wait until it exists. */
    secretName?: pulumi.Input<string>;
    /** The key of `secretName` that holds the role id. Default: "role_id". */
    roleIdKey?: string; // @omissible
    /** The key of `secretName` that holds the secret id. Default: "secret_id". */
    secretIdKey?: string; // @omissible
}

/** A bucket of yours at any store with S3's API, and the Secret with its access key. */
export interface ExistingBucketArgs {
    /**
     * The store's URL, without the bucket's name, for example "https://oos.eu-west-2.outscale.com".
     *
     * @remedy Give the store's URL, for example "https://oos.eu-west-2.outscale.com".
     */
    endpoint: pulumi.Input<string>;
    /**
     * A Secret in the jobs' namespace that holds the access key. Pods wait until it exists.
     *
     * @remedy Give the name of a Secret in the jobs' namespace, with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
     */
    secretName: pulumi.Input<string>; // @noGain
    /** The key of `secretName` that holds the access key's id. Default: "AWS_ACCESS_KEY_ID". */
    accessKeyIdKey?: string; // @neutral
    /** The key of `secretName` that holds the secret key. Default: "AWS_SECRET_ACCESS_KEY". */
    secretAccessKeyKey?: string; // @neutral
    /** CA certificates, PEM, that the jobs trust besides the public ones, for a store with a private CA. Default: none. */
    caBundle?: pulumi.Input<string>; // @noGain
    /** Accepts an http:// `endpoint` that is not on loopback. Default: false. */
    allowPlainHttp?: boolean; // @omissible
}

/** EKS Pod Identity. The cluster needs the add-on `eks-pod-identity-agent`. */
export interface BackupPodIdentityArgs {
    /**
     * The name of the EKS cluster, in the account of the AWS provider.
     *
     * @remedy Give the name of the EKS cluster.
     */
    clusterName: pulumi.Input<string>;
    /** The region of the EKS cluster. Default: the AWS provider's region. */
    region?: pulumi.Input<string>; // @omissible
}

/** Vault's Kubernetes auth method, with a token of the job's service account. */
export interface BackupKubernetesAuthArgs {
    /** The auth method's path. Default: "kubernetes". */
    mount?: pulumi.Input<string>; // @omissible
    /**
     * The Vault role, bound to `serviceAccount`.
     *
     * @remedy Give the Vault role, for example "snapshot".
     */
    role: pulumi.Input<string>;
    /** The audience that the role requires. Default: "vault". */
    audience?: pulumi.Input<string>; // @omissible
    /** The service account of the job that saves snapshots. Default: `<objectName>-save`. */
    serviceAccount?: string; // @omissible
}

/** The job's login to Vault. Set exactly one method. */
export type BackupAuthArgs =
    | { jwt: JwtAuthArgs } // @omissible
    | { appRole: BackupAppRoleArgs } // @omissible
    | { kubernetes: BackupKubernetesAuthArgs }; // @omissible

export interface BackupRetentionArgs {
    /** The number of complete snapshots to keep, at least 1. The last one that passed a drill stays too. Default: 30. */
    keepLast?: number; // @neutral
    /** The cron schedule for deleting older snapshots, in UTC. Default: "47 4 * * *". */
    schedule?: string; // @neutral
}

/** S3 Object Lock, which prevents the deletion or overwriting of object versions for a period. */
export interface ObjectLockArgs {
    /**
     * With "GOVERNANCE", a role with a special permission can still delete; with "COMPLIANCE", nobody can, not even
     * root.
     *
     * @remedy Give "GOVERNANCE" or "COMPLIANCE".
     */
    mode: "GOVERNANCE" | "COMPLIANCE";
    /**
     * The retention period in whole days, from 1 to 36500.
     *
     * @remedy Give a whole number of days.
     */
    days: number; // @sample 60
}

/** A second bucket, in another region or account, to which a job copies each snapshot and its manifest. */
export interface BackupCopyArgs {
    /**
     * The region of the second bucket and its KMS key.
     *
     * @remedy Give the region of the copy as a plain string, for example "eu-central-1".
     */
    region: string;
    /** The second bucket's name. Default: `<bucketName>-copy`. */
    bucketName?: pulumi.Input<string>;
    /**
     * For a bucket that already exists, as in another account: ARN of its default KMS key. "A copy in another account"
     * in docs/reference/vault-backup.md shows what their policies must allow. Default: the component creates the
     * bucket and a key.
     */
    kmsKeyArn?: pulumi.Input<string>;
    /** The number of complete snapshots to keep in the copy, at least 1. Default: `retention.keepLast`. */
    keepLast?: number; // @neutral
    /** The cron schedule for copying new snapshots, in UTC. Default: "43 * * * *". */
    schedule?: string; // @neutral
    /** How many days S3 keeps deleted and overwritten copies. Default: `noncurrentDays` of the first bucket. */
    noncurrentDays?: number; // @neutral
    /** S3 Object Lock for the second bucket. Default: none. */
    objectLock?: ObjectLockArgs;
}

/** Prometheus Operator alert rules, from kube-state-metrics. Alerts on pruning old snapshots are less severe. */
export interface BackupAlertsArgs extends AlertRuleArgs {
    /** Maximum age of the last successful save. Default: the longest gap in `schedule`, plus `timeout` and 2 hours. */
    maxAge?: string; // @sample "4d"
    /** Maximum age of the last successful prune. Default: the longest gap in its schedule, plus 2.5 hours. */
    maxPruneAge?: string; // @sample "4d"
    /**
     * Maximum age of the last successful drill (test restore). Default: the longest gap in `drill.schedule`, plus
     * `drill.timeout` and 2 hours.
     */
    maxDrillAge?: string; // @sample "20d"
}

/** The seal of the drill's temporary server. It must match the seal of the cluster that is backed up. */
export interface DrillSealArgs {
    /**
     * ARN of the KMS key that unseals the cluster: VaultCluster's `kmsKeyArn`. Add the drill's role, from
     * `VaultBackup.drillRoleArnOf`, to that cluster's `sealUsers`. The region is taken from the ARN.
     *
     * @remedy Give the ARN of the key that unseals the cluster.
     */
    kmsKeyArn: pulumi.Input<string>;
}

/** The executable of OpenBao's AWS KMS seal plugin. Set either `path` or `url`. */
export interface DrillSealPluginArgs {
    /** The plugin's absolute path inside `drill.image`. */
    path?: string; // @omissible
    /**
     * From where each drill downloads the plugin, or its `.tar.gz` archive: `s3://<bucket>/<key>` in the region of the
     * snapshots that it restores, or an https:// URL on port 443 that `drill.egressCidrs` allows.
     */
    url?: pulumi.Input<string>;
    /**
     * The SHA-256 of the plugin itself, not of its archive, in hexadecimal. A file with another digest is never run.
     *
     * @remedy Give the SHA-256 of the plugin's binary, as in `binary.sealPlugin` of VaultCluster.
     */
    sha256: pulumi.Input<string>;
}

/**
 * A drill is a job that restores the newest snapshot to a temporary server and compares it with what was saved. The
 * server accepts no outside connections, and stops with the job.
 */
export interface DrillArgs {
    /**
     * The official Vault or OpenBao image (or a mirror) in the version that the cluster runs, such as
     * "docker.io/openbao/openbao:2.7.4" or "docker.io/hashicorp/vault:2.2.3". The image needs a shell, which copies
     * `bao` or `vault` out of it, so openbao-distroless does not work.
     *
     * @remedy Give the image of the cluster's server, for example "docker.io/openbao/openbao:2.7.4".
     */
    image: pulumi.Input<string>; // @sample "docker.io/openbao/openbao:2.6.2"
    /** @remedy Give the seal of a restored server: { kmsKeyArn }, from VaultCluster. */
    seal: DrillSealArgs;
    /**
     * The bucket to restore from. With "copy", the drill reads the bucket of `copyTo`, and `seal.kmsKeyArn` is a replica
     * from VaultCluster's `kmsReplicaArns`. It then calls no AWS service in `region`. Default: "original".
     */
    source?: "original" | "copy"; // @neutral
    /** The seal plugin that the cluster's nodes use. OpenBao needs it from 2.7 on. Default: none. */
    sealPlugin?: DrillSealPluginArgs; // @omissible @noGain
    /**
     * How the job signs in to the restored server: with a role that is in the snapshot, such as VaultPki's `drill`. With
     * `jwt`, that server fetches the keys of the cluster's token issuer, unless the auth method has its own copy.
     * There is no `kubernetes`, because a restored server cannot reach a cluster to verify tokens.
     *
     * @remedy Give the login for a restored server: { jwt } or { appRole }, with a role such as VaultPki's drill.
     */
    auth: { jwt: JwtAuthArgs } | { appRole: BackupAppRoleArgs }; // @omissible @noGain
    /** The drill's cron schedule, in UTC. Default: "37 2 * * sun". */
    schedule?: string; // @neutral
    /** How long one run may take, including pulling its images and two retries, from "1m" to "1d". Default: "3h". */
    timeout?: string; // @neutral
    /**
     * Memory request and limit, in Mi or Gi, at least "512Mi". Allow four times the snapshot's size, plus 256Mi.
     * Default: "1Gi".
     */
    memory?: string; // @neutral
    /**
     * Disk space to request for the restored data, in Mi or Gi, at least "1Gi". Allow four times the size of Vault's
     * data. Default: "8Gi".
     */
    storage?: string; // @neutral @sample "2Gi"
    /**
     * IPv4 or IPv6 networks that the drill may reach on port 443. Default: every address. If the VPC has interface
     * endpoints for S3, STS and KMS, list their subnets. A NetworkPolicy allows only this traffic and DNS out, and
     * nothing in. The cluster's network must enforce such policies from the moment a pod starts.
     */
    egressCidrs?: pulumi.Input<pulumi.Input<string>[]>;
    /**
     * Confirms that the drill's pods can reach only S3, STS, KMS and a Pushgateway. A restored server revokes expired
     * leases at databases and cloud providers, even if production has renewed them. So unless this is true, the drill
     * refuses a snapshot with mounts that can act on other systems, or of Vault Enterprise. True requires
     * `egressCidrs`, because cloud APIs also use port 443. Default: false.
     */
    isolated?: boolean; // @neutral
}

export interface VaultBackupArgs {
    /**
     * The name of the bucket to create, or with `existingBucket`, to use.
     *
     * @remedy Give a name for the bucket as a plain string, for example "example-vault-backup".
     */
    bucketName: string;
    /**
     * Saves to a bucket that you already have, and declares nothing on AWS. The arguments for AWS, `copyTo` and `drill`
     * are then refused. Default: the component creates a bucket on AWS.
     */
    existingBucket?: ExistingBucketArgs; // @omissible
    /**
     * The snapshots' folder in the bucket, and the cluster's name in alerts. Default: a deployed backup keeps its
     * folder, and a new one gets `<component>-<project>-<stack>`. Alerts then have the component's name.
     */
    clusterName?: string; // @neutral
    /**
     * Prefix of Kubernetes object names, as in the service account `<objectName>-save`. Default: the component's name.
     */
    objectName?: string; // @omissible
    /** The key prefix before `clusterName` in the bucket, ending with a slash, such as "vault/". Default: none. */
    prefix?: string; // @neutral
    /**
     * The region of the bucket and its KMS key, for example "eu-west-3". With `existingBucket`, the store's own name
     * for it. Stores without regions usually take "us-east-1".
     *
     * @remedy Give the bucket's region as a plain string, for example "eu-west-3", or "us-east-1" if its store has none.
     */
    region: string; // @noGain
    /**
     * Namespace of the jobs, which must already exist.
     *
     * @remedy Give the namespace of the jobs as a plain string, for example "vault".
     */
    namespace: string;
    /**
     * ARN of the OpenID Connect provider for the Kubernetes cluster's service account tokens:
     * `arn:aws:iam::<account>:oidc-provider/<issuer>`. Give this, `podIdentity` or `existingBucket`.
     */
    oidcProviderArn?: pulumi.Input<string>;
    /** The jobs get their AWS roles from EKS Pod Identity. Give either this or `oidcProviderArn`. */
    podIdentity?: BackupPodIdentityArgs; // @omissible
    /** @remedy Give the connection to Vault: { address, caBundle }. */
    vault: BackupVaultArgs;
    /** @remedy Give the login for Vault: { jwt }, { appRole } or { kubernetes }. */
    auth: BackupAuthArgs; // @noGain It chooses among credentials that Vault has granted elsewhere.
    /**
     * Whether to create the service account of the job that saves snapshots. With false, the job runs as an existing one:
     * `serviceAccount` of `auth.kubernetes` or `auth.jwt`, or else `<objectName>-save`. Default: true.
     */
    createServiceAccount?: boolean; // @neutral The role trusts the account's name, whoever creates it.
    /**
     * The ARN of a managed policy that limits the permissions of the component's IAM roles. It must allow all that their
     * own policies allow. Default: none.
     */
    permissionsBoundary?: pulumi.Input<string>;
    /** The cron schedule for saving snapshots, in UTC. Default: "17 1 * * *". */
    schedule?: string; // @neutral
    /** How long one run may take, including pulling its image and two retries, from "1m" to "1d". Default: "2h". */
    timeout?: string; // @neutral
    retention?: BackupRetentionArgs; // @omissible
    /** The jobs' image: the official Node image (or a mirror), 22.12 or later. Default: a tag of Node 26. */
    image?: pulumi.Input<string>; // @neutral
    /** Settings for the pods of all jobs. Default: none. */
    pod?: BackupPodArgs; // @omissible
    /** How many days S3 keeps deleted and overwritten objects. Default: 30. */
    noncurrentDays?: number; // @neutral
    /**
     * S3 Object Lock. If you set it later, it applies to new objects. If you remove it, new objects are not locked, and
     * existing locks stay until they expire. Default: none.
     */
    objectLock?: ObjectLockArgs;
    /** Copies of the snapshots in a second region or account, with their own key and retention. Default: none. */
    copyTo?: BackupCopyArgs; // @omissible
    /** Scheduled test restores. No other job reads the newest snapshot back and verifies it. Default: none. */
    drill?: DrillArgs; // @omissible
    /**
     * A Prometheus Pushgateway to notify of each successful save and drill, given by its service and namespace, for
     * example "http://pushgateway.monitoring:9091". The drill's NetworkPolicy allows that namespace and port, which
     * must also be the port of the gateway's pods. Default: none.
     */
    pushMetrics?: pulumi.Input<string>; // @neutral @sample "http://pushgateway.monitoring:9091"
    /** Alerts when a job has not succeeded for too long. Default: none. */
    alerts?: BackupAlertsArgs; // @neutral
    /**
     * Reports that the KMS key of the snapshots, or of their copies, is disabled, to be deleted, or has a new policy or
     * grant. It needs a CloudTrail trail, but no Prometheus. Default: no alarms.
     */
    alarms?: VaultAlarmsArgs; // @omissible
    /** Whether `destroy` and removing the component are refused. Either would end the snapshots. Default: true. */
    deletionProtection?: boolean; // @neutral
    /**
     * Imports the existing bucket, its key and the drill's role after the stack's state was lost, or the copy that a
     * `destroy` left. Remove this argument after that deployment.
     * Only what a VaultBackup made is imported. Default: false.
     */
    adopt?: boolean; // @neutral
    /**
     * Confirms what `adopt` removes from a key or a role, or a `caBundle` that keeps none of its CAs. The refusal prints
     * the value. Default: none.
     */
    allowLockout?: string; // @neutral
    /** Tags for the resources on AWS. Default: none. */
    tags?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @neutral
}
