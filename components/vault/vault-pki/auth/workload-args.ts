/** Declares VaultPki's `workloads` argument: the clients that sign in with the tokens of their service accounts. */
import type * as pulumi from "@pulumi/pulumi";

/** The service account of the Vault issuer that CertIssuers declares. */
export interface CertManagerWorkloadArgs {
    /** cert-manager's namespace, or the issuer's own if it is not a ClusterIssuer. Default: "cert-manager". */
    namespace?: string; // @lockout entry @noGain
    /** The name under which CertIssuers creates it. Each issuer needs its own. Default: "vault-issuer". */
    serviceAccount?: string; // @lockout entry @noGain
}

/** The VaultBackup whose jobs save snapshots and test them. */
export interface BackupWorkloadArgs {
    /**
     * VaultBackup's `objectName`, which defaults to the name of that component.
     *
     * @remedy Give the name of the VaultBackup as a plain string, for example "vault-backup".
     */
    name: string; // @lockout entry @noGain
    /**
     * VaultBackup's `namespace`.
     *
     * @remedy Give the namespace of VaultBackup's jobs as a plain string, for example "vault".
     */
    namespace: string; // @lockout entry @noGain
    /**
     * Path of the KV version 1 secrets engine that is created for the canary, a marker that each save writes. Default:
     * `snapshot.canaryMount`, or else "portcullis-canary".
     */
    canaryMount?: string; // @omissible @lockout unchecked @noGain
}

export interface PkiWorkloadsArgs {
    /** Where cert-manager's issuer is. Default: a ClusterIssuer of a cert-manager in its usual namespace. */
    certManager?: CertManagerWorkloadArgs;
    /** Adds the roles `snapshot` and `drill`, their policies, and the canary's mount. Default: none. */
    backup?: BackupWorkloadArgs; // @omissible
    /**
     * Addresses and CIDR ranges, as Vault sees them, from which the roles `sign` and `snapshot` may be used. The role
     * `drill` only works from 127.0.0.1, which is where a restored server sees it. A VaultCluster sees only its load
     * balancer, so do not list the pods' range. Default: any address.
     * @lockout entry @noGain VaultAccess has the entries of all workloads.
     */
    boundCidrs?: pulumi.Input<pulumi.Input<string>[]>;
}
