/** The check of the nodes' way out, and of the clients' ranges, in networks that the AWS provider's lookups describe. */
import { beforeAll, describe, expect, test } from "@jest/globals";
import { Subnet } from "@pulumi/aws/ec2/subnet";
import { Vpc } from "@pulumi/aws/ec2/vpc";
import { VpcEndpoint } from "@pulumi/aws/ec2/vpcEndpoint";
import * as pulumi from "@pulumi/pulumi";
import type { VaultClusterArgs } from "../../../../../components/vault/vault-cluster/args";
import { VaultCluster } from "../../../../../components/vault/vault-cluster/vault-cluster";
import { deploy, preview } from "../../../../../sdk/testing";
import { recordDiagnostics, type Diagnostics } from "../../../../../sdk/testing/diagnostics";
import { clusterArgs, tlsFiles, type TlsFixture } from "../../../../support/vault/cluster/cluster-arguments";
import {
    scriptProviders,
    useQuietConsole,
    type Lookups,
} from "../../../../unit/components/vault/scripted-providers";

type Changes = Partial<VaultClusterArgs>;

const VPC = "10.0.0.0/16";
const sha256 = "a1".repeat(32);
const download = (origin: string) => ({
    binary: { url: `${origin}/openbao_2.6.2_linux_amd64.tar.gz`, sha256 },
});
const [GITHUB, S3] = [download("https://github.com"), download("s3://programs")];
const LIMITED = { egressCidrs: [VPC] };
const NOT_FOUND = new Error("no matching EC2 VPC Endpoint found");
const DENIED = new Error("UnauthorizedOperation");
const CORE = ["kms", "secretsmanager", "ec2", "autoscaling"];
const NAT = { natGatewayId: "nat-1" };

const withRoutes = (...routes: object[]) => ({
    getRouteTable: {
        id: "rtb-1",
        routes: routes.map((route) => ({ cidrBlock: "0.0.0.0/0", gatewayId: "", ...route })),
    },
});
/** Interface endpoints for the services, and a gateway endpoint for S3. */
const withEndpoints = (services: readonly string[], properties: object = {}): Lookups => ({
    getSubnet: { cidrBlock: "10.0.1.0/24" },
    getVpcEndpoint: ({ serviceName, filters }) => {
        if (JSON.stringify(filters).includes("Gateway"))
            return { vpcEndpointType: "Gateway", routeTableIds: ["rtb-1"], cidrBlocks: ["198.51.100.0/24"] };
        const exists = services.some((service) => serviceName === `com.amazonaws.eu-west-3.${service}`);
        return exists ? { subnetIds: ["subnet-e"], ...properties } : NOT_FOUND;
    },
});
const script = (lookups: Lookups = {}) =>
    scriptProviders({ getVpc: { cidrBlock: VPC }, getVpcEndpoint: NOT_FOUND, ...lookups });

let tls: TlsFixture;
beforeAll(async () => {
    tls = await tlsFiles();
});
useQuietConsole();

/** The log service has rules of its own, so the cluster only sends its audit log where a test says so. */
const program = (changes: Changes) => () =>
    new VaultCluster("vault", { ...clusterArgs(tls), audit: { enabled: false }, ...changes });
async function listWarnings(run: () => Promise<Diagnostics>): Promise<string[]> {
    const { warnings } = await run();
    return warnings.filter((text) => /assumeReachable|not checked, because/.test(text));
}
const previewWarnings = (changes: Changes, lookups?: Lookups) =>
    listWarnings(() => preview(program(changes), { mocks: script(lookups).mocks }));

