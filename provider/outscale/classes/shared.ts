/** Defines the arguments that several OUTSCALE resources share. */
import type * as pulumi from "@pulumi/pulumi";

/** A client certificate with its private key, both PEM. */
export interface PresentedCertificateArgs {
    /** Exactly one certificate. */
    certificatePem: pulumi.Input<string>;
    /**
     * The certificate's private key, unencrypted. Always encrypted in state.
     * @secret
     */
    privateKeyPem: pulumi.Input<string>;
}

/** An identity that must keep its access: changes that would lock it out are refused. */
export interface ProtectedIdentityArgs {
    /** Its name in error messages. Use the same name for an identity in every deployment. */
    name: pulumi.Input<string>; // @omissible
    /** The address or CIDR range that it calls from. Default: any IPv4 address. */
    sourceIp?: pulumi.Input<string>;
    /** The client certificate that it presents: exactly one (PEM). Required unless `sourceIp` is set. */
    certificatePem?: pulumi.Input<string>;
    /**
     * Certificates (PEM) of the CAs that may have issued `certificatePem`; the API never returns them. Default: none.
     * Without the issuer's certificate, this identity's access cannot be verified, so rule changes that may affect it
     * are refused.
     */
    authorityPems?: pulumi.Input<pulumi.Input<string>[]>;
}

/** The arguments with which OUTSCALE resources prevent lock-outs. */
export interface SharedArgs {
    /** The identities that no change of this resource may lock out, each with a unique name. Default: none. */
    protect?: pulumi.Input<pulumi.Input<ProtectedIdentityArgs>[]>;
    /**
     * Client certificates to present, in this order, if the account's rules reject the configured identity. They keep a
     * program working after it has made the account require a certificate. Encrypted in state. Default: none.
     */
    clientCertificates?: pulumi.Input<pulumi.Input<PresentedCertificateArgs>[]>; // @omissible
}

/** The shared arguments of resources that can take `protect` and `clientCertificates` from an ApiAccessPlan. */
export interface GuardedArgs extends SharedArgs {
    /**
     * The `name` of an ApiAccessPlan with `clientCertificates`. The plan then supplies the protected identities and the
     * certificates to present, and this resource stores neither in its state. This resource must depend on the plan
     * (`dependsOn`).
     */
    plan?: pulumi.Input<string>;
}
