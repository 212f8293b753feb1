/** Describes a cert-manager issuer, and checks host names against its declared limits without contacting it. */
import type { KeyAlgorithm } from "../../../provider/pki/x509/keys";
import { tryParseDuration } from "../../../provider/shared/duration";
import { isWildcard, isWithinDomain, normalizeHostName } from "./names";

/** The limits of an issuer. Limits that are not set are not checked. */
export interface IssuerLimits {
    /** The domains that the issuer may issue certificates for, including their subdomains. */
    readonly domains?: readonly string[];
    /** Whether certificates for wildcards are allowed. */
    readonly allowWildcards?: boolean;
    /** Whether the issuer may issue for a listed domain itself ("example.org"), and not only for subdomains. */
    readonly allowBareDomains?: boolean;
    /** The longest validity of the issuer's certificates, such as "90d". */
    readonly leafLifetime?: string;
    /**
     * The shortest validity that the CA may grant, such as "45d". A request for a longer validity may get only this
     * much.
     */
    readonly shortestLifetime?: string;
    /** Whether certificates may have the usage "client auth". */
    readonly allowClientAuth?: boolean;
}

/** The issuer that a certificate refers to. */
export interface Issuer {
    readonly name: string;
    readonly kind: string;
    /** The API group of an external issuer. */
    readonly group?: string;
    /** The namespace of an Issuer; a ClusterIssuer has none. */
    readonly namespace?: string;
    readonly limits?: IssuerLimits;
    readonly certificateDefaults?: CertificateDefaults;
    /**
     * Whether a new Gateway can wait for its certificates. This is true if the issuer is ready and needs no Gateway in
     * order to issue.
     */
    readonly waitForCertificates?: boolean;
}

/** Defaults for certificates, for an issuer that requires them. */
export interface CertificateDefaults {
    readonly keyAlgorithm?: KeyAlgorithm;
    /** Whether a certificate's first DNS name is also used as its common name. */
    readonly commonName?: boolean;
    /** The percentage of a certificate's validity that remains when it is renewed, 1 to 99. */
    readonly renewBeforePercentage?: number;
}

/** The API group of cert-manager's built-in issuers. */
export const CERT_MANAGER_GROUP = "cert-manager.io";

/** Formats an issuer's kind, name and namespace for a message. */
export function describeIssuer({ kind, name, namespace }: Issuer): string {
    return `${kind} ${JSON.stringify(name)}${namespace === undefined ? "" : ` in the namespace ${JSON.stringify(namespace)}`}`;
}

/** Returns an error message if the issuer's declared limits rule out the host name. */
export function checkIssuerAllowsHost(issuer: Issuer, hostName: string): string | undefined {
    const { allowWildcards, allowBareDomains } = issuer.limits ?? {};
    const domains = issuer.limits?.domains?.map(normalizeHostName);
    if (isWildcard(hostName) && allowWildcards === false)
        return `"${hostName}" is a wildcard, which the role of the ${describeIssuer(issuer)} does not allow. List the host names, or allow wildcards there.`;
    if (domains === undefined) return undefined;
    if (!domains.some((domain) => isWithinDomain(domain, hostName)))
        return `"${hostName}" is not in any domain of the ${describeIssuer(issuer)}: ${domains.join(", ")}. Use another issuer, or a host name in one of these domains.`;
    // Domains may be nested: a listed domain does not count as bare if it is below another listed domain.
    const isBare = domains.includes(hostName) && !domains.some((domain) => hostName.endsWith(`.${domain}`));
    if (isBare && allowBareDomains === false)
        return `"${hostName}" is a bare domain of the ${describeIssuer(issuer)}, which only issues for names below it. Use a host name below it, or allow bare domains there.`;
    return undefined;
}

/** Returns the longest validity of the issuer's certificates in milliseconds, or undefined if none is declared. */
export function getMaxLifetime({ limits }: Issuer): number | undefined {
    return limits?.leafLifetime === undefined ? undefined : tryParseDuration(limits.leafLifetime);
}