test.each<[string, Changes, Lookups, RegExp]>([
    ["an empty list", { egressCidrs: [] }, { getVpc: DENIED }, /egressCidrs: .*kms.*list is empty/],
    [
        "a public seal plugin",
        {
            ...LIMITED,
            binary: { path: "/bin/bao", sealPlugin: { url: "https://GitHub.com/plugin", sha256 } },
        },
        withEndpoints(CORE),
        /reach github.com \(for `binary.sealPlugin.url`\)/,
    ],
    ["a mirror on a closed port", download("https://mirror.example.org:8443"), {}, /binary.url: .*port 443/],
    ["a VPC without endpoints", LIMITED, {}, /reach kms, secretsmanager, ec2, autoscaling, which/],
    ["S3 behind a gateway", { ...LIMITED, ...S3 }, withEndpoints(CORE), /reach s3 .*gateway endpoint/],
    [
        "endpoints in other subnets",
        { egressCidrs: ["10.0.2.0/24"] },
        withEndpoints(CORE),
        /outside the ranges/,
    ],
])("refuses %s, and creates nothing", async (_title, changes, lookups, reason) => {
    const { mocks, changed } = script(lookups);
    await expect(deploy(program(changes), { mocks })).rejects.toThrow(reason);
    expect(changed).toEqual([]);
});

test.each<[string, Changes, Lookups]>([
    [
        "split ranges and routes",
        { ...GITHUB, egressCidrs: ["0.0.0.0/1", "128.0.0.0/1"] },
        withRoutes(
            { ...NAT, cidrBlock: "0.0.0.0/1" },
            { networkInterfaceId: "eni-1", cidrBlock: "128.0.0.0/1" },
        ),
    ],
    [
        "only interface endpoints",
        { ...LIMITED, ...S3 },
        { ...withRoutes(), ...withEndpoints([...CORE, "s3"]) },
    ],
    [
        "a gateway's ranges",
        { ...S3, egressCidrs: [VPC, "198.51.100.0/24"] },
        { ...withRoutes(), ...withEndpoints(CORE) },
    ],
    [
        "a mirror in the VPC",
        { ...LIMITED, ...download("https://10.0.9.9") },
        { ...withRoutes(), ...withEndpoints(CORE) },
    ],
    [
        "clients behind a transit gateway",
        { clients: { cidrs: ["192.168.0.0/16"] } },
        withRoutes({ transitGatewayId: "tgw-1" }),
    ],
    [
        "secondary, peered and VPN ranges",
        { clients: { cidrs: ["100.64.0.0/20", "10.1.0.0/16", "10.2.0.0/16", "10.0.0.0/8"] } },
        {
            getVpc: {
                cidrBlock: VPC,
                cidrBlockAssociations: [{ cidrBlock: "100.64.0.0/16", state: "associated" }],
            },
            ...withRoutes(
                NAT,
                { cidrBlock: "10.1.0.0/16", vpcPeeringConnectionId: "pcx-1" },
                { cidrBlock: "10.2.0.0/16", gatewayId: "vgw-1" },
            ),
        },
    ],
    [
        "what is assumed",
        { ...LIMITED, clients: { cidrs: ["10.9.0.0/16"] }, assumeReachable: [...CORE, "10.9.0.0/16"] },
        withRoutes(),
    ],
])("accepts %s without a warning", async (_title, changes, lookups) => {
    expect(await previewWarnings(changes, lookups)).toEqual([]);
});

