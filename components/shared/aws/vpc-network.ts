/** Describes a VPC, and what programs in it must reach, as plain data. Undefined stands for what could not be read. */
import { coversRange, parseRange, rangesOverlap, type AddressRange } from "../../../provider/shared/ranges";
import { nameArgument } from "../../../provider/shared/text/naming";

/** The private IPv4 ranges (RFC 1918, RFC 6598). */
export const PRIVATE_RANGES = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10"].map(
    parseRange,
);
/** With "this network", loopback, link-local, multicast and the reserved block: no public server is in these. */
const NON_PUBLIC_RANGES = [
    ...PRIVATE_RANGES,
    ...["0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3"].map(parseRange),
];
export const EVERY_ADDRESS = parseRange("0.0.0.0/0");

export interface Destination {
    /** A service as in the name of its endpoint, such as "kms", or a host. `assumeReachable` lists it by this name. */
    readonly name: string;
    /** The name of a "host" may resolve to a private address or to a public one. */
    readonly kind: "service" | "publicHost" | "host" | "address";
    /** The argument that makes it necessary. */
    readonly property?: string;
    /** Only set if it is not 443. */
    readonly port?: string;
}

export interface Route {
    /** Undefined for IPv6, and for a prefix list. */
    readonly range: AddressRange | undefined;
    readonly target: string;
    /** "transit" leads to other networks, which may pass traffic on to the internet. A peered VPC never does. */
    readonly kind: "internet" | "nat" | "appliance" | "transit" | "peering" | "blackhole";
}

/** The table that applies to one subnet. */
export interface RouteTable {
    readonly id: string;
    readonly subnetId: string;
    readonly routes: readonly Route[];
}

/** A service's endpoints in the VPC. */
export interface Endpoints {
    /** `ranges` are those of its subnets. */
    readonly interface?: { readonly hasPrivateDns: boolean; readonly ranges: readonly AddressRange[] };
    /** `ranges` are the service's public ones in this region. */
    readonly gateway?: {
        readonly routeTableIds: readonly string[];
        readonly ranges: readonly AddressRange[];
    };
}

export interface Network {
    /** Whether a preview does not know the network yet. */
    readonly isUnknown?: boolean;
    readonly cidrs?: readonly string[] | undefined;
    readonly tables?: readonly RouteTable[] | undefined;
    /** By service. */
    readonly endpoints?: Readonly<Record<string, Endpoints | undefined>>;
}

export function coversInternet(ranges: readonly AddressRange[]): boolean {
    return coversRange([...ranges, ...NON_PUBLIC_RANGES], EVERY_ADDRESS);
}

export function hasPublicAddress(ranges: readonly AddressRange[]): boolean {
    return ranges.some((range) => !coversRange(NON_PUBLIC_RANGES, range));
}

export function overlapsAny(ranges: readonly AddressRange[], others: readonly AddressRange[]): boolean {
    return ranges.some((range) => others.some((other) => rangesOverlap(range, other)));
}

export function formatDestinations(destinations: readonly Destination[]): string {
    return destinations
        .map(({ name, property }) =>
            property === undefined ? name : `${name} (for ${nameArgument(property)})`,
        )
        .join(", ");
}

/** Returns the end of a sentence that says how to accept what the check cannot confirm. */
export function formatAcceptance(items: readonly Pick<Destination, "name">[]): string {
    return `add ${[...new Set(items.map(({ name }) => `"${name}"`))].join(", ")} to ${nameArgument("assumeReachable")}.`;
}
