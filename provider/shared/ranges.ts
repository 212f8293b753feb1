/** Parses IP addresses and CIDR ranges into numeric intervals, and compares the intervals. */
import ipaddr from "ipaddr.js";
import { PortcullisError, tryOrUndefined } from "./errors";
import { memoize } from "./memo";

/** An inclusive interval of addresses of one family. */
export interface AddressRange {
    readonly family: 4 | 6;
    readonly first: bigint;
    readonly last: bigint;
}

export const ANY_IPV4 = "0.0.0.0/0";

/** Large enough for all IP ranges in a large account's access rules, which are parsed repeatedly. */
const CACHE_SIZE = 16_384;

const BITS = { 4: 32n, 6: 128n } as const;

/**
 * Parses an address (`192.0.2.7`) or a CIDR range (`192.0.2.0/24`, host bits allowed), IPv4 or IPv6. An IPv4-mapped
 * IPv6 address is treated as the IPv4 address.
 * @throws PortcullisError InvalidInput if the text is neither
 */
export const parseRange: (text: string) => AddressRange = memoize(parseRangeUncached, CACHE_SIZE);

function parseRangeUncached(text: string): AddressRange {
    const slash = text.indexOf("/");
    const address = parseAddress(slash < 0 ? text : text.slice(0, slash), text);
    const isMapped = address.kind() === "ipv6" && (address as ipaddr.IPv6).isIPv4MappedAddress();
    const unmapped = isMapped ? (address as ipaddr.IPv6).toIPv4Address() : address;
    const family = unmapped.kind() === "ipv4" ? 4 : 6;
    const bits = BITS[family];
    let prefix = slash < 0 ? bits : parsePrefix(text.slice(slash + 1), isMapped ? 128n : bits, text);
    // The first 96 bits of a mapped address are fixed, so only the rest of the prefix applies to the IPv4 address.
    if (isMapped && slash >= 0) {
        if (prefix < 96n) throw invalidRangeError(text);
        prefix -= 96n;
    }
    const value = unmapped.toByteArray().reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
    const size = 1n << (bits - prefix);
    // The integer division clears the host bits.
    const first = (value / size) * size;
    return { family, first, last: first + size - 1n };
}

/** Unlike `parseRange`, keeps an IPv4-mapped address as IPv6. */
export function parseAddress(text: string, rangeText = text): ipaddr.IPv4 | ipaddr.IPv6 {
    // ipaddr.js also accepts octal, hexadecimal and shortened IPv4 forms, which would be misleading in an access rule.
    const ipv4Part = /[^:]*\.[^:]*$/.exec(text)?.[0];
    const isDecimal = ipv4Part === undefined || ipaddr.IPv4.isValidFourPartDecimal(ipv4Part);
    const isValid = text === ipv4Part || (text.includes(":") && ipaddr.IPv6.isValid(text));
    if (!isDecimal || !isValid || text.includes("%")) throw invalidRangeError(rangeText);
    // ipaddr.js wrongly treats the deprecated IPv4-compatible form (`::192.0.2.7`) as a mapped address. It parses the
    // equivalent spelling `0::192.0.2.7` correctly.
    if (ipv4Part !== undefined && text === `::${ipv4Part}`) return ipaddr.parse(`0${text}`);
    return ipaddr.parse(text);
}

function parsePrefix(text: string, maxBits: bigint, rangeText: string): bigint {
    if (!/^(0|[1-9]\d{0,2})$/.test(text) || BigInt(text) > maxBits) throw invalidRangeError(rangeText);
    return BigInt(text);
}

function invalidRangeError(text: string): PortcullisError {
    return new PortcullisError({
        code: "InvalidInput",
        problem: `"${text}" is neither an IP address nor a CIDR range.`,
        remedy: 'Use the form "192.0.2.7", "192.0.2.0/24", "2001:db8::7" or "2001:db8::/32".',
    });
}

