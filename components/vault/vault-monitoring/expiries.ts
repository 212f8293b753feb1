/** Reads when certificates, revocation lists and AppRole secret ids expire. */
import { splitBundle } from "../../../provider/pki/x509/file-formats";
import { findLowest } from "../../../provider/pki/x509/issuance";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { parseRevocationList } from "../../../provider/pki/x509/revocation-list";
import type { Expiry } from "./alerts";
import { findCertificateBlocks } from "../../../provider/pki/x509/pem";

/** Leaves out the entries without a value. */
export function listExpiries(
    entries: Readonly<Record<string, string | undefined>>,
    readExpiry: (text: string) => Date | undefined,
): readonly Expiry[] {
    return Object.entries(entries).flatMap(([name, text]) => {
        const expiresAt = typeof text === "string" ? readExpiry(text) : undefined;
        return expiresAt === undefined ? [] : [{ name, expiresAt }];
    });
}

export function readNotAfter(pem: string): Date | undefined {
    try {
        const pems = splitBundle(pem, { isLocal: true });
        // Of PEM the first certificate counts. A PKCS#7 file has no order.
        const isOrdered = findCertificateBlocks(pem).length === pems.length;
        const [first = ""] = isOrdered ? pems : [findLowest(pems, "certificates")];
        return parseCertificate(first).notAfter;
    } catch {
        return undefined;
    }
}

export function readNextUpdate(content: string): Date | undefined {
    try {
        return parseRevocationList(content, "revocationLists").nextUpdate;
    } catch {
        return undefined;
    }
}

export function parseTime(text: string): Date | undefined {
    const time = new Date(text);
    return Number.isNaN(time.getTime()) ? undefined : time;
}
