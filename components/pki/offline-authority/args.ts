/** Declares the arguments of OfflineAuthority, a PKI for Vault: an offline root CA, an intermediate CA and a server. */
import type * as pulumi from "@pulumi/pulumi";
import type { KeyFileArgs } from "../../../provider/pki/classes/certificate-authority";
import type { KeyAlgorithm } from "../../../provider/pki/x509/keys";

/** The subject fields that all certificates share. */
interface SubjectArgs {
    /** Organization of the subjects: 1 to 64 characters. Default: none. */
    organization?: string; // @neutral
    /** Country of the subjects: two capital letters (ISO 3166). Default: none. */
    country?: string; // @neutral
}

export interface IntermediateArgs {
    /** Common name of the subject: 1 to 64 characters. Default: "<project> <stack> <name> intermediate". */
    commonName?: string; // @neutral
    /**
     * The encrypted file in which the component stores the intermediate's new key. You need the file to sign Vault's
     * certificates. The key is never in state. Set either this or `request`; in development mode, set neither.
     */
    privateKeyFile?: KeyFileArgs; // @noGain
    /** A CSR, PEM, for an existing key that stays on a smart card or in an HSM. */
    request?: string; // @noGain
    /**
     * The DNS domains that the intermediate may issue for, for example ["example.org"], as a critical name constraint.
     * Default: no constraint. Not applied in development mode, since `@pulumi/tls` does not support name constraints.
     */
    permittedDnsDomains?: string[];
    /**
     * The IP ranges that the intermediate may issue for, for example ["10.0.0.0/16"]; [] for none. They must include
     * `server.ipAddresses`. Default: only loopback, 127.0.0.1/32 and ::1/128. Requires `permittedDnsDomains`. Not
     * allowed in development mode, or with `request`, which has its own constraints.
     */
    permittedIpRanges?: pulumi.Input<pulumi.Input<string>[]>; // @sample "10.1.0.0/16"
    /** The key's algorithm. Default: "EC-P384". Not allowed with `request`, or in development mode. */
    keyAlgorithm?: KeyAlgorithm; // @neutral
    /**
     * The key's version number. To create a new key, increase it, and move the key file away or change its path.
     * Default: 1. Not allowed with `request`, or in development mode.
     */
    generation?: number; // @noGain
}

export interface ServerArgs {
    /**
     * The server's DNS names, at least one. Nodes and clients verify the first one.
     *
     * @remedy Give the DNS names of Vault, for example ["vault.priv.example.org"].
     */
    dnsNames: pulumi.Input<pulumi.Input<string>[]>; // @noGain
    /** The server's IP addresses. Default: none. */
    ipAddresses?: pulumi.Input<pulumi.Input<string>[]>; // @neutral
    /** Common name of the subject: 1 to 64 characters. Default: the first DNS name. */
    commonName?: string; // @neutral
    /** The key's algorithm. Default: "EC-P256". Not allowed in development mode. */
    keyAlgorithm?: KeyAlgorithm; // @neutral
    /**
     * The key's version number. Increase it to create a new key. The current certificate and key stay in use until the
     * new CSR is signed. Default: 1. Not allowed in development mode.
     */
    generation?: number; // @noGain
}

/**
 * The certificates that were signed offline. Each value is PEM text, or the base64 of a DER or PKCS#7 file. It may
 * include the certificate's chain, but no key.
 */
export interface SignedArgs {
    /**
     * The root's certificate, self-signed.
     *
     * @remedy Give a plain string: PEM text, or readFileSync(path, "base64") for a DER or PKCS#7 file.
     */
    root?: string; // @omissible
    /**
     * The intermediate's certificate, with those of any CAs between it and the root.
     *
     * @remedy Give a plain string: PEM text, or readFileSync(path, "base64") for a DER or PKCS#7 file.
     */
    intermediate?: string; // @neutral A signed certificate is valid whether or not the stack has it.
    /**
     * Vault's own certificate, issued by the intermediate.
     *
     * @remedy Give a plain string: PEM text, or readFileSync(path, "base64") for a DER or PKCS#7 file.
     */
    server?: string; // @neutral
}

