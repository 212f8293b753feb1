/** Picks each tier's certificate from files that may hold a whole chain, in any order. */
import { invalidInput } from "../../shared/errors";
import { findLowest, isIssuedBy, isSelfSigned } from "../x509/issuance";
import { parseCertificate } from "../x509/parsed-certificate";
import type { Tier } from "./tiers";

/**
 * @param taken the certificates of the tiers below
 * @throws PortcullisError `InvalidInput` if the choice is ambiguous
 */
export function pickCertificate(
    tier: Tier,
    pems: readonly string[],
    taken: readonly string[],
    property: string,
): string {
    if (tier !== "root" || pems.length === 1) {
        const remaining = pems.filter((pem) => !taken.includes(pem));
        return findLowest(remaining.length > 0 ? remaining : pems, property);
    }
    const [root, another] = pems.filter((pem) => isSelfSigned(parseCertificate(pem)));
    if (root !== undefined && another === undefined) return root;
    const problem = `It has ${root === undefined ? "no self-signed root" : "several roots"}.`;
    throw invalidInput(property, problem, "Give the one root at the top of this chain.");
}

/** Lists the authorities between a certificate and the root, the lowest first, as far as `available` has them. */
export function listAuthoritiesAbove(
    pem: string,
    available: readonly string[],
    root: string | undefined,
): readonly string[] {
    const certificate = parseCertificate(pem);
    if (root !== undefined && isIssuedBy(certificate, parseCertificate(root))) return [];
    const others = available.filter((other) => other !== pem && !isSelfSigned(parseCertificate(other)));
    const issuer = others.find((other) => isIssuedBy(certificate, parseCertificate(other)));
    return issuer === undefined ? [] : [issuer, ...listAuthoritiesAbove(issuer, others, root)];
}
