/** Keeps the list of the certificates that were issued and have not expired, and finds the hand-overs in it (ADR 55). */
import { createHash, type KeyObject } from "node:crypto";
import { z } from "zod";
import type { ParsedCertificate } from "./x509/parsed-certificate";

/** A certificate that had not expired at the last deployment. Nothing in it is secret. */
export interface ValidCertificate {
    /** Whom it was issued to: the name of a client, or a tier such as "server". */
    readonly holder: string;
    /** Hexadecimal, as `openssl x509 -serial` prints it. */
    readonly serialNumber: string;
    /** The SHA-256 of its public key (SubjectPublicKeyInfo, DER), hexadecimal. */
    readonly keyFingerprint: string;
    /** When it expires, ISO 8601 in UTC. */
    readonly notAfter: string;
}

export const validCertificateSchema = z.object({
    holder: z.string(),
    // Under Bun 1.3, 0.5.0 and earlier stored it in lower case.
    serialNumber: z.string().toUpperCase(),
    keyFingerprint: z.string(),
    notAfter: z.string(),
});

/** Messages print this many digits of a serial number, and `inUse` takes no fewer. */
export const SHORT_SERIAL_LENGTH = 8;

export function fingerprintKey(publicKey: KeyObject): string {
    return createHash("sha256")
        .update(publicKey.export({ type: "spki", format: "der" }))
        .digest("hex");
}

export function describeCertificate(holder: string, certificate: ParsedCertificate): ValidCertificate {
    return {
        holder,
        serialNumber: certificate.serialNumber,
        keyFingerprint: fingerprintKey(certificate.publicKey),
        notAfter: certificate.notAfter.toISOString(),
    };
}

/** Returns the last digits: the serial numbers of Microsoft's authorities, for one, differ mainly there. */
export function shortenSerial(serialNumber: string): string {
    return serialNumber.slice(-SHORT_SERIAL_LENGTH);
}

/** Checks whether `inUse` names a certificate, by its serial number or its end, in any case, with or without colons. */
export function isConfirmed(serialNumber: string, inUse: readonly string[]): boolean {
    const serial = serialNumber.toUpperCase();
    return inUse
        .map((text) => text.replaceAll(/[\s:]/g, "").toUpperCase())
        // OpenSSL prints these prefixes.
        .map((text) => text.replace(/^(?:SERIAL=|0X)/, ""))
        .some((text) => text === serial || (text.length >= SHORT_SERIAL_LENGTH && serial.endsWith(text)));
}
