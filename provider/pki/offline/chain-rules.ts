/** Checks a certificate against the authorities above it: signature, path lengths, purposes and name constraints. */
import { formatTime } from "../x509/chain";
import { parseChildren } from "../x509/der";
import { isSelfSigned } from "../x509/issuance";
import {
    EXTENSION,
    readAuthorityKeyIdentifier,
    readSubjectKeyIdentifier,
    type ParsedCertificate,
} from "../x509/parsed-certificate";
import { allowsPurpose, readNameConstraints, reissueRemedy, type Finding } from "./certificate-rules";
import { NO_NAMES } from "./general-names";
import { quoteNames, readSubjectAltNames } from "./match-request";
import { findDisallowedNames, type NameConstraints } from "./name-constraints";
import type { Tier } from "./tiers";

export interface ChainLink {
    readonly tier: Tier;
    /** The input property to name in findings. */
    readonly property: string;
    readonly certificate: ParsedCertificate;
    /** For a CA: the DNS domains that it will issue for. */
    readonly issuesFor?: readonly string[] | undefined;
}

/** @param above the authorities above the certificate, its issuer first */
export function findChainProblems(link: ChainLink, above: readonly ChainLink[]): readonly Finding[] {
    return [
        ...findIssuerProblems(link, above[0]),
        ...(link.tier === "server" ? findPurposeProblems(above) : findPathLengthProblems(above)),
        ...findConstraintProblems(link, above),
    ];
}

export function findChainWarnings(
    { certificate }: ChainLink,
    [issuer]: readonly ChainLink[],
): readonly Finding[] {
    if (issuer === undefined || certificate.notAfter <= issuer.certificate.notAfter) return [];
    const problem = `It expires on ${formatTime(certificate.notAfter)}, after ${issuer.property} (${formatTime(issuer.certificate.notAfter)}).`;
    return [{ problem, remedy: "Renew the chain before the earlier date." }];
}

/** Returns the authority whose path length forbids a further CA below the first one of the chain. */
export function findExhaustedAuthority<Link extends Pick<ChainLink, "certificate">>(
    chain: readonly Link[],
): Link | undefined {
    return chain.find(
        ({ certificate }, index) => (certificate.basicConstraints?.pathLength ?? Infinity) <= index,
    );
}

function findPathLengthProblems(above: readonly ChainLink[]): readonly Finding[] {
    const exhausted = findExhaustedAuthority(above);
    if (exhausted === undefined) return [];
    const problem = `The path length of ${exhausted.property} is ${String(exhausted.certificate.basicConstraints?.pathLength)}, which allows no authority this far below it.`;
    return [{ problem, remedy: "Have the request signed by an authority higher up." }];
}

function findPurposeProblems(above: readonly ChainLink[]): readonly Finding[] {
    return above
        .filter(({ certificate }) => !allowsPurpose(certificate, "clientAuth"))
        .map(({ property }) => ({
            problem: `Vault's nodes also sign in with it, but the extendedKeyUsage of ${property} lacks clientAuth.`,
            remedy: "Use an authority that allows both serverAuth and clientAuth.",
        }));
}

function findIssuerProblems(
    { tier, certificate }: ChainLink,
    issuer: ChainLink | undefined,
): readonly Finding[] {
    const remedy = reissueRemedy(tier);
    if (tier === "root") {
        const isRoot = isSelfSigned(certificate) && refersToKey(certificate, certificate);
        return isRoot ? [] : [{ problem: "It is not self-signed, so it is not a root.", remedy }];
    }
    const problem = issuer && compareWithIssuer(certificate, issuer);
    if (issuer === undefined || problem === undefined) return [];
    const { property } = issuer;
    const gapRemedy = certificate.issuer.equals(issuer.certificate.subject)
        ? ""
        : " If other authorities are between the two, add their certificates to the intermediate's.";
    return [
        {
            problem,
            remedy: `${remedy.replace(/\.$/, "")}, with the key of ${property}; or correct ${property}.${gapRemedy}`,
        },
    ];
}

function compareWithIssuer(
    certificate: ParsedCertificate,
    { certificate: issuer, property }: ChainLink,
): string | undefined {
    if (!certificate.issuer.equals(issuer.subject))
        return `It was not issued by ${property}: it names another issuer.`;
    if (!certificate.x509.verify(issuer.publicKey))
        return `It was not issued by ${property}: it was not signed with that key.`;
    const identifier = certificate.extensions.get(EXTENSION.authorityKeyIdentifier);
    if (identifier === undefined || !refersToKey(certificate, issuer))
        return `Its authorityKeyIdentifier does not match the key of ${property}.`;
    // Tag 0x82 marks the serial number of the issuer's certificate, which OpenSSL compares too.
    if (
        !parseChildren(identifier.value).some(({ tag }) => tag === 0x82) ||
        certificate.x509.checkIssued(issuer.x509)
    )
        return undefined;
    return `Its authorityKeyIdentifier has the serial number of another certificate than ${property}.`;
}

/** An authorityKeyIdentifier may name the issuer's certificate instead of its key. */
function refersToKey(certificate: ParsedCertificate, issuer: ParsedCertificate): boolean {
    const keyId = readAuthorityKeyIdentifier(certificate);
    return keyId === undefined || keyId === readSubjectKeyIdentifier(issuer);
}

/** Reports names that any CA's constraints exclude. For a CA, the names are the domains that it will issue for. */
function findConstraintProblems(entry: ChainLink, above: readonly ChainLink[]): readonly Finding[] {
    const { tier, certificate, issuesFor = [] } = entry;
    const isServer = tier === "server";
    const names = isServer
        ? readSubjectAltNames(certificate.extensions)
        : { ...NO_NAMES, dnsNames: issuesFor };
    return (isServer ? above : [entry, ...above]).flatMap((authority) => {
        const constraints = readNameConstraints(authority.certificate);
        const disallowed =
            constraints === undefined
                ? []
                : findDisallowedNames(isServer ? constraints : includeBareDomains(constraints), names);
        if (disallowed.length === 0) return [];
        const constraintsLabel =
            authority === entry ? "its own name constraints" : `the constraints of ${authority.property}`;
        const prefix = isServer ? "It has names outside" : "It must issue for names outside";
        const problem = `${prefix} ${constraintsLabel}: ${quoteNames(disallowed)}.`;
        return [{ problem, remedy: "Remove those names, or widen the constraints." }];
    });
}

/** A CA issues for the subdomains of its domains, so the subtree ".example.org" is enough for "example.org". */
function includeBareDomains(constraints: NameConstraints): NameConstraints {
    return {
        ...constraints,
        permittedDns: constraints.permittedDns?.map((subtree) => subtree.replace(/^\./, "")),
    };
}
