/** Builds the paths from a certificate to the authorities above it, which may be in any order and among others. */
import { includesCertificate, isIssuedBy, isSelfSigned, matchesKeyIdentifier } from "../x509/issuance";
import type { ParsedCertificate } from "../x509/parsed-certificate";

/** Each certificate is followed by its issuer. */
export type Path = readonly [ParsedCertificate, ...ParsedCertificate[]];

export interface Pools {
    /** The certificates that come with the leaf. */
    readonly presented: readonly ParsedCertificate[];
    readonly trusted: readonly ParsedCertificate[];
}

/** Go gives up after as many. Authorities that have all signed each other have too many paths to try. */
const MAX_STEPS = 100;

/** Lists every path that begins at the certificate, complete or not, in the order of the candidates. */
export function listPaths(
    start: ParsedCertificate,
    candidates: readonly ParsedCertificate[],
): readonly Path[] {
    const distinct = [...new Set(candidates)];
    return walk(start, (top) => distinct.filter((issuer) => isIssuedBy(top, issuer)));
}

/** Returns the first path to a self-signed root, or else the longest. */
export function followIssuers(start: ParsedCertificate, candidates: readonly ParsedCertificate[]): Path {
    const paths = listPaths(start, candidates);
    return (
        paths.find((path) => isSelfSigned(getTop(path))) ??
        paths.toSorted((a, b) => b.length - a.length)[0] ?? [start]
    );
}

/**
 * Returns the only path that OpenSSL tries. It chooses issuers by name and key identifier, prefers a trusted one even if
 * that has expired, and never returns from the trusted certificates to the presented ones.
 */
export function findFirstPath(start: ParsedCertificate, { presented, trusted }: Pools, now: Date): Path {
    const paths = walk(start, (top, path) => {
        if (isSelfSigned(top)) return [];
        const choose = (pool: readonly ParsedCertificate[]): ParsedCertificate | undefined => {
            const issuers = pool.filter(
                (issuer) =>
                    !path.includes(issuer) &&
                    top.issuer.equals(issuer.subject) &&
                    matchesKeyIdentifier(top, issuer),
            );
            return (
                issuers.find(({ notBefore, notAfter }) => notBefore <= now && now < notAfter) ?? issuers[0]
            );
        };
        const issuer =
            choose(trusted) ?? (top !== start && trusted.includes(top) ? undefined : choose(presented));
        return issuer === undefined ? [] : [issuer];
    });
    return paths.at(-1) ?? [start];
}

export function getTop(path: Path): ParsedCertificate {
    return path.at(-1) ?? path[0];
}

function walk(
    start: ParsedCertificate,
    findIssuers: (top: ParsedCertificate, path: Path) => readonly ParsedCertificate[],
): readonly Path[] {
    const paths: Path[] = [];
    const visit = (path: Path): void => {
        paths.push(path);
        for (const issuer of findIssuers(getTop(path), path))
            if (paths.length <= MAX_STEPS && !includesCertificate(path, issuer)) visit([...path, issuer]);
    };
    visit([start]);
    return paths;
}
