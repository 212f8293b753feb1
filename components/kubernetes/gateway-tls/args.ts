/** Declares the arguments of the GatewayTls component. */
import type * as pulumi from "@pulumi/pulumi";
import type { KeyAlgorithm } from "../../../provider/pki/x509/keys";
import type { AlertRuleArgs } from "../alerts";
import type { ReadinessArgs } from "../readiness";

/** The limits of an issuer. A limit that is not set refuses nothing. */
export interface IssuerLimitsArgs {
    /** The domains that the issuer may issue certificates for, including their subdomains. One with `*` is a glob. */
    domains?: pulumi.Input<readonly pulumi.Input<string>[]>;
    /** Whether certificates for wildcards are allowed. */
    allowWildcards?: pulumi.Input<boolean>;
    /** Whether it may issue for a listed domain itself ("example.org"), and not only for subdomains. */
    allowBareDomains?: pulumi.Input<boolean>;
    /** The longest validity of its certificates, such as "90d". */
    leafLifetime?: pulumi.Input<string>;
    /** The shortest validity that the issuer may grant, even if a longer one is requested, such as "45d". */
    shortestLifetime?: pulumi.Input<string>;
    /** Whether certificates may have the usage "client auth". */
    allowClientAuth?: pulumi.Input<boolean>;
    /** Whether names below `domains` are allowed. Set it to false for a role that lists each host. Default: true. */
    allowSubdomains?: pulumi.Input<boolean>;
    /** The Vault role's `key_type`. Certificates get such a key. Without it, new ones of a Vault issuer get RSA keys. */
    keyType?: pulumi.Input<"any" | "rsa" | "ec" | "ed25519">;
    /** The Vault role's `key_bits`: the smallest key that it signs. Default, and for 0: 2048 for RSA, 256 for EC. */
    keyBits?: pulumi.Input<number>;
    /** The Vault role's `require_cn`. Unless it is false, certificates of a Vault issuer get a common name. */
    requireCommonName?: pulumi.Input<boolean>;
    /** Whether certificates may have IP addresses. */
    allowIpSans?: pulumi.Input<boolean>;
    /** Whether a certificate's subject may have a serial number, as with a Vault role's `allowed_serial_numbers`. */
    allowSubjectSerialNumber?: pulumi.Input<boolean>;
}

/** An issuer of cert-manager: one of the outputs of CertIssuers, or any other. */
export interface IssuerArgs {
    /** @remedy Set it to the name of an Issuer or ClusterIssuer. */
    name: pulumi.Input<string>; // @noGain
    /**
     * "ClusterIssuer" or "Issuer"; with `group`, a kind of that group, such as "AWSPCAClusterIssuer".
     *
     * @remedy Set it to "ClusterIssuer" or "Issuer".
     */
    kind: pulumi.Input<"ClusterIssuer" | "Issuer" | (string & Record<never, never>)>; // @noGain @sample "ClusterIssuer"
    /** The API group of an external issuer, such as "awspca.cert-manager.io". */
    group?: pulumi.Input<string>; // @neutral @sample "issuers.example.org"
    /** The namespace of an Issuer, which can only issue certificates in that namespace. Not for a ClusterIssuer. */
    namespace?: pulumi.Input<string>; // @neutral @sample "infra"
    /**
     * What signs the certificates. With "vault", they suit a role with Vault's defaults, unless `limits` says otherwise.
     * Default: none, or "vault" if `limits` has `keyType`, `keyBits` or `requireCommonName`.
     */
    type?: pulumi.Input<"vault" | "acme">; // @neutral
    /** The issuer's limits. A preview refuses certificates that are outside them. */
    limits?: pulumi.Input<IssuerLimitsArgs>; // @neutral
    /** Defaults for its certificates. */
    certificateDefaults?: pulumi.Input<CertificateDefaultsArgs>; // @neutral
    /**
     * Whether the issuer is ready and can issue without a Gateway. If so, a new Gateway waits for its certificates.
     * Default: false.
     */
    waitForCertificates?: pulumi.Input<boolean>; // @neutral
}

