/** Decides whether subnets have routes to what programs without a public address need, and back to their clients. */
import { coversRange, parseRange, type AddressRange } from "../../../provider/shared/ranges";
import {
    coversInternet,
    formatAcceptance,
    formatDestinations,
    hasPublicAddress,
    overlapsAny,
    type Destination,
    type Network,
    type Route,
    type RouteTable,
} from "./vpc-network";

const EXITS: readonly Route["kind"][] = ["nat", "appliance", "transit"];

export function hasWayOut({ routes }: RouteTable): boolean {
    return coversInternet(listRanges(routes, EXITS));
}

/**
 * Returns whether the VPC has no endpoint for the service, and the ranges or a subnet no way to the internet.
 * @param isStrict whether what was not read counts as missing
 */
export function lacksPath(
    egress: readonly AddressRange[],
    service: string,
    network: Network,
    isStrict = false,
): boolean {
    const endpoints = network.endpoints?.[service];
    if (endpoints === undefined ? !isStrict : endpoints.interface?.hasPrivateDns === true) return false;
    return !hasPublicAddress(egress) || !(network.tables?.every(hasWayOut) ?? !isStrict);
}

/**
 * Returns one warning for all subnets that have the same fault.
 * @param subject what runs in the subnets, in the plural: "nodes"
 */
export function listRouteWarnings(
    network: Network,
    destinations: readonly Destination[],
    subject: string,
): string[] {
    const subnetsByFault = new Map<string, string[]>();
    for (const table of network.tables ?? []) {
        const missed = destinations.filter((destination) => !hasRoute(network, table, destination));
        if (missed.length === 0) continue;
        const fault = `${describeDefaultRoute(table, subject)}. So ${subject} there may not reach ${formatDestinations(missed)}. Use private subnets with a route to a NAT gateway, or VPC endpoints for AWS's services. If there is another path, such as a private mirror, endpoints in another VPC or a route that a VPN propagates, ${formatAcceptance(missed)}`;
        subnetsByFault.set(fault, [...(subnetsByFault.get(fault) ?? []), table.subnetId]);
    }
    return [...subnetsByFault].map(([fault, ids]) => `Found no egress from ${ids.join(", ")}: ${fault}`);
}

/** Returns whether no address of a private range is in the VPC, or has a route from any of the subnets. */
export function isOutside({ cidrs, tables = [] }: Network, range: AddressRange): boolean {
    return (
        cidrs !== undefined &&
        !overlapsAny([...cidrs.map(parseRange), ...tables.flatMap(listConnectedRanges)], [range])
    );
}

function hasRoute(
    { cidrs = [], endpoints }: Network,
    table: RouteTable,
    { kind, name }: Destination,
): boolean {
    if (hasWayOut(table)) return true;
    if (kind === "address")
        return coversRange(
            [...cidrs.map(parseRange), ...listRanges(table.routes, [...EXITS, "peering"])],
            parseRange(name),
        );
    const found = kind === "service" ? endpoints?.[name] : undefined;
    return (
        found?.interface?.hasPrivateDns === true || found?.gateway?.routeTableIds.includes(table.id) === true
    );
}

/** An appliance's default route does not count: it is usually a NAT instance's, through which nobody comes in. */
function listConnectedRanges({ routes }: RouteTable): AddressRange[] {
    return [
        ...listRanges(routes, ["transit", "peering"]),
        ...listRanges(routes, ["appliance"]).filter((range) => !hasPublicAddress([range])),
    ];
}

function describeDefaultRoute({ routes }: RouteTable, subject: string): string {
    const route = routes.find(
        ({ kind, range }) => range && hasPublicAddress([range]) && !EXITS.includes(kind),
    );
    if (route === undefined) return "the route table has no default route";
    if (route.kind === "internet")
        return `the default route leads to an internet gateway, as in the public subnets of a default VPC, but ${subject} get no public address`;
    return route.kind === "peering"
        ? `the default route leads to ${route.target}, but a peered VPC forwards no traffic to the internet`
        : `the default route is a blackhole, because ${route.target} is gone or detached`;
}

function listRanges(routes: readonly Route[], kinds: readonly Route["kind"][]): AddressRange[] {
    return routes.flatMap(({ kind, range }) => (range && kinds.includes(kind) ? [range] : []));
}
