/** Builds the output `validCertificates` of OfflineAuthority. */
import { isListed, listKnownCertificates } from "../../../provider/pki/history/known-certificates";
import type { ChainHistory } from "../../../provider/pki/replaced-chains";
import { describeCertificate, type ValidCertificate } from "../../../provider/pki/valid-certificates";
import { sortBy } from "../../../provider/shared/group-by";
import type { DeclaredTrust } from "./trust/declared-trust";

/** An unexpired certificate of an OfflineAuthority. Its holder is "root", "intermediate" or "server". */
export interface AuthorityCertificate extends ValidCertificate {
    /** Whether it is in `signed`. */
    readonly isCurrent: boolean;
    /** Whether one of `revocation.lists` names it. */
    readonly isRevoked: boolean;
}

export function listValidCertificates(
    history: ChainHistory,
    { otherRoots, lists }: DeclaredTrust,
    now: Date,
): AuthorityCertificate[] {
    const trusted = { certificates: {}, replaced: [{ chain: otherRoots, inUseUntil: "" }] };
    const valid = listKnownCertificates([history, trusted])
        .filter(({ certificate }) => certificate.notAfter > now)
        .map(({ tier, certificate, isCurrent }) => ({
            ...describeCertificate(tier, certificate),
            isCurrent,
            isRevoked: isListed(certificate, lists),
        }));
    return sortBy(valid, ({ notAfter, serialNumber }) => [notAfter, serialNumber]);
}
