/** Answers lookups of networks and hosted zones: as the program declared them, or else with values that fit. */
import { asList, asText, type Properties } from "../values";
import { readFilter } from "./aws";
import { deriveHex } from "./mocked-resource";

const ZONE_LETTERS = "abcdefghijklmnopqrstuvwxyz";
const BLOCK_TYPE = "aws:ec2/vpcIpv4CidrBlockAssociation:VpcIpv4CidrBlockAssociation";
const ROUTE_TABLE_ID = "rtb-0a1b2c3d4e5f60718";

export class MockNetwork {
    /** The inputs of the program's VPCs, subnets and hosted zones, by id. */
    readonly #declared = new Map<string, Properties>();
    readonly #secondaryBlocks = new Map<string, Properties>();
    /** The subnets that were looked up. Each gets a zone of its own. */
    readonly #subnetIds: string[] = [];

    remember(type: string, id: string, inputs: Properties): void {
        if (type === BLOCK_TYPE) this.#secondaryBlocks.set(id, inputs);
        if (["aws:ec2/vpc:Vpc", "aws:ec2/subnet:Subnet", "aws:route53/zone:Zone"].includes(type))
            this.#declared.set(id, inputs);
    }

    /** Returns undefined for other functions. */
    call(token: string, inputs: Properties, region: string): Properties | undefined {
        switch (token) {
            case "aws:ec2/getSubnet:getSubnet":
                return this.#describeSubnet(inputs, region);
            case "aws:ec2/getVpc:getVpc":
                return this.#describeVpc(asText(inputs.id) ?? `vpc-${deriveHex(region, 17)}`);
            case "aws:ec2/getRouteTable:getRouteTable":
                return {
                    id: ROUTE_TABLE_ID,
                    routes: [{ cidrBlock: "0.0.0.0/0", natGatewayId: `nat-${deriveHex(region, 17)}` }],
                };
            case "aws:ec2/getNatGateways:getNatGateways":
                return { ids: readFilter(inputs, "nat-gateway-id") };
            case "aws:ec2/getNetworkInterfaces:getNetworkInterfaces":
                return { ids: readFilter(inputs, "network-interface-id") };
            case "aws:ec2transitgateway/getVpcAttachments:getVpcAttachments":
                return { ids: [`tgw-attach-${deriveHex(region, 17)}`] };
            case "aws:ec2/getVpcEndpoint:getVpcEndpoint":
                return {
                    vpcEndpointType: "Interface",
                    privateDnsEnabled: true,
                    dnsOptions: [],
                    subnetIds: [],
                    routeTableIds: [ROUTE_TABLE_ID],
                    cidrBlocks: [],
                };
            case "aws:ec2/getInstanceTypeOfferings:getInstanceTypeOfferings": {
                const [types, zones] = [readFilter(inputs, "instance-type"), readFilter(inputs, "location")];
                return {
                    instanceTypes: zones.flatMap(() => types),
                    locations: zones.flatMap((zone) => types.map(() => zone)),
                };
            }
            case "aws:route53/getZone:getZone":
                return this.#describeZone(inputs);
            case "aws:route53/getRecords:getRecords":
                return { resourceRecordSets: [] };
            default:
                return undefined;
        }
    }

    /** A VPC that the program does not declare contains every range. */
    #describeVpc(id: string): Properties {
        const cidrBlockAssociations = [...this.#secondaryBlocks.values()]
            .filter(({ vpcId, cidrBlock }) => vpcId === id && cidrBlock !== undefined)
            .map(({ cidrBlock }) => ({ cidrBlock, state: "associated" }));
        return { id, cidrBlock: this.#declared.get(id)?.cidrBlock ?? "0.0.0.0/0", cidrBlockAssociations };
    }

    #describeSubnet(inputs: Properties, region: string): Properties {
        const id = asText(inputs.id) ?? "";
        if (!this.#subnetIds.includes(id)) this.#subnetIds.push(id);
        const letter = ZONE_LETTERS.charAt(this.#subnetIds.indexOf(id) % ZONE_LETTERS.length);
        const { availabilityZone = `${region}${letter}`, vpcId = `vpc-${deriveHex(region, 17)}` } = {
            ...inputs,
            ...this.#declared.get(id),
        };
        return { id, availabilityZone, vpcId };
    }

    /** A zone that the program does not declare has no name, and components then skip their checks of it. */
    #describeZone({ zoneId, name }: Properties): Properties {
        const [id, zone] =
            [...this.#declared].find(([key, inputs]) =>
                zoneId === undefined ? name !== undefined && inputs.name === name : key === zoneId,
            ) ?? [];
        if (zone === undefined)
            return { zoneId: zoneId ?? `Z${deriveHex(asText(name) ?? "", 13).toUpperCase()}` };
        return { zoneId: id, name: zone.name, privateZone: asList(zone.vpcs).length > 0 };
    }
}
