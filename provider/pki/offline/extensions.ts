/**
 * Builds the X.509 extensions of a certificate or CSR for its tier: root, intermediate or issuing CA, or TLS server.
 */
import type * as X509 from "@peculiar/x509";
import type { X509Library } from "../x509/certificates";
import { element, sequence } from "../x509/der-writer";
import { EXTENSION } from "../x509/parsed-certificate";
import { NAME_TAG, type GeneralNames } from "./general-names";
import { encodeIpSubtrees, LOOPBACK } from "./ip-ranges";
import { encodeListAddress } from "./list-address";
import { getPathLength, type Tier } from "./tiers";

/** The inputs that determine a certificate's extensions. */
export interface ExtensionOptions {
    readonly tier: Tier;
    /** The names of a server; an authority has none. */
    readonly names?: Pick<GeneralNames, "dnsNames" | "ipAddresses"> | undefined;
    /** The DNS domains that a CA is constrained to. Default: no constraints. */
    readonly permittedDnsDomains?: readonly string[] | undefined;
    /** The IP ranges that a CA with `permittedDnsDomains` is constrained to. Default: loopback addresses. */
    readonly permittedIpRanges?: readonly string[] | undefined;
    /** The address of the issuer's revocation list. A CSR has the list's folder, because its issuer is not known yet. */
    readonly crlUrl?: string | undefined;
}

export function buildExtensions(library: X509Library, options: ExtensionOptions): X509.Extension[] {
    const extensions = buildTierExtensions(library, options);
    if (options.crlUrl === undefined) return extensions;
    return [
        ...extensions,
        new library.Extension(EXTENSION.crlDistributionPoints, false, encodeListAddress(options.crlUrl)),
    ];
}

/**
 * Builds the extensions of a tier. A CA gets basicConstraints with its path length, keyUsage keyCertSign and cRLSign,
 * and any name constraints, all critical. A server gets critical basicConstraints CA:FALSE, critical keyUsage
 * digitalSignature, extendedKeyUsage serverAuth and clientAuth, and its names.
 */
function buildTierExtensions(
    library: X509Library,
    { tier, names, permittedDnsDomains, permittedIpRanges = LOOPBACK }: ExtensionOptions,
): X509.Extension[] {
    const pathLength = getPathLength(tier);
    const { KeyUsageFlags, ExtendedKeyUsage } = library;
    // Only CA tiers have a path length. In the constructors, a final `true` means "critical".
    if (pathLength !== undefined) {
        const extensions: X509.Extension[] = [
            new library.BasicConstraintsExtension(true, pathLength, true),
            new library.KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
        ];
        if (permittedDnsDomains === undefined) return extensions;
        const constraints = encodeNameConstraints(permittedDnsDomains, permittedIpRanges);
        return [...extensions, new library.Extension(EXTENSION.nameConstraints, true, constraints)];
    }
    const { dnsNames = [], ipAddresses = [] } = names ?? {};
    return [
        new library.BasicConstraintsExtension(false, undefined, true),
        new library.KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
        new library.ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
        new library.SubjectAlternativeNameExtension([
            ...dnsNames.map((value) => ({ type: "dns" as const, value })),
            ...ipAddresses.map((value) => ({ type: "ip" as const, value })),
        ]),
    ];
}

/** Encodes NameConstraints that permit only these domains and IP ranges. The library has no class for them. */
function encodeNameConstraints(domains: readonly string[], ranges: readonly string[]): Buffer {
    const subtree = (tag: number, base: Buffer) => sequence(element(tag, base));
    const permitted = [
        ...domains.map((domain) => subtree(NAME_TAG.dns, Buffer.from(domain, "latin1"))),
        ...encodeIpSubtrees(ranges).map((range) => subtree(NAME_TAG.ip, range)),
    ];
    const permittedSubtreesTag = 0xa0;
    return sequence(element(permittedSubtreesTag, ...permitted));
}
