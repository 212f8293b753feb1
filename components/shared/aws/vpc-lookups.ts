/** Reads the ranges, routes and endpoints of subnets. A lookup that fails gives a warning, and never stops a deployment. */
import type { GetRouteTableResult } from "@pulumi/aws/ec2/getRouteTable";
import type * as pulumi from "@pulumi/pulumi";
import { parseRange, type AddressRange } from "../../../provider/shared/ranges";
import { ignoreNotFound } from "./adoption";
import type { createAwsLoader } from "../pulumi/aws";
import type { Destination, Endpoints, Network, Route, RouteTable } from "./vpc-network";
import { hasWayOut } from "./vpc-routes";

type AwsRoute = Partial<GetRouteTableResult["routes"][number]>;

const GATEWAY_SERVICES = ["s3", "dynamodb"];
const PERMISSIONS = {
    "the subnets": "ec2:DescribeSubnets",
    "the VPC's ranges": "ec2:DescribeVpcs, ec2:DescribeVpcAttribute",
    "the subnets' routes": "ec2:DescribeRouteTables",
    "the routes' NAT gateways": "ec2:DescribeNatGateways",
    "the routes' network interfaces": "ec2:DescribeNetworkInterfaces",
    "the routes' transit gateways": "ec2:DescribeTransitGatewayVpcAttachments",
    "the VPC's endpoints": "ec2:DescribeVpcEndpoints, ec2:DescribePrefixLists, ec2:DescribeSubnets",
} as const;
type Topic = keyof typeof PERMISSIONS;

export interface NetworkQuery {
    /** Undefined if a preview does not know them. */
    readonly subnetIds: readonly string[] | undefined;
    readonly vpcId?: string | undefined;
    readonly destinations: readonly Destination[];
    /** Whether endpoints matter even in subnets that have a way out. */
    readonly isEgressLimited?: boolean;
}

interface Vpc {
    readonly vpcId: string;
    /** An account cannot list the gateways and endpoints of a VPC that another account shares with it. */
    readonly isShared: boolean;
}

export class NetworkReader {
    readonly #failures = new Map<Topic, string>();
    readonly #subnetRanges = new Map<string, Promise<AddressRange>>();

    constructor(
        private readonly aws: ReturnType<typeof createAwsLoader>,
        private readonly opts: { readonly parent: pulumi.Resource },
    ) {}

