/** Validates the chain of the Vault nodes' TLS certificate: its intermediates and its root. */
import { X509Certificate } from "node:crypto";
import { readNameConstraints, allowsPurpose, findWeaknesses } from "../../pki/offline/certificate-rules";
import { NO_NAMES } from "../../pki/offline/general-names";
import { findDisallowedNames } from "../../pki/offline/name-constraints";
import { parseCertificate, type ParsedCertificate } from "../../pki/x509/parsed-certificate";
import type { CheckFailure } from "../../engine/resource";

type NonEmptyPems = readonly [string, ...string[]];

export function formatDay(time: Date): string {
    return time.toISOString().slice(0, 10);
}

/**
 * Validates every certificate above the leaf. If a certificate was not issued by the next one in the chain, only that
 * failure is reported. Each failure names the input at fault: `certificate` for `chain`, or `authorities` for `roots`.
 * @param chain the leaf first, with each certificate followed by its issuer
 * @param roots the trusted certificates, which may include intermediates
 * @param serverName the leaf's DNS name, or undefined if it is not known yet
 */
export function validateChain(
    chain: NonEmptyPems,
    roots: NonEmptyPems,
    serverName: string | undefined,
    now: Date,
): readonly CheckFailure[] {
    const linkFailure = findBrokenLink(chain, roots);
    if (linkFailure !== undefined) return [linkFailure];
    if (!chainsToRoot(chain.at(-1) ?? chain[0], roots)) {
        const reason =
            "The chain ends at an intermediate, and nodes only trust a self-signed root. Add the chain's root.";
        return [{ property: "authorities", reason }];
    }
    const intermediateReasons = chain.slice(1).flatMap((pem, index) => {
        const certificateName = `Certificate ${index + 2} of its chain`;
        return findIntermediateProblems(parseCertificate(pem), index, now).map(
            (problem) => `${certificateName}${problem}. Get a new certificate for that authority.`,
        );
    });
    const constraintReasons = chain.slice(1).flatMap((pem, index) => {
        if (serverName === undefined || !excludesName(parseCertificate(pem), serverName)) return [];
        return `Certificate ${index + 2} of its chain has name constraints that exclude ${JSON.stringify(serverName)}. Issue the leaf from another authority.`;
    });
    const reasons = [...intermediateReasons, ...constraintReasons];
    const failures = reasons.map((reason) => ({ property: "certificate", reason }));
    return [...failures, ...validateRoots(chain, roots, now)];
}

function findIssuers(pem: string, roots: NonEmptyPems): readonly string[] {
    return roots.filter((root) => isIssuedBy(pem, root));
}

/** Checks whether the certificate chains to a self-signed root. `authorities` may include intermediates. */
function chainsToRoot(pem: string, authorities: readonly string[]): boolean {
    // Iterating over a Set also visits the items added during the loop.
    const reached = new Set([pem]);
    for (const certificate of reached)
        for (const issuer of authorities.filter((authority) => isIssuedBy(certificate, authority))) {
            if (isIssuedBy(issuer, issuer)) return true;
            reached.add(issuer);
        }
    return false;
}

/** Appends the issuers up to the root. Of an authority and its renewal, it takes the one that expires last. */
export function completeChain(chain: NonEmptyPems, authorities: NonEmptyPems): readonly string[] {
    const last = chain.at(-1) ?? chain[0];
    const getExpiry = (pem: string): number => parseCertificate(pem).notAfter.getTime();
    const [issuer] = findIssuers(last, authorities)
        .filter((pem) => !chain.includes(pem))
        .sort((a, b) => getExpiry(b) - getExpiry(a));
    if (issuer === undefined || isIssuedBy(last, last)) return chain;
    return completeChain([...chain, issuer], authorities);
}

function isIssuedBy(pem: string, issuerPem: string): boolean {
    const [certificate, issuer] = [new X509Certificate(pem), new X509Certificate(issuerPem)];
    return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

function findBrokenLink(chain: NonEmptyPems, roots: NonEmptyPems): CheckFailure | undefined {
    const brokenIndex = chain.findIndex((pem, index) => {
        const next = chain[index + 1];
        return next === undefined ? findIssuers(pem, roots).length === 0 : !isIssuedBy(pem, next);
    });
    if (brokenIndex < 0) return undefined;
    if (brokenIndex === chain.length - 1) {
        const reason =
            "None of these authorities issued the last certificate of the chain. Give the chain's root, and put every intermediate after the leaf.";
        return { property: "authorities", reason };
    }
    const reason = `Certificate ${brokenIndex + 1} of its chain was not issued by the one after it. Put the leaf first, and each issuer after the certificate that it issued.`;
    return { property: "certificate", reason };
}

/**
 * Returns problems as text to append to the certificate's name, such as " expired on 2030-01-01".
 * @param authoritiesBelow the number of CAs between this certificate and the leaf
 */
function findIntermediateProblems(
    certificate: ParsedCertificate,
    authoritiesBelow: number,
    now: Date,
): readonly string[] {
    const pathLength = certificate.basicConstraints?.pathLength ?? Infinity;
    const problems = [...findCaProblems(certificate, now)];
    if (pathLength < authoritiesBelow) {
        const count = authoritiesBelow === 1 ? "1 authority is" : `${authoritiesBelow} authorities are`;
        problems.push(` has path length ${pathLength}, but ${count} below it`);
    }
    if (!allowsPurpose(certificate, "serverAuth") || !allowsPurpose(certificate, "clientAuth"))
        problems.push(" does not allow both serverAuth and clientAuth for certificates below it");
    // Each weakness is a sentence. Its full stop is removed, because the caller adds one.
    return [...problems, ...findWeaknesses(certificate).map((weakness) => `: ${weakness.slice(0, -1)}`)];
}

function findCaProblems(certificate: ParsedCertificate, now: Date): readonly string[] {
    const { basicConstraints, notBefore, notAfter } = certificate;
    return [
        ...(basicConstraints?.ca === true ? [] : [" is not a CA certificate (CA:TRUE)"]),
        ...(now < notBefore ? [` is not valid before ${formatDay(notBefore)}`] : []),
        ...(now < notAfter ? [] : [` expired on ${formatDay(notAfter)}`]),
    ];
}

function excludesName(certificate: ParsedCertificate, name: string): boolean {
    const constraints = readNameConstraints(certificate);
    return (
        constraints !== undefined &&
        findDisallowedNames(constraints, { ...NO_NAMES, dnsNames: [name] }).length > 0
    );
}

/**
 * Requires that at least one of the roots that issued the chain's last certificate is valid. Several roots can match,
 * because `roots` may hold both an expired root and its renewal.
 */
function validateRoots(chain: NonEmptyPems, roots: NonEmptyPems, now: Date): readonly CheckFailure[] {
    const issuers = findIssuers(chain.at(-1) ?? chain[0], roots);
    const problemsByRoot = issuers.map((root) => findCaProblems(parseCertificate(root), now));
    const [firstRootProblems = []] = problemsByRoot;
    if (problemsByRoot.some((problems) => problems.length === 0)) return [];
    return firstRootProblems.map((problem) => ({
        property: "authorities",
        reason: `The root of the chain${problem}. Use the current root.`,
    }));
}
