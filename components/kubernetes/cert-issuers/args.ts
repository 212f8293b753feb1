/** Declares the arguments of the CertIssuers component. */
import type * as pulumi from "@pulumi/pulumi";
import type { LockoutArgs } from "../../shared/access/args";
import type { CertificateDefaults, IssuerLimits } from "../api/issuer";
import type { AlertRuleArgs } from "../alerts";
import type { JwtAuthArgs } from "../../vault/jwt-auth";

/** cert-manager, installed with its Helm chart. */
export interface CertManagerChartArgs {
    /** The version of the chart and of cert-manager, 1.12 or later. Default: "v1.21.4". */
    version?: string; // @neutral @sample "v1.21.1"
    /** The namespace to create and install cert-manager in. Default: "cert-manager". */
    namespace?: string; // @omissible
    /** The chart's repository or a mirror, such as "oci://registry.example.org/charts". Default: "https://charts.jetstack.io". */
    repository?: pulumi.Input<string>; // @neutral @sample "https://other.example.org"
    /**
     * More values for the chart, except those that the component sets itself.
     *
     * @eventual
     */
    values?: Record<string, unknown>; // @omissible
    /**
     * Whether cert-manager stays installed when its Helm release is removed from the program. Deploy once with this set
     * before you switch to `existingVersion`, or to a Kubernetes provider that renders YAML files. While it is set,
     * even such a provider installs the chart. Default: false.
     */
    retainRelease?: boolean; // @neutral
}

/** An existing cert-manager. */
export interface ExistingCertManagerArgs {
    /** The installed version, such as "v1.19.2". It determines which features the issuers can use. */
    existingVersion: string; // @omissible @sample "v1.21.1"
    /** The namespace that cert-manager's controller runs in. Default: "cert-manager". */
    namespace?: string;
    /**
     * The controller's `--cluster-resource-namespace`, where ClusterIssuers have their secrets and service accounts.
     * Default: `namespace`.
     */
    clusterResourceNamespace?: string; // @omissible
    /** The controller's service account. Default: "cert-manager". */
    serviceAccount?: string;
}

/**
 * How cert-manager gets permissions for the hosted zone.
 * - `irsa`: a dedicated service account, whose tokens cert-manager uses. The role is created for the cluster's
 *   OpenID Connect provider, or exists already (`roleArn`). Requires cert-manager 1.15 or later.
 * - `podIdentity`: EKS gives the role to the controller's own service account in this cluster. Only for ClusterIssuers.
 * - `ambient`: the controller already has the permissions. Only for ClusterIssuers.
 */
export type DnsIdentityArgs =
    | { type: "irsa"; oidcProviderArn: pulumi.Input<string> } // @omissible
    | { type: "irsa"; roleArn: pulumi.Input<string> }
    | { type: "podIdentity"; clusterName: pulumi.Input<string> } // @omissible
    | { type: "ambient" };

/** Issuers for Let's Encrypt or another ACME CA, with DNS challenges. */
export interface LetsEncryptArgs {
    /**
     * The email address of the account at the CA. Let's Encrypt rejects example domains.
     *
     * @remedy Set it to an email address that somebody reads.
     */
    email: pulumi.Input<string>; // @noGain
    /**
     * The DNS zones to issue certificates for, all within the hosted zone.
     *
     * @remedy Set it to a list of DNS zones, such as ["example.org"].
     */
    zones: string[];
    /**
     * The ID of the Route 53 hosted zone for the DNS challenges, such as "Z0123456789ABCDEFGHIJ".
     *
     * @remedy Set it to the ID of the hosted zone, such as "Z0123456789ABCDEFGHIJ".
     */
    hostedZoneId: pulumi.Input<string>;
    /**
     * The AWS region for cert-manager's calls to Route 53, such as "eu-west-3".
     *
     * @remedy Set it to the region, such as "eu-west-3".
     */
    region: pulumi.Input<string>; // @noGain
    /**
     * Where the permissions come from.
     *
     * @remedy Set where the permissions come from: { type: "irsa", oidcProviderArn }, { type: "irsa", roleArn }, { type:
     * "podIdentity", clusterName } or { type: "ambient" }.
     */
    identity: DnsIdentityArgs;
    /**
     * Whether cert-manager follows the CNAME records of `_acme-challenge.` names. It may then write every TXT record in
     * `hostedZoneId`, so use a zone that only holds challenges. Default: false.
     */
    followCnames?: boolean; // @omissible
    /** Which issuers to create. Default: both. */
    environments?: ("staging" | "production")[]; // @omissible
    /** ACME directory URLs of another CA, instead of Let's Encrypt. */
    servers?: Partial<Record<"staging" | "production", string>>;
    /**
     * PEM CA certificates that verify the TLS certificates of `servers`. The issuers listed in `servers` then trust
     * only these CAs; other issuers still trust the public CAs.
     */
    caBundle?: pulumi.Input<string>; // @noGain
    /** Creates Issuers in this namespace instead of ClusterIssuers. Only with `irsa`. */
    namespace?: string;
    /** The name of the service account for `irsa`. Default: "<component name>-route53". */
    serviceAccount?: string; // @omissible
    /** Set it to false if `serviceAccount` exists already. It is then neither changed nor deleted. Default: true. */
    createServiceAccount?: boolean; // @neutral
    /**
     * The CA's certificate profile. Let's Encrypt has "classic" (90 days, falling to 45 by 2028), "tlsserver" (45 days)
     * and "shortlived" (160 hours). Requires cert-manager 1.18 or later. Default: the CA's choice, "classic" at Let's Encrypt.
     */
    profile?: string; // @omissible @sample "tlsserver"
    /** The longest certificate validity. Default: the profile's validity at Let's Encrypt, otherwise "90d". */
    leafLifetime?: string; // @neutral
}

