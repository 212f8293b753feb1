/** Defines the arguments of the VaultPki component. */
import type * as pulumi from "@pulumi/pulumi";
import type { KeyAlgorithm } from "../../../provider/pki/x509/keys";
import type { LockoutArgs } from "../../shared/access/args";
import type { PkiWorkloadsArgs } from "./auth/workload-args";

/** An AppRole's name, allowed networks and lifetimes. */
export interface AppRoleArgs {
    /**
     * Addresses and CIDR ranges from which the secret id and tokens may be used. Give the addresses that Vault sees. If
     * a load balancer hides the clients' addresses, give the load balancer's. No range may be broader than /8 (IPv6:
     * /32). A single address works, but Pulumi's Vault provider then warns of an invalid CIDR block, because Vault
     * drops the prefix length.
     *
     * @remedy Give the networks that it connects from, for example ["10.0.0.0/16"].
     */
    boundCidrs: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry
    /** The role's name. Default: "cert-manager", "snapshot" or "drill". */
    name?: string; // @omissible @lockout entry
    /** How long a token is valid, "1m" to "32d". It cannot be renewed. Default: "10m". */
    tokenTtl?: string; // @lockout none
    /**
     * How long a secret id is valid, at most "3650d". A secret id cannot be renewed. To prevent an outage, replace it
     * before it expires by raising `secretIdGeneration`. With `enableAuthMount: false`, Vault caps this lifetime at the
     * existing auth mount's maximum lease. Default: the secret id never expires.
     */
    secretIdTtl?: string; // @lockout none @sample "70d"
    /** How long the token that unwraps the secret id is valid, "1m" to "32d". Default: "24h". */
    wrappingTtl?: string; // @lockout none @sample "30m"
    /**
     * A whole-number counter. Raise it by one to get a new wrapped secret id. That destroys the one before last, or is
     * refused if the clients may still use that one. Default: 1.
     */
    secretIdGeneration?: number; // @lockout none @noGain The same client gets the next secret id. @sample 3
}

/** The AppRole that takes snapshots. */
export interface SnapshotRoleArgs extends AppRoleArgs {
    /**
     * Path of the KV version 1 secrets engine that is created for the canary. The canary is an entry that
     * `portcullis snapshot save` writes just before each snapshot; a drill (test restore) reads it
     * back. If you change the path, set `--canary-mount` for saves as well. Default: "portcullis-canary".
     */
    canaryMount?: string; // @omissible @lockout unchecked @noGain
}

/**
 * The AppRole that checks a test restore (a drill), on the machine of the restored server. Its secret id and tokens are
 * only valid from 127.0.0.1, so they give no access to the live cluster. A secret id only works with snapshots that
 * were taken after it was created, so wait for the next snapshot before you deliver a new one.
 */
export type DrillRoleArgs = Omit<AppRoleArgs, "boundCidrs">;

/**
 * The issuer's certificate and its chain. Each value is PEM text, or the base64 of a DER or PKCS#7 file. Text that
 * contains a private key is refused.
 */
export interface SignedIssuerArgs {
    /**
     * The CA certificate that was signed for the CSR in the `request` output, alone or with its chain.
     *
     * @remedy Give the certificate that was signed for the CSR, PEM. For a DER or PKCS#7 file, give its base64.
     */
    issuer: string;
    /**
     * The certificates of all CAs between `issuer` and `root`, in any order. Default: those in the other two
     * values; none if the root signed `issuer`.
     *
     * @remedy Give the certificate of the CA that signed it, PEM. For a DER or PKCS#7 file, give its base64.
     */
    intermediate?: string; // @omissible
    /**
     * The certificate of the root CA.
     *
     * @remedy Give the root's certificate, PEM. For a DER or PKCS#7 file, give its base64.
     */
    root: string;
}

