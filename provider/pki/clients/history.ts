/** Keeps each client's certificates in the order of their issue, and finds those that it may still depend on (ADR 55). */
import { z } from "zod";
import { groupBy } from "../../shared/group-by";
import { describeCertificate, isConfirmed, validCertificateSchema } from "../valid-certificates";
import { getIssuerKeyIdentifier } from "../x509/certificates";
import { readCommonName } from "../x509/chain";
import { readAuthorityKeyIdentifier, tryParseCertificate } from "../x509/parsed-certificate";

/** The serial number and the key are "" if an older release recorded only the certificate's end. */
export const listedCertificateSchema = validCertificateSchema.extend({
    /** "" if it is not known. */
    commonName: z.string().default(""),
    /** The authority's key identifier, which its renewals keep. Absent if it is not known. */
    issuer: z.string().optional(),
    /** "removed": its holder was taken out of the program, even if that name has returned since. */
    status: z.enum(["current", "earlier", "removed"]),
    /** True while `inUse` names it, false once it no longer does, and absent if it never has. */
    inUse: z.boolean().optional(),
    /** Whether none of the program's rules accepts it. */
    isRefused: z.boolean().optional(),
});
export type ListedCertificate = z.output<typeof listedCertificateSchema>;
export type CertificateList = readonly ListedCertificate[];

/** Each client's certificates by its name, ending with the current one. An empty list leaves it as it was. */
export type Histories = ReadonlyMap<string, CertificateList>;

/**
 * Describes a client's certificates, and skips what is not one.
 * @param authorityPems possible issuers of certificates from elsewhere, which need not have a key identifier
 */
export function describeHistory(
    holder: string,
    pems: readonly unknown[],
    authorityPems: readonly string[] = [],
): CertificateList {
    return pems.flatMap((pem): ListedCertificate[] => {
        const certificate = typeof pem === "string" ? tryParseCertificate(pem) : undefined;
        if (typeof pem !== "string" || certificate === undefined) return [];
        const authority = authorityPems
            .map((text) => tryParseCertificate(text))
            .find((candidate) => candidate && certificate.x509.verify(candidate.publicKey));
        const issuer = authority
            ? getIssuerKeyIdentifier(authority)
            : readAuthorityKeyIdentifier(certificate);
        const commonName = readCommonName(pem) ?? "";
        return [
            {
                ...describeCertificate(holder, certificate),
                commonName,
                ...(issuer !== undefined && { issuer }),
                status: "current",
            },
        ];
    });
}

export function readAuthorityId(pem: string): string | undefined {
    const authority = tryParseCertificate(pem);
    return authority && getIssuerKeyIdentifier(authority);
}

export function groupByHolder(list: CertificateList): Histories {
    return groupBy(list, ({ holder }) => holder);
}

/** Without a serial number, the end has to do. A client who returns may get the same end, that of the authority. */
export function isSameCertificate(a: ListedCertificate, b: ListedCertificate): boolean {
    if (a.holder !== b.holder || a.notAfter !== b.notAfter) return false;
    if (a.serialNumber === "" || b.serialNumber === "")
        return (a.status === "removed") === (b.status === "removed");
    return a.serialNumber === b.serialNumber && a.keyFingerprint === b.keyFingerprint;
}

export function subtractCertificates(list: CertificateList, others: CertificateList): CertificateList {
    const groups = groupByHolder(others);
    return list.filter((item) => !groups.get(item.holder)?.some((other) => isSameCertificate(item, other)));
}

/** Adds the clients' certificates to the known ones. A holder who is not among the clients has been removed. */
export function mergeHistories(known: CertificateList, clients: Histories): CertificateList {
    const groups = groupByHolder(known);
    const identify = (item: ListedCertificate): string =>
        `${item.serialNumber} ${item.keyFingerprint} ${item.notAfter}`;
    // A renamed client may keep a certificate that was issued elsewhere.
    const held = new Set([...clients.values()].flat().map(identify));
    return [...new Set([...groups.keys(), ...clients.keys()])].flatMap((holder): CertificateList => {
        const [before = [], history] = [groups.get(holder), clients.get(holder)];
        if (history === undefined)
            return before
                .filter((item) => !held.has(identify(item)))
                .map((item) => ({ ...item, status: "removed" }));
        if (history.length === 0) return before;
        const updated = history.map((item) => ({
            ...before.find((old) => isSameCertificate(old, item)),
            ...item,
        }));
        return [...subtractCertificates(before, history), ...updated].map((item) =>
            item === updated.at(-1) || item.status === "removed" ? item : { ...item, status: "earlier" },
        );
    });
}

export function applyConfirmations(list: CertificateList, inUse: readonly string[]): CertificateList {
    return list.map((item) => {
        if (item.serialNumber !== "" && isConfirmed(item.serialNumber, inUse))
            return { ...item, inUse: true };
        return item.inUse === undefined ? item : { ...item, inUse: false };
    });
}

export function hasExpired({ notAfter }: { readonly notAfter: string }, now: Date): boolean {
    return Date.parse(notAfter) <= now.getTime();
}

/** Keeps a current certificate, and the one before it until it is confirmed: that holder may be locked out. */
export function dropExpired(list: CertificateList, now: Date): CertificateList {
    return list.filter((item, index) => {
        const next = list[index + 1];
        const isAwaited = item.status === "earlier" && next?.status === "current" && next.inUse === undefined;
        return item.status === "current" || isAwaited || !hasExpired(item, now);
    });
}

/** Returns the earlier certificates that one holder may still use: all from the last confirmed one on. */
export function listPossiblyUsed(history: CertificateList): CertificateList {
    if (history.at(-1)?.inUse === true) return [];
    const earlier = history.filter(({ status }) => status === "earlier");
    const lastConfirmed = earlier.findLastIndex(({ inUse }) => inUse !== undefined);
    return earlier.slice(Math.max(0, lastConfirmed));
}

/** Returns the certificate whose end is one holder's deadline for the current one, or undefined if there is none. */
export function findDeadline(history: CertificateList, now: Date): ListedCertificate | undefined {
    const candidates = listPossiblyUsed(history);
    const working = candidates.filter((item) => item.isRefused !== true && !hasExpired(item, now));
    if (working.length > 0) return working.reduce((a, b) => (a.notAfter <= b.notAfter ? a : b));
    // An entry of `inUse` may be deleted once the earlier certificates have ended.
    return history.at(-1)?.inUse === undefined ? candidates.at(-1) : undefined;
}
