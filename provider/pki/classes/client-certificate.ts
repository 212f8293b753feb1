/** Declares the ClientCertificate resource class for Pulumi programs. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { Credential } from "../credentials";
import type { KeyAlgorithm } from "../x509/keys";
import type { KeyFileArgs } from "./certificate-authority";

/**
 * The certificate's content and its issuer. Changing `commonName`, `csrPem`, `keyAlgorithm` or `validity` issues a new
 * certificate.
 */
export interface ClientCertificateArgs {
    /**
     * Common name of the subject, which access rules compare exactly: 1 to 64 characters, without control characters or
     * a space at either end.
     */
    commonName: pulumi.Input<string>;
    /**
     * The issuing CA's certificate: exactly one, self-signed, PEM. A change reissues the client's certificate
     * only if the CA has a different key, or now expires before the client's certificate.
     */
    authorityCertificatePem: pulumi.Input<string>;
    /** The CA's private key, unencrypted PEM; encrypted in state. Give either this or `authorityKeyFile`. */
    authorityPrivateKeyPem?: pulumi.Input<string | undefined>; // @omissible
    /** The encrypted file with the CA's private key. Needed only when a certificate is issued. */
    authorityKeyFile?: pulumi.Input<KeyFileArgs>; // @omissible
    /**
     * A CSR, PEM, for a key that never leaves its smart card or HSM. Only its public key is used.
     * Default: the resource generates a key.
     */
    csrPem?: pulumi.Input<string>;
    /** "RSA-2048", "RSA-3072", "RSA-4096", "EC-P256" or "EC-P384". Default: "RSA-4096". Not allowed with `csrPem`. */
    keyAlgorithm?: pulumi.Input<KeyAlgorithm>; // @omissible
    /**
     * How long each certificate is valid: a whole number with s, m, h or d, for example "8h", at most "36500d".
     * Default: "365d". Capped at the CA's expiry.
     */
    validity?: pulumi.Input<string>;
    /**
     * How long before expiry `pulumi up` renews the certificate. Renewal is skipped if the new certificate would not
     * expire later. A duration like `validity`, and shorter than `validity`. Default: "30d".
     */
    renewBefore?: pulumi.Input<string>; // @omissible
    /**
     * Confirms that the holder uses a new certificate: its serial number, or the last 8 digits. Until then,
     * `portcullis status` reports a pending rollout, and `credentials` keeps the earlier keys. Default: none.
     */
    inUse?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
}

/**
 * A certificate for TLS client authentication, issued on the machine that runs Pulumi. Each renewal generates a new
 * key, unless `csrPem` is set. Earlier certificates are not revoked: they stay valid until they expire.
 */
export class ClientCertificate extends DynamicResource {
    /** Common name of the subject. */
    declare readonly commonName: pulumi.Output<string>;
    /** The current certificate. */
    declare readonly certificatePem: pulumi.Output<string>;
    /** The private key, PKCS#8 PEM, encrypted in state. Absent if `csrPem` is set. */
    declare readonly privateKeyPem: pulumi.Output<string | undefined>;
    /**
     * Up to four certificates that the client can still present, each with its key: first the current one, then earlier
     * ones that had not expired at the last update, unless `inUse` names the current one. Encrypted in state.
     * Certificates issued for a `csrPem` are not
     * listed, because the resource does not have their keys.
     */
    declare readonly credentials: pulumi.Output<Credential[]>;
    /** Start of the certificate's validity, ISO 8601 in UTC. */
    declare readonly notBefore: pulumi.Output<string>;
    /** End of the certificate's validity, ISO 8601 in UTC. */
    declare readonly notAfter: pulumi.Output<string>;
    /** SHA-1 of the certificate's DER, lower-case hexadecimal. */
    declare readonly fingerprintSha1: pulumi.Output<string>;
    /** The certificate's serial number, lower-case hexadecimal. */
    declare readonly serialNumber: pulumi.Output<string>;

    constructor(name: string, args: ClientCertificateArgs, opts?: pulumi.CustomResourceOptions) {
        super("pki:ClientCertificate", name, { ...args }, opts);
    }
}
