/** Tests the changes that VaultCluster refuses once it is deployed, given the state and what runs on AWS. */
import { beforeAll, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { VaultClusterArgs } from "../../../../../components/vault/vault-cluster/args";
import { VaultCluster } from "../../../../../components/vault/vault-cluster/vault-cluster";
import { deploy, type TestStack } from "../../../../../sdk/testing";
import {
    CLUSTER,
    clusterArgs,
    tlsFiles,
    type TlsFixture,
} from "../../../../support/vault/cluster/cluster-arguments";
import {
    recordOptions,
    scriptProviders,
    useQuietConsole,
    type Lookups,
} from "../../../../unit/components/vault/scripted-providers";
import { KEY_ARN } from "../../../../unit/components/vault/vault-cluster/declare";
import { describeRunning } from "./running";

type Changes = Partial<VaultClusterArgs>;

let tls: TlsFixture;
/** A refused update leaves this stack as it is, so the tests share it. */
let stack: TestStack;
/** What AWS answers about the stack's cluster. */
let running: Lookups;

const declare =
    (changes: Changes = {}, opts: pulumi.ComponentResourceOptions = {}, name = CLUSTER) =>
    () => {
        new VaultCluster(name, { ...clusterArgs(tls), ...changes }, opts);
    };
const listSubnets = (zones: string[], region = "eu-west-3") =>
    zones.map((zone) => ({ id: `subnet-${zone}`, availabilityZone: region + zone }));
const NOT_FOUND = new Error("no matching resource found");
const NODES = /-(template|group)$/;

/** Scripts one running node, which only a filter that contains this text fails to find. */
const hideNodeFrom = (text: string): Lookups => ({
    getInstances: ({ filters }) => ({ ids: JSON.stringify(filters).includes(text) ? [] : ["i-1"] }),
});

useQuietConsole();
beforeAll(async () => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
    tls = await tlsFiles();
    stack = await deploy(declare());
    running = describeRunning(stack);
});

test.each<[string, Changes, RegExp]>([
    ["an even number of nodes", { nodes: 4 }, /nodes: Invalid value 4\. .* Use 3, 5 or 7/],
    [
        "two zones",
        { subnets: listSubnets(["a", "b"]) },
        /subnets: The subnets are in eu-west-3a and eu-west-3b\. .* Give subnets in at least 3 zones\./,
    ],
    [
        "two types",
        { instanceTypes: ["m6i.large", "m5.large"] },
        /instanceTypes: There are only 2 types\. .* Give at least 3, preferably ten\./,
    ],
    [
        "clients from everywhere",
        { clients: { cidrs: ["0.0.0.0/0"] } },
        /clients\.cidrs\[0\]: This is every address.* Give the clients' private network/,
    ],
    [
        "autopilot that removes living nodes",
        { autopilot: { deadServerLastContactThreshold: "10s" } },
        /autopilot\.deadServerLastContactThreshold: Below one minute, .* Use 2m to 15m/,
    ],
    [
        "another product",
        { product: "vault", upgrades: { rolling: false } },
        /product: The cluster "example-vault" runs "openbao"\. .* Set product: "openbao"\./,
    ],
    [
        "a certificate of another name",
        { serverName: "vault.example.org" },
        /certificate: Not valid for vault\.example\.org, .* Issue one with that DNS name/,
    ],
    [
        "several faults at once",
        { nodes: 6, instanceTypes: ["m5.large"], clients: { cidrs: ["::/0"] } },
        /for 3 reasons:(?=.*- nodes: )(?=.*- instanceTypes: )(?=.*- clients\.cidrs\[0\]: )/s,
    ],
    ["another seal key", { seal: { kmsKeyArn: KEY_ARN } }, /manages and would delete/],
])("refuses %s, with the remedy", async (_title, changes, reason) => {
    const aws = scriptProviders();
    const update = stack.update(declare(changes), aws);
    await expect(update).rejects.toThrow(reason);
    await expect(update).rejects.toThrow(/VaultCluster "example-vault" is refused|^example-vault-tls-check:/);
    expect(aws.changed).toEqual([]);
});

test.each<[string, Changes, RegExp]>([
    [
        "types of another architecture",
        { instanceTypes: ["m7g.large", "c7g.large", "r7g.large"] },
        /instanceTypes: The image is for x86_64, but m7g\.large, .* are for arm64/,
    ],
    [
        "subnets of another region",
        { subnets: listSubnets(["a", "b", "c"], "eu-central-1") },
        /subnets: The subnets are in eu-central-1, but the AWS provider uses eu-west-3/,
    ],
])("starts no node with %s", async (_title, changes, reason) => {
    const aws = scriptProviders();
    await expect(stack.update(declare(changes), aws)).rejects.toThrow(reason);
    expect(aws.changed.filter((name) => NODES.test(name))).toEqual([]);
});

