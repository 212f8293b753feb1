/** Creates CA and TLS client certificates that follow RFC 5280 and pass `openssl verify -x509_strict`. */
import { createHash, createPublicKey, randomBytes, webcrypto, type KeyObject } from "node:crypto";
import type * as X509 from "@peculiar/x509";
import { parseChildren } from "./der";
import { isSupportedKey, readPrivateKey } from "./keys";
import { parseCertificate, readSubjectKeyIdentifier, type ParsedCertificate } from "./parsed-certificate";
import { invalidInput } from "../../shared/errors";
import { withNamedCurve } from "./key-encoding";

/** How far `notBefore` is backdated, for servers with slow clocks. */
export const BACKDATE_MS = 5 * 60_000;

export interface Subject {
    readonly commonName: string;
    readonly organization?: string | undefined;
    /** Two capital letters (ISO 3166). */
    readonly country?: string | undefined;
}

export interface CaCertificateOptions {
    readonly subject: Subject;
    /** The authority's own key, PEM. */
    readonly privateKeyPem: string;
    /** The maximum number of intermediate CAs below this one. */
    readonly pathLength: number;
    /** Milliseconds from `now` until expiry. */
    readonly validity: number;
    readonly now: Date;
}

export interface ClientCertificateOptions {
    readonly commonName: string;
    readonly publicKey: KeyObject;
    readonly authorityCertificatePem: string;
    readonly authorityPrivateKeyPem: string;
    /** Milliseconds from `now` until expiry, capped at the CA's expiry. */
    readonly validity: number;
    readonly now: Date;
}

export type X509Library = typeof X509;

/**
 * Creates a self-signed CA certificate: critical basicConstraints CA:TRUE with a path length, critical keyUsage
 * keyCertSign and cRLSign, and key identifiers. If a CA is renewed with the same key and subject, the certificates that
 * it issued earlier still verify.
 *
 * @returns PEM
 */
export async function createAuthorityCertificate(options: CaCertificateOptions): Promise<string> {
    const library = await loadX509Library();
    const signingKey = readPrivateKey(options.privateKeyPem);
    const publicKey = createPublicKey(signingKey);
    const name = buildX509Name(library, options.subject);
    const keyId = computeKeyIdentifier(publicKey);
    const { KeyUsageFlags } = library;
    return await signCertificate(library, signingKey, {
        subject: name,
        issuer: name,
        publicKey,
        notBefore: new Date(options.now.getTime() - BACKDATE_MS),
        notAfter: new Date(options.now.getTime() + options.validity),
        extensions: [
            new library.BasicConstraintsExtension(true, options.pathLength, true),
            new library.KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
            new library.SubjectKeyIdentifierExtension(keyId),
            new library.AuthorityKeyIdentifierExtension(keyId),
        ],
    });
}

/**
 * Creates a TLS client certificate: critical basicConstraints CA:FALSE, critical keyUsage digitalSignature,
 * extendedKeyUsage clientAuth, and key identifiers. An expiry after the CA's is shortened rather than rejected:
 * otherwise a one-year CA could never issue a one-year certificate. The CA's key must match the CA's certificate.
 * @returns PEM
 */
export async function createClientCertificate(options: ClientCertificateOptions): Promise<string> {
    const library = await loadX509Library();
    const authority = parseCertificate(options.authorityCertificatePem);
    const { KeyUsageFlags } = library;
    return await signCertificate(library, readPrivateKey(options.authorityPrivateKeyPem), {
        subject: buildX509Name(library, { commonName: options.commonName }),
        // Copy the CA's name byte for byte: some verifiers only compare the raw bytes.
        issuer: new library.Name(authority.subject),
        publicKey: options.publicKey,
        notBefore: new Date(Math.max(options.now.getTime() - BACKDATE_MS, authority.notBefore.getTime())),
        notAfter: new Date(Math.min(options.now.getTime() + options.validity, authority.notAfter.getTime())),
        extensions: [
            new library.BasicConstraintsExtension(false, undefined, true),
            new library.KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
            new library.ExtendedKeyUsageExtension([library.ExtendedKeyUsage.clientAuth]),
            new library.SubjectKeyIdentifierExtension(computeKeyIdentifier(options.publicKey)),
            new library.AuthorityKeyIdentifierExtension(getIssuerKeyIdentifier(authority)),
        ],
    });
}

interface Template {
    readonly subject: X509.Name;
    readonly issuer: X509.Name;
    readonly publicKey: KeyObject;
    readonly notBefore: Date;
    readonly notAfter: Date;
    readonly extensions: X509.Extension[];
}