/** The issuing CA, the limits on its certificates, and how its clients sign in. */
export interface VaultPkiArgs extends LockoutArgs {
    /**
     * Vault's URL as seen by clients that verify its certificates, for example "https://vault.example.org:8200". It is
     * the base of the issuer, CRL and OCSP URLs in certificates. Its host name is reserved: see `reservedNames`.
     *
     * @remedy Give Vault's address, for example "https://vault.example.org:8200".
     */
    address: pulumi.Input<string>; // @neutral
    /**
     * The http:// address of your own proxy to Vault, which leaves then name for issuer, CRL and OCSP. Windows and OpenSSL
     * do not fetch these over HTTPS. Default: leaves name `address`.
     */
    revocationUrl?: pulumi.Input<string>; // @lockout none @noGain @sample "http://pki.example.org"
    /**
     * DNS names, besides the host of `address`, for which no leaf may be signed, to prevent impersonation. List Vault's
     * other names. With `allowClientAuth`, also list the names of clients that sign in to Vault with a certificate from
     * the same root CA, such as the `commonNames` of Vault's administrators. No reserved name may be within `domains`.
     * Default: none.
     */
    reservedNames?: pulumi.Input<pulumi.Input<string>[]>; // @lockout none @noGain @sample "other.example.net"
    /**
     * The reserved names that `domains` may cover after all, for example ["vault.priv.example.org"]. Anyone who may
     * request leaves can then pose as that host to clients that trust the root, and collect their tokens. With
     * `allowClientAuth`, they can also sign in under that name, as VaultCluster's nodes do. Default: none.
     */
    allowImpersonationOf?: string[]; // @neutral @sample "other.example.net"
    /** Path of the secrets engine. Changing it later creates a new CA. Default: "pki_private_issuer". */
    mount?: string; // @omissible @lockout guarded @noGain
    /**
     * The common name in the issuer's subject: 1 to 64 characters.
     *
     * @remedy Give a name for the issuer, for example "Example Vault Issuer".
     */
    commonName: string; // @neutral
    /**
     * The organization in the issuer's subject and every leaf's: 1 to 64 characters.
     *
     * @remedy Give your organization's name, for the certificates' subjects.
     */
    organization: string; // @neutral
    /**
     * The country in the issuer's subject and every leaf's: the two letters of ISO 3166, for example "FR".
     *
     * @remedy Give the two letters of your country, for example "FR".
     */
    country: string; // @neutral
    /**
     * The issuer's key: "EC-P384", "EC-P256", "RSA-2048", "RSA-3072" or "RSA-4096". Vault creates it and never reveals
     * it. Changes to key and subject only apply from the next `generation` on. Default: "EC-P384".
     */
    keyAlgorithm?: KeyAlgorithm; // @neutral
    /**
     * A whole-number counter of the issuer's keys. Raise it by one to get a new key and CSR. The previous issuer keeps
     * working until the certificate for the new CSR is in `signed`. Default: 1.
     */
    generation?: number; // @lockout guarded @noGain
    /**
     * The issuer's certificate and chain. To get the certificate, have the intermediate CA sign the `request` output
     * offline. Until this argument is set, everything except the issuer is created, and previews and updates print the
     * signing command.
     */
    signed?: SignedIssuerArgs; // @omissible @lockout guarded @noGain
    /**
     * Whether to refuse a deployment without `signed` once the issuer is deployed. With false, it deletes what
     * `whenSigned` declares. Default: true.
     */
    keepSigned?: boolean; // @omissible @lockout guarded @noGain
    /**
     * Domains whose subdomains may get certificates. All must be within the name constraints of the intermediate and
     * root CAs. They must not cover Vault's own names, unless those are in `allowImpersonationOf`.
     *
     * @remedy Give the domains for which certificates may be issued, for example ["priv.example.org"].
     */
    domains: string[]; // @lockout swap
    /** Name of the PKI role. Default: "server". */
    role?: string; // @omissible @lockout swap @noGain
    /**
     * How long a leaf is valid, "1h" to "3650d". Signing stops this long before the issuer
     * expires. Default: "90d".
     */
    leafLifetime?: string; // @lockout unchecked
    /**
     * Keys of leaves: "any", "rsa" (at least 2048 bits), "ec" (at least P-256) or "ed25519". Default: "any", with which
     * HashiCorp's Vault signs CSRs but generates no keys.
     */
    leafKeyType?: "any" | "rsa" | "ec" | "ed25519"; // @lockout swap @noGain
    /**
     * Whether leaves are also valid as TLS client certificates. A leaf could then sign in to Vault's certificate auth,
     * so add every name that signs in that way to `reservedNames`. Vault's own name, which its nodes use, is already
     * reserved. Default: false.
     */
    allowClientAuth?: boolean; // @omissible @lockout unchecked
    /** Whether leaves may be wildcards, with `*` as the first label. Default: false. */
    allowWildcards?: boolean; // @omissible @lockout unchecked
    /** Whether a leaf may be for one of `domains` itself. Default: false. */
    allowBareDomains?: boolean; // @omissible @lockout unchecked
    /**
     * Creates policies for cert-manager and VaultBackup's jobs, which then sign in with the tokens of their service
     * accounts and need no secret. Give the output `workloadRoles` to VaultAccess. Default: none.
     */
    workloads?: PkiWorkloadsArgs; // @omissible
    /** Path of the AppRole auth method. Default: "approle". */
    authMount?: string; // @omissible @lockout entry
    /**
     * Whether to create the auth method at `authMount`, if there are AppRoles. Set this to false if the method already exists. If you change
     * it to false later, the method stays in Vault, even after a `destroy`. Default: true.
     */
    enableAuthMount?: boolean; // @omissible @lockout guarded @noGain
    /**
     * The AppRole that may request leaves, and nothing else. Required without `workloads`.
     *
     * @remedy Give the networks that cert-manager connects from: { boundCidrs: ["10.0.0.0/16"] }.
     */
    certManager?: AppRoleArgs; // @omissible
    /** The AppRole that may only take snapshots, and write a marker entry (the canary) before each. Default: none. */
    snapshot?: SnapshotRoleArgs; // @omissible
    /**
     * The AppRole that compares a restored server with what was saved. It requires `snapshot` or `workloads.backup`. It may only read the
     * canary, and list the names of mounts, auth methods and policies. Default: none.
     */
    drill?: DrillRoleArgs; // @omissible
    /**
     * Who must keep access: names of AppRoles, such as "cert-manager", and addresses or CIDR ranges. An AppRole
     * must keep its name, mount and namespace, and one of its ranges, or the listed addresses in it. An address must stay
     * bound to at least one of the AppRoles that admit it today.
     * Default: none, and only a change that locks out all clients is refused.
     */
    protect?: pulumi.Input<pulumi.Input<string>[]>; // @lockout none @noGain
    /**
     * Whether `destroy` keeps the secrets engine, with the issuer's key, CRL and OCSP responder, so that issued
     * certificates can still be verified and revoked. No new ones can be issued, because the PKI role and the AppRoles
     * are deleted. The next `up` imports the engine again. A change to false applies from the next update on. Default:
     * true.
     */
    keepOnDestroy?: boolean; // @neutral
    /** Whether `destroy` and removing the component are refused. Either would cut off its clients. Default: true. */
    deletionProtection?: boolean; // @neutral
    /**
     * Whether to take over what a VaultPki of another stack has at this component's paths, as after a rebuild, and mounts
     * that are empty. What they would lose needs `allowLockout`, and `destroy` treats them like its other resources. It
     * never takes others' roles or policies, or their mounts in use. This component's own objects are taken over even
     * without it. Default: false.
     */
    adopt?: boolean; // @omissible @lockout guarded @noGain
}
