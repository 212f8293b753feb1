/** Declares the SignedCertificates resource class for Pulumi programs. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { Tier } from "../offline/tiers";
import type { ByTier } from "../signed-certificates";

/** An optional value for each tier (level) of the PKI. */
export interface ByTierInput<T> extends Partial<Record<Tier, pulumi.Input<T>>> {
    /** For the root. */
    root?: pulumi.Input<T>;
    /** For the intermediate CA. */
    intermediate?: pulumi.Input<T>;
    /** For the issuing CA in Vault. */
    issuer?: pulumi.Input<T>;
    /** For Vault's own server. */
    server?: pulumi.Input<T>;
}

/** The certificates and their requirements. Nothing is secret: a private key in any argument is refused. */
export interface SignedCertificatesArgs {
    /**
     * Each tier's certificate, alone or with its chain: PEM, or the base64 of a DER or PKCS#7 file. Each is checked against
     * its issuer's certificate, if present.
     */
    signed: ByTierInput<string>;
    /** Each tier's CSRs, PEM, the current one first. The certificate must match one. Default: not checked. */
    requests?: ByTierInput<pulumi.Input<string>[]>; // @omissible
    /**
     * The DNS domains that a CA must be constrained to; a narrower constraint is accepted. Default: any
     * constraint, or none.
     */
    permittedDnsDomains?: ByTierInput<pulumi.Input<string>[]>; // @omissible
    /** The DNS domains that a CA will issue for. No constraint may exclude them. */
    issuesFor?: ByTierInput<pulumi.Input<string>[]>; // @omissible
    /**
     * How long servers may go on presenting these certificates once they are replaced, for example "90d". For that long,
     * an OfflineAuthority of the same stack counts them as in use. Default: none.
     */
    overlap?: pulumi.Input<string>; // @omissible
}

/**
 * Certificates that were signed offline. Preview refuses them, and lists every problem, unless each one matches the key
 * of its CSR, fits its tier, chains to its issuer, stays within the name constraints, and is currently valid.
 */
export class SignedCertificates extends DynamicResource {
    /** The certificates, PEM. Known once they have passed all checks. */
    declare readonly certificates: pulumi.Output<ByTier<string>>;
    /** For each certificate, the index in `requests` of the CSR that it was issued for, counted from 0. */
    declare readonly answered: pulumi.Output<ByTier<number>>;
    /** The earliest expiry of the certificates, ISO 8601 in UTC. */
    declare readonly notAfter: pulumi.Output<string>;

    constructor(name: string, args: SignedCertificatesArgs, opts?: pulumi.CustomResourceOptions) {
        super("pki:SignedCertificates", name, { ...args }, opts);
    }
}
