/** Remembers the chains that a deployment has replaced, for as long as servers may still present them. */
import { z } from "zod";
import { parseDuration } from "../shared/duration";
import { TIERS, type Tier } from "./offline/tiers";

export interface ReplacedChain {
    /** The certificates from the lowest to the root, PEM. */
    readonly chain: string;
    /** ISO 8601 in UTC. */
    readonly inUseUntil: string;
}

interface DeployedChain {
    readonly certificates: Readonly<Partial<Record<Tier, string | undefined>>>;
    readonly notAfter: string;
    readonly overlap?: string | undefined;
    readonly replaced?: readonly ReplacedChain[] | undefined;
}

/** What components read from the state of a SignedCertificates. */
export const storedChainSchema = z.object({
    certificates: z.partialRecord(z.enum(TIERS), z.string()),
    notAfter: z.string(),
    replaced: z.array(z.object({ chain: z.string(), inUseUntil: z.string() })).default([]),
});

export function joinChain(certificates: DeployedChain["certificates"]): string {
    return TIERS.map((tier) => certificates[tier] ?? "")
        .reverse()
        .join("");
}

/** Returns the replaced chains that are still in use after an update. */
export function listReplacedChains(
    before: DeployedChain,
    after: DeployedChain,
    now: Date,
): readonly ReplacedChain[] {
    const wasServing = (before.certificates.server ?? before.certificates.issuer) !== undefined;
    const overlapMs = Math.max(
        ...[before, after].map(({ overlap }) => (overlap === undefined ? 0 : parseDuration(overlap))),
    );
    const end = new Date(Math.min(now.getTime() + overlapMs, Date.parse(before.notAfter)));
    const latest = wasServing
        ? [{ chain: joinChain(before.certificates), inUseUntil: end.toISOString() }]
        : [];
    return [...(before.replaced ?? []), ...latest].filter(
        ({ chain, inUseUntil }) => chain !== joinChain(after.certificates) && new Date(inUseUntil) > now,
    );
}