/** Signs a certificate with a random serial number, and returns it as PEM. */
export async function signCertificate(
    library: X509Library,
    key: KeyObject,
    template: Template,
): Promise<string> {
    const { importAlgorithm, signingAlgorithm } = selectWebCryptoAlgorithms(key);
    const pkcs8 = key.export({ type: "pkcs8", format: "der" });
    const signingKey = await webcrypto.subtle.importKey("pkcs8", pkcs8, importAlgorithm, false, ["sign"]);
    const certificate = await library.X509CertificateGenerator.create(
        {
            ...template,
            serialNumber: generateSerialNumber(),
            notBefore: floorToSecond(template.notBefore),
            notAfter: floorToSecond(template.notAfter),
            publicKey: withNamedCurve(template.publicKey).export({ type: "spki", format: "der" }),
            signingKey,
            signingAlgorithm,
        },
        webcrypto,
    );
    return `${certificate.toString("pem").trimEnd()}\n`;
}

/** Returns the WebCrypto algorithms for a key. The hash is SHA-256, or SHA-384 to match the strength of P-384. */
export function selectWebCryptoAlgorithms(key: KeyObject): {
    readonly importAlgorithm: webcrypto.RsaHashedImportParams | webcrypto.EcKeyImportParams;
    readonly signingAlgorithm: webcrypto.EcdsaParams | { readonly name: string };
} {
    if (!isSupportedKey(key)) {
        throw invalidInput(undefined, "The CA's key has an unsupported type.", "Use RSA, P-256 or P-384.");
    }
    if (key.asymmetricKeyType === "rsa") {
        const name = "RSASSA-PKCS1-v1_5";
        return { importAlgorithm: { name, hash: "SHA-256" }, signingAlgorithm: { name } };
    }
    const isP384 = key.asymmetricKeyDetails?.namedCurve === "secp384r1";
    return {
        importAlgorithm: { name: "ECDSA", namedCurve: isP384 ? "P-384" : "P-256" },
        signingAlgorithm: { name: "ECDSA", hash: isP384 ? "SHA-384" : "SHA-256" },
    };
}

/** Builds an X.509 name from the country and organization, if set, and the common name. */
export function buildX509Name(
    library: X509Library,
    { commonName, organization, country }: Subject,
): X509.Name {
    // Give each value an explicit string type, because the library interprets escapes in plain strings.
    const utf8 = (value: string) => [{ utf8String: value }];
    return new library.Name([
        ...(country === undefined ? [] : [{ C: [{ printableString: country }] }]),
        ...(organization === undefined ? [] : [{ O: utf8(organization) }]),
        { CN: utf8(commonName) },
    ]);
}

/** Generates a random 16-byte serial number (RFC 5280, 4.1.2.2). Top bits 01 keep it positive and 16 bytes long. */
export function generateSerialNumber(): string {
    const octets = randomBytes(16);
    octets.writeUInt8((octets.readUInt8(0) & 0x3f) | 0x40, 0);
    return octets.toString("hex");
}

/** Returns the SHA-1 of the public key's bits (RFC 5280, 4.2.1.2, method 1). Security does not depend on this hash. */
export function computeKeyIdentifier(publicKey: KeyObject): string {
    const [, bits] = parseChildren(publicKey.export({ type: "spki", format: "der" }));
    if (bits === undefined) throw new RangeError("a public key without its bits");
    // The first byte of a BIT STRING is its number of unused bits, and is not part of the key.
    return createHash("sha1").update(bits.content.subarray(1)).digest("hex");
}

/** Returns the key identifier in the CA's certificate, which verifiers match. Computes one if there is none. */
export function getIssuerKeyIdentifier(authority: ParsedCertificate): string {
    return readSubjectKeyIdentifier(authority) ?? computeKeyIdentifier(authority.publicKey);
}

/** Rounds down to whole seconds, the precision of X.509. Rounding up could put an expiry after the CA's. */
export function floorToSecond(time: Date): Date {
    return new Date(Math.floor(time.getTime() / 1000) * 1000);
}

/**
 * Loads @peculiar/x509 lazily: that takes a third of a second, and most runs sign nothing. Under tsx, `import()` would
 * load a second copy beside the emulators', and two copies break each other.
 */
export function loadX509Library(): Promise<X509Library> {
    /* oxlint-disable typescript/no-require-imports */
    require("reflect-metadata");
    // The cast is safe: it is the module's own type.
    return Promise.resolve(require("@peculiar/x509") as X509Library);
}
