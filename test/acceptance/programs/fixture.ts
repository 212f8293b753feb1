/** Declares what docs/reference/topics/vault-on-aws.md expects of an account, and a queue that receives the alarms. */
import * as aws from "@pulumi/aws";
import * as pulumi from "@pulumi/pulumi";

const name = new pulumi.Config().require("name");
const zones = aws.getAvailabilityZonesOutput({
    state: "available",
    filters: [{ name: "zone-type", values: ["availability-zone"] }],
}).names;
export const vpcId = new aws.ec2.Vpc(name, { cidrBlock: "10.0.0.0/16", enableDnsHostnames: true }).id;

/** Returns an id that resolves once the subnet has its way out. */
function createSubnet(number: number, zone: number, routes: aws.ec2.RouteTable): pulumi.Output<string> {
    const availabilityZone = zones.apply((names) => {
        if (names[zone] === undefined) throw new Error("Set AWS_REGION to a region with three zones.");
        return names[zone];
    });
    const { id } = new aws.ec2.Subnet(`${name}-${number}`, {
        vpcId,
        availabilityZone,
        cidrBlock: `10.0.${number}.0/24`,
    });
    return new aws.ec2.RouteTableAssociation(`${name}-${number}`, {
        subnetId: id,
        routeTableId: routes.id,
    }).id.apply(() => id);
}

function createRoutes(kind: string, target: aws.types.input.ec2.RouteTableRoute): aws.ec2.RouteTable {
    return new aws.ec2.RouteTable(`${name}-${kind}`, {
        vpcId,
        routes: [{ cidrBlock: "0.0.0.0/0", ...target }],
    });
}

const gateway = new aws.ec2.InternetGateway(name, { vpcId });
const nat = new aws.ec2.NatGateway(name, {
    subnetId: createSubnet(1, 0, createRoutes("public", { gatewayId: gateway.id })),
    allocationId: new aws.ec2.Eip(name, { domain: "vpc" }, { dependsOn: gateway }).allocationId,
});
const privateRoutes = createRoutes("private", { natGatewayId: nat.id });
export const subnetIds = [0, 1, 2].map((zone) => createSubnet(11 + zone, zone, privateRoutes));
export const privateZoneId = new aws.route53.Zone(name, { name: "example.org", vpcs: [{ vpcId }] }).zoneId;
export const bucket = new aws.s3.Bucket(name, { forceDestroy: true }).bucket;

/** The topic keeps its default policy. */
export const topicArn = new aws.sns.Topic(name).arn;
const statement = {
    Effect: "Allow",
    Principal: { Service: "sns.amazonaws.com" },
    Action: "sqs:SendMessage",
    Resource: topicArn.apply((arn) => arn.replace(":sns:", ":sqs:").replace(/[^:]+$/, name)),
    Condition: { ArnEquals: { "aws:SourceArn": topicArn } },
};
const queue = new aws.sqs.Queue(name, {
    name,
    policy: pulumi.jsonStringify({ Version: "2012-10-17", Statement: [statement] }),
});
new aws.sns.TopicSubscription(name, {
    topic: topicArn,
    protocol: "sqs",
    endpoint: queue.arn,
    rawMessageDelivery: true,
});
export const queueUrl = queue.url;
