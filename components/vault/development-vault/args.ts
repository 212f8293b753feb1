/** Defines the arguments of the DevelopmentVault component. */
import type * as pulumi from "@pulumi/pulumi";
import type { VaultClusterArgs } from "../vault-cluster/args";
import type { VaultPkiArgs } from "../vault-pki/args";

/** The arguments that are passed on to VaultCluster. */
export const CLUSTER_ARGS = [
    "product",
    "binary",
    "image",
    "instanceTypes",
    "ui",
    "clusterName",
    "serverName",
    "subnetIds",
    "clients",
    "assumeReachable",
    "privateZoneId",
    "enableSsm",
    "permissionsBoundary",
    "allowLockout",
] as const;
export type ClusterArgs = Pick<VaultClusterArgs, (typeof CLUSTER_ARGS)[number]>;

export interface DevelopmentVaultArgs
    extends ClusterArgs, Pick<VaultPkiArgs, "domains" | "allowImpersonationOf"> {
    /**
     * The DNS name that clients connect to. It must be outside `domains`, or in `allowImpersonationOf`.
     *
     * @remedy Give the DNS name that clients connect to, for example "vault.dev.example.org".
     */
    serverName: string;
    /**
     * The ids of private subnets, at least one.
     *
     * @remedy Give a list with the id of a private subnet.
     */
    subnetIds: pulumi.Input<pulumi.Input<string>[]>;
    /**
     * Vault's URL from the machine that runs Pulumi, for example "https://127.0.0.1:8200" through a tunnel. Default:
     * `https://<serverName>:8200`.
     */
    address?: pulumi.Input<string>;
    /**
     * A local folder, in whose subfolder `<stack>/<name>` each run writes the root's certificate and the
     * administrator's certificate and key. Git ignores the subfolder. Default: ".vault".
     */
    folder?: string; // @neutral
}
