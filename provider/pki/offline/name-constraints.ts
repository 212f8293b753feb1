/** Parses a CA's name constraints, and checks DNS names and IP addresses against them (RFC 5280, 4.2.1.10). */
import { parseChildren, type DerElement } from "../x509/der";
import { decodeDnsName, encodeIp, NAME_TAG, type GeneralNames } from "./general-names";
import { EXTENSION, type ParsedCertificate } from "../x509/parsed-certificate";

export interface NameConstraints {
    /** The subtrees of all types. */
    readonly permitted: readonly DerElement[];
    readonly excluded: readonly DerElement[];
    /** The permitted DNS subtrees, in lower case; undefined if the extension lists none. */
    readonly permittedDns: readonly string[] | undefined;
    readonly excludedDns: readonly string[];
    /** The permitted ranges as address and mask, 4 or 16 bytes each; undefined if the extension lists none. */
    readonly permittedIps: readonly Buffer[] | undefined;
    readonly excludedIps: readonly Buffer[];
    /** Whether there are constraints on directory names. */
    readonly hasDirectoryNames: boolean;
    /** Whether there are constraints on other name types (e-mail, URI), which our certificates never contain. */
    readonly hasOtherNameTypes: boolean;
    /** Whether all constraints are on DNS names, IP addresses, e-mail addresses or URIs. */
    readonly isSupportedByGo: boolean;
}

/** Returns a CA's name constraints, or undefined if it has none. Throws if they are malformed. */
export function readNameConstraints({ extensions }: ParsedCertificate): NameConstraints | undefined {
    const extension = extensions.get(EXTENSION.nameConstraints);
    return extension === undefined ? undefined : parseNameConstraints(extension.value);
}

/** Parses the value of a nameConstraints extension. Throws if it is malformed. */
export function parseNameConstraints(value: Buffer): NameConstraints {
    const parts = parseChildren(value);
    const readSubtrees = (listTag: number) =>
        parts
            .filter(({ tag }) => tag === listTag)
            .flatMap(({ raw }) => parseChildren(raw, listTag))
            .map((subtree) => {
                const [base, minimumOrMaximum] = parseChildren(subtree.raw);
                // RFC 5280 does not allow a subtree to have a minimum or maximum.
                if (base === undefined || minimumOrMaximum !== undefined)
                    throw new RangeError("a subtree that is empty or has a minimum or maximum");
                return base;
            });
    // The DER tags of permittedSubtrees [0] and excludedSubtrees [1].
    const permitted = readSubtrees(0xa0);
    const excluded = readSubtrees(0xa1);
    const pickDnsNames = (names: typeof permitted) =>
        names.filter(({ tag }) => tag === NAME_TAG.dns).map((name) => decodeDnsName(name));
    const pickIpRanges = (names: typeof permitted) =>
        names.filter(({ tag }) => tag === NAME_TAG.ip).map(({ content }) => requireSubnet(content));
    const undefinedIfEmpty = <T>(list: readonly T[]) => (list.length > 0 ? list : undefined);
    const knownTags: readonly number[] = [NAME_TAG.dns, NAME_TAG.ip, NAME_TAG.directory];
    const goTags: readonly number[] = [NAME_TAG.dns, NAME_TAG.ip, NAME_TAG.email, NAME_TAG.uri];
    return {
        permitted,
        excluded,
        isSupportedByGo: [...permitted, ...excluded].every(({ tag }) => goTags.includes(tag)),
        permittedDns: undefinedIfEmpty(pickDnsNames(permitted)),
        excludedDns: pickDnsNames(excluded),
        permittedIps: undefinedIfEmpty(pickIpRanges(permitted)),
        excludedIps: pickIpRanges(excluded),
        hasDirectoryNames: [...permitted, ...excluded].some(({ tag }) => tag === NAME_TAG.directory),
        hasOtherNameTypes: [...permitted, ...excluded].some(({ tag }) => !knownTags.includes(tag)),
    };
}

function requireSubnet(octets: Buffer): Buffer {
    if (octets.length !== 8 && octets.length !== 32) throw new RangeError("an address without its mask");
    return octets;
}

/**
 * Checks whether a DNS name equals the subtree's domain or is a subdomain of it. A subtree with a leading dot, which
 * OpenSSL and Go support, matches only subdomains.
 */
export function isInSubtree(name: string, subtree: string): boolean {
    const [host, domain] = [name.toLowerCase(), subtree.toLowerCase()];
    if (domain === "") return true;
    return domain.startsWith(".") ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`);
}

/** Checks whether a name, which may be a wildcard, could match a name in the subtree. */
function overlapsSubtree(name: string, subtree: string): boolean {
    if (isInSubtree(name, subtree)) return true;
    return name.startsWith("*.") && isInSubtree(subtree.replace(/^\./, ""), name.slice(2));
}

/** Returns the names that the constraints do not allow. */
export function findDisallowedNames(
    constraints: NameConstraints,
    names: Pick<GeneralNames, "dnsNames" | "ipAddresses">,
): readonly string[] {
    const { permittedDns, excludedDns, permittedIps, excludedIps } = constraints;
    const disallowedDnsNames = names.dnsNames.filter(
        (name) =>
            permittedDns?.some((subtree) => isInSubtree(name, subtree)) === false ||
            excludedDns.some((subtree) => overlapsSubtree(name, subtree)),
    );
    const disallowedIps = names.ipAddresses.filter((text) => {
        const octets = encodeIp(text);
        return (
            permittedIps?.some((subnet) => isInSubnet(octets, subnet)) === false ||
            excludedIps.some((subnet) => isInSubnet(octets, subnet))
        );
    });
    return [...disallowedDnsNames, ...disallowedIps];
}

function isInSubnet(address: Buffer, subnet: Buffer): boolean {
    const size = subnet.length / 2;
    return (
        address.length === size &&
        address.every((octet, index) => {
            const mask = subnet.readUInt8(size + index);
            return (octet & mask) === (subnet.readUInt8(index) & mask);
        })
    );
}