export interface RevocationArgs {
    /**
     * The http:// address of the folder that serves the CRLs. `portcullis sign csr` writes it into certificates, where
     * it cannot be changed later.
     *
     * @remedy Give the address from which clients fetch CRLs, for example "http://pki.example.org".
     */
    url: string; // @noGain @sample "http://pki.example.org"
    /**
     * The CRLs from `portcullis sign crl`, under labels of your own: PEM text, or the base64 of a DER file. Give one for
     * the root, one for the intermediate, and one for each former CA that is still in use. Default: none.
     */
    lists?: Record<string, string | undefined>;
    /**
     * The name of an S3 bucket to create, which serves the CRLs to everyone. `url` must lead to it, for example
     * "http://<bucketName>.s3.<region>.amazonaws.com". Default: none; serve the output `revocationLists` yourself.
     * `destroy` leaves the bucket and its CRLs, because certificates still name them.
     */
    bucketName?: string; // @neutral
    /** The bucket's region, for a stack that takes it over from another region. Default: the AWS provider's. */
    region?: string; // @neutral
    /**
     * Serves the bucket only through these VPC endpoints, for an account that blocks public buckets. Requires
     * `bucketName`. Default: no limit.
     */
    vpcEndpointIds?: pulumi.Input<pulumi.Input<string>[]>;
    /**
     * Whether to import the existing bucket, after a lost state or a `destroy`. It is refused if its policy has a
     * statement or a condition that the program does not declare. Default: false.
     */
    adopt?: boolean; // @neutral
}

export interface OfflineAuthorityArgs extends SubjectArgs {
    /**
     * "offline": the root's key stays on an offline machine. "development": `@pulumi/tls` creates all keys, including
     * the root's, and they are stored in state, encrypted. Never use development mode in production. It rejects
     * arguments that only apply to "offline". Default: "offline".
     */
    mode?: "offline" | "development"; // @omissible
    /**
     * The intermediate CA.
     *
     * @remedy Say where the intermediate's key is kept: { privateKeyFile: { path, passphraseVariable } }, or { request
     * } for a key that is elsewhere.
     */
    intermediate: IntermediateArgs;
    /**
     * The certificate that Vault's nodes present to clients and to each other.
     *
     * @remedy Give the names for Vault's certificate: { dnsNames: ["vault.priv.example.org"] }.
     */
    server: ServerArgs;
    /**
     * The certificates that the operator has signed so far. Not allowed in development mode.
     */
    signed?: SignedArgs; // @omissible
    /**
     * Whether to refuse a deployment in which `signed` lacks a certificate that the last deployment had. With false, it
     * deletes all that needs the certificate, such as what `whenSigned` declares. Default: true.
     */
    keepSigned?: boolean; // @neutral
    /** CRLs for the root and the intermediate. Not allowed in development mode. Default: none. */
    revocation?: RevocationArgs;
    /**
     * The roots to trust besides `signed.root`, during a change of root: first the next one, then the former one. Each
     * value has the form of `signed.root`, and may hold several roots. Not allowed in development mode. Default: none.
     */
    trustedRoots?: string[]; // @omissible
    /**
     * Confirms changes after which clients refuse certificates in use, as is right after a leak. Each refusal names the
     * value that confirms that one change. Not allowed in development mode. Default: none.
     */
    allowOutage?: string[]; // @neutral
    /**
     * Confirms that the server presents its new chain, or that clients have a renewed root: the digits that the update
     * and `portcullis status` print. A VaultCluster of the same stack needs none for its chain. Not allowed in
     * development mode. Default: none.
     */
    inUse?: string[]; // @neutral
    /** Whether `destroy` and removing the component are refused. Either would lose its keys and CRLs. Default: true. */
    deletionProtection?: boolean; // @neutral
}
