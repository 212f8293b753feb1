/** Previews VaultClusters in good and bad networks, to test the lookups on the real AWS provider and a mock of AWS. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { VaultCluster, type VaultClusterArgs } from "../../../sdk/vault";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { findElementContent, type Form } from "../../../tools/services/aws/mock/calls";
import { NETWORK, registerImage } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { callEc2 } from "../../../tools/services/aws/moto-calls";
import { awsStacks } from "../../support/aws/aws-stacks";
import { OPENING } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { failureOf, toldBy } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { CLUSTER, clusterArgs, tlsFiles } from "../../support/vault/cluster/cluster-arguments";

describe("the nodes' way out, on the real AWS provider", function () {
    this.timeout(600_000);

    const openStack = awsStacks();
    const { vpcId: VpcId, subnets } = NETWORK;
    let aws: AwsMock;
    let end: (() => Promise<void>) | undefined;
    let stack: EngineStack;
    let args: VaultClusterArgs;

    const program =
        (changes: Partial<VaultClusterArgs> = {}) =>
        () => {
            new VaultCluster(CLUSTER, { ...args, ...changes });
            return Promise.resolve({});
        };
    const call = async (action: string, form: Form, tag = "return"): Promise<string> =>
        findElementContent(await callEc2(aws.url, action, form), tag) ?? "";
    async function routeSubnet(SubnetId: string, target: Form): Promise<void> {
        const RouteTableId = await call("CreateRouteTable", { VpcId }, "routeTableId");
        await call("CreateRoute", { RouteTableId, DestinationCidrBlock: "0.0.0.0/0", ...target });
        await call("AssociateRouteTable", { RouteTableId, SubnetId });
    }

    before(async function () {
        this.timeout(OPENING);
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        aws = await startAwsMock(moto);
        end = () => aws.end();
        args = {
            ...clusterArgs(await tlsFiles()),
            subnets: subnets.map(({ id, availabilityZone }) => ({ id, availabilityZone })),
            image: { id: await registerImage(aws.url, "way-out") },
            binary: { url: "s3://programs/openbao_2.6.2_linux_amd64.tar.gz", sha256: "a1".repeat(32) },
        };
        stack = await openStack(program(), { stack: "way-out", awsMock: aws });
    });
    after(() => end?.());

    it("warns of an internet gateway and a blackhole, but not of the main table's NAT gateway", async () => {
        const [healthy, open, lost] = subnets;
        await routeSubnet(open.id, {
            GatewayId: await call("CreateInternetGateway", {}, "internetGatewayId"),
        });
        const NatGatewayId = await call("CreateNatGateway", { SubnetId: open.id }, "natGatewayId");
        await routeSubnet(lost.id, { NatGatewayId });
        await call("DeleteNatGateway", { NatGatewayId });
        assert.match((await failureOf(stack.preview())).message, /could not reach CloudWatch Logs/);
        const text = toldBy(await stack.preview({ program: program({ audit: { enabled: false } }) }));
        assert.match(text, new RegExp(`from ${open.id}: the default route leads to an internet gateway`));
        assert.match(text, new RegExp(`from ${lost.id}: the default route is a blackhole`));
        assert.doesNotMatch(text, new RegExp(`from ${healthy.id}|not checked, because|outside the VPC`));
    });

    it("refuses the VPC's range for the services that have no interface endpoint", async () => {
        await call("CreateVpcEndpoint", {
            VpcId,
            ServiceName: "com.amazonaws.eu-west-3.s3",
            VpcEndpointType: "Gateway",
        });
        await call("CreateVpcEndpoint", {
            VpcId,
            ServiceName: "com.amazonaws.eu-west-3.kms",
            VpcEndpointType: "Interface",
            PrivateDnsEnabled: "true",
            "SubnetId.1": subnets[0].id,
        });
        const { message } = await failureOf(
            stack.preview({ program: program({ egressCidrs: [NETWORK.cidr] }) }),
        );
        assert.match(message, /could not reach secretsmanager, ec2, autoscaling, which/);
        assert.match(message, /could not reach s3 .*gateway endpoint uses/);
        assert.doesNotMatch(message, /reach kms|not checked, because/);
    });
});
