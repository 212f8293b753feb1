/**
 * A VaultCluster that looks up its image, instance types and zones, on the real AWS provider and a mock of AWS. It has a
 * replica of its key and a server in S3, and later an audit log. No node boots here.
 */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { Subnet } from "@pulumi/aws/ec2/subnet";
import { Vpc } from "@pulumi/aws/ec2/vpc";
import { Policy } from "@pulumi/aws/iam/policy";
import { getHostedZoneIdOutput } from "@pulumi/aws/lb/getHostedZoneId";
import { Provider } from "@pulumi/aws/provider";
import { Record as DnsRecord } from "@pulumi/aws/route53/record";
import { Zone } from "@pulumi/aws/route53/zone";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { packService } from "../../../../components/vault/vault-cluster/node/service";
import { VaultCluster, type VaultClusterArgs } from "../../../../sdk/vault";
import type { EngineStack, UpResult } from "../../../../tools/pulumi/engine";
import { startAwsMock, type AwsMock } from "../../../../tools/services/aws/mock";
import { errorResponse } from "../../../../tools/services/aws/mock/calls";
import { publishUbuntu } from "../../../../tools/services/aws/mock/images";
import { NETWORK } from "../../../../tools/services/aws/mock/network";
import { findMoto } from "../../../../tools/services/aws/moto";
import { callEc2 } from "../../../../tools/services/aws/moto-calls";
import { putAwsCli } from "../../../support/aws/aws-cli";
import { awsStacks } from "../../../support/aws/aws-stacks";
import { changesOf, OPENING } from "../../../support/shared/deployment";
import { shellBlocks } from "../../../support/shared/pages";
import { requireProviders } from "../../../support/shared/providers";
import { failureOf, toldBy } from "../../../support/shared/secrets";
import { foundOrSkip } from "../../../support/shared/skip";
import { CLUSTER, SERVER_NAME, tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import {
    listLogGroups,
    listReadableFolders,
    readServiceSecret,
} from "../../../support/vault/cluster/mock-account";
import { carryOutRefreshes, type MockRefreshes } from "../../../support/vault/cluster/mock-refreshes";

const ALLOW_ALL = { Version: "2012-10-17", Statement: [{ Effect: "Allow", Action: "*", Resource: "*" }] };
const EVIDENCE = {
    audit: { retention: "731d" },
    alarms: { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" },
};

const locateBinary = (folder: string) => ({
    url: `s3://programs/${folder}/vault_1.21.4_linux_amd64.zip`,
    sha256: "a1".repeat(32),
});

/** Returns what a run printed. `toldBy` gives JSON, in which quotes are escaped. */
const readText = (run: Parameters<typeof toldBy>[0]): string => toldBy(run).replaceAll('\\"', '"');

interface Variant {
    readonly zoneLetters?: readonly string[];
    /** Whether the program gives `subnets` and `vpcId` in place of `subnetIds`. */
    readonly statesZones?: boolean;
    readonly hasZoneId?: boolean;
    /** The URN of the cluster's record, which the program then declares itself. */
    readonly recordUrn?: string;
}

describe("a VaultCluster with defaults, on the real AWS provider", function () {
    this.timeout(600_000);

    const openStack = awsStacks();
    let aws: AwsMock;
    let refreshes: MockRefreshes;
    let stack: EngineStack;
    let end: (() => Promise<void>) | undefined;
    let args: VaultClusterArgs;
    let created: UpResult;
    let logGroupName: unknown;
    let newerImageId: string;
    let ownRecord: Variant = {};

    /** Declares the network, the zones and the boundary too. */
    const program =
        (
            changes: Partial<VaultClusterArgs> = {},
            { zoneLetters = ["a", "b", "c"], statesZones = false, hasZoneId = true, recordUrn }: Variant = {},
        ) =>
        () => {
            const provider = new Provider("own", { region: "eu-west-3" });
            const vpc = new Vpc("vpc", { cidrBlock: "10.1.0.0/16" }, { provider });
            const subnets = zoneLetters.map((letter, index) => {
                const place = { cidrBlock: `10.1.${index}.0/24`, availabilityZone: `eu-west-3${letter}` };
                return new Subnet(`subnet-${index}`, { vpcId: vpc.id, ...place }, { provider });
            });
            const createZone = (name: string, vpcId: pulumi.Input<string>) =>
                new Zone(name, { name, vpcs: [{ vpcId }] }, { provider });
            const zone = createZone("priv.cloud.example.org", vpc.id);
            const elsewhere = createZone("cloud.example.org", "vpc-0123456789abcdef0");
            const taken = createZone("example.org", vpc.id);
            const cname = { name: SERVER_NAME, type: "CNAME", ttl: 60, records: ["other.example.org"] };
            new DnsRecord("cname", { zoneId: taken.zoneId, ...cname }, { provider });
            const publicZone = new Zone("public", { name: "example.org" }, { provider });
            const boundary = new Policy("boundary", { policy: JSON.stringify(ALLOW_ALL) }, { provider });
            const given = {
                subnetIds: pulumi.all(subnets.map(({ id }) => id)),
                privateZoneId: zone.zoneId,
                permissionsBoundary: boundary.arn,
            };
            const { subnetIds, privateZoneId, permissionsBoundary } = given;
            const withZones = subnets.map(({ id }, index) => ({
                id,
                availabilityZone: `eu-west-3${zoneLetters[index] ?? ""}`,
            }));
            const cluster = new VaultCluster(
                CLUSTER,
                {
                    ...args,
                    ...(statesZones ? { subnets: withZones, vpcId: vpc.id } : { subnetIds }),
                    ...(hasZoneId && { privateZoneId }),
                    permissionsBoundary,
                    ...changes,
                },
                { providers: [provider] },
            );
            if (recordUrn !== undefined) {
                const zoneId = getHostedZoneIdOutput({ loadBalancerType: "network" }, { provider }).id;
                const aliases = [{ name: cluster.loadBalancerDnsName, zoneId, evaluateTargetHealth: false }];
                new DnsRecord(
                    "own",
                    { zoneId: privateZoneId, name: SERVER_NAME, type: "A", aliases },
                    { provider, aliases: [recordUrn] },
                );
            }
            return Promise.resolve({
                ...given,
                url: cluster.url,
                balancer: cluster.loadBalancerDnsName,
                release: cluster.nodeRelease,
                kmsKeyArn: cluster.kmsKeyArn,
                replica: cluster.kmsReplicaArns["eu-central-1"],
                tlsSecretArn: cluster.tlsSecretArn,
                nodeRoleArn: cluster.nodeRoleArn,
                logGroup: cluster.auditLogGroupName,
                elsewhere: elsewhere.zoneId,
                taken: taken.zoneId,
                publicZone: publicZone.zoneId,
            });
        };
    const output = (name: string): string => String(created.outputs[name]?.value);
    const refusalOf = async (changes: Partial<VaultClusterArgs>): Promise<string> =>
        (await failureOf(stack.preview({ program: program(changes, ownRecord) }))).message;
    const lastForm = (action: string) => aws.calls.findLast((call) => call.action === action)?.form ?? {};
    const readRecords = async (zone = "privateZoneId"): Promise<string> =>
        (
            await fetch(`${aws.url}/2013-04-01/hostedzone/${output(zone)}/rrset`, {
                headers: {
                    authorization: "AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/route53/aws4_request",
                },
            })
        ).text();
    const open = (name: string, declare: () => Promise<object>) =>
        openStack(declare, {
            stack: name,
            awsMock: aws,
            // A lookup that does not go through the explicit provider fails.
            config: { "pulumi:disable-default-providers": '["aws"]' },
        });

    before(async function () {
        this.timeout(OPENING);
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        aws = await startAwsMock(moto);
        end = () => aws.end();
        refreshes = carryOutRefreshes(aws);
        args = {
            mode: "ha",
            nodes: 3,
            product: "vault",
            binary: locateBinary("old"),
            ui: true,
            volumeSize: 8,
            audit: { enabled: false },
            // This VPC has no routes.
            assumeReachable: ["logs"],
            seal: { replicaRegions: ["eu-central-1"] },
            serverName: SERVER_NAME,
            clients: { cidrs: ["10.1.0.0/16"] },
            tls: await tlsFiles(),
            upgrades: { nodeTimeout: "3s" },
        };
        stack = await open("first", program());
    });

    after(async () => {
        await end?.();
    });

    it("is deployed in one update with its VPC, subnets, zone and boundary", async () => {
        await stack.preview();
        created = await stack.up();
        assert.doesNotMatch(toldBy(created), /not associated|newer image/);
        assert.equal((await refreshes.instances()).length, 3);
        assert.equal(lastForm("CreateRole").PermissionsBoundary, output("permissionsBoundary"));
        const types = Object.entries(lastForm("CreateAutoScalingGroup")).filter(([key]) =>
            key.endsWith(".InstanceType"),
        );
        const template = lastForm("CreateLaunchTemplate");
        assert.deepEqual(
            ["DeviceName", "Ebs.Encrypted", "Ebs.VolumeSize"].map(
                (key) => template[`LaunchTemplateData.BlockDeviceMapping.1.${key}`],
            ),
            ["/dev/sda1", "true", "15"],
            "the root volume has the size of moto's images",
        );
        assert.ok(types.length >= 3 && types.length <= 10, `${types.length} types`);
        assert.ok((await readRecords()).includes(output("balancer")));
    });

    it("replicates the seal key", () => {
        assert.match(output("kmsKeyArn"), /:eu-west-3:\d+:key\/mrk-/);
        assert.equal(output("replica"), output("kmsKeyArn").replace("eu-west-3", "eu-central-1"));
    });

    it("stores the nodes' service in a secret, and does not print it", async () => {
        const { value } = packService();
        assert.equal(await readServiceSecret(aws, output("tlsSecretArn")), value);
        assert.ok(!toldBy(created).includes(value.slice(0, 80)));
    });

    it("keeps its image and types when there are newer ones, and names the newer image", async () => {
        newerImageId = await publishUbuntu(aws.url, "resolute-26.04", "20261210");
        const start = aws.calls.length;
        const preview = await stack.preview();
        assert.deepEqual(changesOf(preview), {});
        assert.match(readText(preview), /set `image: \{ ubuntu: "26.04", serial: "20261210" \}`/);
        assert.ok(!aws.calls.slice(start).some(({ action }) => action === "DescribeInstanceTypeOfferings"));
    });

    it("changes nothing if the program states the same subnets with their zones", async () => {
        assert.deepEqual(changesOf(await stack.preview({ program: program({}, { statesZones: true }) })), {});
    });

    it("replaces nothing in a preview that does not know a new subnet", async () => {
        const { resources } = await stack.preview({
            program: program({}, { zoneLetters: ["a", "b", "c", "a"] }),
        });
        assert.deepEqual(
            resources.filter(({ operation }) => operation.includes("replace")).map(({ urn }) => urn),
            [],
        );
    });

    it("refuses a public zone and a taken name, and warns of a zone of another VPC", async () => {
        assert.match(await refusalOf({ privateZoneId: output("publicZone") }), /is public/);
        assert.match(await refusalOf({ privateZoneId: output("taken") }), /already has a CNAME/);
        const elsewhere = program({ privateZoneId: output("elsewhere"), deletionProtection: false });
        assert.match(toldBy(await stack.preview({ program: elsewhere })), /not associated/);
    });

    it("accepts the taken name once the page's commands have turned its CNAME into an alias", async function () {
        const directory = mkdtempSync(join(tmpdir(), "portcullis-cname-"));
        await putAwsCli(this, directory);
        const env = {
            ...aws.environment,
            AWS_DEFAULT_REGION: "eu-west-3",
            HOME: directory,
            PATH: `${directory}:${process.env.PATH ?? ""}`,
            ZONE_ID: output("taken"),
            SERVER_NAME,
            BALANCER: output("balancer"),
        };
        const [commands = ""] = shellBlocks("docs/reference/vault-cluster.md", "From a record of your own");
        await promisify(execFile)("bash", ["-ec", commands], { env });
        rmSync(directory, { recursive: true });
        assert.doesNotMatch(await readRecords("taken"), /CNAME/);
        assert.ok((await readRecords("taken")).includes(env.BALANCER));
        await stack.preview({ program: program({ privateZoneId: env.ZONE_ID, deletionProtection: false }) });
    });

    it("refuses subnets of two VPCs", async () => {
        const [first = "", second = ""] = output("subnetIds").split(",");
        assert.match(
            await refusalOf({ subnetIds: [first, second, NETWORK.subnets[2].id] }),
            /in another VPC/,
        );
    });

    it("previews that sending the audit log replaces the nodes", async () => {
        assert.match(toldBy(await stack.preview({ program: program(EVIDENCE) })), /will be replaced.*audit/);
    });

    it("keeps the previous server readable until an upgrade has succeeded", async () => {
        args = { ...args, ...EVIDENCE, binary: locateBinary("new") };
        const allow = aws.use({
            "ec2:CreateLaunchTemplateVersion": (call) =>
                errorResponse(call, "UnauthorizedOperation", "No.", 403),
        });
        assert.match((await failureOf(stack.up()).finally(allow)).message, /UnauthorizedOperation/);
        assert.ok((await listReadableFolders(aws, output("nodeRoleArn"))).includes("old"));
        logGroupName = (await stack.up({ refresh: true })).outputs.logGroup?.value;
        assert.deepEqual(await listReadableFolders(aws, output("nodeRoleArn")), ["new"]);
    });

    it("has the audit log and the alarms of both regions after that upgrade", async () => {
        assert.deepEqual(await listLogGroups(aws), [{ logGroupName, retentionInDays: 731 }]);
        const rules = aws.calls.filter(({ action }) => action === "PutRule").map(({ region }) => region);
        assert.deepEqual(rules.sort(), ["eu-central-1", "eu-west-3", "eu-west-3"]);
        assert.deepEqual(changesOf(await stack.preview()), {});
    });

    it("keeps its nodes, record, keys, secrets and log group after a lost state", async () => {
        const given = {
            subnetIds: output("subnetIds").split(","),
            privateZoneId: output("privateZoneId"),
            permissionsBoundary: output("permissionsBoundary"),
        };
        const declare = (adopt: boolean) => () => {
            const providers = [new Provider("own", { region: "eu-west-3" })];
            const cluster = new VaultCluster(CLUSTER, { ...args, ...given, audit: {}, adopt }, { providers });
            return Promise.resolve({ release: cluster.nodeRelease, logGroup: cluster.auditLogGroupName });
        };
        const [instances, count, from] = [await refreshes.instances(), refreshes.count(), aws.calls.length];
        const second = await open("second", declare(true));
        const { outputs, resources } = await second.up();
        assert.equal(outputs.release?.value, (await stack.outputs()).release?.value);
        assert.deepEqual([await refreshes.instances(), refreshes.count()], [instances, count]);
        assert.ok((await readRecords()).includes(output("balancer")));
        const keys = resources
            .filter(({ operation, type }) => operation === "import" && type.startsWith("aws:kms/"))
            .map(({ urn }) => urn.split("::").at(-1));
        assert.deepEqual(new Set(keys), new Set([`${CLUSTER}-key`, `${CLUSTER}-key-eu-central-1`]));
        assert.ok(!aws.calls.slice(from).some(({ action }) => action === "CreateSecret"));
        assert.equal(outputs.logGroup?.value, logGroupName);
        assert.deepEqual(await listLogGroups(aws), [{ logGroupName, retentionInDays: 731 }]);
        assert.deepEqual(changesOf(await second.preview({ program: declare(false) })), {});
    });

    it("refuses to drop its record, and hands it over as the warning says", async () => {
        const message = readText(
            await failureOf(stack.preview({ program: program({}, { hasZoneId: false }) })),
        );
        assert.match(message, /protected/);
        const recordUrn = /with the alias "(.+?)"/.exec(message)?.[1] ?? assert.fail(message);
        const { resources } = await stack.up({ program: program({}, { hasZoneId: false, recordUrn }) });
        assert.deepEqual(
            resources.filter(({ operation }) => /create|replace|delete/.test(operation)),
            [],
        );
        assert.ok((await readRecords()).includes(output("balancer")));
        ownRecord = { hasZoneId: false, recordUrn };
    });

    it("moves to the image that the preview named, and says when that one is gone", async () => {
        args = { ...args, audit: { enabled: false }, alarms: undefined };
        const count = refreshes.count();
        await stack.up({ program: program({ image: { ubuntu: "26.04", serial: "20261210" } }, ownRecord) });
        assert.equal(lastForm("CreateLaunchTemplateVersion")["LaunchTemplateData.ImageId"], newerImageId);
        assert.equal(refreshes.count(), count + 1);
        await callEc2(aws.url, "DeregisterImage", { ImageId: newerImageId });
        assert.match(await refusalOf({}), /is no longer available.*serial: "20261101"/);
    });

    it("has kept the log group, which left the program with that move", async () => {
        assert.deepEqual(await listLogGroups(aws), [{ logGroupName, retentionInDays: 731 }]);
    });
});
