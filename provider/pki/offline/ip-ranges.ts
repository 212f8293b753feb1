/** Converts IP ranges between CIDR text and the address-and-mask bytes of name constraints (RFC 5280, 4.2.1.10). */
import ipaddr from "ipaddr.js";
import { isRange, parseAddress } from "../../shared/ranges";

/**
 * The default IP constraints of a CA that has DNS constraints. Loopback is permitted because clients that tunnel to a
 * Vault node connect to it. That is safe: a certificate for loopback cannot impersonate another machine.
 */
export const LOOPBACK = ["127.0.0.1/32", "::1/128"] as const;

/** The encoded ranges 0.0.0.0/0 and ::/0. */
const ALL_ADDRESSES = { ipv4: Buffer.alloc(8), ipv6: Buffer.alloc(32) } as const;

/** Returns the canonical form of a range such as "10.0.0.0/16", or undefined if it is invalid or has host bits set. */
export function normaliseRange(text: string): string | undefined {
    if (!text.includes("/") || !isRange(text)) return undefined;
    const octets = encodeIpRange(text);
    const addressLength = octets.length / 2;
    const isNetworkAddress = octets
        .subarray(0, addressLength)
        .every((octet, index) => (octet & ~(octets[addressLength + index] ?? 0)) === 0);
    return isNetworkAddress ? formatIpRange(octets) : undefined;
}

/** Encodes a CIDR range as an address and a mask of 4 or 16 bytes each. */
export function encodeIpRange(text: string): Buffer {
    const [address = "", length] = text.split("/");
    const [octets, prefix] = [parseAddress(address).toByteArray(), Number(length)];
    const mask = octets.map((_, index) => 0xff & (0xff00 >> Math.min(8, Math.max(0, prefix - 8 * index))));
    return Buffer.from([...octets, ...mask]);
}

/** Formats an address and mask as CIDR text, or returns undefined if the mask is not a prefix. */
export function formatIpRange(octets: Buffer): string | undefined {
    const addressLength = octets.length / 2;
    const address = ipaddr.fromByteArray([...octets.subarray(0, addressLength)]);
    const prefix = ipaddr.fromByteArray([...octets.subarray(addressLength)]).prefixLengthFromSubnetMask();
    return prefix === null ? undefined : `${address.toString()}/${prefix}`;
}

/** The unspecified addresses of IPv4 and IPv6, which no machine has. */
const PLACEHOLDER_RANGES = ["0.0.0.0/32", "::/128"];

/**
 * Encodes the ranges as permitted subtrees. If no subtree is IPv4 (or IPv6), some verifiers allow every address of that
 * version, so a missing version gets a placeholder range. An excluded subtree would break Java 17, which throws on an
 * excluded ::/0 and applies an excluded 0.0.0.0/0 to IPv6.
 */
export function encodeIpSubtrees(ranges: readonly string[]): readonly Buffer[] {
    const permitted = ranges.map(encodeIpRange);
    const placeholders = PLACEHOLDER_RANGES.map(encodeIpRange).filter((placeholder) =>
        permitted.every(({ length }) => length !== placeholder.length),
    );
    return [...permitted, ...placeholders];
}

/** Removes the placeholders that `encodeIpSubtrees` adds. */
export function withoutPlaceholders(ranges: readonly string[]): readonly string[] {
    return ranges.filter((range) => !PLACEHOLDER_RANGES.includes(range));
}

/**
 * Checks whether name constraints limit IP addresses. If `permitted` is set, none of its ranges may be /0. Otherwise,
 * `excluded` must cover all of IPv4 and all of IPv6.
 */
export function constrainsIpAddresses(
    permitted: readonly Buffer[] | undefined,
    excluded: readonly Buffer[],
): boolean {
    if (permitted !== undefined) return permitted.every((range) => !coversAllAddresses(range));
    return [ALL_ADDRESSES.ipv4, ALL_ADDRESSES.ipv6].every((allAddresses) =>
        excluded.some((range) => range.length === allAddresses.length && coversAllAddresses(range)),
    );
}

/** Checks whether the range's mask is all zeros. */
function coversAllAddresses(range: Buffer): boolean {
    return range.subarray(range.length / 2).every((octet) => octet === 0);
}
