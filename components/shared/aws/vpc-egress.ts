/** Decides whether the ranges to which HTTPS is allowed contain a destination (docs/adr/0061). */
import { coversAllRanges, coversRange, parseRange, type AddressRange } from "../../../provider/shared/ranges";
import {
    coversInternet,
    EVERY_ADDRESS,
    hasPublicAddress,
    overlapsAny,
    type Destination,
    type Endpoints,
    type Network,
} from "./vpc-network";

export interface Obstacle {
    /** False if the destination may be reachable all the same. */
    readonly isCertain: boolean;
    /** The cause, and what to do. */
    readonly text: string;
    /** Whether a new endpoint in the VPC would remove it. */
    readonly lacksEndpoint?: true;
}

const ADD_ENDPOINT = "deploy an interface endpoint with private DNS first";
const OBSTACLES = {
    port: { isCertain: true, text: "Only port 443 is open. Serve the file there, or from S3." },
    empty: { isCertain: true, text: "The list is empty. Leave it out, or give the networks to reach." },
    address: { isCertain: true, text: "No range contains the address. Add one." },
    publicHost: {
        isCertain: true,
        text: 'The download is on the internet, but all egress ranges are private. Allow "0.0.0.0/0", or take the file from S3, an internal mirror or the image.',
    },
    unknownHost: {
        isCertain: false,
        text: "Host names are not resolved. Make sure that the ranges contain the host's addresses, and those of any redirect.",
    },
    somePublic: {
        isCertain: false,
        text: 'The egress ranges contain only some public addresses, and AWS changes its addresses. Allow "0.0.0.0/0", or use interface endpoints.',
    },
    unread: {
        isCertain: false,
        text: "The VPC's endpoints are not known. Make sure that the ranges contain an interface endpoint for each service.",
    },
    outsideEndpoint: {
        isCertain: true,
        text: "These services resolve to interface endpoints that are outside the ranges. Add the VPC's range.",
    },
    partOfEndpoint: {
        isCertain: false,
        text: "The egress ranges contain only a part of the interface endpoints' subnets. Add the rest.",
    },
    noPrivateDns: {
        isCertain: false,
        text: "The interface endpoint has no private DNS within the VPC, so the service's name may resolve to public addresses. Enable private DNS.",
    },
    central: {
        isCertain: false,
        text: "All egress ranges are private, and the VPC has no interface endpoint for these services. Create the endpoints, unless another VPC provides them.",
    },
    gateway: {
        isCertain: true,
        lacksEndpoint: true,
        text: `All egress ranges are private, but the VPC's gateway endpoint uses the service's public addresses. Add the endpoint's \`cidrBlocks\` to those ranges, or ${ADD_ENDPOINT}.`,
    },
    noEndpoint: {
        isCertain: true,
        lacksEndpoint: true,
        text: `All egress ranges are within the VPC, which has no interface endpoint for these services. Allow "0.0.0.0/0", or ${ADD_ENDPOINT}, for each service.`,
    },
} as const satisfies Record<string, Obstacle>;

/** Returns undefined if the ranges contain the destination. The same cause always gives the same object. */
export function findObstacle(
    egress: readonly AddressRange[],
    { kind, name, port }: Destination,
    network: Network = {},
): Obstacle | undefined {
    if (port !== undefined) return OBSTACLES.port;
    if (egress.length === 0) return OBSTACLES.empty;
    if (coversRange(egress, EVERY_ADDRESS)) return undefined;
    switch (kind) {
        case "address":
            return coversRange(egress, parseRange(name)) ? undefined : OBSTACLES.address;
        case "host":
            return OBSTACLES.unknownHost;
        case "publicHost":
            if (coversInternet(egress)) return undefined;
            return hasPublicAddress(egress) ? OBSTACLES.unknownHost : OBSTACLES.publicHost;
        case "service": {
            const [vpc, endpoints] = [network.cidrs?.map(parseRange), network.endpoints?.[name]];
            return vpc && endpoints ? findServiceObstacle(egress, vpc, endpoints) : OBSTACLES.unread;
        }
    }
}

function findServiceObstacle(
    egress: readonly AddressRange[],
    vpc: readonly AddressRange[],
    { interface: endpoint, gateway }: Endpoints,
): Obstacle | undefined {
    if (endpoint?.hasPrivateDns === true) {
        if (!overlapsAny(egress, endpoint.ranges.length > 0 ? endpoint.ranges : vpc))
            return OBSTACLES.outsideEndpoint;
        return coversAllRanges(egress, endpoint.ranges) ? undefined : OBSTACLES.partOfEndpoint;
    }
    if (coversInternet(egress)) return undefined;
    if (gateway && gateway.ranges.length > 0 && coversAllRanges(egress, gateway.ranges)) return undefined;
    if (hasPublicAddress(egress)) return OBSTACLES.somePublic;
    if (endpoint) return OBSTACLES.noPrivateDns;
    if (!coversAllRanges(vpc, egress)) return OBSTACLES.central;
    return gateway ? OBSTACLES.gateway : OBSTACLES.noEndpoint;
}
