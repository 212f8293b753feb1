/** Tests that a new release is no upgrade, which would need a snapshot, for a cluster that has never had a node. */
import { expect, test } from "@jest/globals";
import type * as pulumi from "@pulumi/pulumi";
import { planUpgrade } from "../../../../../../components/vault/vault-cluster/upgrade/upgrade";
import { CLUSTER, clusterArgs } from "../../../../../support/vault/cluster/cluster-arguments";
import { parseAndPlan, UNCHECKED_TLS } from "../parse";

test.each([
    [undefined, 0],
    ["openbao", 1],
])(
    "without a group, and with the deployed product %s, %i refreshes are requested",
    async (product, count) => {
        const desired = { digest: "new", tagsDigest: "", subnetIds: [], instanceTypes: [] };
        const last = {
            ...desired,
            digest: "old",
            moves: 0,
            revision: 0,
            refreshes: 0,
            declaresRefresh: true,
        };
        const history = { isOwned: true, product, nodes: undefined, rollout: last };
        // The cast is safe: without a group, nothing is looked up.
        const parent = {} as pulumi.Resource;
        const plan = parseAndPlan(CLUSTER, clusterArgs(UNCHECKED_TLS));
        const { rollout } = await planUpgrade(parent, plan, { group: undefined, history }, desired);
        expect(rollout).toMatchObject({ refreshes: count, declaresRefresh: count > 0 });
    },
);
