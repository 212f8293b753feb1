/** Declares the Pkcs12Bundle resource class for Pulumi programs. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { Pkcs12Encryption } from "../x509/pkcs12";

/** The file's content and password. Any change creates a new file. */
export interface Pkcs12BundleArgs {
    /** Exactly one certificate, PEM. */
    certificatePem: pulumi.Input<string>;
    /**
     * The certificate's private key, unencrypted PEM: RSA of at least 2048 bits, P-256 or P-384. Encrypted in state.
     */
    privateKeyPem: pulumi.Input<string | undefined>;
    /** The CA certificates, PEM, in order from the certificate's issuer upwards. Default: none. */
    chainPems?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /**
     * The file's password: 12 to 128 printable ASCII characters, without a space at either end. Encrypted in state.
     * Anyone who has the file can try passwords offline, so let a password manager generate it.
     *
     * @remedy Take it from the stack's secret configuration: config.requireSecret("bundlePassword").
     * @secret
     */
    password: pulumi.Input<string>; // @neutral
    /**
     * The name that browsers and key stores show: 1 to 64 characters, without control characters or characters beyond
     * U+FFFF. Default: the certificate's common name.
     */
    friendlyName?: pulumi.Input<string>; // @neutral
    /**
     * "modern": AES-256 and HMAC-SHA-256, for Firefox, OpenSSL 1.1.1, Java 12, Windows Server 2019, and later versions.
     * "legacy": Triple DES and HMAC-SHA-1, which are weak, but required by older versions, and reportedly by the macOS
     * Keychain (Safari, Chrome) and Android up to 12. Default: "modern".
     */
    encryption?: pulumi.Input<Pkcs12Encryption>; // @neutral
    /**
     * Rounds of each key derivation from the password: 10000 to 600000. Default: 250000, or 50000 with "legacy". Some
     * importers, such as the .NET runtime, refuse more than 300000.
     */
    iterations?: pulumi.Input<number>; // @neutral @sample 100000
}

/**
 * A PKCS#12 file (.p12, .pfx) with a certificate, its key and its chain, for import into browsers. The content is
 * created locally and stored in state; nothing is written to disk.
 */
export class Pkcs12Bundle extends DynamicResource {
    /** The file, base64, encrypted in state. */
    declare readonly pkcs12: pulumi.Output<string>;

    constructor(name: string, args: Pkcs12BundleArgs, opts?: pulumi.CustomResourceOptions) {
        super("pki:Pkcs12Bundle", name, { ...args }, opts);
    }
}
