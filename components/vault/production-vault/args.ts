/** Defines the arguments of the ProductionVault component. */
import type * as pulumi from "@pulumi/pulumi";
import type {
    VaultAdministratorArgs,
    VaultInitializationArgs,
} from "../../../provider/vault/classes/initialization";
import type {
    IntermediateArgs,
    OfflineAuthorityArgs,
    RevocationArgs,
    ServerArgs,
} from "../../pki/offline-authority/args";
import type { VaultAccessArgs, VaultWorkloadRoleArgs, VaultWorkloadsArgs } from "../vault-access/args";
import type { UpgradesArgs, VaultClusterArgs } from "../vault-cluster/args";
import type { VaultPkiArgs } from "../vault-pki/args";

type TopClusterArg = "product" | "binary" | "serverName" | "subnetIds" | "clients" | "privateZoneId";
type TopIssuerArg = "domains" | "allowImpersonationOf" | "organization" | "country";

/** An administrator. Set exactly one of `certificateFile`, `certificatePem` and `authorityPem`. */
export interface ProductionAdministratorArgs extends VaultAdministratorArgs {
    /**
     * The name in the audit log: letters, digits, - and _.
     *
     * @remedy Give the administrator's name as a plain string.
     */
    name: string;
    /**
     * The file in `folder` with the client certificate, for example "alice.pem". It is needed from the second run on.
     * While "alice-next.pem" exists beside it, that certificate signs in too, as `<name>-next`.
     */
    certificateFile?: string;
}

export interface ProductionIntermediateArgs extends IntermediateArgs {
    /** Common name of the subject: 1 to 64 characters. Default: "<organization> Intermediate CA". */
    commonName?: string;
    /**
     * The encrypted file for the intermediate's key. Default, without `request`: intermediate-ca-key.pem in `folder`,
     * with the passphrase in INTERMEDIATE_PASSPHRASE.
     */
    privateKeyFile?: IntermediateArgs["privateKeyFile"];
    /**
     * The DNS domains that the intermediate may issue for. A change needs the root's signature, so include those that
     * you may add to `domains` later; [] for no constraint. Default: `domains` and the server's names.
     */
    permittedDnsDomains?: string[];
}

export interface ProductionServerArgs extends Omit<ServerArgs, "dnsNames"> {
    /** All DNS names of the server, including `serverName`. Default: only that one. */
    dnsNames?: string[];
    /** The server's IP addresses. Default: 127.0.0.1, for a tunnel; none with `intermediate.permittedIpRanges`. */
    ipAddresses?: ServerArgs["ipAddresses"];
}

export interface ProductionAuthorityArgs extends Omit<
    OfflineAuthorityArgs,
    | "mode"
    | "organization"
    | "country"
    | "intermediate"
    | "server"
    | "signed"
    | "revocation"
    | "trustedRoots"
    | "deletionProtection"
> {
    /** The intermediate CA. Default: each property's own default. */
    intermediate?: ProductionIntermediateArgs;
    /** The certificate that the nodes present. Default: each property's own default. */
    server?: ProductionServerArgs;
    /** Where the *.crl files in `folder` are published. Choose it before you sign. Default: certificates name no CRL. */
    revocation?: Omit<RevocationArgs, "lists">;
}

export interface ProductionClusterArgs extends Omit<
    VaultClusterArgs,
    TopClusterArg | "mode" | "tls" | "upgrades" | "deletionProtection"
> {
    /** How running nodes get a new image or server version. Default: `pulumi up` replaces them one by one. */
    upgrades?: Omit<UpgradesArgs, "address">;
}

export interface ProductionInitializationArgs extends Omit<
    VaultInitializationArgs,
    | "address"
    | "serverName"
    | "caCertificatePem"
    | "product"
    | "nodes"
    | "pgpKeys"
    | "administrators"
    | "autopilot"
    | "node"
    | "development"
> {
    /**
     * Stores the shares in AWS Secrets Manager, in place of `shareHolders`. Default: none.
     *
     * @remedy Give { prefix, region }.
     */
    secretsManager?: VaultInitializationArgs["secretsManager"];
    /**
     * Only for the product "vault": all its audit devices. Default: those that the nodes are set up for.
     *
     * @remedy Give a list of { path, type, options }.
     */
    auditDevices?: VaultInitializationArgs["auditDevices"];
    /**
     * Who must keep access through every change: names of `administrators`, common names of their certificates, or
     * "nodes". Default: "nodes", and the administrator who is first in the list today. A change that puts another first,
     * and takes access from the former, gets a warning.
     */
    protect?: VaultInitializationArgs["protect"];
}

