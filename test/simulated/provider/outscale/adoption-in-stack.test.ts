/** Removing a resource leaves its object in the account if another resource of the stack has adopted it. */
import { readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { outscale } from "../../../../sdk";
import { deploy } from "../../../../sdk/testing";

const caPem = readFileSync("test/fixtures/released-38d4f59/root.pem", "utf8");

test.each<[string, (name: string, args: { adoptId?: string }) => { id: unknown }]>([
    ["key", (name, args) => new outscale.AccessKey(name, args)],
    ["rule", (name, args) => new outscale.ApiAccessRule(name, { ipRanges: ["192.0.2.0/24"], ...args })],
    ["CA", (name, args) => new outscale.Ca(name, { caPem, ...args })],
])("a %s stays", async (_kind, declare) => {
    for (const overlaps of [false, true]) {
        const stack = await deploy(() => ({ id: declare("old", {}).id }));
        const args = { adoptId: String(stack.outputs.id) };
        if (overlaps) await stack.update(() => ({ ids: [declare("old", {}).id, declare("new", args).id] }));
        await stack.update(() => void declare("new", args));
        // Only an object that exists can be adopted.
        await stack.update(() => ({ ids: [declare("new", args).id, declare("probe", args).id] }));
        expect(stack.outputs.ids).toEqual([args.adoptId, args.adoptId]);
    }
});