test.each<[string, Changes, Lookups, RegExp]>([
    [
        "an internet gateway in the main table",
        {},
        {
            getRouteTable: ({ subnetId }) =>
                subnetId === "subnet-a"
                    ? {}
                    : subnetId === undefined
                      ? withRoutes({ gatewayId: "igw-1" }).getRouteTable
                      : new Error("query returned no results"),
        },
        /from subnet-b, subnet-c: .*no public address/,
    ],
    [
        "no default route",
        GITHUB,
        { ...withRoutes(), ...withEndpoints(CORE) },
        /no default route.*reach github.com/,
    ],
    [
        "a deleted NAT gateway",
        {},
        { ...withRoutes(NAT), getNatGateways: { ids: [] } },
        /blackhole, because nat-1/,
    ],
    [
        "a detached transit gateway",
        {},
        { ...withRoutes({ transitGatewayId: "tgw-1" }), getVpcAttachments: { ids: [] } },
        /blackhole/,
    ],
    [
        "endpoints that may be central",
        { egressCidrs: ["10.0.0.0/8"], assumeReachable: ["ec2"] },
        {},
        /another VPC.*"secretsmanager", "autoscaling" to/,
    ],
    [
        "S3's DNS for inbound queries only",
        { ...LIMITED, ...S3 },
        withEndpoints([...CORE, "s3"], { dnsOptions: [{ privateDnsOnlyForInboundResolverEndpoint: true }] }),
        /reach s3 .*no private DNS/,
    ],
    [
        "a shared VPC's endpoints",
        LIMITED,
        { getVpc: { cidrBlock: VPC, ownerId: "210987654321" }, getNatGateways: { ids: [] } },
        /endpoints are not known/,
    ],
    [
        "tunnels without endpoints",
        { ...LIMITED, enableSsm: true },
        withEndpoints(CORE),
        /"ssm", "ssmmessages"/,
    ],
    [
        "alarms without CloudWatch's endpoint",
        { ...LIMITED, alarms: { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" } },
        withEndpoints(CORE),
        /"monitoring"/,
    ],
    [
        "clients elsewhere",
        {},
        { getVpc: { cidrBlock: "172.31.0.0/16" } },
        /clients.cidrs\[0\]`: 10.0.0.0\/16 is outside the VPC \(172.31/,
    ],
    [
        "denied lookups",
        {},
        { getVpc: DENIED, getRouteTable: DENIED },
        /Allow ec2:DescribeVpcs.*ec2:DescribeRouteTables/,
    ],
    ["a failed lookup", {}, { getRouteTable: new Error("Throttling") }, /routes.*Throttling/],
])("warns of %s", async (_title, changes, lookups, warning) => {
    expect(await previewWarnings(changes, lookups)).toEqual([expect.stringMatching(warning)]);
});

test("does not print a secret range", async () => {
    const warnings = await previewWarnings({ telemetry: { cidrs: [VPC, pulumi.secret("192.168.7.0/24")] } });
    expect(warnings).toEqual([expect.stringContaining("`telemetry.cidrs[1]`: [secret] is outside")]);
    expect(warnings.join()).not.toContain("192.168.7");
});

describe("the log service", () => {
    const withDefaultLog = (changes: Changes) => () =>
        new VaultCluster("vault", { ...clusterArgs(tls), ...changes });
    const REFUSAL =
        /audit: Nodes could not reach CloudWatch Logs.*enabled: false.*"logs" to `assumeReachable`/;

    describe.each<[string, Changes, Lookups]>([
        ["egress within the VPC", LIMITED, {}],
        ["egress within a company's ranges", { egressCidrs: ["10.0.0.0/8"] }, {}],
        ["subnets without a default route", {}, withRoutes()],
        ["subnets behind an internet gateway", {}, withRoutes({ gatewayId: "igw-1" })],
    ])("with %s", (_title, changes, routes) => {
        const without = { ...routes, ...withEndpoints(CORE) };

        test("needs an endpoint in a new cluster, and in one that sent no log before", async () => {
            const { mocks, changed } = script(without);
            await expect(preview(withDefaultLog(changes), { mocks })).rejects.toThrow(REFUSAL);
            const stack = await deploy(program(changes));
            await expect(stack.preview(withDefaultLog(changes), { mocks })).rejects.toThrow(REFUSAL);
            await expect(stack.update(withDefaultLog(changes), { mocks })).rejects.toThrow(REFUSAL);
            expect(changed).toEqual([]);
        });

        test.each<[string, Changes, Lookups]>([
            ["the endpoint", {}, withEndpoints([...CORE, "logs"])],
            ["no log", { audit: { enabled: false } }, {}],
            ["another path", { assumeReachable: ["logs"] }, {}],
        ])("passes with %s", async (_remedy, remedy, lookups) => {
            const { mocks } = script({ ...without, ...lookups });
            const declare = withDefaultLog({ ...changes, ...remedy });
            expect(await listWarnings(() => preview(declare, { mocks }))).toEqual([]);
        });
    });

    test.each<[Changes, Lookups]>([
        [{}, { getRouteTable: DENIED }],
        [LIMITED, { getVpcEndpoint: DENIED }],
    ])("stops a first update that cannot look for a path (%#)", async (changes, lookups) => {
        const { mocks, changed } = script(lookups);
        await preview(withDefaultLog(changes), { mocks });
        await expect(deploy(withDefaultLog(changes), { mocks })).rejects.toThrow(
            /audit log is lost.*Allow ec2:Describe.*"logs" to `assumeReachable`/,
        );
        expect(changed.filter((name) => /group|template/.test(name))).toEqual([]);
        await deploy(withDefaultLog({ ...changes, assumeReachable: ["logs"] }), { mocks });
        await (await deploy(withDefaultLog(changes))).update(withDefaultLog(changes), { mocks });
    });

    test("needs no lookup that cannot change the answer", async () => {
        await deploy(withDefaultLog({}), script({ getVpc: DENIED, getNatGateways: DENIED }));
    });

    test("only warns a cluster that already sends its log", async () => {
        const stack = await deploy(withDefaultLog({}));
        const { mocks } = script({ ...withRoutes(), ...withEndpoints(CORE) });
        expect(await listWarnings(() => stack.preview(withDefaultLog({}), { mocks }))).toEqual([
            expect.stringContaining("may not reach logs"),
        ]);
    });

    test("may be missing from the program's own network only while the other services are too", async () => {
        const declare = () => {
            withDefaultLog(LIMITED)();
            new VpcEndpoint("kms", { vpcId: "vpc-1", serviceName: "com.amazonaws.eu-west-3.kms" });
        };
        expect(await listWarnings(() => preview(declare, { mocks: script().mocks }))).toEqual([
            expect.stringMatching(/logs.*still creating the network/),
        ]);
        await expect(preview(declare, { mocks: script(withEndpoints(CORE)).mocks })).rejects.toThrow(REFUSAL);
    });
});

describe("a running cluster", () => {
    test("is not cut off from its download", async () => {
        const stack = await deploy(program(GITHUB));
        const { mocks, changed } = script(withEndpoints(CORE));
        const narrowed = program({
            ...GITHUB,
            egressCidrs: pulumi.output([VPC]),
            ui: true,
            allowLockout: "from-f0171a67",
        });
        await expect(stack.update(narrowed, { mocks })).rejects.toThrow("could not reach github.com");
        expect(changed).toEqual([]);
    });

    test("gets a warning of what is deployed, and a refusal of what is new", async () => {
        const stack = await deploy(program(LIMITED));
        const { mocks } = script();
        expect(await listWarnings(() => stack.preview(program(LIMITED), { mocks }))).toEqual([
            expect.stringContaining("may not reach kms"),
        ]);
        await expect(stack.update(program({ ...LIMITED, ...GITHUB }), { mocks })).rejects.toThrow(
            "could not reach github.com",
        );
    });
});

describe("a network in the same program", () => {
    test("is unknown in the first preview, and may still get its endpoints", async () => {
        const declare = () => {
            const vpcId = new Vpc("vpc", { cidrBlock: VPC }).id;
            const subnets = clusterArgs(tls).subnets.map(({ availabilityZone }) => ({
                id: new Subnet(availabilityZone, { vpcId }).id,
                availabilityZone,
            }));
            program({ ...LIMITED, vpcId, subnets })();
        };
        const { mocks } = script();
        expect(await listWarnings(() => preview(declare, { mocks }))).toEqual([]);
        expect(
            await listWarnings(async () => (await recordDiagnostics(() => deploy(declare, { mocks })))[1]),
        ).toEqual([expect.stringContaining("still creating the network")]);
    });

    test("may consist of endpoints alone", async () => {
        const declare = () => {
            program(LIMITED)();
            new VpcEndpoint("kms", { vpcId: "vpc-1", serviceName: "com.amazonaws.eu-west-3.kms" });
        };
        expect(await listWarnings(() => preview(declare, { mocks: script().mocks }))).toEqual([
            expect.stringContaining("still creating the network"),
        ]);
    });
});