export interface ProductionIssuerArgs extends Omit<
    VaultPkiArgs,
    TopIssuerArg | "address" | "commonName" | "signed" | "deletionProtection"
> {
    /** The common name in the issuer's subject: 1 to 64 characters. Default: "<organization> Vault Issuer". */
    commonName?: string;
    /** The service accounts of cert-manager and VaultBackup, for `access.workloads`. Default: cert-manager's usual one. */
    workloads?: VaultPkiArgs["workloads"];
}

/** A Kubernetes cluster whose service accounts sign in. */
export interface ProductionWorkloadsArgs extends Omit<VaultWorkloadsArgs, "roles"> {
    /**
     * Which of the issuer's roles this cluster gets. "sign" is for cert-manager. "snapshot" and "drill" are for
     * VaultBackup, and need `issuer.workloads.backup`. Default: all that the issuer has.
     */
    issuerRoles?: ("sign" | "snapshot" | "drill")[];
    /** Further roles by name: lower-case letters, digits, "_" and "-". Default: none. */
    roles?: Record<string, VaultWorkloadRoleArgs>;
}

export interface ProductionAccessArgs extends Omit<
    VaultAccessArgs,
    "address" | "workloads" | "deletionProtection"
> {
    /** The Kubernetes clusters whose service accounts sign in, by label. Default: none. */
    workloads?: Record<string, ProductionWorkloadsArgs>;
}

/** @needsValue The parts' arguments are derived from which of these are given. */
export interface ProductionVaultArgs
    extends Pick<VaultClusterArgs, TopClusterArg>, Pick<VaultPkiArgs, TopIssuerArg> {
    /**
     * The DNS name that clients connect to. It must be outside `domains`, or in `allowImpersonationOf`.
     *
     * @remedy Give the DNS name that clients connect to, for example "vault.example.org".
     */
    serverName: string;
    /**
     * Ids of private subnets in one VPC, one for each of at least three zones. Default: those of `cluster.subnets`.
     *
     * @remedy Give a list of subnet ids, one for each zone.
     */
    subnetIds?: pulumi.Input<pulumi.Input<string>[]>;
    /**
     * The administrators, at least one. Each deploys with their own certificate and key, whose files they name in
     * VAULT_CLIENT_CERT and VAULT_CLIENT_KEY.
     *
     * @remedy Give a list such as [{ name: "alice", certificateFile: "alice.pem" }].
     */
    administrators: ProductionAdministratorArgs[];
    /**
     * The files in `folder` with the PGP public keys of those who hold the recovery shares, at least three. They are
     * needed from the second run on, and become VaultInitialization's `pgpKeys`. Required without
     * `initialization.secretsManager`.
     *
     * @remedy Give a list of file names, such as ["alice.asc", "bob.asc", "carol.asc"].
     */
    shareHolders?: string[];
    /**
     * The existing folder for the signed files: root-ca.pem, intermediate-ca.pem, vault.pem, issuer.pem, each *.crl and,
     * for a change of root, trusted-roots.pem. Each Vault and stack needs its own. Give it relative to the program, so
     * that it is the same in every clone. Default: ".", unless the stack is new and finds an intermediate's key there.
     */
    folder?: string; // @noGain
    /**
     * Vault's URL from the machine that runs Pulumi, for example "https://127.0.0.1:8200" through a tunnel. With a
     * tunnel, turning off `cluster.enableSsm` counts as a lock-out. Default: `https://<serverName>:8200`.
     */
    address?: pulumi.Input<string>; // @sample "https://127.0.0.1:8200"
    /**
     * For a rebuild from a snapshot, in a new stack. "nodes" deploys the nodes and does not initialise them. After the
     * restore, "adopt" takes over what is in Vault. Then remove it. Default: none.
     */
    rebuild?: "nodes" | "adopt"; // @noGain
    /**
     * Whether the CAs, the cluster, the issuer and the sign-in are protected against deletion. To take them down, set it to
     * false, run `pulumi up`, and then destroy. Default: true.
     */
    deletionProtection?: boolean; // @noGain
    /** Further arguments of OfflineAuthority. Default: none. */
    authority?: ProductionAuthorityArgs;
    /** Further arguments of VaultCluster. Default: none. */
    cluster?: ProductionClusterArgs;
    /** Further arguments of VaultInitialization. Default: none. */
    initialization?: ProductionInitializationArgs;
    /** Further arguments of VaultPki. Default: none. */
    issuer?: ProductionIssuerArgs;
    /** Further arguments of VaultAccess: sign-in for people and workloads. Default: none. */
    access?: ProductionAccessArgs;
}

/** The arguments with the defaults that the component itself reads. */
export type ProductionSettings = ProductionVaultArgs & Required<Pick<ProductionVaultArgs, "product">>;
