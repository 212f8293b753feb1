/** Which deployments of a VaultCluster wait for nodes, and what waits with them. */
import { expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { VaultCluster } from "../../../../../../components/vault/vault-cluster/vault-cluster";
import { deploy } from "../../../../../../sdk/testing";
import { CLUSTER, clusterArgs, tlsFiles } from "../../../../../support/vault/cluster/cluster-arguments";
import { scriptProviders, useQuietConsole } from "../../../../../unit/components/vault/scripted-providers";
import { describeRunning } from "../running";

useQuietConsole();

class Dependent extends pulumi.CustomResource {}

/** Deploys three nodes. The result updates the stack, and adds two resources that need the cluster. */
async function deployCluster() {
    const args = { ...clusterArgs(await tlsFiles()), upgrades: { nodeTimeout: "1s" } };
    const stack = await deploy(() => {
        new VaultCluster(CLUSTER, { ...args, nodes: 3 });
    });
    return async (nodes: 3 | 5, count: (isGroupUpdated: boolean) => number) => {
        const { mocks, changed } = scriptProviders({
            ...describeRunning(stack),
            getInstances: (): { ids: string[] } => ({
                ids: Array.from(
                    { length: count(changed.includes(`${CLUSTER}-group`)) },
                    (_, index) => `i-${index}`,
                ),
            }),
        });
        const program = (): void => {
            const cluster = new VaultCluster(CLUSTER, { ...args, nodes });
            new Dependent("test:index:Dependent", "by-option", {}, { dependsOn: cluster });
            new Dependent("test:index:Dependent", "by-url", { url: cluster.url });
        };
        const error = await stack.update(program, { mocks }).then(() => "", String);
        return { error, dependents: changed.filter((name) => name.startsWith("by-")).length, changed };
    };
}

test("growing fails until all nodes run, and holds back what needs the cluster", async () => {
    const update = await deployCluster();
    const failure = { error: expect.stringContaining("has 4 of 5 nodes"), dependents: 0 };
    expect(await update(5, () => 4)).toMatchObject(failure);
    expect(await update(5, () => 4)).toMatchObject(failure);
    expect(await update(5, (isUpdated) => (isUpdated ? 5 : 4))).toMatchObject({ error: "", dependents: 2 });
}, 60_000);

test("a running cluster may lack a node, but not all", async () => {
    const update = await deployCluster();
    expect((await update(3, () => 2)).changed.toSorted()).toEqual(["by-option", "by-url"]);
    expect((await update(3, () => 0)).error).toContain("has 0 of 3 nodes");
}, 60_000);

test("a wait that may not list instances warns", async () => {
    const update = await deployCluster();
    const warnings = jest.spyOn(console, "warn").mockReturnValue();
    const { error } = await update(5, (isUpdated) => {
        if (isUpdated) throw new Error("UnauthorizedOperation");
        return 3;
    });
    expect(error).toBe("");
    expect(warnings.mock.calls.join()).toMatch(/not check that the nodes.*ec2:DescribeInstances/);
}, 60_000);
