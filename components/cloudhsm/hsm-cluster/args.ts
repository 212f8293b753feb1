/** Defines the arguments of HsmCluster. */
import type * as pulumi from "@pulumi/pulumi";
import type { LockoutArgs } from "../../shared/access/args";

/** The public certificates from your offline certificate authority (CA), as PEM text. */
export interface SignedClusterArgs {
    /**
     * The cluster's certificate, issued for the CSR in the `certificateRequest` output.
     * @remedy Set it to the cluster's certificate, PEM.
     */
    cluster: pulumi.Input<string>; // @lockout guarded @noGain
    /**
     * The CA chain of the cluster's certificate, from its issuer up to the root: at most four certificates and 16 kB,
     * in any order. Clients need the same chain as `customerCA.crt`.
     * @remedy Set it to the certificate of the CA that signed the cluster's certificate, PEM, as a plain string.
     */
    authority: string; // @lockout guarded @noGain
}

/** `SignedClusterArgs` at the stages where the cluster's certificate has another type, such as once it is known. */
export interface SignedCluster<Certificate = string> {
    readonly cluster: Certificate;
    readonly authority: string;
}

/** A KMS custom key store, which keeps its keys in the cluster. AWS allows one per cluster, and requires two HSMs. */
export interface CustomKeyStoreArgs {
    /** The key store's name, unique in the account and region. Default: "<project>-<stack>-<name>". */
    name?: string; // @neutral
    /**
     * The password of the crypto user `kmsuser`, which you create in the cluster: 7 to 32 letters and digits, from the
     * stack's secret configuration, such as `config.requireSecret("kmsuserPassword")`. KMS changes the password once
     * the key store is connected.
     *
     * @remedy Take it from the stack's secret configuration: config.requireSecret("kmsuserPassword").
     * @secret
     */
    password: pulumi.Output<string>; // @lockout unchecked
}

export interface HsmClusterArgs extends LockoutArgs {
    /**
     * Private subnets of one VPC, each in a different zone: at least two. AWS cannot change them on an existing cluster.
     * If the whole list is an output, set `hsmCount` too.
     *
     * @remedy Set it to the IDs of at least two private subnets, each in a different zone.
     */
    subnetIds: pulumi.Input<pulumi.Input<string>[]>; // @lockout guarded @noGain
    /**
     * The number of HSMs. Default: one per subnet. Use 1 only for trials: if that HSM fails, keys created since the
     * last backup are lost. All HSMs but the first are created after activation. With `deletionProtection`, the count
     * cannot be lowered below 2.
     */
    hsmCount?: number; // @omissible @lockout guarded @noGain @sample 3
    /**
     * Security groups whose machines may reach the HSMs, by names of your choice: `{ runner: group.id }`. Default: none.
     *
     * @remedy Use security group IDs by names of your choice, such as { runner: group.id }, or remove it.
     */
    clientSecurityGroupIds?: Record<string, pulumi.Input<string>>; // @labels @omissible @lockout entry
    /**
     * The clients that no change may lock out: labels of `clientSecurityGroupIds`, or IDs of security groups. Default:
     * none, and only a change that locks out all clients is refused.
     */
    protect?: pulumi.Input<pulumi.Input<string>[]>; // @lockout none @noGain @sample "west"
    /** The certificates that initialise the cluster. Set them once the CSR is signed, and keep them afterwards. */
    signed?: SignedClusterArgs; // @omissible
    /**
     * Whether you have activated the cluster. If true, the resources that need an active cluster are declared, and a
     * run fails unless AWS reports the cluster as active. Default: false.
     */
    activated?: boolean; // @omissible @lockout guarded @noGain
    /** A custom key store of KMS, created once the cluster is active. Default: none. */
    customKeyStore?: CustomKeyStoreArgs; // @omissible
    /** How many days AWS keeps backups, 7 to 379. Default: 90. To apply it, run the `backupRetentionCommand` output. */
    backupRetentionDays?: number; // @neutral @sample 60
    /** Whether cluster, HSMs and key store are protected against `destroy`. Default: true. */
    deletionProtection?: boolean; // @neutral
    /** Tags for every resource that supports them. Default: none. */
    tags?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @neutral
}