/** What an issuer requires of a certificate. */
export interface CertificateDefaultsArgs {
    keyAlgorithm?: pulumi.Input<KeyAlgorithm>;
    /** Whether a certificate's first DNS name is also used as its common name. */
    commonName?: pulumi.Input<boolean>;
    /** The percentage of a certificate's validity that remains when it is renewed, 1 to 99. */
    renewBeforePercentage?: pulumi.Input<number>;
}

/** A secret with a listener's certificate. */
export interface CertificateRefArgs {
    /** @remedy Set it to the name of the secret. */
    name: pulumi.Input<string>;
    /** The secret's namespace. Default: the Gateway's. Others need `ownCertificate` and a ReferenceGrant. */
    namespace?: pulumi.Input<string>; // @omissible @sample "infra"
    /** Default: "Secret". Others need `ownCertificate`. */
    kind?: pulumi.Input<string>; // @omissible @sample "Secret"
    /** Default: "", the core group. Others need `ownCertificate`. */
    group?: pulumi.Input<string>; // @omissible @sample ""
}

export interface ListenerTlsArgs {
    /** Default: "Terminate". "Passthrough", with the protocol "TLS", needs no certificate, and cannot be an output. */
    mode?: pulumi.Input<string>; // @neutral @sample "Terminate"
    /**
     * The secrets. Without `certificates` or `ownCertificate`, their names cannot be outputs. Default: the only
     * secret in `certificates`, or the one named by `secretPerListener`.
     */
    certificateRefs?: pulumi.Input<pulumi.Input<CertificateRefArgs>[]>; // @noGain
    /** TLS settings that the controller defines. Default: none. */
    options?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @noGain
    /** Whether you supply the certificates, in the secrets or through `options`, so that none is issued. Default: false. */
    ownCertificate?: boolean; // @noGain
}

/** A requirement of a Kubernetes label selector. */
export interface LabelRequirementArgs {
    key: pulumi.Input<string>;
    /** "In", "NotIn", "Exists" or "DoesNotExist". */
    operator: pulumi.Input<string>;
    values?: pulumi.Input<pulumi.Input<string>[]>;
}

/** A Kubernetes label selector. */
export interface NamespaceSelectorArgs {
    matchLabels?: Record<string, pulumi.Input<string>>;
    matchExpressions?: LabelRequirementArgs[];
}

/** Namespaces, in Gateway API's form. */
export interface NamespacesArgs {
    /** "Same", "All" or "Selector". For `allowedListeners`, also "None". */
    from?: pulumi.Input<string>;
    selector?: NamespaceSelectorArgs;
}

export interface RouteKindArgs {
    /** Default: Gateway API's. */
    group?: pulumi.Input<string>;
    /** Such as "GRPCRoute". */
    kind: pulumi.Input<string>;
}

/** Gateway API's `{ namespaces, kinds }`, or for short "Same", "All" or a label selector. */
export type AllowedNamespacesArgs =
    | "Same"
    | "All"
    | {
          matchLabels?: Record<string, pulumi.Input<string>>;
          matchExpressions?: LabelRequirementArgs[];
          namespaces?: NamespacesArgs;
          /** Only for `allowedRoutes`. */
          kinds?: RouteKindArgs[];
      };

/** A listener of Gateway API. It gets a certificate if it terminates TLS. */
export interface ListenerArgs {
    /**
     * The listener's name, unique in the Gateway: a DNS subdomain. Routes refer to it.
     *
     * @remedy Set it to a name for the listener as a plain string, such as "https".
     */
    name: string; // @noGain
    /** The host name that clients ask for, in lower case: "shop.example.org", or "*.example.org". Default: any. */
    hostname?: pulumi.Input<string>;
    /** Required, except for "HTTP" (80), "HTTPS" and "TLS" (443). */
    port?: number; // @neutral
    /** "HTTP", "HTTPS", "TLS", "TCP", "UDP", or one that the controller defines. Default: "HTTPS". */
    protocol?: string; // @omissible @sample "TLS"
    tls?: ListenerTlsArgs;
    /** Which routes may attach: Gateway API's `{ namespaces, kinds }`, or for short "Same", "All" or a label selector. Default: "Same". */
    allowedRoutes?: AllowedNamespacesArgs; // @omissible @sample "All"
}

