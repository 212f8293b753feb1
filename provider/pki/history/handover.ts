/** Finds the replaced chains that a server may still present, because nothing shows that it has a newer one. */
import { findChainEnd, joinChain, type ChainHistory } from "../replaced-chains";
import { isConfirmed, shortenSerial } from "../valid-certificates";
import {
    includesCertificate,
    isSameAuthority,
    isSameCertificate,
    isSelfSigned,
    parseBundle,
} from "../x509/issuance";
import type { ParsedCertificate } from "../x509/parsed-certificate";

type Chain = readonly ParsedCertificate[];

export interface Handover {
    /** What the server must present: its certificate, and the authorities below the root. */
    readonly chain: Chain;
    /** What confirms it: the serial number of the lowest new certificate, or its fingerprint if that is ambiguous. */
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
        const added = chain.find((each) => !includesCertificate(chains[index - 1] ?? [], each));
        return added === undefined
            ? []
            : { chain, serialNumber: identifyAmong(added, chains.slice(0, index + 1).flat()) };
    });
    const confirmed = changes.findLastIndex(({ serialNumber }) => isConfirmed(serialNumber, inUse));
    const pending = changes.slice(Math.max(confirmed, 0), -1).map(({ chain }) => findChainEnd(chain));
    // A chain that had ended before the last change is only stored for the sake of its authorities.
    const lastChange = new Date(replaced.at(-1)?.inUseUntil ?? 0);
    const ends = pending.filter((end, index) => end > lastChange || index === pending.length - 1);
    const current = changes.at(-1);
    return current === undefined || ends.length === 0 ? undefined : { ...current, ends };
}

/** `openssl ca` counts from the same number for each authority, so an earlier confirmation could match a new serial. */
function identifyAmong(certificate: ParsedCertificate, others: Chain): string {
    const { serialNumber, x509 } = certificate;
    const isAmbiguous = others.some(
        (other) =>
            !isSameCertificate(other, certificate) &&
            shortenSerial(other.serialNumber) === shortenSerial(serialNumber),
    );
    return isAmbiguous ? x509.fingerprint256.replaceAll(":", "") : serialNumber;
}

/**
 * Finds the earlier certificate of a root that was renewed for its key. Clients that still have it notice nothing until
 * it ends. Its fingerprint confirms the new one, because `openssl x509` can renew a root with the same serial number.
 */
export function findRootHandover(
    { certificates, replaced = [] }: ChainHistory,
    inUse: readonly string[],
): { readonly fingerprint: string; readonly ends: readonly Date[] } | undefined {
    if (replaced.length === 0) return undefined;
    const [root] = parseBundle(certificates.root ?? "");
    if (root === undefined) return undefined;
    const ends = replaced
        .flatMap(({ chain }) => parseBundle(chain).slice(-1))
        .filter((earlier) => earlier.notAfter < root.notAfter && isSameAuthority(earlier, root))
        .map(({ notAfter }) => notAfter);
    const fingerprint = root.x509.fingerprint256.replaceAll(":", "");
    return ends.length === 0 || isConfirmed(fingerprint, inUse) ? undefined : { fingerprint, ends };
}
