/** Defines what an ApiAccessPlan stores about who has access, so that the next preview can show what changes. */
import { z } from "zod";
import { readAuthorityId, type CertificateList, type ListedCertificate } from "../../pki/clients/history";
import { fingerprintSha1 } from "../../pki/x509/pem";

/** A holder: someone who has a client certificate. */
export const holderSchema = z.object({
    name: z.string(),
    commonName: z.string().catch(""),
    /** The fingerprint of the issuing authority, if known. */
    issuer: z.string().optional().catch(undefined),
    /** When the certificate expires, ISO 8601; absent until it is issued. */
    until: z.string().optional().catch(undefined),
});
export type Holder = z.output<typeof holderSchema>;

export const accessSummarySchema = z.object({
    holders: z.array(holderSchema),
    /** Holders who were removed from the program, and whose certificates have not expired. */
    left: z.array(holderSchema),
    /** The common names of the accepted authorities, by fingerprint. */
    authorities: z.record(z.string(), z.string()),
});
export type AccessSummary = z.output<typeof accessSummarySchema>;

/** Lists the holders' certificates, of which a summary has only the ends. */
export function listHolders(
    { holders, left }: Pick<AccessSummary, "holders" | "left">,
    authorityPems: readonly string[],
): CertificateList {
    const ids = new Map(authorityPems.map((pem) => [fingerprintSha1(pem), readAuthorityId(pem)]));
    const convert = (list: readonly Holder[], status: ListedCertificate["status"]): CertificateList =>
        list.map(({ name, commonName, issuer, until = "" }) => ({
            holder: name,
            serialNumber: "",
            keyFingerprint: "",
            notAfter: until,
            commonName,
            ...(issuer !== undefined && { issuer: ids.get(issuer) ?? issuer }),
            status,
        }));
    return [...convert(left, "removed"), ...convert(holders, "current")];
}

/**
 * Lists the holders who have left, with the fingerprints of renewed authorities.
 * @param findRenewal returns the fingerprint of the planned CA that has the same key, if there is one
 */
export function listLeavers(
    previous: AccessSummary | null,
    holders: readonly Holder[],
    findRenewal: (fingerprint: string) => string | undefined,
    now: Date,
): Holder[] {
    const names = new Set(holders.map(({ name }) => name));
    return [...(previous?.holders ?? []), ...(previous?.left ?? [])]
        .filter(({ name, until = "" }) => !names.has(name) && Date.parse(until) > now.getTime())
        .map((holder) => {
            const renewal = holder.issuer === undefined ? undefined : findRenewal(holder.issuer);
            return renewal === undefined ? holder : { ...holder, issuer: renewal };
        });
}
