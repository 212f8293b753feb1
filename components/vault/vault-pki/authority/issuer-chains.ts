/** Chooses a single path to the root for each issuer in a PKI mount. Vault's default chain mixes all possible paths. */
import { findCertificateBlocks } from "../../../../provider/pki/x509/pem";
import { deriveIssuerName, type ValidatedIssuer } from "./issuer";
import { parseCertificate, type ParsedCertificate } from "../../../../provider/pki/x509/parsed-certificate";
import { isSelfSigned } from "../../../../provider/pki/x509/issuance";
import { followIssuers } from "../../../../provider/pki/chains/paths";

/** A certificate in the mount. Vault also stores the intermediate and the root as issuers, without a key. */
export interface StoredIssuer {
    readonly issuerId: string;
    readonly issuerName: string;
    readonly certificate: string;
    readonly usage: string;
    readonly leafNotAfterBehavior: string;
}

/** A chain, plus two issuer settings that Vault resets unless they are written together with the chain. */
export interface IssuerChain extends Pick<StoredIssuer, "usage" | "leafNotAfterBehavior"> {
    /** Issuer ids, from the issuer itself up to the root. */
    readonly ids: string[];
}

/** Chains by issuer name. */
export type IssuerChains = Readonly<Record<string, IssuerChain>>;

interface Candidate extends StoredIssuer {
    readonly parsed: ParsedCertificate;
}

/**
 * Chooses the chains of the current issuer and of the issuers that the VaultPki component declared earlier. If several
 * certificates could be a parent, the certificate in the program's arguments is preferred, then the certificate that
 * expires last. Issuers without a path to a root are omitted.
 */
export function chooseChains(storedIssuers: readonly StoredIssuer[], current: ValidatedIssuer): IssuerChains {
    const declaredNames = findCertificateBlocks(current.parents.intermediate + current.parents.root).map(
        deriveIssuerName,
    );
    const rank = ({ certificate, parsed }: Candidate): number =>
        declaredNames.includes(deriveIssuerName(certificate))
            ? Number.MAX_SAFE_INTEGER
            : parsed.notAfter.getTime();
    const candidates = storedIssuers
        .map((issuer) => ({ ...issuer, parsed: parseCertificate(issuer.certificate) }))
        .sort((a, b) => rank(b) - rank(a) || a.issuerId.localeCompare(b.issuerId));
    const idsByCertificate = new Map(candidates.map(({ parsed, issuerId }) => [parsed, issuerId]));
    const chains: Record<string, IssuerChain> = {};
    for (const issuer of candidates) {
        const derivedName = deriveIssuerName(issuer.certificate);
        // Skip issuers that VaultPki never declared. A declared issuer is stored under its derived name.
        if (derivedName !== current.name && derivedName !== issuer.issuerName) continue;
        const path = followIssuers(issuer.parsed, [...idsByCertificate.keys()]);
        const ids = path.flatMap((link) => idsByCertificate.get(link) ?? []);
        const { usage, leafNotAfterBehavior } = issuer;
        if (path.some(isSelfSigned)) chains[derivedName] = { ids, usage, leafNotAfterBehavior };
    }
    return chains;
}
