/** Checks a bundle of trusted certificates on its own, where the chains that it will verify are not known. */
import { isVersion1Root, formatCertificate } from "../x509/issuance";
import { readBundle } from "../x509/file-formats";
import { parseCertificate, type ParsedCertificate } from "../x509/parsed-certificate";
import { validatePath, describeFault, STRICT_REMEDY } from "./validate";
import { TLS_CLIENTS } from "./profiles";
import { invalidInput } from "../../shared/errors";

export interface CertificateWarning {
    readonly certificate: ParsedCertificate;
    readonly message: string;
}

/**
 * Returns the distinct certificates of a bundle that can verify something today or later.
 * @param allowsLeaves whether a server's own certificate may be trusted
 * @throws PortcullisError `InvalidInput`, which quotes nothing of the text but a certificate's common name
 */
export function checkTrustedRoots(
    content: string,
    now: Date,
    { allowsLeaves = false } = {},
): readonly string[] {
    const pems = [...new Set(readBundle(content))];
    const roots = pems.map((pem) => parseCertificate(pem));
    const leaf = roots.find((root) => !root.x509.ca && !isVersion1Root(root));
    if (leaf !== undefined && !allowsLeaves)
        throw invalidInput(
            undefined,
            `The certificate ${formatCertificate(leaf)} is not a CA certificate.`,
            "Give the root of its chain instead.",
        );
    if (roots.every(({ notAfter }) => notAfter <= now))
        throw invalidInput(
            undefined,
            roots.slice(0, 3).map(describeExpiry).join(" "),
            "Give a root that is still valid.",
        );
    return pems;
}

/** @param isForAnyClient whether the bundle also goes to programs that may be strict */
export function listRootWarnings(
    roots: readonly ParsedCertificate[],
    now: Date,
    { isForAnyClient = false } = {},
): readonly CertificateWarning[] {
    return [...new Set(roots)].flatMap((certificate) => {
        if (certificate.notAfter <= now)
            return { certificate, message: `${describeExpiry(certificate)} Remove it.` };
        if (!isForAnyClient) return [];
        const name = `The certificate ${formatCertificate(certificate)}`;
        if (!certificate.issuer.equals(certificate.subject)) {
            const message = `${name} is an intermediate, not a root. Some clients cannot verify a chain that ends at it, and others keep trusting it after it is revoked. Give only its root.`;
            return { certificate, message };
        }
        const { warnings } = validatePath([certificate], TLS_CLIENTS, { hasLeaf: false });
        return warnings.map((fault) => ({
            certificate,
            message: `${describeFault(fault, name)} ${STRICT_REMEDY}`,
        }));
    });
}

function describeExpiry(certificate: ParsedCertificate): string {
    return `The certificate ${formatCertificate(certificate)} expired on ${certificate.notAfter.toISOString().slice(0, 10)}.`;
}
