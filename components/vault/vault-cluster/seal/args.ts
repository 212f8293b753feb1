/** Defines VaultCluster's `seal` argument. */
import type * as pulumi from "@pulumi/pulumi";

/** The KMS key that unseals the nodes. Set either `kmsKeyArn` or `replicaRegions`. */
export interface SealArgs {
    /**
     * ARN of an existing key in the cluster's region: your own, or a replica from another cluster's `kmsReplicaArns`.
     * It must be symmetric, enabled and customer managed. It also encrypts the TLS secret. The component never changes
     * or deletes it; "A key of your own" in docs/reference/vault-cluster.md shows what its policy must allow.
     */
    kmsKeyArn?: pulumi.Input<string>; // @lockout guarded @noGain
    /**
     * The regions that get a replica of the key. Adding one replaces no node. `destroy` leaves the key and its replicas
     * in KMS. Default: none.
     */
    replicaRegions?: string[]; // @omissible @lockout guarded @noGain A replica has the policy of its key.
    /** Ids of other AWS accounts in which a cluster may be sealed by a replica. Default: none. */
    recoveryAccounts?: pulumi.Input<pulumi.Input<string>[]>; // @omissible @lockout unchecked @sample "210987654321"
}
