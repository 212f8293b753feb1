/** Describes a cert-manager issuer, and checks host names against its declared limits without contacting it. */
import type { KeyAlgorithm } from "../../../provider/pki/x509/keys";
import { matchesAny } from "../../../provider/shared/access/patterns";
import { tryParseDuration } from "../../../provider/shared/duration";
import { isWildcard, isWithinDomain, normalizeHostName } from "./names";
import { spellArgument } from "../../../provider/shared/text/naming";

/** The limits of an issuer. A limit that is not set refuses nothing. */
export interface IssuerLimits {
    /** The domains that the issuer may issue certificates for, including their subdomains. One with `*` is a glob. */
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
    /** Whether names below `domains` are allowed. Set it to false for a role that lists each host. Default: true. */
    readonly allowSubdomains?: boolean;
    /** The Vault role's `key_type`. Certificates get such a key. Without it, new ones of a Vault issuer get RSA keys. */
    readonly keyType?: "any" | "rsa" | "ec" | "ed25519";
    /** The Vault role's `key_bits`: the smallest key that it signs. Default, and for 0: 2048 for RSA, 256 for EC. */
    readonly keyBits?: number;
    /** The Vault role's `require_cn`. Unless it is false, certificates of a Vault issuer get a common name. */
    readonly requireCommonName?: boolean;
    /** Whether certificates may have IP addresses. */
    readonly allowIpSans?: boolean;
    /** Whether a certificate's subject may have a serial number, as with a Vault role's `allowed_serial_numbers`. */
    readonly allowSubjectSerialNumber?: boolean;
}

/** The issuer that a certificate refers to. */
export interface Issuer {
    readonly name: string;
    readonly kind: string;
    /** The API group of an external issuer. */
    readonly group?: string;
    /** The namespace of an Issuer; a ClusterIssuer has none. */
    readonly namespace?: string;
    readonly type?: "vault" | "acme";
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

/** Checks whether Vault signs for the issuer: its type says so, or it has limits that describe a Vault role. */
export function isVaultIssuer({ type, limits }: Issuer): boolean {
    if (type !== undefined) return type === "vault";
    return (limits?.keyType ?? limits?.keyBits ?? limits?.requireCommonName) !== undefined;
}

/** Decides whether a certificate gets a common name by default. */
export function needsCommonName(issuer: Issuer): boolean {
    return (
        issuer.certificateDefaults?.commonName ?? issuer.limits?.requireCommonName ?? isVaultIssuer(issuer)
    );
}

/** Returns an error message if the issuer's declared limits rule out the host name or email address. */
export function checkIssuerAllowsHost(issuer: Issuer, name: string): string | undefined {
    // Vault checks the domain of an address like a host name, but a glob must match the whole address.
    const hostName = name.replace(/^.*@/, "");
    const { allowWildcards, allowBareDomains, allowSubdomains = true } = issuer.limits ?? {};
    const domains = issuer.limits?.domains?.map(normalizeHostName);
    if (isWildcard(hostName) && allowWildcards === false)
        return `"${hostName}" is a wildcard, which the role of the ${describeIssuer(issuer)} does not allow. List the host names, or allow wildcards in the role.`;
    if (domains === undefined) return undefined;
    if (domains.length === 0)
        return `"${hostName}" is not in any domain of the ${describeIssuer(issuer)}: its ${spellArgument("limits.domains")} is empty. List the domains, or remove ${spellArgument("limits.domains")} if the issuer signs any name.`;
    const globs = domains.filter((domain) => domain.includes("*"));
    if (matchesAny(globs, name)) return undefined;
    if (!domains.some((domain) => isWithinDomain(domain, hostName)))
        return `"${hostName}" is not in any domain of the ${describeIssuer(issuer)}: ${domains.join(", ")}. Use another issuer, or a host name in one of these domains.`;
    // Domains may be nested: a listed domain does not count as bare if it is below another listed domain.
    if (allowSubdomains && domains.some((domain) => hostName.endsWith(`.${domain}`))) return undefined;
    if (!domains.includes(hostName))
        return `"${hostName}" is a subdomain, and the ${describeIssuer(issuer)} only issues for ${domains.join(", ")}. Add the name to the issuer's domains, or allow subdomains.`;
    if (allowBareDomains === false)
        return `"${hostName}" is a bare domain of the ${describeIssuer(issuer)}, which only issues for its subdomains. Use a subdomain, or allow bare domains for that issuer.`;
    return undefined;
}

/** Returns the longest validity of the issuer's certificates in milliseconds, or undefined if none is declared. */
export function getMaxLifetime({ limits }: Issuer): number | undefined {
    return limits?.leafLifetime === undefined ? undefined : tryParseDuration(limits.leafLifetime);
}
