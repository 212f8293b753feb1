/** Finds the CSR that a signed certificate was issued for, and reports differences in key or names. */
import { hasSameKey } from "../x509/issuance";
import { EXTENSION, type ParsedCertificate } from "../x509/parsed-certificate";
import { readRequest } from "../x509/request";
import { reissueRemedy, type Finding } from "./certificate-rules";
import { parseGeneralNames, NO_NAMES, type GeneralNames, quoteNames } from "./general-names";
import type { Tier } from "./tiers";

export interface RequestMatch {
    /** The index of the matching CSR; undefined if none matches. */
    readonly index?: number;
    readonly findings: readonly Finding[];
}

/**
 * Finds the first CSR that has the certificate's key. For a server certificate, the names must match too.
 * @param requests the CSRs as PEM, with the current one first
 * @throws PortcullisError `InvalidInput` if a CSR is invalid, or RangeError if an extension is malformed
 */
export function findMatchingRequest(
    certificate: ParsedCertificate,
    tier: Tier,
    requests: readonly string[] | undefined,
): RequestMatch {
    if (requests === undefined || requests.length === 0) return { findings: [] };
    const serverNames = tier === "server" ? readSubjectAltNames(certificate.extensions) : undefined;
    const candidates = requests.map((pem, index) => ({ index, ...readRequest(pem, "request") }));
    const withSameKey = candidates.filter((csr) => hasSameKey(csr, certificate));
    const [firstWithSameKey] = withSameKey;
    if (firstWithSameKey === undefined) {
        const problem = "The certificate's key does not match the CSR.";
        return { findings: [{ problem, remedy: reissueRemedy(tier) }] };
    }
    if (serverNames === undefined) return { index: firstWithSameKey.index, findings: [] };
    const match = withSameKey.find(
        ({ extensions }) => compareNames(serverNames, readSubjectAltNames(extensions)).length === 0,
    );
    if (match !== undefined) return { index: match.index, findings: [] };
    const problems = compareNames(serverNames, readSubjectAltNames(firstWithSameKey.extensions));
    return { findings: problems.map((problem) => ({ problem, remedy: reissueRemedy(tier) })) };
}

/** Returns the subject alternative names of a certificate or CSR. Throws a RangeError if they are malformed. */
export function readSubjectAltNames(extensions: ParsedCertificate["extensions"]): GeneralNames {
    const extension = extensions.get(EXTENSION.subjectAltName);
    return extension === undefined ? NO_NAMES : parseGeneralNames(extension.value);
}

/** Describes how the names in a server's certificate differ from the requested names. */
function compareNames(actual: GeneralNames, requested: GeneralNames): string[] {
    const flatten = (names: GeneralNames) => [...names.dnsNames, ...names.ipAddresses];
    const missing = flatten(requested).filter((name) => !flatten(actual).includes(name));
    const extra = flatten(actual).filter((name) => !flatten(requested).includes(name));
    return [
        ...(missing.length > 0 ? [`The certificate lacks requested names: ${missing.join(", ")}.`] : []),
        ...(extra.length > 0
            ? [`The certificate has names that were not requested: ${quoteNames(extra)}.`]
            : []),
        ...(actual.otherNameCount > 0
            ? ["The certificate has names that are neither DNS names nor IP addresses."]
            : []),
    ];
}
