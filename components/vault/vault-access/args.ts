/** Defines the arguments of the VaultAccess component. */
import type * as pulumi from "@pulumi/pulumi";
import type { LockoutArgs } from "../../shared/access/args";

/** The claim by which the identity provider says that a person used a second factor. */
export interface VaultMfaArgs {
    /** The claim's name, such as "amr" or "acr". Default: "amr". */
    claim?: string; // @lockout entry
    /**
     * The claim must have one of these values. List only values that your identity provider never sends after a
     * password alone.
     *
     * @remedy Give the values that stand for a second factor, for example ["mfa"].
     */
    values: string[]; // @lockout entry
}

/** The OpenID Connect client through which people sign in. */
export interface VaultOidcArgs {
    /**
     * The issuer's URL, exactly as in its tokens. Vault must reach it: VaultCluster's nodes only connect to port 443,
     * within `egressCidrs`.
     *
     * @remedy Give the issuer's URL, for example "https://sso.example.org/realms/staff".
     */
    issuer: pulumi.Input<string>; // @lockout entry
    /**
     * The id of a confidential client that uses the authorization code flow, and accepts the output `redirectUris`.
     *
     * @remedy Give the id of Vault's client at the identity provider.
     */
    clientId: pulumi.Input<string>; // @lockout entry
    /**
     * The client's secret. Encrypted in state, even if you give it as plain text.
     *
     * @remedy Give the client's secret, for example config.requireSecret("oidcClientSecret").
     * @secret
     */
    clientSecret: pulumi.Input<string>; // @lockout swap @noGain
    /** The certificates that verify the issuer's server, PEM. Default: those that Vault's machine trusts. */
    caBundle?: pulumi.Input<string>; // @lockout swap
    /** The claim that lists a person's groups: a name, or a JSON pointer such as "/realm_access/roles". Default: "groups". */
    groupsClaim?: string; // @lockout entry
    /** Scopes to request besides "openid" and "profile". Okta needs "groups". Default: none. */
    scopes?: string[]; // @omissible @lockout entry @noGain
    /** Refuses everyone who did not use a second factor. Default: Vault does not check this. */
    mfa?: VaultMfaArgs;
    /**
     * How long a token is valid, "5m" to "32d". Renewing does not extend it, so someone who is removed from a group
     * keeps its policies for at most this long. Default: "1h".
     */
    tokenTtl?: string; // @lockout none
    /** Path of the auth method. With another path, people add `-path` to `bao login`. Default: "oidc". */
    mount?: string; // @omissible @lockout entry
}

/** A group of the identity provider, and what its members may do. */
export interface VaultGroupArgs {
    /** The group as the token lists it. Entra ID lists object ids. It cannot contain a comma. Default: the group's label. */
    name?: pulumi.Input<string>; // @lockout entry
    /**
     * Whether members get the policy of VaultInitialization's administrators, which allows everything. On a Vault that
     * you set up yourself, name your own policy in `policies` instead. Default: false.
     */
    administrators?: boolean; // @omissible @lockout entry
    /** Names of the policies that members get, such as VaultPki's `adminPolicy`. Default: none. */
    policies?: pulumi.Input<pulumi.Input<string>[]>; // @omissible @lockout entry
}

/** A role for Kubernetes service accounts, or for pipelines. Give `serviceAccount` with its namespace, or `subjects`. */
export interface VaultWorkloadRoleArgs {
    /** The service account's Kubernetes namespace, or a pattern in which `*` stands for any text. Default: `namespaces`. */
    namespace?: string; // @lockout entry
    /** Several namespaces or patterns, in place of `namespace`. Default: none. */
    namespaces?: string[]; // @lockout entry
    /** The service account's name, or a pattern: "*" is any account of the namespace. Default: `serviceAccounts`. */
    serviceAccount?: string; // @lockout entry
    /** Several names or patterns, in place of `serviceAccount`. Each counts in every namespace of the role. Default: none. */
    serviceAccounts?: string[]; // @lockout entry
    /**
     * Patterns for the token's subject, in place of a namespace and an account:
     * `["repo:example/shop:ref:refs/heads/main"]`. Default: none.
     */
    subjects?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry
    /**
     * Further claims that the token must have, by name or JSON pointer, each with patterns of which one must match:
     * `{ ref_protected: ["true"] }`. A pointer has a slash where the token nests: "/kubernetes.io/pod/name". Default: none.
     */
    claims?: Record<string, pulumi.Input<pulumi.Input<string>[]>>; // @lockout entry
    /**
     * The audience that the token must have. If two Vault clusters trust the same service account,
     * give each its own audience, so that neither can use a token at the other. Default: "vault".
     */
    audience?: pulumi.Input<string>; // @lockout entry
    /**
     * Names of the policies that its tokens get, besides Vault's `default`.
     *
     * @remedy Give the names of the role's policies.
     */
    policies: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry
    /**
     * Addresses and CIDR ranges from which the role and its tokens may be used, as Vault sees them: a VaultCluster
     * sees only its load balancer. No range may be broader than /8 (IPv6: /32). Default: any address.
     */
    boundCidrs?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry
    /** How long a token lasts unless it is renewed. Its leases end with it. Default: Vault's, usually 32 days. */
    tokenTtl?: string; // @lockout none
    /** How long a token lasts with all renewals. Default: Vault's, usually 32 days. */
    tokenMaxTtl?: string; // @lockout none @sample "30m"
}