/** A certificate that cert-manager issues into a secret. */
export interface CertificateArgs {
    /** The certificate's issuer. Default: the component's `issuer`. */
    issuer?: IssuerArgs; // @omissible
    /** The names that it is valid for. Default: the host names of the listeners that use it. */
    dnsNames?: pulumi.Input<pulumi.Input<string>[]>; // @neutral
    /** At most 64 bytes; clients ignore it. ACME requires one of `dnsNames`. Default: none, unless the issuer needs one. */
    commonName?: pulumi.Input<string>; // @neutral @sample "shop.example.org"
    /** How long it is valid, at least "1h". Default: "2160h", or less if the issuer's limit is lower. */
    validity?: pulumi.Input<string>; // @omissible
    /**
     * How long before its expiry the certificate is renewed, at least "5m". Default: the issuer's
     * `renewBeforePercentage`, or else when a third of its actual validity is left.
     */
    renewBefore?: pulumi.Input<string>; // @neutral
    /**
     * The percentage of the certificate's actual validity that remains when it is renewed, 1 to 99. Requires
     * cert-manager 1.16. Cannot be combined with `renewBefore`. Default: the issuer's `renewBeforePercentage`.
     */
    renewBeforePercentage?: pulumi.Input<number>; // @neutral
    /** The algorithm of its key, which is replaced with each renewal. Default: what the issuer requires, or "EC-P256". */
    keyAlgorithm?: pulumi.Input<KeyAlgorithm>; // @neutral
}

/** Sends requests for a path to a service. */
export interface RouteRuleArgs {
    /** The beginning of the path. Default: "/", which matches every request. */
    pathPrefix?: pulumi.Input<string>; // @noGain @sample "/other"
    /**
     * The name of the service, in the route's namespace.
     *
     * @remedy Set it to the name of the service.
     */
    service: pulumi.Input<string>; // @noGain
    /**
     * The port of the service, 1 to 65535.
     *
     * @remedy Set it to the port of the service.
     */
    port: pulumi.Input<number>; // @noGain
}

/** A route to one listener. Its kind follows the protocol: HTTPRoute, TLSRoute (Gateway API 1.5), TCPRoute or UDPRoute (1.6). */
export interface RouteArgs {
    /**
     * The listener's name.
     *
     * @remedy Set it to the name of the listener that the route attaches to, as a plain string.
     */
    listener: string; // @noGain @sample "shop"
    /** The route's namespace, which the listener's `allowedRoutes` must allow. Default: the Gateway's. */
    namespace?: pulumi.Input<string>; // @neutral @sample "infra"
    /** Host names, which must match the listener's. At most 16. Default: the listener's own. */
    hostnames?: pulumi.Input<pulumi.Input<string>[]>; // @noGain @sample "shop.example.org"
    /**
     * 1 to 16 rules; only one, without `pathPrefix`, for "TLS", "TCP" and "UDP".
     *
     * @remedy Set it to a list of { service, port }.
     */
    rules: pulumi.Input<pulumi.Input<RouteRuleArgs>[]>;
}

/** Settings for what the Gateway's controller creates for it, such as a load balancer or a service. */
export interface InfrastructureArgs {
    /** Annotations, such as "service.beta.kubernetes.io/aws-load-balancer-scheme": "internal". */
    annotations?: pulumi.Input<Record<string, pulumi.Input<string>>>;
    labels?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @neutral
    /** An object with settings for the controller, in the Gateway's namespace. */
    parametersRef?: pulumi.Input<ParametersRefArgs>; // @noGain
}

export interface ParametersRefArgs {
    /** @remedy Set it to the object's API group, "" for a ConfigMap. */
    group: pulumi.Input<string>; // @sample ""
    /** @remedy Set it to the object's kind, such as "ConfigMap". */
    kind: pulumi.Input<string>; // @sample "ConfigMap"
    /** @remedy Set it to the object's name. */
    name: pulumi.Input<string>;
}

