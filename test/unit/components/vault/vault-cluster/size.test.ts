/** How many nodes: tables of what is asked, and what holds for every size. */
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { decideSize, getQuorum } from "../../../../../components/vault/vault-cluster/size";
import type { VaultClusterArgs } from "../../../../../components/vault/vault-cluster/args";
import { CLUSTER, clusterArgs } from "../../../../support/vault/cluster/cluster-arguments";
import { findFaults, parseAndPlan, UNCHECKED_TLS } from "./parse";

type SizeArgs = Pick<VaultClusterArgs, "mode" | "nodes" | "onDemandBase">;

const decided = (choice: SizeArgs): unknown => {
    const faults = findFaults(choice);
    if (faults.length > 0) return faults;
    const { nodes, onDemandBase, maxInstances } = parseAndPlan(CLUSTER, {
        ...clusterArgs(UNCHECKED_TLS),
        ...choice,
    });
    return { nodes, onDemandBase, maxInstances };
};

test.each([
    [1, 1],
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
    [6, 4],
    [7, 4],
])("of %i voters %i have to be alive", (voters, least) => {
    expect(getQuorum(voters)).toBe(least);
});

test.each<[SizeArgs, object]>([
    [{ mode: "ha" }, { nodes: 5, onDemandBase: 1, maxInstances: 7 }],
    [
        { mode: "ha", onDemandBase: 0 },
        { nodes: 5, onDemandBase: 0, maxInstances: 7 },
    ],
    [
        { mode: "ha", nodes: 3 },
        { nodes: 3, onDemandBase: 1, maxInstances: 4 },
    ],
    [
        { mode: "ha", nodes: 7 },
        { nodes: 7, onDemandBase: 1, maxInstances: 10 },
    ],
    [
        { mode: "ha", onDemandBase: 3 },
        { nodes: 5, onDemandBase: 3, maxInstances: 7 },
    ],
    [
        { mode: "ha", nodes: 7, onDemandBase: 4 },
        { nodes: 7, onDemandBase: 4, maxInstances: 10 },
    ],
    [{ mode: "development" }, { nodes: 1, onDemandBase: 0, maxInstances: 2 }],
    [
        { mode: "development", nodes: 1, onDemandBase: 1 },
        { nodes: 1, onDemandBase: 1, maxInstances: 2 },
    ],
])("%j is %j", (choice, size) => {
    expect(decided(choice)).toEqual(size);
});

describe("refused", () => {
    const OFFER = "Use 3, 5 or 7; a cluster of 5 survives the loss of any two.";
    const even = (nodes: number): string =>
        `Invalid value ${nodes}. An even number tolerates no more failures than ${nodes - 1}, and has one more node that can fail. ${OFFER}`;
    const other = (nodes: number): string =>
        `Invalid value ${nodes}. Clusters have 3, 5 or 7 nodes. ${OFFER}`;

    test.each<[SizeArgs, string, string]>([
        [{ mode: "ha", nodes: 4 }, "nodes", even(4)],
        [{ mode: "ha", nodes: 2 }, "nodes", even(2)],
        [{ mode: "ha", nodes: 9 }, "nodes", other(9)],
        [{ mode: "ha", nodes: 0 }, "nodes", other(0)],
        [{ mode: "ha", nodes: 2.5 }, "nodes", other(2.5)],
        [{ mode: "ha", nodes: Number.NaN }, "nodes", other(Number.NaN)],
        [
            { mode: "ha", nodes: 1 },
            "nodes",
            `Invalid value 1. A single node survives no failure, and is only for mode "development". ${OFFER}`,
        ],
        [
            { mode: "development", nodes: 3 },
            "nodes",
            'Invalid value 3: mode "development" has a single node. Leave it out, or set mode "ha".',
        ],
        [
            { mode: "ha", onDemandBase: 4 },
            "onDemandBase",
            "Invalid value 4. Use a whole number from 0 to 3, the quorum of 5: more on-demand nodes than the quorum add no safety.",
        ],
    ])("%j", (choice, property, reason) => {
        expect(decided(choice)).toEqual([{ property, reason }]);
    });

    test.each([-1, 0.5, Number.NaN, 2])("a base of %d in mode dev", (onDemandBase) => {
        expect(decided({ mode: "development", onDemandBase })).toMatchObject([{ property: "onDemandBase" }]);
    });
});

test("what is accepted outlives a loss, and has room for each replacement to start before the old node ends", async () => {
    await fc.assert(
        fc.property(fc.integer({ min: -2, max: 12 }), fc.integer({ min: -1, max: 8 }), (nodes, base) => {
            const choice = { mode: "ha", nodes, onDemandBase: base } as const;
            if (findFaults(choice).length > 0) return;
            const size = decideSize(choice);
            expect(size.nodes).toBe(nodes);
            expect(size.nodes % 2).toBe(1);
            expect(size.nodes - getQuorum(size.nodes)).toBeGreaterThanOrEqual(1);
            expect(size.maxInstances).toBeGreaterThan(size.nodes);
            expect(size.onDemandBase).toBeLessThanOrEqual(getQuorum(size.nodes));
        }),
    );
});
