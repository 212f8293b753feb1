/** Creates the self-signed TLS certificate for the temporary Vault server of a drill (a test restore). */
import { createSign, generateKeyPairSync, randomBytes } from "node:crypto";
import { TAG } from "../../../../provider/pki/x509/der";
import * as der from "../../../../provider/pki/x509/der-writer";
import { encodePem } from "../../../../provider/pki/x509/pem";

export interface NodeCertificate {
    readonly certificatePem: string;
    /** PKCS#8. */
    readonly privateKeyPem: string;
}

const OIDS = {
    commonName: "2.5.4.3",
    subjectAltName: "2.5.29.17",
    extendedKeyUsage: "2.5.29.37",
    serverAuth: "1.3.6.1.5.5.7.3.1",
    ecdsaWithSha256: "1.2.840.10045.4.3.2",
} as const;
const UTF8_STRING_TAG = 0x0c;
const IP_ADDRESS_TAG = 7;
const X509_VERSION_3 = 2;
/** How far `notBefore` lies in the past. A minute is enough, because the server shares this machine's clock. */
const BACKDATE_MS = 60_000;
const VALIDITY_MS = 7 * 86_400_000;

/** Creates a self-signed P-256 certificate for 127.0.0.1 that is valid for a week (RFC 5280). */
export function createNodeCertificate(now: Date): NodeCertificate {
    const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const algorithm = der.sequence(der.oid(OIDS.ecdsaWithSha256));
    const commonName = der.element(UTF8_STRING_TAG, Buffer.from("portcullis drill"));
    const issuerAndSubject = der.sequence(der.setOf(der.sequence(der.oid(OIDS.commonName), commonName)));
    const serial = randomBytes(16);
    // Start the serial with the bits 01: RFC 5280 requires a positive number, and DER forbids zero padding.
    serial.writeUInt8((serial.readUInt8(0) & 0x3f) | 0x40, 0);
    const extensions = der.sequence(
        extension(OIDS.subjectAltName, der.sequence(der.implicit(IP_ADDRESS_TAG, Buffer.of(127, 0, 0, 1)))),
        extension(OIDS.extendedKeyUsage, der.sequence(der.oid(OIDS.serverAuth))),
    );
    const tbsCertificate = der.sequence(
        der.explicit(0, der.integer(X509_VERSION_3)),
        der.element(TAG.integer, serial),
        algorithm,
        issuerAndSubject,
        der.sequence(
            ...[-BACKDATE_MS, VALIDITY_MS].map((offset) => der.time(new Date(now.getTime() + offset))),
        ),
        issuerAndSubject,
        publicKey.export({ type: "spki", format: "der" }),
        der.explicit(3, extensions),
    );
    const signature = createSign("sha256").update(tbsCertificate).sign(privateKey);
    const signatureBits = der.element(TAG.bitString, Buffer.of(0), signature);
    const certificate = der.sequence(tbsCertificate, algorithm, signatureBits);
    return {
        certificatePem: encodePem("CERTIFICATE", certificate),
        privateKeyPem: privateKey.export({ type: "pkcs8", format: "pem" }),
    };
}

function extension(id: string, value: Buffer): Buffer {
    return der.sequence(der.oid(id), der.octetString(value));
}
