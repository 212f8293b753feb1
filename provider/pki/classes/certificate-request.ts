/** Declares the CertificateRequest resource class for Pulumi programs. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { RequestedTier, RequestWithKey } from "../certificate-request";
import type { KeyAlgorithm } from "../x509/keys";
import type { KeyFileArgs } from "./certificate-authority";

/** The contents of the CSR. A change creates a new CSR with the same key, unless noted otherwise. */
export interface CertificateRequestArgs {
    /**
     * The certificate's role: "intermediate" (a CA of path length 1), "issuer" (a CA of path length 0), or "server" (a
     * TLS server that is also a TLS client). A change creates a new CSR with a new key.
     */
    tier: pulumi.Input<RequestedTier>;
    /** Common name of the subject: 1 to 64 characters, without control characters or a space at either end. */
    commonName: pulumi.Input<string>;
    /** Organization of the subject, with the same limits as `commonName`. Default: none. */
    organization?: pulumi.Input<string>; // @omissible
    /** Country of the subject: two capital letters (ISO 3166). Default: none. */
    country?: pulumi.Input<string>; // @omissible
    /** DNS names of a server, at least one. The first label may be `*`. Not allowed for a CA. */
    dnsNames?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /** IP addresses of a server. Default: none. Not allowed for a CA. */
    ipAddresses?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /** The DNS domains to request as a CA's name constraints. Default: no constraint. Not allowed for a server. */
    permittedDnsDomains?: pulumi.Input<pulumi.Input<string>[]>;
    /**
     * The IP ranges to request as a CA's name constraints, for example ["10.0.0.0/16"]; [] for none. Default: only
     * loopback, 127.0.0.1/32 and ::1/128. Requires `permittedDnsDomains`.
     */
    permittedIpRanges?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /**
     * The http:// address of the folder of CRLs. `portcullis sign csr` writes the URL of the signing CA's CRL
     * in that folder into the certificate. Default: none.
     */
    crlUrl?: pulumi.Input<string>; // @omissible
    /** "RSA-2048", "RSA-3072", "RSA-4096", "EC-P256" or "EC-P384". Default: "EC-P384". A change creates a new key. */
    keyAlgorithm?: pulumi.Input<KeyAlgorithm>; // @omissible
    /** The key's version number. Increase it to create a new key. Default: 1. */
    generation?: pulumi.Input<number>; // @omissible
    /**
     * The encrypted file that stores the private key instead of the state. An existing file is used if the passphrase
     * decrypts it and its key matches `keyAlgorithm`. The file is never overwritten or deleted, so a new key needs
     * another path. Default: the key is stored in state, encrypted.
     */
    privateKeyFile?: pulumi.Input<KeyFileArgs>;
    /**
     * The certificate in use, PEM. When the CSR changes, this certificate's CSR and key are retained in
     * `previous`, so the key in use is not lost. Changing only this argument has no effect.
     */
    certificatePem?: pulumi.Input<string>; // @omissible
}

/** A locally generated private key, and a CSR (PKCS#10) for it, to be signed elsewhere. */
export class CertificateRequest extends DynamicResource {
    /** The current CSR, PEM. It stays the same as long as nothing changes. */
    declare readonly requestPem: pulumi.Output<string>;
    /** PKCS#8 PEM, encrypted in state; absent with `privateKeyFile`. */
    declare readonly privateKeyPem: pulumi.Output<string | undefined>;
    /**
     * A list of at most one entry: the earlier CSR that `certificatePem` was issued for, with its key. The entry is
     * recorded when a new CSR is created, and kept until the next new CSR. Encrypted in state.
     */
    declare readonly previous: pulumi.Output<RequestWithKey[]>;

    constructor(name: string, args: CertificateRequestArgs, opts?: pulumi.CustomResourceOptions) {
        super("pki:CertificateRequest", name, { ...args }, opts);
    }
}
