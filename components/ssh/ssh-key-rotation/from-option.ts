/** Works out which addresses the option `from="…"` of `authorized_keys` admits. Source: addrmatch.c of OpenSSH. */
import ipaddr from "ipaddr.js";
import type { Condition } from "../../../provider/shared/access/gate";
import { matchesAny } from "../../../provider/shared/access/patterns";
import {
    coversRange,
    parseRange,
    rangesOverlap,
    type AddressRange,
    formatCidr,
    isRange,
} from "../../../provider/shared/ranges";

/** A part of what `from=` admits. */
export interface Origin {
    /** Undefined means anywhere. */
    readonly address: Condition | undefined;
    /** The exclusions that could not be subtracted from `address`, because one of the two is a pattern. */
    readonly exclusions: readonly string[];
    /** The item that admits the address, and all exclusions, as the user wrote them. */
    readonly text: string;
}

export interface FromOption {
    readonly origins: readonly Origin[];
    /** Why sshd admits nobody. */
    readonly problems: readonly string[];
    readonly warnings: readonly string[];
}

interface Item {
    readonly text: string;
    readonly isExcluded: boolean;
    /** The addresses that it matches. Undefined for a pattern of which they cannot be listed, such as a host name. */
    readonly ranges: readonly AddressRange[] | undefined;
    /** Why sshd rejects the whole list. */
    readonly problem?: string;
}

const ALL_ADDRESSES = ["0.0.0.0/0", "::/0"].map((text) => parseRange(text));

export function parseFromOption(list: string): FromOption {
    const items = list.split(",").map(parseItem);
    const problems = items.flatMap(({ problem }) => problem ?? []);
    if (problems.length > 0) return { origins: [], problems, warnings: [] };
    const isUseless = ({ ranges }: Item): boolean => ranges?.length === 0;
    const excluded = items.filter((item) => item.isExcluded && !isUseless(item));
    const origins = items.flatMap((item) => (item.isExcluded ? [] : listOrigins(item, excluded)));
    return {
        origins,
        problems:
            origins.length > 0
                ? []
                : [`from="${list}" admits no address. Add a range that no "!" excludes, such as 10.0.0.0/8.`],
        warnings: items
            .filter(isUseless)
            .map(
                ({ text }) =>
                    `"${text}" in from= matches no client. Write it without spaces, as in 10.0.0.0/8.`,
            ),
    };
}

function parseItem(item: string): Item {
    const isExcluded = item.startsWith("!");
    const text = isExcluded ? item.slice(1) : item;
    if (text === "")
        return {
            text,
            isExcluded,
            ranges: [],
            problem: "from= has an empty item. Fill it in, or remove it.",
        };
    return { text, isExcluded, ...(parseNetwork(text) ?? { ranges: expandPattern(text) }) };
}

/** Parses an address or a CIDR range as sshd does, which also takes the short and octal forms of IPv4. */
function parseNetwork(text: string): Pick<Item, "ranges" | "problem"> | undefined {
    const [, host = "", prefix] = /^([^/%]+)(?:\/(\d+))?$/.exec(text) ?? [];
    if (!ipaddr.isValid(host)) return undefined;
    const address = ipaddr.parse(host);
    const family = address.kind() === "ipv4" ? 4 : 6;
    const bits = family === 4 ? 32 : 128;
    const hostBits = bits - Number(prefix ?? bits);
    if (hostBits < 0)
        return { ranges: [], problem: `"${text}" in from= has too long a prefix. Use at most /${bits}.` };
    const value = BigInt(`0x${Buffer.from(address.toByteArray()).toString("hex")}`);
    const size = 1n << BigInt(hostBits);
    const first = value - (value % size);
    const range = { family, first, last: first + size - 1n } as const;
    if (first !== value)
        return {
            ranges: [],
            problem: `"${text}" in from= has host bits set, so sshd rejects the whole list. Use ${formatCidr(range)}.`,
        };
    // sshd converts a client's IPv4-mapped address to IPv4 first, so the mapped form never matches.
    return { ranges: family === 6 && address.range() === "ipv4Mapped" ? [] : [range] };
}

/** Lists the addresses of `*`, and of an IPv4 pattern such as `10.0.*` or `10.0.4.1?`. */
function expandPattern(pattern: string): readonly AddressRange[] | undefined {
    if (/^\*+$/.test(pattern)) return ALL_ADDRESSES;
    // No address or host name has these characters.
    if (/[ /"]/.test(pattern)) return [];
    const [, start = "", octet = ""] = /^((?:\d+\.){1,3})([\d*?]+)(?:\.\*)*$/.exec(pattern) ?? [];
    const octetCount = pattern.split(".").length;
    // With fewer than four octets, a wildcard also matches dots, which is only simple at the end.
    if (start === "" || octetCount > 4 || (octetCount < 4 && !/^\d*\*$/.test(octet))) return undefined;
    const fixedCount = start.split(".").length;
    return Array.from({ length: 256 }, (_, value) => String(value))
        .filter((value) => matchesAny([octet], value))
        .map((value) => `${start}${value}${".0".repeat(4 - fixedCount)}`)
        .filter(isRange)
        .map((network) => parseRange(`${network}/${fixedCount * 8}`));
}

function listOrigins(source: Item, excluded: readonly Item[]): readonly Origin[] {
    const holes = excluded.flatMap(({ ranges = [] }) => ranges);
    const patterns = excluded.flatMap(({ text, ranges }) => (ranges === undefined ? text : [])).sort();
    const isAnywhere = source.ranges === ALL_ADDRESSES;
    const exceptions = excluded.map((item) => item.text).sort();
    const text = `${isAnywhere ? "anywhere" : source.text}${exceptions.length === 0 ? "" : ` except ${exceptions.join(" ")}`}`;
    if (source.ranges === undefined) {
        const ranges = excluded.flatMap((item) => subtractRanges(item.ranges ?? [], []));
        const exclusions = [...patterns, ...ranges.sort()];
        const isExcluded =
            patterns.includes(source.text) || subtractRanges(ALL_ADDRESSES, holes).length === 0;
        return isExcluded ? [] : [{ address: { like: source.text }, exclusions, text }];
    }
    if (isAnywhere && holes.length === 0) return [{ address: undefined, exclusions: patterns, text }];
    return subtractRanges(source.ranges, holes).map((within) => ({
        address: { within },
        exclusions: patterns,
        text,
    }));
}

/** Returns the fewest CIDR ranges that have the addresses of `ranges` without those of `holes`. */
function subtractRanges(ranges: readonly AddressRange[], holes: readonly AddressRange[]): string[] {
    const split = (part: AddressRange): readonly AddressRange[] => {
        const overlaps = (range: AddressRange): boolean => rangesOverlap(range, part);
        if (!ranges.some(overlaps) || coversRange(holes, part)) return [];
        if (!holes.some(overlaps) && coversRange(ranges, part)) return [part];
        const middle = (part.first + part.last) / 2n;
        return [...split({ ...part, last: middle }), ...split({ ...part, first: middle + 1n })];
    };
    return ALL_ADDRESSES.flatMap(split).map(formatCidr);
}