/** A key in a Kubernetes Secret, which is in the Issuer's namespace, or in cert-manager's for a ClusterIssuer. */
export interface SecretKeyArgs {
    /** @remedy Set it to the name of the secret. */
    name: pulumi.Input<string>;
    /** @remedy Set it to the key in the secret, such as "ca.crt". */
    key: pulumi.Input<string>;
}

/** The auth method with which cert-manager signs in to Vault. Set exactly one. */
export type VaultAuthArgs =
    | {
          /** With tokens of a service account. Requires cert-manager 1.15 or later. */
          jwt: JwtAuthArgs; // @omissible
      }
    | {
          appRole: {
              /** The auth method's path. Default: "approle". */
              mount?: pulumi.Input<string>; // @omissible
              /** @remedy Set it to the role ID, such as the one in VaultPki's approles.certManager. */
              roleId: pulumi.Input<string>;
              /**
               * The Kubernetes Secret that holds the AppRole secret ID. The secret ID never passes through the program.
               *
               * @remedy Set it to the secret with the secret ID: { name, key }.
               */
              secretRef: SecretKeyArgs;
          }; // @omissible
      }
    | {
          kubernetes: {
              /** The auth method's path. Default: "kubernetes". */
              mount?: pulumi.Input<string>; // @omissible
              /** @remedy Set it to the role in Vault's auth method. */
              role: pulumi.Input<string>;
              /**
               * The name of the service account. cert-manager may request tokens only for this account.
               *
               * @remedy Set it to a name for the service account, as a plain string.
               */
              serviceAccount: string;
              /** Extra audiences for the tokens, besides Vault's address and the issuer's default audience. */
              audiences?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
          }; // @omissible
      }
    | {
          /** Requires cert-manager 1.21 or later. @omissible */
          aws: {
              /** The auth method's path. Default: "aws". */
              mount?: pulumi.Input<string>; // @omissible
              /** @remedy Set it to the role in Vault's auth method. */
              role: pulumi.Input<string>;
              region?: pulumi.Input<string>; // @omissible
              /** The value that Vault requires in the header X-Vault-AWS-IAM-Server-ID. */
              headerValue?: pulumi.Input<string>; // @omissible
              /** A service account, and the IAM role it assumes. Default: the controller's permissions. @omissible */
              irsa?: {
                  /** @remedy Set it to a name for the service account, as a plain string. */
                  serviceAccount: string;
                  /** @remedy Set it to the ARN of the role that its tokens can assume. */
                  roleArn: pulumi.Input<string>;
              };
          };
      };

