/** Declares the CertificateAuthority resource class for Pulumi programs. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { KeyAlgorithm } from "../x509/keys";

/** A private key in an AES-256 encrypted PKCS#8 file outside of state. */
export interface KeyFileArgs {
    /**
     * Path of the PEM file: absolute, or relative to where Pulumi runs. Its folder must exist. A leading `~` is not
     * expanded, and is refused.
     *
     * @remedy Give the path of the key file, for example "authority.pem".
     */
    path: pulumi.Input<string>; // @lockout guarded
    /**
     * The name of the environment variable that holds the file's passphrase. It must be set whenever the key is needed.
     *
     * @remedy Give the name of the environment variable that holds the file's passphrase, for example "KEY_PASSPHRASE".
     */
    passphraseVariable: pulumi.Input<string>; // @lockout guarded
}

/**
 * The CA's certificate and key. Changing `commonName`, `organization`, `keyAlgorithm` or `pathLength` would
 * create a new CA, and is refused unless `permanent` is false.
 */
export interface CertificateAuthorityArgs {
    /** Common name of the subject: 1 to 64 characters, without control characters or a space at either end. */
    commonName: pulumi.Input<string>;
    /** Organization of the subject, with the same limits as `commonName`. Default: none. */
    organization?: pulumi.Input<string>; // @omissible
    /** "RSA-2048", "RSA-3072", "RSA-4096", "EC-P256" or "EC-P384". Default: "RSA-4096". */
    keyAlgorithm?: pulumi.Input<KeyAlgorithm>; // @omissible
    /**
     * How long each certificate is valid: a whole number with s, m, h or d, for example "8h", at most "36500d".
     * Setting another value issues a new certificate with the same key. Default: "3650d", from the next renewal on.
     */
    validity?: pulumi.Input<string>;
    /** The maximum number of intermediate CAs that may follow this CA in a chain: 0 to 10. Default: 1. */
    pathLength?: pulumi.Input<number>;
    /**
     * How long before expiry `pulumi up` renews the certificate, with the same key. A duration like `validity`, and
     * shorter than `validity`. Default: half of `validity` if that is at least "730d", otherwise "30d".
     */
    renewBefore?: pulumi.Input<string>; // @omissible
    /**
     * An encrypted file that stores the private key, which is then not in state. If the file exists, the passphrase
     * must decrypt it and its key must match `keyAlgorithm`. If the CA also exists, the file must hold that
     * CA's key. The file is never overwritten or deleted. Adding this argument later moves the key to the file.
     * Removing the argument copies the key to state. Default: the key is stored in state.
     */
    privateKeyFile?: pulumi.Input<KeyFileArgs>;
    /** Whether to refuse a change that would create a new CA. Default: true. */
    permanent?: pulumi.Input<boolean>; // @omissible
}

/**
 * A self-signed CA for client certificates, created on the machine that runs Pulumi. A renewal keeps the key and the
 * subject, so certificates that were issued earlier stay valid.
 */
export class CertificateAuthority extends DynamicResource {
    /** The current certificate. A renewal replaces it. */
    declare readonly certificatePem: pulumi.Output<string>;
    /** The private key as PKCS#8 PEM, encrypted in state; absent if `privateKeyFile` is set. */
    declare readonly privateKeyPem: pulumi.Output<string | undefined>;
    /** Start of the certificate's validity, ISO 8601 in UTC. */
    declare readonly notBefore: pulumi.Output<string>;
    /** End of the certificate's validity, ISO 8601 in UTC. */
    declare readonly notAfter: pulumi.Output<string>;
    /** SHA-1 of the certificate's DER, lower-case hexadecimal. */
    declare readonly fingerprintSha1: pulumi.Output<string>;

    constructor(name: string, args: CertificateAuthorityArgs, opts?: pulumi.CustomResourceOptions) {
        super("pki:CertificateAuthority", name, { ...args }, opts);
    }
}