/** A Kubernetes cluster whose service accounts sign in, or a CI service whose pipelines do. */
export interface VaultWorkloadsArgs {
    /**
     * The issuer in the service accounts' or pipelines' tokens. Without `publicKeys`, Vault fetches the keys from this URL
     * without credentials, which an API server refuses by default. Vault must reach it:
     * VaultCluster's nodes only connect to port 443, within `egressCidrs`.
     *
     * @remedy Give the `issuer` that `kubectl get --raw /.well-known/openid-configuration` prints.
     */
    issuer: pulumi.Input<string>; // @lockout entry
    /** The certificates that verify the issuer's server, PEM. Default: those that Vault's machine trusts. */
    caBundle?: pulumi.Input<string>; // @lockout swap
    /**
     * The keys that sign the tokens, for an issuer that Vault cannot read. Each item is a public key in PEM, or what
     * `kubectl get --raw /openid/v1/jwks` prints. Add a new key here before the cluster uses it. Default: Vault fetches
     * the keys.
     */
    publicKeys?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry
    /**
     * The roles by name: lower-case letters, digits, "_" and "-".
     *
     * @remedy Give a role for each service account: { app: { namespace, serviceAccount, policies } }.
     */
    roles: Record<string, VaultWorkloadRoleArgs>;
    /** Path of the auth method. To rename the label, set this to the deployed path. Default: the label in lower case, after "jwt-". */
    mount?: string; // @omissible @lockout entry
}

/** Kubernetes clusters by label. */
export type WorkloadsByLabel = Record<string, VaultWorkloadsArgs>;

/** The people and workloads that sign in to Vault, and their policies. `Workloads` types the output `workloads`. */
export interface VaultAccessArgs<Workloads extends WorkloadsByLabel = WorkloadsByLabel> extends LockoutArgs {
    /**
     * Vault's URL as people's browsers see it. The web UI's redirect URI is derived from it.
     *
     * @remedy Give Vault's address, for example "https://vault.example.org:8200".
     */
    address: pulumi.Input<string>; // @lockout unchecked @noGain
    /** The identity provider through which people sign in. It requires `groups`. Default: none. */
    oidc?: VaultOidcArgs; // @omissible
    /** The groups whose members may sign in, by label. Someone who is in none of them gets no token. Default: none. */
    groups?: Record<string, VaultGroupArgs>; // @labels @omissible
    /** The Kubernetes clusters and CI services whose workloads sign in, by label. Default: none. */
    workloads?: Workloads; // @labels @omissible
    /**
     * Who must keep signing in: labels of groups and clusters, names of roles and policies, service accounts as
     * "namespace/name", subjects, and addresses of workloads. A name counts in each cluster that has it, and
     * "label:namespace/name" in one. Default: none. Groups of administrators are always protected.
     */
    protect?: pulumi.Input<pulumi.Input<string>[]>; // @lockout none @noGain
    /** Whether the auth methods are protected against `destroy`, and against removing the component. Default: true. */
    deletionProtection?: boolean; // @neutral
    /**
     * Whether to import the auth methods, roles and groups of another stack's VaultAccess, as after a rebuild, and auth
     * methods that have neither a role nor a configuration. What they would lose needs `allowLockout`, and `destroy`
     * deletes them. Others' objects are always refused, and this component's own are always imported. Default: false.
     */
    adopt?: boolean; // @omissible @lockout guarded @noGain
}
