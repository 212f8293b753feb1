/** What VaultCluster chooses and looks up when a program leaves arguments out. */
import { Subnet } from "@pulumi/aws/ec2/subnet";
import { Zone } from "@pulumi/aws/route53/zone";
import { afterEach, beforeAll, beforeEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { VaultClusterArgs } from "../../../../../components/vault/vault-cluster/args";
import { identifyBuild, isNewerBuild } from "../../../../../components/vault/vault-cluster/defaults/ubuntu";
import { deploy } from "../../../../../sdk/testing";
import { VaultCluster } from "../../../../../sdk/vault";
import {
    CLUSTER,
    clusterArgs,
    SERVER_NAME,
    tlsFiles,
} from "../../../../support/vault/cluster/cluster-arguments";
import { scriptProviders } from "../../../../unit/components/vault/scripted-providers";
import { describeRunning } from "./running";

type Bag = Record<string, unknown>;
/** Answers by the name of the function, such as "getAmi". */
type Answers = Readonly<Record<string, (inputs: Bag) => Bag>>;
type Changes = { [Key in keyof VaultClusterArgs]?: VaultClusterArgs[Key] | undefined };

const download = (architecture: string) => ({
    url: `https://example.org/vault_1.21.4_linux_${architecture}.zip`,
    sha256: "a1".repeat(32),
});
const nameOf = (release: string, serial: string) =>
    `ubuntu/images/hvm-ssd-gp3/ubuntu-${release}-amd64-server-${serial}`;

let least: VaultClusterArgs;
beforeAll(async () => {
    least = {
        mode: "ha",
        product: "vault",
        binary: download("amd64"),
        serverName: SERVER_NAME,
        subnetIds: ["subnet-1", "subnet-2", "subnet-3"],
        clients: { cidrs: ["10.0.0.0/16"] },
        tls: await tlsFiles(),
    };
});
beforeEach(() => {
    for (const method of ["log", "warn", "error"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => void jest.restoreAllMocks());

async function run(changes: Changes | (() => Changes) = {}, answers: Answers = {}) {
    const calls: { name: string; inputs: Bag }[] = [];
    const call = ({ token, inputs }: { token: string; inputs: Bag }): Bag => {
        const name = token.split(":").at(-1) ?? "";
        calls.push({ name, inputs });
        return answers[name]?.(inputs) ?? {};
    };
    const { resources } = await deploy(
        () => {
            const args = { ...least, ...(typeof changes === "function" ? changes() : changes) };
            new VaultCluster("vault", args);
        },
        { mocks: { call } },
    );
    const inputsOf = (suffix: string) => resources.find(({ name }) => name === `vault-${suffix}`)?.inputs;
    return { calls, inputsOf, release: inputsOf("release") };
}

function readFilter({ filters }: Bag, name: string): string[] {
    // The component always passes a list of filters.
    return (filters as { name: string; values: string[] }[]).find((each) => each.name === name)?.values ?? [];
}

/** Answers a lookup of instance types with those that each zone offers. */
const offering =
    (isOffered: (type: string, zone: string) => boolean) =>
    (inputs: Bag): Bag => {
        const pairs = readFilter(inputs, "location").flatMap((zone) =>
            readFilter(inputs, "instance-type")
                .filter((type) => isOffered(type, zone))
                .map((type) => ({ type, zone })),
        );
        return { instanceTypes: pairs.map(({ type }) => type), locations: pairs.map(({ zone }) => zone) };
    };

test("a program that states everything makes none of the new lookups", async () => {
    const { calls, inputsOf } = await run({
        ...clusterArgs(least.tls),
        subnetIds: undefined,
        product: "openbao",
    });
    expect(calls.filter(({ name }) => /Subnet|Offerings|Zone|Records/.test(name))).toEqual([]);
    expect(inputsOf("dns")).toBeUndefined();
    expect(inputsOf("role")).not.toHaveProperty("permissionsBoundary");
});

describe("subnets", () => {
    const declareSubnets = (...letters: string[]) =>
        letters.map(
            (letter, index) =>
                new Subnet(`subnet-${index}`, { vpcId: "vpc-own", availabilityZone: `eu-west-3${letter}` })
                    .id,
        );

    test("may be one output, and give the VPC", async () => {
        const { inputsOf } = await run(() => ({ subnetIds: pulumi.all(declareSubnets("a", "b", "c")) }));
        expect(inputsOf("node-access")).toMatchObject({ vpcId: "vpc-own" });
        expect(inputsOf("release")).toMatchObject({ region: "eu-west-3" });
    });

    test("are refused if two turn out to be in one zone", async () => {
        await expect(run(() => ({ subnetIds: declareSubnets("a", "b", "c", "b") }))).rejects.toThrow(
            "subnetIds: Several subnets are in eu-west-3b",
        );
    });
});

describe("the image", () => {
    test.each([
        ["aws", "099720109477"],
        ["aws-us-gov", "513442679011"],
        ["aws-cn", "837727238323"],
    ])("in %s is from the account %s", async (partition, owner) => {
        const { calls } = await run({}, { getPartition: () => ({ partition }) });
        const lookups = calls.filter(({ name }) => name === "getAmi");
        expect(lookups.map(({ inputs }) => [inputs.owners, readFilter(inputs, "name")])).toEqual([
            [[owner], [nameOf("*-26.04", "*")]],
        ]);
    });

    test("must be given in a partition where Canonical's account is not known", async () => {
        await expect(run({}, { getPartition: () => ({ partition: "aws-eusc" }) })).rejects.toThrow(
            "aws-eusc is not known. Set `image` to { owner, name } or { id }.",
        );
    });

    test("is of the previous LTS in a region that lacks the newest", async () => {
        const getAmi = (inputs: Bag): Bag => {
            if (readFilter(inputs, "name").join().includes("26.04"))
                throw Object.assign(new Error(), { details: "Your query returned no results." });
            return {};
        };
        expect((await run({}, { getAmi })).release?.image).toContain("24.04");
    });

    test("has the architecture of the instance types", async () => {
        const instanceTypes = ["t4g.medium", "m6g.large", "m7g.large"];
        const { release } = await run({ instanceTypes, binary: download("arm64") });
        expect(release).toMatchObject({ architecture: "arm64", image: expect.stringContaining("-arm64-") });
    });

    test("is only taken for Canonical's with its account and the name of a standard image", () => {
        const [name, ownerId] = [nameOf("noble-24.04", "20250804.1"), "099720109477"];
        expect(identifyBuild({ name, ownerId })).toEqual({ ubuntu: "24.04", serial: "20250804.1" });
        expect(identifyBuild({ name, ownerId: "123456789012" })).toBeUndefined();
        for (const folder of [
            "ubuntu-pro-server/images/",
            "ubuntu-minimal/images/",
            "ubuntu/images-testing/",
        ])
            expect(identifyBuild({ name: name.replace("ubuntu/images/", folder), ownerId })).toBeUndefined();
    });

    test("is newer by its release first, and then by its serial", () => {
        const build = { ubuntu: "24.04", serial: "20261201" };
        expect(isNewerBuild({ ubuntu: "26.04", serial: "20261101" }, build)).toBe(true);
        expect(isNewerBuild({ ...build, serial: "20261201.1" }, build)).toBe(true);
        expect(isNewerBuild(build, build)).toBe(false);
    });
});

describe("the volumes", () => {
    const KEY = "arn:aws:kms:eu-west-3:123456789012:key/0a1b2c3d";
    const describeDevice = (deviceName: string, size: number) => ({
        deviceName,
        ebs: { volume_size: String(size), encrypted: "false", delete_on_termination: "false" },
    });
    const getAmi = () => ({
        blockDeviceMappings: [
            describeDevice("/dev/sdg", 5),
            { deviceName: "/dev/sdb", virtualName: "ephemeral0", ebs: {} },
            describeDevice("/dev/sda1", 30),
            { deviceName: "/dev/sdc", noDevice: "" },
            { deviceName: "/dev/sdf", ebs: { volumeSize: "100" } },
        ],
    });
    const listExpected = (rootSize: number, more: Bag = {}) => {
        const ebs = { encrypted: "true", deleteOnTermination: "true", ...more };
        return [
            { deviceName: "/dev/sda1", ebs: { ...ebs, volumeSize: rootSize, volumeType: "gp3" } },
            { deviceName: "/dev/sdf", ebs: { ...ebs, volumeSize: 100 } },
            { deviceName: "/dev/sdg", ebs: { ...ebs, volumeSize: 5 } },
        ];
    };

    test.each<[string, () => Changes, Bag[]]>([
        ["the default image", () => ({}), listExpected(30)],
        [
            "an image that is searched for",
            () => ({ image: { owner: "self", name: "own-*" } }),
            listExpected(30),
        ],
        ["a secret id", () => ({ image: { id: pulumi.secret("ami-0a1b2c3d") } }), listExpected(30)],
        ["a smaller size", () => ({ volumeSize: 8 }), listExpected(30)],
        ["a larger size", () => ({ volumeSize: 31 }), listExpected(31)],
        ["a key", () => ({ volumeKeyArn: pulumi.output(KEY) }), listExpected(30, { kmsKeyId: KEY })],
    ])("are all encrypted, and hold their snapshots, with %s", async (_title, changes, expected) => {
        const { inputsOf } = await run(changes, { getAmi });
        expect(inputsOf("template")?.blockDeviceMappings).toEqual(expected);
    });

    test("are those of the image that a running cluster keeps", async () => {
        const program = () =>
            new VaultCluster(CLUSTER, { ...least, subnetIds: ["subnet-a", "subnet-b", "subnet-c"] });
        const stack = await deploy(program);
        const { mocks } = scriptProviders({
            ...describeRunning(stack),
            getAmi: (inputs) => (readFilter(inputs, "image-id").length > 0 ? getAmi() : {}),
        });
        await stack.update(program, { mocks });
        const template = stack.resources.find(({ name }) => name === `${CLUSTER}-template`);
        expect(template?.inputs.blockDeviceMappings).toEqual(listExpected(30));
    });

    test("replace the nodes only if one of them changes", async () => {
        const digest = async (volumeSize: number) => (await run({ volumeSize }, { getAmi })).release?.content;
        expect(await digest(25)).toBe(await digest(20));
        expect(await digest(31)).not.toBe(await digest(20));
    });
});

describe("the instance types", () => {
    test("are ten that every zone offers", async () => {
        const getInstanceTypeOfferings = offering(
            (type, zone) => !(type === "t3a.medium" && zone.endsWith("c")),
        );
        const types = (await run({}, { getInstanceTypeOfferings })).release?.instanceTypes;
        expect(types).toHaveLength(10);
        expect(types).toContain("t3.medium");
        expect(types).not.toContain("t3a.medium");
    });

    test("must be listed if a zone offers too few", async () => {
        const getInstanceTypeOfferings = offering(
            (type, zone) => type === "t3.medium" || !zone.endsWith("c"),
        );
        await expect(run({}, { getInstanceTypeOfferings })).rejects.toThrow("eu-west-3c has 1)");
    });

    test("follow the architecture of the program's own image", async () => {
        const { release } = await run({
            binary: download("arm64"),
            image: { owner: "self", name: "own-*", architecture: "arm64" },
        });
        expect(release?.instanceTypes).toContain("t4g.medium");
    });
});

describe("the record", () => {
    const inZone = (name: string) => () => ({
        privateZoneId: new Zone("zone", { name, vpcs: [{ vpcId: "vpc-own" }] }).zoneId,
    });

    test("is an alias of the balancer, also while no node is healthy", async () => {
        expect((await run(inZone("example.org"))).inputsOf("dns")).toMatchObject({
            name: SERVER_NAME,
            type: "A",
            aliases: [{ name: expect.stringContaining(".elb."), evaluateTargetHealth: false }],
        });
    });

    test("needs a zone that contains the name", async () => {
        await expect(run(inZone("ample.org"))).rejects.toThrow(`ample.org cannot contain ${SERVER_NAME}`);
    });

    test("does not take the name from an alias of another balancer", async () => {
        const resourceRecordSets = [
            { type: "A", aliasTarget: { dnsName: "other.elb.eu-west-3.amazonaws.com." } },
        ];
        await expect(
            run(inZone("example.org"), { getRecords: () => ({ resourceRecordSets }) }),
        ).rejects.toThrow("already has an A record");
    });
});

test.each<[Changes, string]>([
    [{ binary: { path: "/usr/bin/vault" } }, "binary.path: Canonical's Ubuntu image does not have this file"],
    [{ binary: download("arm64") }, "binary.url: The file's name says arm64, but the nodes are x86_64"],
    [
        { image: { owner: "self", name: "x-*", architecture: "arm64" }, binary: download("amd64") },
        "says x86_64",
    ],
    [
        { image: { id: "ami-0a1b2c3d" }, instanceTypes: ["m6i.large"], binary: download("arm64") },
        "says arm64",
    ],
    [{ binary: { ...download("amd64"), url: "s3://programs/vault_2.0.1_darwin_amd64.zip" } }, "for Linux"],
    [
        { binary: { ...download("amd64"), url: "s3://programs/vault_2.0.1_SHA256SUMS.sig" } },
        "the archive itself",
    ],
    [
        { product: "vault", binary: { ...download("amd64"), url: "s3://programs/openbao_2.6.2.tgz" } },
        "This is OpenBao",
    ],
    [{ instanceTypes: ["m6i.large", "m5.large", "m7g.large"] }, "are for arm64 (m7g.large)"],
    [{ image: { ubuntu: "25.10" } }, "image.ubuntu: Give an LTS release"],
    [{ image: { ubuntu: "26.04", serial: "*" } }, "image.serial: Give the date"],
    [{ subnetIds: ["subnet-1", "subnet-2"] }, "Give subnets in at least 3 zones"],
    [{ subnetIds: ["subnet-1", "subnet-2", "subnet-1"] }, "subnetIds: Contains a duplicate"],
    [{ subnetIds: [], mode: "development" }, "subnetIds: Must not be empty"],
    [{ subnetIds: undefined }, "subnetIds: It is missing"],
    [{ subnets: [{ id: "subnet-1", availabilityZone: "eu-west-3a" }] }, "subnetIds: `subnets` is set too"],
    [{ privateZoneId: "example.org" }, "privateZoneId: Give the id of a hosted zone"],
    [{ permissionsBoundary: "boundary" }, "permissionsBoundary: Not the ARN of a managed policy"],
])("%j is refused", async (changes, message) => {
    await expect(run(changes)).rejects.toThrow(message);
});