/** An issuer that signs with Vault or OpenBao. */
export interface VaultIssuerArgs {
    /**
     * Vault's address, such as "https://vault.example.org:8200". It may end in a proxy's path prefix.
     *
     * @remedy Set it to Vault's address, such as "https://vault.example.org:8200".
     */
    address: pulumi.Input<string>; // @sample "https://other.example.org:8200"
    /**
     * Accepts an http:// address, over which anyone on the network path can read cert-manager's token or impersonate
     * Vault. A loopback address does not need it. Default: false.
     */
    allowPlainHttp?: boolean; // @omissible
    /**
     * `<mount>/sign/<role>`, such as VaultPki's `signPath`, or `<mount>/issuer/<issuer>/sign/<role>`. `sign-verbatim` and
     * `sign-intermediate` cause a warning.
     *
     * @remedy Set it to "<mount>/sign/<role>": VaultPki's signPath.
     */
    path: pulumi.Input<string>; // @sample "pki/sign/other"
    /** CA certificates that verify the server, PEM. Default: the public CAs in cert-manager's image. */
    caBundle?: pulumi.Input<string>; // @noGain
    /** The secret that contains the CA certificates, instead of `caBundle`. */
    caBundleSecretRef?: SecretKeyArgs; // @noGain
    /** The name in the server's certificate, if it differs from the host in `address`. */
    serverName?: pulumi.Input<string>; // @neutral
    /** The namespace within Vault. Default: that of VaultAccess's role in `auth`, or of VaultPki's `signPath`. */
    vaultNamespace?: pulumi.Input<string>; // @omissible
    /** @remedy Set how cert-manager signs in to Vault: { jwt }, { appRole }, { kubernetes } or { aws }. */
    auth: VaultAuthArgs; // @noGain Vault and IAM decide who may sign in.
    /**
     * Set it to false if the service account in `auth` exists already. It is then neither changed nor deleted, and
     * cert-manager still gets the right to request its tokens. Default: true.
     */
    createServiceAccount?: boolean; // @neutral
    /** Creates an Issuer in this namespace instead of a ClusterIssuer. */
    namespace?: string;
    /** The limits of the Vault role, such as VaultPki's `limits`. GatewayTls refuses certificates outside them. */
    limits?: IssuerLimits; // @neutral
    /** Defaults for certificates, within `limits`. Default: the key and the common name that the role requires. */
    certificateDefaults?: CertificateDefaults; // @neutral
}

/** The type parameter `VaultIssuer` is the union of the keys of `vault`. It types the output `issuers`. */
export interface CertIssuersArgs<VaultIssuer extends string = string> extends LockoutArgs {
    /** cert-manager. It is installed with its chart, unless `existingVersion` is set. */
    certManager?: CertManagerChartArgs | ExistingCertManagerArgs; // @omissible
    /** Whether the chart enables certificates for Gateways. The CRDs of Gateway API must be installed first. Default: true. */
    enableGatewayApi?: boolean; // @neutral
    /**
     * Whether the chart also enables certificates for ListenerSets, which GatewayTls creates with `parentGateway`. Requires
     * cert-manager 1.20 and Gateway API 1.5, or later. Default: false.
     */
    enableListenerSets?: boolean; // @neutral
    /** Issuers for Let's Encrypt, `letsencrypt-staging` and `letsencrypt-production`. Default: none. */
    letsEncrypt?: LetsEncryptArgs; // @omissible
    /** Issuers for Vault, by name. Default: none. */
    vault?: Record<VaultIssuer, VaultIssuerArgs>; // @omissible
    /**
     * Alert rules for the Prometheus Operator. Prometheus must scrape cert-manager 1.20 or later. An urgent alert fires
     * when cert-manager has no metrics, and a warning when an issuer is not ready. Default: no alerts.
     */
    alerts?: AlertRuleArgs; // @neutral
    /**
     * Whether a deployment waits until the issuers are ready. Default: yes, except for Vault issuers whose Secret may
     * be created later (`appRole`, `caBundleSecretRef`). A Kubernetes provider that renders YAML files never waits.
     */
    waitForReady?: boolean; // @neutral
    /** How long the deployment waits for each issuer, from "1s" to "1d". Default: "10m". */
    readyTimeout?: string; // @neutral
    /**
     * The ARN of a managed policy that limits the permissions of the IAM role for DNS challenges, if the component
     * creates one. It must allow all that the role's own policy allows. Default: none.
     */
    permissionsBoundary?: pulumi.Input<string>;
    /** Tags for the resources on AWS. Default: none. */
    tags?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @neutral
    /** Whether `destroy` and removing the component are refused. Either would end all renewals. Default: true. */
    deletionProtection?: boolean; // @neutral
}
