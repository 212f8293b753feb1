/** Tests what the Vault components leave after a destroy, and what a later deployment makes of it. */
import { beforeAll, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { VaultBackup, type VaultBackupArgs } from "../../../../sdk/kubernetes";
import { deploy } from "../../../../sdk/testing";
import { VaultAccess, VaultCluster, VaultPki, type VaultClusterArgs } from "../../../../sdk/vault";
import { clusterArgs, tlsFiles, type TlsFixture } from "../../../support/vault/cluster/cluster-arguments";
import { backup } from "../../../support/vault/snapshot/backup-arguments";
import {
    recordOptions,
    scriptProviders,
    useQuietConsole,
    type Lookups,
} from "../../../unit/components/vault/scripted-providers";
import { LEAST } from "../../../unit/components/vault/vault-pki/fixture";

let tls: TlsFixture;
useQuietConsole();
beforeAll(async () => {
    tls = await tlsFiles();
});

const seal = { replicaRegions: ["eu-central-1"] };
const declareCluster = (changes: Partial<VaultClusterArgs>, opts?: pulumi.ComponentResourceOptions) => () => {
    new VaultCluster("vault", { ...clusterArgs(tls), deletionProtection: false, ...changes }, opts);
};
const declareBackup = (changes: Partial<VaultBackupArgs>, opts?: pulumi.ComponentResourceOptions) => () => {
    const copyTo = { region: "eu-central-1" };
    new VaultBackup(
        "backup",
        backup(tls.authorities, { copyTo, clusterName: "main", deletionProtection: false, ...changes }),
        opts,
    );
};

test.each<[Partial<VaultClusterArgs>, string[]]>([
    [{}, ["vault-key", "vault-audit"]],
    [{ mode: "development" }, []],
    [{ mode: "development", seal }, ["vault-key", "vault-key-eu-central-1"]],
])("a cluster with %j leaves %j", async (changes, retained) => {
    const { opts, listWith } = recordOptions();
    await deploy(declareCluster(changes, opts));
    expect(listWith("retainOnDelete")).toEqual(retained);
});

test("a region that still has a replica is refused, with the way to take it back", async () => {
    const stack = await deploy(declareCluster({ seal: { replicaRegions: [] } }));
    const adoptKeyArn = String(stack.resources.find(({ name }) => name === "vault-key")?.outputs.arn);
    const add = (getKey: Lookups[string], more = {}) =>
        stack.preview(declareCluster({ seal, ...more }), scriptProviders({ getKey }));
    await expect(add({ keyState: "Enabled" })).rejects.toThrow(`adoptKeyArn: "${adoptKeyArn}"`);
    await expect(add({ keyState: "PendingDeletion" })).rejects.toThrow("cancel-key-deletion");
    await add({ keyState: "Enabled" }, { adoptKeyArn });
    await add(new Error("NotFoundException"));
    for (const error of ["AccessDenied", "ThrottlingException"])
        await expect(add(new Error(error))).rejects.toThrow(`has a replica in eu-central-1: ${error}`);
});

test("the DNS record stays unless it is known to lead to this cluster", async () => {
    const dns = { privateZoneId: "Z1" };
    const stack = await deploy(declareCluster(dns));
    const isRetained = async (getRecords: Lookups[string]) => {
        let result: pulumi.ResourceTransformResult | undefined;
        await stack.preview(async () => {
            // Only an engine runs transforms, so take the record's, and run it here.
            let transform: pulumi.ResourceTransform | undefined;
            const engine = jest.spyOn(pulumi.runtime, "getEngine").mockReturnValue({} as never);
            const take: pulumi.ResourceTransformation = ({ name, props, opts }) => {
                if (name === "vault-dns") transform = opts.transforms?.[0];
                return { props, opts: { ...opts, transforms: [] } };
            };
            declareCluster(dns, { transformations: [take] })();
            engine.mockRestore();
            result = await transform?.({ name: "vault-dns", type: "", custom: true, props: {}, opts: {} });
        }, scriptProviders({ getRecords }));
        return result?.opts.retainOnDelete === true;
    };
    const aliasOf = (dnsName: unknown) => ({ resourceRecordSets: [{ type: "A", aliasTarget: { dnsName } }] });
    const balancer = stack.resources.find(({ name }) => name === "vault-lb")?.outputs.dnsName;
    expect(await isRetained(aliasOf(balancer))).toBe(false);
    expect(await isRetained(aliasOf("second.example.org"))).toBe(true);
    expect(await isRetained(new Error("AccessDenied"))).toBe(true);
});

test("what is in Vault goes with the cluster of its address, and with no other", async () => {
    const { opts, listWith, findOptions } = recordOptions();
    let cluster: VaultCluster | undefined;
    await deploy(() => {
        cluster = new VaultCluster("vault", clusterArgs(tls));
        const address = cluster.url;
        const { workloadRoles: roles } = new VaultPki("pki", { ...LEAST, address, workloads: {} }, opts);
        new VaultAccess(
            "access",
            { address, workloads: { eks: { issuer: "https://oidc.example.org", roles } } },
            opts,
        );
        new VaultPki("elsewhere", { ...LEAST, mount: "other" }, opts);
    });
    expect(listWith("deletedWith")).toEqual(["pki", "access"]);
    expect(findOptions("pki")?.deletedWith === cluster).toBe(true);
});

test("the copy stays whole, and a new stack must adopt it before it gets a key", async () => {
    const { opts, listWith } = recordOptions();
    const stack = await deploy(declareBackup({}, opts));
    const storage = stack.resources.filter(
        ({ name, type }) => /^aws:(s3|kms)/.test(type) && name.includes("-copy-"),
    );
    expect(storage).toHaveLength(8);
    expect(listWith("retainOnDelete").sort()).toEqual(storage.map(({ name }) => name).sort());

    const policy = storage.find(({ name }) => name.endsWith("-policy"))?.inputs.policy;
    const aws = scriptProviders({ getBucketPolicy: { policy } });
    await expect(deploy(declareBackup({}), aws)).rejects.toThrow(/exists already.*adopt: true/);
    expect(aws.changed).toEqual([]);
    await deploy(declareBackup({ adopt: true }), aws);
    expect((await stack.preview(declareBackup({}), aws)).changes).toEqual([]);
});

test("nothing is created while it is unknown whether the copy's bucket exists", async () => {
    for (const error of ["AccessDenied on the bucket nosuch-corp", "SlowDown"]) {
        const aws = scriptProviders({ getBucketPolicy: new Error(error) });
        await expect(deploy(declareBackup({}), aws)).rejects.toThrow(`exists already: ${error}`);
        expect(aws.changed).toEqual([]);
    }
    await deploy(declareBackup({}), scriptProviders({ getBucketPolicy: new Error("NoSuchBucket") }));
});

test("a bucket with a policy of its own is refused as the copy, until its key is given", async () => {
    const policy = JSON.stringify({ Statement: [{ Sid: "Theirs" }] });
    const aws = scriptProviders({ getBucketPolicy: { policy } });
    const copyTo = { region: "eu-central-1", bucketName: "company-archive" };
    await expect(deploy(declareBackup({ copyTo }), aws)).rejects.toThrow(
        /another copyTo.bucketName.*copyTo.kmsKeyArn/,
    );
    const kmsKeyArn = "arn:aws:kms:eu-central-1:123456789012:key/11111111-2222-3333-4444-555555555555";
    await deploy(declareBackup({ copyTo: { ...copyTo, kmsKeyArn } }), aws);
});