    async read({
        subnetIds,
        destinations,
        isEgressLimited = false,
        ...given
    }: NetworkQuery): Promise<Network> {
        const vpcId = subnetIds && (given.vpcId ?? (await this.#readVpcId(subnetIds[0] ?? "")));
        const found =
            vpcId === undefined
                ? undefined
                : await this.#attempt("the VPC's ranges", () => this.#readVpc(vpcId));
        const isUnknown = found === undefined && this.#failures.size === 0;
        if (subnetIds === undefined || vpcId === undefined || isUnknown) return { isUnknown };
        const vpc = { vpcId, isShared: found?.isShared === true };
        const tables = await this.#attempt("the subnets' routes", () => this.#readTables(vpc, subnetIds));
        const needsEndpoints = isEgressLimited || tables?.every(hasWayOut) === false;
        const services = needsEndpoints ? destinations.filter(({ kind }) => kind === "service") : [];
        const endpoints = [...new Set(services.map(({ name }) => name))].map(
            async (name) =>
                [
                    name,
                    await this.#attempt("the VPC's endpoints", () => this.#readEndpoints(vpc, name)),
                ] as const,
        );
        return { cidrs: found?.cidrs, tables, endpoints: Object.fromEntries(await Promise.all(endpoints)) };
    }

    /** Says what `read` could not find out. */
    listWarnings(): string[] {
        const isDenied = (topic: Topic): boolean =>
            /AccessDenied|UnauthorizedOperation/.test(this.#failures.get(topic) ?? "");
        const topics = [...this.#failures.keys()].sort();
        const denied = topics.filter(isDenied);
        const denial = `Part of the network was not checked, because AWS denied the lookup: ${denied.join(", ")}. Allow ${denied.map((topic) => PERMISSIONS[topic]).join(", ")} on "*" for the role or user of the AWS provider.`;
        return [
            ...(denied.length > 0 ? [denial] : []),
            ...topics
                .filter((topic) => !isDenied(topic))
                .map(
                    (topic) =>
                        `Part of the network was not checked, because the lookup failed: ${topic}. ${this.#failures.get(topic) ?? ""}`,
                ),
        ];
    }

    async #attempt<T>(topic: Topic, lookUp: () => Promise<T>): Promise<T | undefined> {
        try {
            return await lookUp();
        } catch (error) {
            this.#failures.set(topic, String(error).replace(/\s+/g, " "));
            return undefined;
        }
    }

    async #readVpcId(id: string): Promise<string | undefined> {
        return (
            await this.#attempt("the subnets", () => this.aws("ec2/getSubnet").getSubnet({ id }, this.opts))
        )?.vpcId;
    }

    /** Returns undefined in a preview in which the provider's configuration is unknown. */
    async #readVpc(id: string) {
        const [vpc, { accountId }] = await Promise.all([
            this.aws("ec2/getVpc").getVpc({ id }, this.opts),
            this.aws("getCallerIdentity").getCallerIdentity({}, this.opts),
        ]);
        const known: Partial<typeof vpc> = vpc;
        const { cidrBlock, cidrBlockAssociations = [], ownerId = "" } = known;
        if (cidrBlock === undefined) return undefined;
        const blocks = cidrBlockAssociations.filter(({ state }) => !/^(?:disassociat|fail)/.test(state));
        return {
            cidrs: [...new Set([cidrBlock, ...blocks.map((block) => block.cidrBlock)])],
            isShared: ownerId !== "" && ownerId !== accountId,
        };
    }

    /** The provider leaves out local routes, those of gateway endpoints, and those that a VPN gateway propagates. */
    #readTables(vpc: Vpc, subnetIds: readonly string[]): Promise<RouteTable[]> {
        const { getRouteTable } = this.aws("ec2/getRouteTable");
        const describe = async ({ id, routes }: GetRouteTableResult) => ({
            id,
            routes: await Promise.all(routes.map((route) => this.#readRoute(vpc, route))),
        });
        const mainQuery = { vpcId: vpc.vpcId, filters: [{ name: "association.main", values: ["true"] }] };
        let main: ReturnType<typeof describe> | undefined;
        return Promise.all(
            subnetIds.map(async (subnetId) => {
                const own = await ignoreNotFound(getRouteTable({ subnetId }, this.opts));
                const table = own
                    ? describe(own)
                    : (main ??= getRouteTable(mainQuery, this.opts).then(describe));
                return { ...(await table), subnetId };
            }),
        );
    }

    /** The provider does not return a route's state, so the target of a default route is looked up. */
    async #readRoute({ vpcId, isShared }: Vpc, route: AwsRoute): Promise<Route> {
        const { cidrBlock = "" } = route;
        const { kind, target } = identifyTarget(route);
        const isDefault = /\/[01]$/.test(cidrBlock);
        const working = isDefault && !isShared ? await this.#listWorkingTargets(vpcId, target) : undefined;
        const range = cidrBlock === "" ? undefined : parseRange(cidrBlock);
        return { range, target, kind: working?.ids.length === 0 ? "blackhole" : kind };
    }

    #listWorkingTargets(vpcId: string, id: string): Promise<{ ids: string[] } | undefined> | undefined {
        const { aws, opts } = this;
        const toQuery = (filters: Record<string, string[]>) => ({
            filters: Object.entries(filters).map(([name, values]) => ({ name, values })),
        });
        if (id.startsWith("nat-")) {
            const query = toQuery({ "nat-gateway-id": [id], state: ["available", "pending"] });
            return this.#attempt("the routes' NAT gateways", () =>
                aws("ec2/getNatGateways").getNatGateways(query, opts),
            );
        }
        if (id.startsWith("eni-")) {
            const query = toQuery({ "network-interface-id": [id], status: ["in-use"] });
            return this.#attempt("the routes' network interfaces", () =>
                aws("ec2/getNetworkInterfaces").getNetworkInterfaces(query, opts),
            );
        }
        if (!id.startsWith("tgw-")) return undefined;
        const query = toQuery({
            "transit-gateway-id": [id],
            "vpc-id": [vpcId],
            state: ["available", "modifying", "pending"],
        });
        return this.#attempt("the routes' transit gateways", () =>
            aws("ec2transitgateway/getVpcAttachments").getVpcAttachments(query, opts),
        );
    }

    async #readEndpoints({ vpcId, isShared }: Vpc, service: string): Promise<Endpoints | undefined> {
        const { region } = await this.aws("getRegion").getRegion({}, this.opts);
        const find = async (type: "Interface" | "Gateway") => {
            for (const serviceName of listServiceNames(region, service)) {
                const query = {
                    vpcId,
                    serviceName,
                    state: "available",
                    filters: [{ name: "vpc-endpoint-type", values: [type] }],
                };
                const found = await ignoreNotFound(
                    this.aws("ec2/getVpcEndpoint").getVpcEndpoint(query, this.opts),
                );
                if (found?.vpcEndpointType === type) return found;
            }
            return undefined;
        };
        const [endpoint, gateway] = await Promise.all([
            find("Interface"),
            GATEWAY_SERVICES.includes(service) ? find("Gateway") : undefined,
        ]);
        if (isShared && !endpoint && !gateway) return undefined;
        // S3's private DNS can be limited to queries from outside the VPC.
        const isInboundOnly = endpoint?.dnsOptions[0]?.privateDnsOnlyForInboundResolverEndpoint === true;
        return {
            ...(endpoint && {
                interface: {
                    hasPrivateDns: endpoint.privateDnsEnabled && !(isInboundOnly && gateway),
                    ranges: await Promise.all(endpoint.subnetIds.map((id) => this.#readSubnetRange(id))),
                },
            }),
            ...(gateway && {
                gateway: { routeTableIds: gateway.routeTableIds, ranges: gateway.cidrBlocks.map(parseRange) },
            }),
        };
    }

    #readSubnetRange(id: string): Promise<AddressRange> {
        const range =
            this.#subnetRanges.get(id) ??
            this.aws("ec2/getSubnet")
                .getSubnet({ id }, this.opts)
                .then(({ cidrBlock }) => parseRange(cidrBlock));
        this.#subnetRanges.set(id, range);
        return range;
    }
}

function identifyTarget(route: AwsRoute): Omit<Route, "range"> {
    const candidates: readonly (readonly [Route["kind"], string | undefined])[] = [
        ["nat", route.natGatewayId],
        ["appliance", route.networkInterfaceId],
        ["appliance", route.instanceId],
        ["appliance", route.vpcEndpointId],
        ["peering", route.vpcPeeringConnectionId],
        ["transit", route.transitGatewayId],
        ["transit", route.coreNetworkArn],
        ["transit", route.localGatewayId],
        [route.gatewayId?.startsWith("igw-") === true ? "internet" : "transit", route.gatewayId],
    ];
    const [kind = "blackhole", target = "its target"] = candidates.find(([, id]) => Boolean(id)) ?? [];
    return { kind, target };
}

/** In partitions with a domain of their own, some services' names begin with that domain, reversed. */
function listServiceNames(region: string, service: string): string[] {
    const prefixes = [
        "com.amazonaws",
        ...(region.startsWith("cn-") ? ["cn.com.amazonaws"] : []),
        ...(region.startsWith("eusc-") ? ["eu.amazonaws"] : []),
    ];
    return prefixes.map((prefix) => `${prefix}.${region}.${service}`);
}
