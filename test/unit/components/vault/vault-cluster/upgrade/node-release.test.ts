/** The names that a preview gives to the changed settings of a cluster's nodes. */
import { expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { VaultClusterArgs } from "../../../../../../components/vault/vault-cluster/args";
import type { ClusterSettings } from "../../../../../../components/vault/vault-cluster/schema";
import {
    createNodeRelease,
    type NodeInputs,
} from "../../../../../../components/vault/vault-cluster/upgrade/node-release";
import type { Rollout } from "../../../../../../components/vault/vault-cluster/upgrade/rollout";
import { deploy } from "../../../../../../sdk/testing";
import { CLUSTER, clusterArgs } from "../../../../../support/vault/cluster/cluster-arguments";
import { useQuietConsole } from "../../scripted-providers";
import { parseAndPlan, UNCHECKED_TLS } from "../parse";

interface Version {
    readonly args?: Partial<VaultClusterArgs>;
    /** Settings that the nodes do not have yet, as a later release might add them. */
    readonly added?: object;
}

const declare =
    ({ args, added }: Version) =>
    () => {
        const planned = parseAndPlan(CLUSTER, { ...clusterArgs(UNCHECKED_TLS), ...args });
        const plan = { ...planned, settings: { ...planned.settings, ...added } };
        const parent = new pulumi.ComponentResource("test:index:Cluster", CLUSTER);
        // The casts are safe: these are the properties that a NodeRelease without a snapshot reads.
        const image = pulumi.output({ id: "ami-1", name: "ubuntu", architecture: "x86_64" });
        createNodeRelease(
            { name: CLUSTER, parent, tags: {}, protection: {} },
            { upgrades: {} } as ClusterSettings,
            {
                plan,
                image: image as unknown as NodeInputs["image"],
                userData: pulumi.output(JSON.stringify(plan.settings)),
                volumes: pulumi.output([]),
                volumeKeyArn: undefined,
            },
            {
                region: pulumi.output("eu-west-3"),
                subnetIds: pulumi.output(["subnet-a"]),
                instanceTypes: pulumi.output(["m6i.large"]),
            },
            pulumi.output({ declaresRefresh: true, refreshes: 0 } as Rollout),
            [],
        );
    };

useQuietConsole();

test.each<[string, Version, Version]>([
    ["logLevel", {}, { added: { logLevel: "debug" } }],
    ["logLevel", { added: { logLevel: "debug" } }, { added: { logLevel: "info" } }],
    ["logLevel", { added: { logLevel: "debug" } }, {}],
    ["limits", { added: { limits: { requests: 1 } } }, { added: { limits: { requests: 2 } } }],
    ["ui", {}, { args: { ui: true } }],
    ["ui", { args: { ui: true } }, { args: { ui: false } }],
    ["nodes, volumeSize", {}, { args: { nodes: 7, volumeSize: 30 } }],
])("names %s between %j and %j", async (names, before, after) => {
    const stack = await deploy(declare(before));
    const log = jest.spyOn(console, "log");
    await stack.preview(declare(after));
    expect(log.mock.calls.join("\n")).toContain(`Changed: ${names}.`);
});

test("a new setting that is not set changes nothing", async () => {
    const stack = await deploy(declare({}));
    const { changes } = await stack.preview(declare({ added: { logLevel: undefined } }));
    expect(changes).toEqual([]);
});
