/** Finds the replaced chains that a server may still present, because nothing shows that it has a newer one. */
import { findChainEnd, joinChain, type ChainHistory } from "../replaced-chains";
import { isConfirmed } from "../valid-certificates";
import { isSameCertificate, isSelfSigned, parseBundle } from "../x509/issuance";
import type { ParsedCertificate } from "../x509/parsed-certificate";

type Chain = readonly ParsedCertificate[];

export interface Handover {
    /** What the server must present: its certificate, and the authorities below the root. */
    readonly chain: Chain;
    /** The serial number that confirms it: that of the lowest new certificate. */
    readonly serialNumber: string;
    /** When each chain ends that the server may still have, the oldest first. */
    readonly ends: readonly Date[];
}

export function findHandover(
    { certificates, replaced = [] }: ChainHistory,
    inUse: readonly string[],
): Handover | undefined {
    if (certificates.server === undefined) return undefined;
    const chains = [...replaced.map(({ chain }) => chain), joinChain(certificates)]
        .map((pem) => parseBundle(pem).filter((certificate) => !isSelfSigned(certificate)))
        .filter(([lowest]) => lowest !== undefined && lowest.basicConstraints?.ca !== true);
    const changes = chains.flatMap((chain, index) => {
        const added = chain.find(
            (each) => !(chains[index - 1] ?? []).some((old) => isSameCertificate(old, each)),
        );
        return added === undefined ? [] : { chain, serialNumber: added.x509.serialNumber };
    });
    const confirmed = changes.findLastIndex(({ serialNumber }) => isConfirmed(serialNumber, inUse));
    const pending = changes.slice(Math.max(confirmed, 0), -1).map(({ chain }) => findChainEnd(chain));
    // A chain that had ended before the last change is only stored for the sake of its authorities.
    const lastChange = new Date(replaced.at(-1)?.inUseUntil ?? 0);
    const ends = pending.filter((end, index) => end > lastChange || index === pending.length - 1);
    const current = changes.at(-1);
    return current === undefined || ends.length === 0 ? undefined : { ...current, ends };
}
