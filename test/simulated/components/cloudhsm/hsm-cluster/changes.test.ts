/** Tests the changes that a deployed HsmCluster refuses, most of which would lose keys. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { beforeAll, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { HsmCluster, type HsmClusterArgs } from "../../../../../sdk/cloudhsm";
import { deploy } from "../../../../../sdk/testing";
import { hsmRequest } from "../../../../support/cloudhsm/hsm-control-plane";
import { makeHolders, type Holders } from "../../../../support/shared/holders";
import { useTemporaryFolders } from "../../../../unit/cleanup";
import { deployWatched, useSilentConsole, type WatchedStack } from "../../aws/watched-stack";

useSilentConsole();
import { LEAST } from "../../../../unit/components/cloudhsm/hsm-cluster/fixture";

const createFolder = useTemporaryFolders();
const PASSWORD = "purplemonkey53";

let holders: Holders;
let deployed: WatchedStack;
const declare =
    (change: () => object = () => ({}), name = "keys") =>
    () => {
        const args: HsmClusterArgs = {
            ...LEAST,
            signed: {
                cluster: holders.alice.certificatePem,
                authority: holders.authorities.a.certificatePem,
            },
            activated: true,
            clientSecurityGroupIds: { runner: "sg-0a", app: "sg-0b" },
            customKeyStore: { password: pulumi.secret(PASSWORD) },
            ...change(),
        };
        new HsmCluster(name, args, { aliases: name === "keys" ? [] : [{ name: "keys" }] });
    };
beforeAll(async () => {
    holders = await makeHolders();
    deployed = await deployWatched(declare());
});

test.each<[string, () => object, string]>([
    ["other subnets", () => ({ subnetIds: ["subnet-0a", "subnet-0c"] }), "none of the keys"],
    [
        "a step back from active",
        () => ({ signed: undefined, activated: false, customKeyStore: undefined }),
        "deployed as active",
    ],
    [
        "other subnets in one output",
        () => ({ subnetIds: pulumi.output(["subnet-0a", "subnet-0c"]), hsmCount: 2 }),
        "none of the keys",
    ],
    [
        "another authority's certificate in an output",
        () => ({
            signed: {
                cluster: pulumi.output(holders.aliceOfB.certificatePem),
                authority: holders.authorities.a.certificatePem,
            },
        }),
        "not signed by the key of",
    ],
    [
        "a lock-out through a secret output",
        () => ({ clientSecurityGroupIds: { runner: pulumi.secret("sg-0c") } }),
        "lock out",
    ],
    ["a single HSM", () => ({ hsmCount: 1, customKeyStore: undefined }), "second HSM would be deleted"],
    ["dropping the key store", () => ({ customKeyStore: undefined }), "key store would be deleted"],
    [
        "another authority",
        () => ({
            signed: {
                cluster: holders.aliceOfB.certificatePem,
                authority: holders.authorities.b.certificatePem,
            },
        }),
        "would be replaced",
    ],
    [
        "a password that is no secret",
        () => ({ customKeyStore: { password: pulumi.output("greenmonkey54") } }),
        "plain text in the state",
    ],
    [
        "an invalid ID in an output",
        () => ({ clientSecurityGroupIds: { runner: "sg-0a", app: pulumi.output("vpc-1") } }),
        "Invalid security group ID",
    ],
    [
        "exchanged labels of clients",
        () => ({ clientSecurityGroupIds: { runner: "sg-0b", app: "sg-0a" } }),
        "a label that is not in use",
    ],
])("refuses %s", (_case, change, reason) => deployed.expectRefusal(declare(change), reason));

test("refuses a new name that would rename the key store", () =>
    deployed.expectRefusal(declare(undefined, "renamed"), /customKeyStore\.name: .*"project-stack-keys"/));

test.each<[string, () => Record<string, unknown>, string]>([
    ["is not active", () => ({ clusterState: "INITIALIZED" }), "reports the state INITIALIZED"],
    [
        "has another certificate",
        () => ({ clusterCertificates: [{ clusterCertificate: holders.bob.certificatePem }] }),
        "initialised with a different certificate",
    ],
    [
        "has a request with another key",
        () => ({ clusterCertificates: [{ clusterCsr: hsmRequest(createFolder()) }] }),
        "not the one in the cluster's CSR",
    ],
])("adds no HSM to a cluster that %s", (_case, describeCluster, reason) =>
    deployed.expectRefusal(
        declare(() => ({ hsmCount: 3 })),
        reason,
        { call: ({ token }) => (token.endsWith(":getCluster") ? describeCluster() : undefined) },
    ),
);

test("takes a secret certificate, and keeps a secret list of subnets secret", async () => {
    const change = () => ({
        subnetIds: pulumi.secret(LEAST.subnetIds),
        hsmCount: 2,
        signed: {
            cluster: pulumi.secret(holders.alice.certificatePem),
            authority: holders.authorities.a.certificatePem,
        },
    });
    const received = new Map<string, { subnetIds?: unknown; subnetId?: unknown }>();
    await deploy(declare(change), {
        mocks: { newResource: ({ name, inputs }) => void received.set(name, inputs as object) },
    });
    expect(pulumi.runtime.isRpcSecret(received.get("keys-cluster")?.subnetIds)).toBe(true);
    expect(pulumi.runtime.isRpcSecret(received.get("keys-hsm-2")?.subnetId)).toBe(true);
});

test("replaces nothing for reordered subnets and a renamed label", async () => {
    const stack = await deployWatched(declare());
    const change = {
        subnetIds: LEAST.subnetIds.toReversed(),
        clientSecurityGroupIds: { ci: "sg-0a", app: "sg-0b" },
    };
    // The mocks compare the cluster's subnets as a list; AWS takes them as a set.
    expect(await stack.update(declare(() => change))).toEqual(["keys-cluster"]);
});

test("refuses a password that the state has, but that KMS has not accepted", async () => {
    const setPassword = declare(() => ({ customKeyStore: { password: pulumi.secret("greenmonkey54") } }));
    // A failed update saves the key store's new password, but not the record of what was sent.
    const stack = await deployWatched(() => {
        pulumi.runtime.registerStackTransformation(({ type, resource }) => {
            if (!type.endsWith(":SentPassword")) return undefined;
            const register = (Reflect.get(resource, "registerOutputs") as (outputs: object) => void).bind(
                resource,
            );
            Reflect.set(resource, "registerOutputs", () => {
                register({ keyStorePassword: pulumi.secret(PASSWORD) });
            });
            return undefined;
        });
        setPassword();
    });
    await stack.expectRefusal(setPassword, "should have given this password to KMS");
});

test("records the password that KMS has accepted", () => {
    const record = deployed.stack.resources.find(({ name }) => name === "keys-sent-password");
    expect(record?.outputs).toEqual({ keyStorePassword: PASSWORD });
});

test("changes no client's rule before a lock-out is refused", async () => {
    // A late item of `protect` gives a rule that does not wait for the check the time to change.
    const resolveLate = async () => {
        for (let turn = 0; turn < 200; turn += 1) await nextTurn();
        return "sg-0a";
    };
    await deployed.expectRefusal(
        declare(() => ({ clientSecurityGroupIds: { runner: "sg-0c" }, protect: [resolveLate()] })),
        "lock out",
    );
});