const dns = { privateZoneId: "Z1" };
const zone = { zoneId: "Z1", name: "example.org", privateZone: true };
const stockImage = {
    image: undefined,
    binary: { url: "https://example.org/bao.tar.gz", sha256: "a1".repeat(32) },
};

test.each<[string, Changes, Lookups]>([
    ["lock out everybody", { clients: { cidrs: ["10.1.0.0/16"] } }, {}],
    ["lock out 10.0.200.7", { clients: { cidrs: ["10.0.0.0/17"] }, protect: ["10.0.200.7"] }, {}],
    [
        "run a newer release line",
        { binary: { path: "/usr/bin/bao", version: "2.6.2" } },
        hideNodeFrom("2.6.*"),
    ],
    ["without replacing the load balancer", { subnets: listSubnets(["a", "b", "d"]) }, {}],
    ["have no subnet", { vpcId: undefined }, { getSubnet: NOT_FOUND }],
    [
        "is in another VPC",
        { vpcId: undefined },
        { getSubnet: ({ id }) => ({ vpcId: `vpc-of-${String(id)}` }) },
    ],
    [
        "Allow autoscaling:DescribeAutoScalingGroups",
        { volumeSize: 30 },
        { getAmiIds: new Error("AccessDenied") },
    ],
    ["Throttling", { volumeSize: 30 }, { getAmiIds: new Error("Throttling") }],
    [
        "image.id: Cannot be combined with the given `ubuntu`",
        { ...stockImage, image: { ubuntu: "24.04", id: "ami-0123456789abcdef0" } },
        {},
    ],
    ["is no longer available", stockImage, { getAmi: NOT_FOUND }],
    ["image is for arm64", stockImage, { getAmi: { architecture: "arm64" } }],
    ["has no hosted zone", dns, { getZone: NOT_FOUND }],
    ["is public", dns, { getZone: { ...zone, privateZone: false } }],
    ["cannot contain", dns, { getZone: { ...zone, name: "ample.org" } }],
    [
        "already has an A record",
        dns,
        {
            getZone: zone,
            getRecords: {
                resourceRecordSets: [{ type: "A", aliasTarget: { dnsName: "other.example.org" } }],
            },
        },
    ],
])("leaves a running cluster unchanged: %s", async (reason, changes, lookups) => {
    const aws = scriptProviders({ ...running, ...lookups });
    await expect(stack.update(declare(changes), aws)).rejects.toThrow(reason);
    expect(aws.changed).toEqual([]);
});

test("does not keep an image that only an unused version of the template has", async () => {
    const template = stack.resources.find(({ name }) => name === `${CLUSTER}-template`)?.outputs;
    const aws = scriptProviders({
        ...running,
        ...hideNodeFrom("image-id"),
        getLaunchTemplate: { ...template, latestVersion: 2 },
    });
    await expect(stack.update(declare(stockImage), aws)).rejects.toThrow("neither the group nor a node uses");
    expect(aws.changed).toEqual([]);
});

test("refuses a rename that would replace the nodes", async () => {
    const aws = scriptProviders(running);
    await expect(stack.update(declare({}, { aliases: [{ name: CLUSTER }] }, "renamed"), aws)).rejects.toThrow(
        "replaced by empty ones",
    );
    expect(aws.changed.filter((name) => NODES.test(name))).toEqual([]);
});

test("refuses a volume key of another region that arrives as an output", async () => {
    const aws = scriptProviders(running);
    const program = () => {
        declare({ volumeKeyArn: pulumi.output(KEY_ARN.replace("west-3", "west-1")) })();
    };
    await expect(stack.update(program, aws)).rejects.toThrow("The key is in eu-west-1");
    expect(aws.changed).toEqual([]);
});

test("keeps a given seal key, and gives nodes no other key than the running ones have", async () => {
    const other = await deploy(declare({ seal: { kmsKeyArn: KEY_ARN } }));
    const aws = scriptProviders(describeRunning(other));
    await expect(other.update(declare(), aws)).rejects.toThrow("would create a new key");
    await expect(stack.update(declare(), aws)).rejects.toThrow(
        /No new node could join[^]*pulumi state delete --force --target-dependents 'urn:.*:Key::.*-key'\n/,
    );
    expect(aws.changed).toEqual([]);
});

