/** Lists the certificates of current and replaced chains, and decides which of them still work. */
import type { Tier } from "../offline/tiers";
import { joinChain, type ChainHistory } from "../replaced-chains";
import { includesAuthority, isIssuedBy, isSelfSigned, parseBundle } from "../x509/issuance";
import type { ParsedCertificate } from "../x509/parsed-certificate";
import { isRevoked, type RevocationList } from "../x509/revocation-list";

export interface KnownCertificate {
    readonly tier: Tier;
    readonly certificate: ParsedCertificate;
    readonly isCurrent: boolean;
    /** Until when servers may present one of its replaced chains, ISO 8601. Empty if it is in none. */
    readonly inUseUntil: string;
}

/** Lists each certificate once, including expired ones that are still stored. */
export function listKnownCertificates(histories: readonly ChainHistory[]): readonly KnownCertificate[] {
    const known = new Map<string, KnownCertificate>();
    for (const { certificates, replaced = [] } of histories) {
        const current = { chain: joinChain(certificates), inUseUntil: "" };
        for (const item of [...replaced, current]) {
            const chain = parseBundle(item.chain);
            const lowestAuthority = chain.find(isAuthority);
            for (const certificate of chain) {
                const { isCurrent = false, inUseUntil = "" } =
                    known.get(certificate.x509.fingerprint256) ?? {};
                known.set(certificate.x509.fingerprint256, {
                    tier: findTier(
                        certificate,
                        certificates.issuer !== undefined && certificate === lowestAuthority,
                    ),
                    certificate,
                    isCurrent: isCurrent || item === current,
                    inUseUntil: inUseUntil > item.inUseUntil ? inUseUntil : item.inUseUntil,
                });
            }
        }
    }
    return [...known.values()];
}

function isAuthority({ basicConstraints, issuer, subject }: ParsedCertificate): boolean {
    // A root of version 1 has no extensions.
    return basicConstraints?.ca ?? issuer.equals(subject);
}

function findTier(certificate: ParsedCertificate, isIssuer: boolean): Tier {
    if (!isAuthority(certificate)) return "server";
    if (isSelfSigned(certificate)) return "root";
    return isIssuer ? "issuer" : "intermediate";
}

export function isListed(certificate: ParsedCertificate, lists: readonly RevocationList[]): boolean {
    return lists.some((list) => isRevoked(certificate, list));
}

/** What a client knows that has the stack's roots and lists. */
export interface TrustView {
    readonly known: readonly KnownCertificate[];
    /** The trusted roots, besides those of the current chains. */
    readonly roots: readonly ParsedCertificate[];
    readonly lists: readonly RevocationList[];
}

/** Checks for a path to a trusted root on which nothing is revoked. An unknown issuer counts as trusted. */
export function isAccepted(item: KnownCertificate, view: TrustView): boolean {
    const { certificate, tier, isCurrent } = item;
    if (tier === "root") return isCurrent || includesAuthority(view.roots, certificate);
    if (isListed(certificate, view.lists)) return false;
    const known = view.known.filter((other) => other !== item);
    const issuers = listIssuers(certificate, known);
    return issuers.length === 0 || issuers.some((issuer) => isAccepted(issuer, { ...view, known }));
}

/** A renewed authority has several certificates, and each of them vouches for what its key has signed. */
export function listIssuers(
    certificate: ParsedCertificate,
    known: readonly KnownCertificate[],
): readonly KnownCertificate[] {
    return known.filter((other) => isIssuedBy(certificate, other.certificate));
}