/** An address at which clients reach the Gateway. */
export interface AddressArgs {
    /** "IPAddress", "Hostname", or a type that the controller defines, such as "example.org/pool". Default: "IPAddress". */
    type?: pulumi.Input<string>; // @omissible @sample "IPAddress"
    /** @remedy Set it to the address, such as "192.0.2.10". */
    value: pulumi.Input<string>; // @sample "192.0.2.1"
}

/** An existing Gateway. */
export interface ParentGatewayArgs {
    /** @remedy Set it to the Gateway's name. */
    name: pulumi.Input<string>;
    /** The Gateway's namespace. Default: that of the listeners. */
    namespace?: pulumi.Input<string>; // @omissible
}

export interface GatewayTlsArgs extends ReadinessArgs {
    /**
     * The namespace of the Gateway and its secrets.
     *
     * @remedy Set it to the Gateway's namespace, such as "infra".
     */
    namespace: pulumi.Input<string>; // @noGain
    /** The name of the Gateway, or of the ListenerSet with `parentGateway`. Default: the component's name. */
    gatewayName?: pulumi.Input<string>; // @noGain
    /** The GatewayClass, such as "cilium". Required without `parentGateway`. */
    gatewayClassName?: pulumi.Input<string>; // @omissible
    /**
     * Adds the listeners to this Gateway with a ListenerSet in `namespace`, instead of creating a Gateway. Requires Gateway API
     * 1.5, and a Gateway whose `allowedListeners` allows the namespace.
     */
    parentGateway?: ParentGatewayArgs; // @omissible
    /** Namespaces whose ListenerSets may add listeners to this Gateway, written like `allowedRoutes`. Default: none. */
    allowedListeners?: AllowedNamespacesArgs; // @omissible @sample "All"
    /** One of the issuers of CertIssuers, or `{ name, kind }`. Required if a certificate has no issuer of its own. */
    issuer?: IssuerArgs; // @omissible
    /**
     * 1 to 64 listeners, including the one for `redirectHttp`.
     *
     * @remedy Set it to a list of { name, hostname }.
     */
    listeners: ListenerArgs[];
    /**
     * Certificates to create, keyed by secret name. Each listener that terminates TLS must use these secrets, unless it
     * has `ownCertificate`. Default: one for each secret that the listeners use.
     */
    certificates?: Record<string, CertificateArgs>; // @labels @omissible
    /**
     * Whether each listener without `certificateRefs` has a separate certificate, in the secret
     * `<gatewayName>-<listener>-tls`. If false, they share `<gatewayName>-tls`, and browsers may reuse a connection for
     * another listener's host. With `certificates`, only false is allowed.
     * Default: true.
     */
    secretPerListener?: boolean; // @neutral
    /** Routes by name. Default: none. */
    routes?: Record<string, RouteArgs>; // @omissible
    /**
     * Whether to redirect the HTTPS listeners' host names from HTTP, with status 301. It listens on port
     * 80, unless you set `port`. All hosts are redirected to `httpsPort`, the port that browsers use, which is 443
     * unless you set it. It is required while a deployed redirect goes to another port. Default: false.
     */
    redirectHttp?: boolean | { port?: number; httpsPort?: number }; // @omissible
    /**
     * Alert rules for the Prometheus Operator, based on cert-manager's metrics. A warning fires once a quarter of the
     * time between a certificate's renewal date and its expiry has passed. Urgent alerts fire when only a quarter of
     * that time is left, or when a certificate is not ready. Default: no alerts.
     */
    alerts?: AlertRuleArgs; // @neutral
    /** Settings for the load balancer that the controller creates, such as whether it is internal. Default: none. */
    infrastructure?: InfrastructureArgs;
    /**
     * The addresses at which clients reach the Gateway, at most 16. Default: the controller chooses.
     * @noGain Only the Gateway's controller knows what they mean.
     */
    addresses?: pulumi.Input<pulumi.Input<AddressArgs>[]>;
    /** Extra annotations for the Gateway. Those that begin with `cert-manager.io/` are refused. */
    annotations?: pulumi.Input<Record<string, pulumi.Input<string>>>;
    /** Labels for all objects. */
    labels?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @neutral
    /** Whether `destroy` and removing the component are refused. Either would take its hosts offline. Default: true. */
    deletionProtection?: boolean; // @neutral
}
