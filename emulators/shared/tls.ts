/** Creates an emulator's TLS identity: a new private CA at each start, and a server certificate for loopback. */
import { KeyObject, randomBytes, webcrypto } from "node:crypto";
import { isIP } from "node:net";
import * as x509 from "./x509";

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;
const DAY_MS = 86_400_000;

export interface TlsIdentity {
    /** The CA certificate that clients must trust. */
    readonly caPem: string;
    readonly certificatePem: string;
    readonly keyPem: string;
}

function buildAlternativeNames(host: string): x509.SubjectAlternativeNameExtension {
    // `isIP` returns 0 if the host is a DNS name.
    const addresses = new Set(["127.0.0.1", "::1", ...(isIP(host) === 0 ? [] : [host])]);
    const names = new Set(["localhost", ...(isIP(host) === 0 ? [host] : [])]);
    return new x509.SubjectAlternativeNameExtension([
        ...[...names].map((value) => ({ type: "dns" as const, value })),
        ...[...addresses].map((value) => ({ type: "ip" as const, value })),
    ]);
}

function randomSerialNumber(): string {
    // A first octet of 0x40 keeps the number positive and free of leading zeros, as strict parsers require.
    return `40${randomBytes(15).toString("hex")}`;
}

/**
 * Creates EC P-256 certificates, valid from yesterday until 90 days from now by the real (not emulated) clock.
 * @param service the emulated service's name, for the certificates' subjects
 */
export async function makeTlsIdentity(host: string, service: string): Promise<TlsIdentity> {
    const commonFields = {
        signingAlgorithm: ALGORITHM,
        notBefore: new Date(Date.now() - DAY_MS),
        notAfter: new Date(Date.now() + 90 * DAY_MS),
    };
    const caKeys = await webcrypto.subtle.generateKey(ALGORITHM, false, ["sign", "verify"]);
    const serverKeys = await webcrypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
    const ca = await x509.X509CertificateGenerator.createSelfSigned(
        {
            name: `CN=Emulated ${service} authority`,
            keys: caKeys,
            serialNumber: randomSerialNumber(),
            ...commonFields,
            extensions: [
                // The arguments mean: a CA, with a path length of 0, in a critical extension.
                new x509.BasicConstraintsExtension(true, 0, true),
                new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
                await x509.SubjectKeyIdentifierExtension.create(caKeys.publicKey, false, webcrypto),
            ],
        },
        webcrypto,
    );
    const certificate = await x509.X509CertificateGenerator.create(
        {
            subject: `CN=Emulated ${service}`,
            issuer: ca.subject,
            publicKey: serverKeys.publicKey,
            signingKey: caKeys.privateKey,
            serialNumber: randomSerialNumber(),
            ...commonFields,
            extensions: [
                new x509.BasicConstraintsExtension(false, undefined, true),
                new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
                new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
                await x509.SubjectKeyIdentifierExtension.create(serverKeys.publicKey, false, webcrypto),
                await x509.AuthorityKeyIdentifierExtension.create(caKeys.publicKey, false, webcrypto),
                buildAlternativeNames(host),
            ],
        },
        webcrypto,
    );
    return {
        caPem: `${ca.toString("pem")}\n`,
        certificatePem: `${certificate.toString("pem")}\n`,
        keyPem: KeyObject.from(serverKeys.privateKey).export({ type: "pkcs8", format: "pem" }),
    };
}
