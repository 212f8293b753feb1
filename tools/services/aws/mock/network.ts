/** Creates the AWS mock's initial VPC, subnets and images. The VPC and subnets have the ids that the examples use. */
import { callEc2, REGION } from "../moto-calls";
import { findElementContent, type Form, type Handler, type Handlers } from "./calls";

const describeSubnet = (number: number, zone: string) => ({
    id: `subnet-0a1b2c3d4e5f607${number}`,
    availabilityZone: `${REGION}${zone}`,
    /** For example, subnet 11 has 10.0.11.0/24. */
    cidr: `10.0.${number}.0/24`,
});

export const NETWORK = {
    vpcId: "vpc-0a1b2c3d4e5f60718",
    cidr: "10.0.0.0/16",
    subnets: [describeSubnet(11, "a"), describeSubnet(12, "b"), describeSubnet(13, "c")],
    /** More subnets in the same zones, for tests that replace subnets. */
    spareSubnets: [describeSubnet(21, "a"), describeSubnet(22, "b"), describeSubnet(23, "c")],
} as const;

/** Creates `NETWORK` in moto, the mock's backend. Returns handlers that map the fixed ids to moto's random ids. */
export async function createNetwork(url: string): Promise<Handlers> {
    const vpcId = await createEc2Resource(url, "CreateVpc", "vpcId", { CidrBlock: NETWORK.cidr });
    const toMoto = new Map<string, string>([[NETWORK.vpcId, vpcId]]);
    for (const { id, availabilityZone, cidr } of [...NETWORK.subnets, ...NETWORK.spareSubnets]) {
        const parameters = { VpcId: vpcId, CidrBlock: cidr, AvailabilityZone: availabilityZone };
        toMoto.set(id, await createEc2Resource(url, "CreateSubnet", "subnetId", parameters));
    }
    await createWayOut(url, vpcId);
    const fromMoto = new Map([...toMoto].map(([fixedId, motoId]) => [motoId, fixedId]));
    const translate: Handler = async ({ form, body }, next) => {
        const translated = replaceIds(body.toString(), toMoto);
        const isUnchanged = translated === body.toString() || !("Action" in form);
        const response = await next(
            isUnchanged ? undefined : Object.fromEntries(new URLSearchParams(translated)),
        );
        return { ...response, body: Buffer.from(replaceIds(response.body.toString(), fromMoto)) };
    };
    return { "ec2:*": translate, "autoscaling:*": translate, "elasticloadbalancing:*": translate };
}

/** Gives a VPC of `NETWORK.cidr` a NAT gateway, and its main route table a default route to it. */
export async function createWayOut(url: string, VpcId: string, region = REGION): Promise<void> {
    const getId = (action: string, idTag: string, form: Form) =>
        createEc2Resource(url, action, idTag, form, region);
    const SubnetId = await getId("CreateSubnet", "subnetId", { VpcId, CidrBlock: "10.0.255.0/24" });
    const NatGatewayId = await getId("CreateNatGateway", "natGatewayId", { SubnetId });
    const RouteTableId = await getId("DescribeRouteTables", "routeTableId", {
        "Filter.1.Name": "vpc-id",
        "Filter.1.Value.1": VpcId,
    });
    await callEc2(
        url,
        "CreateRoute",
        { RouteTableId, NatGatewayId, DestinationCidrBlock: "0.0.0.0/0" },
        region,
    );
}

/** Registers an x86 AMI that the account owns, and returns its id. */
export function registerImage(url: string, name: string, region = REGION): Promise<string> {
    return createEc2Resource(url, "RegisterImage", "imageId", { Name: name }, region);
}

function replaceIds(text: string, ids: ReadonlyMap<string, string>): string {
    return text.replace(/(?:vpc|subnet)-[0-9a-f]+/g, (id) => ids.get(id) ?? id);
}

async function createEc2Resource(
    url: string,
    action: string,
    idTag: string,
    form: Form,
    region = REGION,
): Promise<string> {
    const id = findElementContent(await callEc2(url, action, form, region), idTag);
    if (id === undefined) throw new Error(`moto's response to ${action} has no ${idTag}.`);
    return id;
}
