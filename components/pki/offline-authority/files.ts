/**
 * Builds the outputs `files` and `tls` of OfflineAuthority, from the certificates of a root CA, an intermediate CA and
 * a Vault server, and from the server's key.
 */
import * as pulumi from "@pulumi/pulumi";
import type { RequestWithKey } from "../../../provider/pki/certificate-request";
import type { SignedCertificates } from "../../../provider/pki/classes/signed-certificates";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import type { SignedArgs } from "./args";

type Certificates = SignedCertificates["certificates"];

/** The text of each file, PEM. Everything is public except `vault-key.pem`. */
export interface AuthorityFiles {
    /** The root's certificate. Give clients the output `roots` instead, which has both during a change of root. */
    readonly "root-ca.pem": pulumi.Output<string>;
    /** The intermediate's certificate, then those of any CAs between it and the root. */
    readonly "intermediate-ca.pem": pulumi.Output<string>;
    /** The intermediate's certificate, then the root's. */
    readonly "ca-chain.pem": pulumi.Output<string>;
    /** The server's certificate. */
    readonly "vault.pem": pulumi.Output<string>;
    /** The server's certificate, the intermediate's, then the root's. It holds no key. */
    readonly "bundle.pem": pulumi.Output<string>;
    /** The server's private key, PKCS#8. Secret. */
    readonly "vault-key.pem": pulumi.Output<string>;
}

/** The files for a server's TLS configuration, as VaultCluster accepts them. */
export interface AuthorityTls {
    /** The server's certificate, then the intermediate's, PEM. */
    readonly certificate: pulumi.Output<string>;
    /**
     * PKCS#8 PEM. Secret.
     * @secret
     */
    readonly privateKey: pulumi.Output<string>;
    /** The roots to trust, PEM. */
    readonly authorities: pulumi.Output<string>;
}

/** Builds the files. Their contents resolve only after the certificates have passed validation. */
export function buildAuthorityFiles(
    validated: Certificates,
    privateKey: pulumi.Output<string>,
): AuthorityFiles {
    const joinCertificates = (...tiers: readonly ("root" | "intermediate" | "server")[]) =>
        validated.apply((certificates) => tiers.map((tier) => certificates[tier] ?? "").join(""));
    return {
        "root-ca.pem": joinCertificates("root"),
        "intermediate-ca.pem": joinCertificates("intermediate"),
        "ca-chain.pem": joinCertificates("intermediate", "root"),
        "vault.pem": joinCertificates("server"),
        "bundle.pem": joinCertificates("server", "intermediate", "root"),
        "vault-key.pem": pulumi.secret(privateKey),
    };
}

export function buildAuthorityTls(
    certificates: Certificates,
    files: AuthorityFiles,
    roots = files["root-ca.pem"],
): AuthorityTls {
    return {
        certificate: certificates.apply(({ server = "", intermediate = "" }) => `${server}${intermediate}`),
        privateKey: files["vault-key.pem"],
        authorities: roots,
    };
}

/**
 * Returns the validated certificates. If one of them changes, a preview would know none, and so could not tell that a
 * renewal keeps the roots. It then gets the declared ones, which the resource has accepted by that time.
 */
export function predictCertificates(signed: SignedCertificates, declared: SignedArgs): Certificates {
    if (!pulumi.runtime.isDryRun()) return withMockFallback(signed.certificates, {});
    return signed.urn.apply(async () => (await valueIfKnown(signed.certificates)) ?? declared);
}

/** Returns the private key of the server's CSR at `index`: 0 is the current CSR, and 1 the previous one. */
export function selectServerKey(index: number, requests: readonly RequestWithKey[]): string {
    const key = requests[index]?.privateKeyPem;
    // The key of a server's request is always stored in state.
    if (key === undefined) throw new Error("the server certificate's CSR has no stored key");
    return key;
}