test("tells the user to give the running nodes' key, if the given one is another", async () => {
    const program = declare({ seal: { kmsKeyArn: KEY_ARN } });
    const other = await deploy(program);
    const aws = scriptProviders(running);
    await expect(other.update(program, aws)).rejects.toThrow("Set `seal.kmsKeyArn` to the nodes' key");
    expect(aws.changed).toEqual([]);
});

test("refuses to drop a replica of the seal key", async () => {
    const replicated = await deploy(declare({ seal: { replicaRegions: ["eu-west-1"] } }));
    const aws = scriptProviders();
    await expect(replicated.update(declare(), aws)).rejects.toThrow("replica in eu-west-1 would be deleted");
    expect(aws.changed).toEqual([]);
});

describe("a new stack", () => {
    test.each<[string, Changes, Lookups]>([
        ["is not in this stack's state", {}, {}],
        ["is not a Vault cluster", { adopt: true }, { getLaunchTemplate: NOT_FOUND }],
    ])("creates nothing beside a group that %s", async (reason, changes, lookups) => {
        const aws = scriptProviders({ ...running, ...lookups });
        await expect(deploy(declare(changes), aws)).rejects.toThrow(reason);
        expect(aws.changed).toEqual([]);
    });

    test.each<[string, Changes, Lookups]>([
        [
            "no node could unseal",
            { seal: { kmsKeyArn: KEY_ARN } },
            { getKey: { keyState: "PendingDeletion" } },
        ],
        ["The key cannot be read", { seal: { kmsKeyArn: KEY_ARN } }, { getKey: NOT_FOUND }],
        ["The key is in eu-west-1", { seal: { kmsKeyArn: KEY_ARN.replace("west-3", "west-1") } }, {}],
        ["the cluster's own region", { seal: { replicaRegions: ["eu-west-3"] } }, {}],
    ])("starts no node: %s", async (reason, changes, lookups) => {
        const aws = scriptProviders(lookups);
        await expect(deploy(declare(changes), aws)).rejects.toThrow(reason);
        expect(aws.changed.filter((name) => NODES.test(name))).toEqual([]);
    });

    test("keeps the audit log, protects the DNS record, and changes nodes only after their checks", async () => {
        const { opts, listWith, listDependencies } = recordOptions();
        await deploy(declare({ ...dns, audit: { retention: "400d" } }, opts));
        expect(listWith("retainOnDelete")).toContain(`${CLUSTER}-audit`);
        expect(listWith("protect")).toContain(`${CLUSTER}-dns`);
        expect(listWith("deleteBeforeReplace")).toContain(`${CLUSTER}-listener`);
        expect(listDependencies(`${CLUSTER}-template`)).toEqual([`${CLUSTER}-release`]);
    });
});

test("an upgrade fails unless the group's nodes are replaced in time", async () => {
    const aws = scriptProviders({ ...running, ...hideNodeFrom("portcullis:release") });
    let now = performance.now();
    jest.spyOn(performance, "now").mockImplementation(() => (now += 86_400_000));
    await expect(stack.update(declare({ volumeSize: 30 }), aws)).rejects.toThrow(/upgrade.*i-1/s);
    expect(aws.changed).toContain(`${CLUSTER}-group`);
});

test("warns of a DNS record that would be deleted, and only of that", async () => {
    const unprotected = { deletionProtection: false };
    const withRecord = await deploy(declare({ ...dns, ...unprotected }));
    const readWarnings = async (changes: Changes) =>
        (await withRecord.preview(declare({ ...changes, ...unprotected }))).warnings.join("\n");
    expect(await readWarnings(dns)).not.toContain("cuts off every client");
    expect(await readWarnings({})).toMatch(/cuts off every client.*declare it yourself/);
    expect(await readWarnings({ privateZoneId: "Z2" })).toContain("cuts off every client");
});

test("the previous server stays readable until the end of an upgrade, when Pulumi deletes its policy", async () => {
    const withServer = (folder: string) =>
        declare({ binary: { ...stockImage.binary, url: `s3://programs/${folder}/bao.tar.gz` } });
    const { changes } = await (await deploy(withServer("old"))).preview(withServer("new"));
    const policies = changes.filter(({ name }) => name.includes("-role-download"));
    expect(policies.map(({ operation }) => operation)).toEqual(["create", "delete"]);
});
