/** Remembers the chains that a deployment has replaced, for as long as one of their certificates is valid. */
import { z } from "zod";
import { parseDuration } from "../shared/duration";
import { TIERS, type Tier } from "./offline/tiers";
import { includesCertificate, parseBundle } from "./x509/issuance";
import type { ParsedCertificate } from "./x509/parsed-certificate";

export interface ReplacedChain {
    /** The certificates from the lowest to the root, PEM. */
    readonly chain: string;
    /** Until when servers may present it, ISO 8601 in UTC. */
    readonly inUseUntil: string;
}

export interface ChainHistory {
    readonly certificates: Readonly<Partial<Record<Tier, string | undefined>>>;
    readonly overlap?: string | undefined;
    /** The oldest first. */
    readonly replaced?: readonly ReplacedChain[] | undefined;
}

/** What components and `portcullis status` read from the state of a SignedCertificates. */
export const chainHistorySchema = z.object({
    certificates: z.partialRecord(z.enum(TIERS), z.string()),
    replaced: z.array(z.object({ chain: z.string(), inUseUntil: z.iso.datetime() })).default([]),
});

export function joinChain(certificates: ChainHistory["certificates"]): string {
    return TIERS.map((tier) => certificates[tier] ?? "")
        .reverse()
        .join("");
}

export function findChainEnd(chain: readonly ParsedCertificate[]): Date {
    return new Date(Math.min(...chain.map(({ notAfter }) => notAfter.getTime())));
}

/**
 * Returns the replaced chains to store after an update: those in use, those with an unexpired certificate that no later
 * chain has, and the last one, whose server may be waiting for its successor.
 */
export function listReplacedChains(
    before: ChainHistory,
    after: ChainHistory,
    now: Date,
): readonly ReplacedChain[] {
    const [last, current] = [joinChain(before.certificates), joinChain(after.certificates)];
    if (last === current || last === "") return before.replaced ?? [];
    const wasServing = (before.certificates.server ?? before.certificates.issuer) !== undefined;
    const overlapMs = Math.max(
        ...[before, after].map(({ overlap }) =>
            wasServing && overlap !== undefined ? parseDuration(overlap) : 0,
        ),
    );
    const end = new Date(Math.min(now.getTime() + overlapMs, findChainEnd(parseBundle(last)).getTime()));
    const chains = [...(before.replaced ?? []), { chain: last, inUseUntil: end.toISOString() }].filter(
        ({ chain }) => chain !== current,
    );
    return chains.filter(({ chain, inUseUntil }, index) => {
        const later = [...chains.slice(index + 1).map((item) => item.chain), current].flatMap((pem) =>
            parseBundle(pem),
        );
        const hasOwnCertificate = parseBundle(chain).some(
            (certificate) => certificate.notAfter > now && !includesCertificate(later, certificate),
        );
        return hasOwnCertificate || new Date(inUseUntil) > now || (wasServing && chain === last);
    });
}
