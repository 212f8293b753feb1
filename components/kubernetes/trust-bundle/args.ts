/** Defines the arguments of the TrustBundle component. */
import type * as pulumi from "@pulumi/pulumi";
import type { LockoutArgs } from "../../shared/access/args";

export interface TrustBundleArgs extends LockoutArgs {
    /**
     * One or more root certificates, PEM. Text around them is dropped. A private key is refused.
     * An intermediate, a server's certificate or an expired root causes a warning. At least one certificate must be a CA's
     * or self-signed, and not have expired.
     *
     * @remedy Give the PEM text of the root certificates, such as OfflineAuthority's `roots`.
     */
    roots: pulumi.Input<string>;
    /**
     * The name of the Bundle, and of its ConfigMap in each namespace. Choose one that no other ConfigMap has:
     * trust-manager would take that over, so the preview refuses it. Default: the component's name.
     */
    configMapName?: string; // @omissible @lockout swap @noGain
    /** The ConfigMap's key for the PEM file. Default: "ca.crt". */
    key?: string; // @omissible @lockout swap @noGain
    /**
     * The ConfigMap's key for a PKCS#12 trust store for Java, such as "truststore.p12". The store has the same
     * certificates, and no password. Default: no store.
     */
    pkcs12Key?: string; // @omissible @lockout swap @noGain
    /**
     * Whether to add the public CAs that come with trust-manager's Helm chart. Set it if the file replaces the trust
     * store of an application that also calls public servers. Default: false.
     */
    includePublicRoots?: boolean; // @omissible
    /** Only these namespaces get the ConfigMap. They need not exist yet. Default: all namespaces. */
    namespaces?: pulumi.Input<pulumi.Input<string>[]>;
    /**
     * Only namespaces with all of these labels get the ConfigMap. With `namespaces`, a namespace must match both.
     * Default: none.
     */
    namespaceLabels?: Record<string, pulumi.Input<string>>;
    /** Whether `destroy` and removing the component are refused. Either would delete the pods' roots. Default: true. */
    deletionProtection?: boolean; // @neutral
}
