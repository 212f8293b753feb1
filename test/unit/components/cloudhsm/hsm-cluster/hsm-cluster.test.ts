/** HsmCluster under mocks: what it is made of in each stage, what is protected, and what it hands on. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { HsmClusterArgs } from "../../../../../components/cloudhsm/hsm-cluster/args";
import { HsmCluster } from "../../../../../components/cloudhsm/hsm-cluster/hsm-cluster";
import { findDependencies } from "../../../../../components/shared/pulumi/output-dependencies";
import { childrenWith, settled, type Child } from "../../../../support/shared/components/children";
import { ceremony, LEAST } from "./fixture";

const { requests, cluster, issuer } = ceremony();
const signed = { cluster, authority: issuer };

async function declare(args: Partial<HsmClusterArgs>, state: string, told: object = {}) {
    let made: HsmCluster | undefined;
    const found = await childrenWith((opts) => (made = new HsmCluster("keys", { ...LEAST, ...args }, opts)), {
        outputs: ({ name }) => ({ region: "eu-west-3", securityGroupId: "sg-own", ipAddress: `ip-${name}` }),
        functions: {
            "aws:cloudhsmv2/getCluster:getCluster": { clusterState: state, clusterCertificates: [told] },
        },
    });
    if (made === undefined) throw new Error("nothing was made");
    return { made, found };
}

const inputsOf = (found: readonly Child[], name: string) => found.find((each) => each.name === name)?.inputs;

test("before its request is signed, it is the cluster, one HSM and the rules of clients", async () => {
    const args = {
        clientSecurityGroupIds: { runner: "sg-0c" },
        tags: { team: "keys" },
        backupRetentionDays: 30,
    };
    const { made, found } = await declare(args, "UNINITIALIZED", { clusterCsr: requests[0] });
    expect(found.map(({ name, type, isProtected }) => [name, type, isProtected]).sort()).toEqual([
        ["keys", "portcullis:index:HsmCluster", false],
        ["keys-access", expect.stringMatching(/:AccessRecord$/), true],
        ["keys-client-runner", "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule", false],
        ["keys-cluster", "aws:cloudhsmv2/cluster:Cluster", true],
        ["keys-hsm-1", "aws:cloudhsmv2/hsm:Hsm", true],
    ]);
    expect(inputsOf(found, "keys-cluster")).toEqual({
        hsmType: "hsm2m.medium",
        mode: "FIPS",
        subnetIds: LEAST.subnetIds,
        tags: { team: "keys" },
    });
    expect(inputsOf(found, "keys-hsm-1")).toEqual({ clusterId: "keys-cluster-id", subnetId: "subnet-0a" });
    expect(inputsOf(found, "keys-client-runner")).toMatchObject({
        securityGroupId: "sg-own",
        referencedSecurityGroupId: "sg-0c",
        ipProtocol: "tcp",
        fromPort: 2223,
        toPort: 2225,
    });
    expect(await settled(made.certificateRequest)).toBe(requests[0]);
    expect(await settled(made.nextStep)).toContain("portcullis sign root");
    expect(made.initializeCommand).toBeUndefined();
    expect(made.whenActive(() => "declared")).toBeUndefined();
});

test("with certificates that are right, it gives the command that uploads these and no others", async () => {
    const { made, found } = await declare({ signed }, "UNINITIALIZED", { clusterCsr: requests[0] });
    expect(found).toHaveLength(4);
    expect(made.initializeCommand && (await settled(made.initializeCommand))).toBe(
        `aws cloudhsmv2 initialize-cluster --region eu-west-3 --cluster-id keys-cluster-id --signed-cert='${cluster.trim()}' --trust-anchor='${issuer.trim()}'`,
    );
});

test("once active, it has all HSMs, then the key store, whose password is secret, and declares what hangs on it", async () => {
    const password = pulumi.secret("Kmsuser0123456789");
    const args = { signed, activated: true, hsmCount: 3, customKeyStore: { password } };
    const { made, found } = await declare(args, "ACTIVE", { clusterCertificate: cluster });
    const hsms = found.filter(({ name }) => name.startsWith("keys-hsm-"));
    expect(Object.fromEntries(hsms.map(({ name, isProtected }) => [name, isProtected]))).toEqual({
        "keys-hsm-1": true,
        "keys-hsm-2": true,
        "keys-hsm-3": false,
    });
    expect(inputsOf(found, "keys-hsm-3")).toEqual({ clusterId: "keys-cluster-id", subnetId: "subnet-0a" });
    const store = found.find(({ name }) => name === "keys-key-store");
    expect(store).toMatchObject({
        isProtected: true,
        dependsOn: ["keys-hsm-1", "keys-hsm-2", "keys-hsm-3"],
        secretOutputs: ["keyStorePassword"],
        secretInputs: ["keyStorePassword"],
        inputs: { customKeyStoreName: "project-stack-keys", trustAnchorCertificate: issuer },
    });
    const active = made.whenActive((one) => one);
    expect(active && (await settled(active.hsmAddresses))).toEqual([
        ...["ip-keys-hsm-1", "ip-keys-hsm-2", "ip-keys-hsm-3"],
    ]);
    expect(await settled(made.nextStep)).toBe("");
    expect(made.connectKeyStoreCommand && (await settled(made.connectKeyStoreCommand))).toBe(
        "aws kms connect-custom-key-store --region eu-west-3 --custom-key-store-id keys-key-store-id",
    );
});

test("faults of types, values and IDs are named at once", async () => {
    const args = { subnetIds: ["vpc-1", pulumi.output("subnet-0b")], hsmCount: 0, activated: "yes" };
    // Programs without types may give anything.
    await expect(declare(args as unknown as HsmClusterArgs, "ACTIVE")).rejects.toThrow(
        /3 reasons:\n {2}- activated: .*\n {2}- subnetIds\[0\]: Invalid.*\n {2}- hsmCount: /,
    );
});

test("what `whenActive` declares waits for every HSM and client rule, but not for the key store", async () => {
    const customKeyStore = { password: pulumi.secret("Kmsuser0123456789") };
    const args = {
        signed,
        activated: true,
        hsmCount: 3,
        customKeyStore,
        clientSecurityGroupIds: { runner: "sg-0c" },
    };
    const { made } = await declare(args, "ACTIVE", { clusterCertificate: cluster });
    for (const output of ["clusterId", "hsmAddresses"] as const) {
        const awaited = await findDependencies(made.whenActive((active) => active[output]));
        const urns = await Promise.all(awaited.map(({ urn }) => settled(urn)));
        expect(urns.map((urn) => urn.split("::keys-").at(-1)).sort()).toEqual([
            "client-runner",
            "cluster",
            "hsm-1",
            "hsm-2",
            "hsm-3",
        ]);
    }
});