/** Returns whether `parseRange` accepts the text. */
export function isRange(text: string): boolean {
    return tryOrUndefined(() => parseRange(text)) !== undefined;
}

/** Returns the first address of a CIDR range: `192.0.2.0` for `192.0.2.10/24`. */
export function getNetworkAddress(range: string): string {
    const Address = range.includes(":") ? ipaddr.IPv6 : ipaddr.IPv4;
    return Address.networkAddressFromCIDR(range).toString();
}

/** Formats the range's first address, IPv6 in its shortest form. */
export function formatFirstAddress({ family, first }: AddressRange): string {
    const digits = first.toString(16).padStart(Number(BITS[family]) / 4, "0");
    return ipaddr.fromByteArray([...Buffer.from(digits, "hex")]).toString();
}

export function getPrefixLength({ family, first, last }: AddressRange): number {
    return Number(BITS[family]) - ((last - first + 1n).toString(2).length - 1);
}

export function formatCidr(range: AddressRange): string {
    return `${formatFirstAddress(range)}/${getPrefixLength(range)}`;
}

/** Returns a key that is equal for two ranges exactly when they contain the same addresses. */
export function canonicalRange(text: string): string {
    const { family, first, last } = parseRange(text);
    return `${family}:${first.toString(16)}-${last.toString(16)}`;
}

/** Returns whether the ranges together contain every address of the target. */
export function coversRange(ranges: readonly AddressRange[], target: AddressRange): boolean {
    const overlapping = ranges.filter((range) => rangesOverlap(range, target));
    return coversAllRanges(overlapping, [target]);
}

/** Returns whether the ranges together contain every address of every target. */
export function coversAllRanges(ranges: readonly AddressRange[], targets: readonly AddressRange[]): boolean {
    // Fast path: usually one range contains all targets, and nothing has to be sorted.
    if (ranges.some((range) => targets.every((target) => containsRange(range, target)))) return true;
    const merged = mergeRanges(ranges);
    let mergedIndex = 0;
    // Both lists are sorted, so one pass is enough.
    return mergeRanges(targets).every((target) => {
        while (mergedIndex < merged.length && isBefore(merged[mergedIndex], target)) mergedIndex += 1;
        const mergedRange = merged[mergedIndex];
        return mergedRange !== undefined && containsRange(mergedRange, target);
    });
}

export function containsRange(range: AddressRange, target: AddressRange): boolean {
    return range.family === target.family && range.first <= target.first && target.last <= range.last;
}

function isBefore(mergedRange: AddressRange | undefined, target: AddressRange): boolean {
    if (mergedRange === undefined) return false;
    return (
        mergedRange.family < target.family ||
        (mergedRange.family === target.family && mergedRange.last < target.first)
    );
}

/** Merges overlapping and adjacent ranges, and returns them in ascending order. */
function mergeRanges(ranges: readonly AddressRange[]): readonly AddressRange[] {
    const merged: AddressRange[] = [];
    for (const range of [...ranges].sort(compareRanges)) {
        const previous = merged.at(-1);
        if (previous?.family !== range.family || previous.last + 1n < range.first) merged.push(range);
        else if (previous.last < range.last) merged[merged.length - 1] = { ...previous, last: range.last };
    }
    return merged;
}

function compareRanges(a: AddressRange, b: AddressRange): number {
    if (a.family !== b.family) return a.family - b.family;
    return a.first < b.first ? -1 : a.first > b.first ? 1 : 0;
}

/** Returns the intersection of two ranges, which must overlap. */
export function intersectRanges(range: AddressRange, target: AddressRange): AddressRange {
    const first = range.first > target.first ? range.first : target.first;
    const last = range.last < target.last ? range.last : target.last;
    return { family: target.family, first, last };
}

export function rangesOverlap(a: AddressRange, b: AddressRange): boolean {
    return a.family === b.family && a.first <= b.last && b.first <= a.last;
}
