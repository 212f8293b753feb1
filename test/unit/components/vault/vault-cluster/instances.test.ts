/** The instances of VaultCluster: their group, what they are started from, and what has to be there before. */
import { gunzipSync } from "node:zlib";
import { beforeAll, describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { VaultClusterArgs } from "../../../../../components/vault/vault-cluster/args";
import { parseSettings } from "../../../../../components/vault/vault-cluster/aws-lookups";
import { JOIN_TAG } from "../../../../../components/vault/vault-cluster/node/settings";
import { buildUserData } from "../../../../../components/vault/vault-cluster/node/user-data";
import { VaultCluster } from "../../../../../components/vault/vault-cluster/vault-cluster";
import { childrenWith, settled } from "../../../../support/shared/components/children";
import {
    CLUSTER,
    clusterArgs,
    SERVER_NAME,
    tlsFiles,
    type TlsFixture,
} from "../../../../support/vault/cluster/cluster-arguments";
import { declare, functions, KEY_ARN, outputs, SECRET_ARN, type Declared } from "./declare";

let tls: TlsFixture;
let declared: Declared;
beforeAll(async () => {
    tls = await tlsFiles();
    declared = await declare(tls);
});

test("the group goes without a tag whose output has no value", async () => {
    const { inputs } = await declare(tls, { tags: { team: pulumi.output(undefined as never) } });
    expect(inputs("group").tags).toEqual(declared.inputs("group").tags);
});

test("the Auto Scaling group, whole", () => {
    const tag = (key: string, value: string) => ({ key, value, propagateAtLaunch: true });
    expect(declared.inputs("group")).toEqual({
        name: CLUSTER,
        minSize: 5,
        desiredCapacity: 5,
        maxSize: 7,
        vpcZoneIdentifiers: ["subnet-a", "subnet-b", "subnet-c"],
        availabilityZoneDistribution: { capacityDistributionStrategy: "balanced-best-effort" },
        mixedInstancesPolicy: {
            instancesDistribution: {
                onDemandBaseCapacity: 1,
                onDemandPercentageAboveBaseCapacity: 0,
                spotAllocationStrategy: "price-capacity-optimized",
            },
            launchTemplate: {
                launchTemplateSpecification: { launchTemplateId: `${CLUSTER}-template-id`, version: "7" },
                overrides: [
                    { instanceType: "m6i.large" },
                    { instanceType: "m5.large" },
                    { instanceType: "c6i.large" },
                ],
            },
        },
        capacityRebalance: true,
        instanceMaintenancePolicy: { minHealthyPercentage: 100, maxHealthyPercentage: 140 },
        instanceRefresh: {
            strategy: "Rolling",
            triggers: ["wait_for_capacity_timeout"],
            preferences: {
                minHealthyPercentage: 100,
                maxHealthyPercentage: 120,
                instanceWarmup: "0",
                scaleInProtectedInstances: "Ignore",
                skipMatching: true,
            },
        },
        healthCheckType: "EC2",
        healthCheckGracePeriod: 300,
        waitForCapacityTimeout: "0s",
        targetGroupArns: [`arn:${CLUSTER}-api`],
        tags: [tag("Name", CLUSTER), tag(JOIN_TAG, CLUSTER)],
    });
});

test("nodes are left as they are where the program says so, and where one node has all data", async () => {
    const left = await declare(tls, { upgrades: { rolling: false } });
    expect(left.inputs("group").instanceRefresh).toBeUndefined();
    expect(left.inputs("release").rolling).toBe(false);
    const single = await declare(tls, { mode: "development" });
    expect(single.inputs("group").instanceRefresh).toBeUndefined();
});

test("the hook that holds a new instance until its node votes, and gives it up where it does not", () => {
    expect(declared.inputs("join")).toEqual({
        name: "join-raft",
        autoscalingGroupName: CLUSTER,
        lifecycleTransition: "autoscaling:EC2_INSTANCE_LAUNCHING",
        heartbeatTimeout: 1_800,
        defaultResult: "ABANDON",
    });
});

test("the hook that holds a terminating instance until its node has left", () => {
    expect(declared.inputs("leave")).toEqual({
        name: "leave-raft",
        autoscalingGroupName: CLUSTER,
        lifecycleTransition: "autoscaling:EC2_INSTANCE_TERMINATING",
        heartbeatTimeout: 300,
        defaultResult: "CONTINUE",
    });
});

test("the launch template, whole", async () => {
    const settings = {
        product: "openbao" as const,
        binary: { path: "/usr/bin/bao" },
        clusterName: CLUSTER,
        nodes: 5 as const,
        region: "eu-west-3",
        serverName: SERVER_NAME,
        lifecycleHook: "leave-raft",
        joinHook: "join-raft",
        rolling: true,
        telemetry: false,
        kmsKeyArn: KEY_ARN,
        tlsSecretArn: SECRET_ARN,
        audit: { logGroup: `${CLUSTER}-audit`, file: "/var/log/openbao/audit.log" },
    };
    expect(declared.inputs("template")).toEqual({
        description: "A node of the Vault cluster",
        imageId: "ami-1",
        iamInstanceProfile: { arn: `arn:${CLUSTER}-profile` },
        metadataOptions: {
            httpEndpoint: "enabled",
            httpTokens: "required",
            httpPutResponseHopLimit: 1,
            httpProtocolIpv6: "disabled",
            instanceMetadataTags: "disabled",
        },
        networkInterfaces: [
            {
                deviceIndex: 0,
                associatePublicIpAddress: "false",
                deleteOnTermination: "true",
                securityGroups: [`${CLUSTER}-node-access-id`],
            },
        ],
        blockDeviceMappings: [
            {
                deviceName: "/dev/sda1",
                ebs: { encrypted: "true", volumeType: "gp3", volumeSize: 20, deleteOnTermination: "true" },
            },
        ],
        userData: buildUserData(settings),
        tagSpecifications: [
            { resourceType: "volume", tags: { Name: CLUSTER, [JOIN_TAG]: CLUSTER } },
            {
                resourceType: "instance",
                tags: {
                    Name: CLUSTER,
                    [JOIN_TAG]: CLUSTER,
                    "portcullis:release": await settled(declared.cluster.nodeRelease),
                },
            },
            { resourceType: "network-interface", tags: { Name: CLUSTER, [JOIN_TAG]: CLUSTER } },
        ],
        updateDefaultVersion: true,
        tags: {},
    });
});

test("the template itself puts `tags` on all that a launch creates", async () => {
    const { inputs } = await declare(tls, { tags: { CostCenter: "42" } });
    expect(inputs("template").tagSpecifications).toMatchObject(
        ["volume", "instance", "network-interface"].map((resourceType) => ({
            resourceType,
            tags: { CostCenter: "42" },
        })),
    );
});

test("user data is encoded exactly once, is what cloud-init reads, and is small enough", () => {
    const encoded = String(declared.inputs("template").userData);
    const packed = Buffer.from(encoded, "base64");
    expect(packed.toString("base64")).toBe(encoded);
    expect(gunzipSync(packed).toString().startsWith("#cloud-config\n")).toBe(true);
    expect(packed.length).toBeLessThanOrEqual(16_384);
});

test("a deployed template tells its product and seal key, also uncompressed as the first release wrote it", () => {
    const encoded = String(declared.inputs("template").userData);
    const plain = gunzipSync(Buffer.from(encoded, "base64")).toString("base64");
    for (const text of [encoded, plain])
        expect(parseSettings(text)).toMatchObject({ product: "openbao", kmsKeyArn: KEY_ARN });
    expect(parseSettings(btoa("#!/bin/sh\n"))).toBeUndefined();
});

test("volumes get a key of their own, which makes another release", async () => {
    const volumeKeyArn = "arn:aws:kms:eu-west-3:111122223333:key/0a1b2c3d";
    const other = await declare(tls, { volumeKeyArn });
    expect(other.inputs("template").blockDeviceMappings).toMatchObject([
        { ebs: { encrypted: "true", kmsKeyId: volumeKeyArn } },
    ]);
    expect(await settled(other.cluster.nodeRelease)).not.toBe(await settled(declared.cluster.nodeRelease));
});

test("tags, clients, access and the order of keys or subnets make no other release", async () => {
    const releaseWith = async (changes: Partial<VaultClusterArgs>) =>
        settled((await declare(tls, changes)).cluster.nodeRelease);
    expect(
        await releaseWith({
            binary: { version: "2.6.2", path: "/usr/bin/bao" },
            tags: { team: "platform" },
            clients: { cidrs: ["10.1.0.0/16"] },
            enableSsm: true,
            onDemandBase: 3,
            subnets: clusterArgs(tls).subnets.toReversed(),
            upgrades: { wait: false },
        }),
    ).toBe(await releaseWith({ binary: { path: "/usr/bin/bao", version: "2.6.2" } }));
});

describe("the image", () => {
    const asked = async (image: VaultClusterArgs["image"]): Promise<unknown[]> => {
        const calls: unknown[] = [];
        await childrenWith((opts) => new VaultCluster(CLUSTER, { ...clusterArgs(tls), image }, opts), {
            outputs,
            functions,
            onCall: ({ token, inputs }) => {
                if (token === "aws:ec2/getAmi:getAmi") calls.push(inputs);
            },
        });
        return calls;
    };

    test("is the newest of its owner and name, on EBS", async () => {
        expect(await asked({ owner: "self", name: "hardened-*", architecture: "arm64" })).toEqual([
            {
                owners: ["self"],
                mostRecent: true,
                filters: [
                    { name: "name", values: ["hardened-*"] },
                    { name: "architecture", values: ["arm64"] },
                    { name: "root-device-type", values: ["ebs"] },
                    { name: "virtualization-type", values: ["hvm"] },
                ],
            },
        ]);
    });

    test("by its id is looked up for its root device, so that the encrypted volume is the root", async () => {
        expect(await asked({ id: "ami-2" })).toEqual([
            { filters: [{ name: "image-id", values: ["ami-2"] }], includeDeprecated: true },
        ]);
    });
});

test("one node for development: the same, with room for its replacement", async () => {
    const dev = await declare(tls, {
        mode: "development",
        instanceTypes: ["t3.small"],
        subnets: [{ id: "subnet-a", availabilityZone: "eu-west-3a" }],
        onDemandBase: 1,
    });
    expect(dev.inputs("group")).toMatchObject({
        minSize: 1,
        desiredCapacity: 1,
        maxSize: 2,
        instanceMaintenancePolicy: { minHealthyPercentage: 100, maxHealthyPercentage: 200 },
        mixedInstancesPolicy: {
            instancesDistribution: { onDemandBaseCapacity: 1, onDemandPercentageAboveBaseCapacity: 0 },
        },
    });
    expect(dev.cluster.initialization).toMatchObject({ nodes: 1, autopilot: {} });
});

test("nothing starts before what it needs, and nothing that it needs goes before it", () => {
    const { found } = declared;
    expect(declared.child("template").dependsOn).toEqual([`${CLUSTER}-release`]);
    expect(found.find(({ name }) => name === `${CLUSTER}-group`)?.dependsOn.sort()).toEqual(
        [
            ...["balancer-from-10.0.0.0/16", "balancer-to-node", "node-api-from-balancer"],
            ...["node-api-from-node", "node-api-to-node", "node-cluster-from-node", "node-cluster-to-node"],
            ...["node-https-to-0.0.0.0/0", "role-audit", "role-policy", "service-version", "tls-version"],
        ].map((suffix) => `${CLUSTER}-${suffix}`),
    );
});
