/** A deliberately wrong order is caught by the same watch: rules retired with nothing proven and nobody protected. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { OutscaleAccount } from "../../../emulators/outscale";
import { OutscaleError } from "../../../provider/outscale/api/client";
import { OFFICE } from "../../support/outscale/account-program";
import { OUTSIDE, putRule } from "../../support/outscale/outscale";
import type { Graph } from "../../support/shared/components/graph";
import { explore, GateFell, prepare } from "./run";
import { account, scenarios } from "./scenarios";

/**
 * The graph with the retirement of the world's rule cut loose from the proof, and told to spare nobody but Cockpit,
 * which keeps a rule of its own.
 */
function cutLoose(graph: Graph): Graph {
    return graph
        .filter((node) => !["account-cockpit-rule", "account-settled"].includes(node.name))
        .map((node) => {
            if (node.token !== "outscale:RetiredApiAccessRule") return node;
            const { proof: _proof, plan: _plan, clientCertificates: _certificates, ...inputs } = node.inputs;
            return {
                ...node,
                inputs: { ...inputs, protect: [{ name: "cockpit", sourceIp: "46.231.144.177" }] },
                dependencies: node.dependencies.filter((name) => name.endsWith("-record")),
            };
        });
}

describe("a deliberately wrong order", function () {
    it("is caught: the gate falls in some order", async () => {
        const [first] = await scenarios();
        assert.ok(first);
        const target = cutLoose(await account());
        // Pulumi keeps a way in, or its own guard would refuse the retirement.
        const scenario = { ...first, name: "the wrong order", target, addresses: [OFFICE] };
        const prepared = await prepare(first);
        const held = new OutscaleAccount();
        held.restore(prepared.account);
        putRule(held, { ipRanges: [OUTSIDE] });
        const point = { ...prepared, account: held.snapshot(), scenario };
        const fallen: number[] = [];
        for (let seed = 1; seed <= 30; seed += 1) {
            try {
                await explore(point, { seed, crashes: [], parallel: 1, refreshAfterCrash: false });
            } catch (error) {
                if (error instanceof GateFell) fallen.push(seed);
                // A provider that has locked itself out fails as well, and Cockpit's rule is not retired here.
                else if (!(error instanceof OutscaleError || error instanceof assert.AssertionError))
                    throw error;
            }
        }
        assert.notEqual(fallen.length, 0, "thirty wrong orders went unnoticed");
        console.log(`        caught in ${fallen.length} of 30 orders`);
    });
});
