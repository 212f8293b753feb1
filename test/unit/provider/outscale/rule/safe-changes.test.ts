/** In a program without a plan, a rule's own `protect` refuses the change that would lock somebody out. */
import { beforeAll, expect, it } from "@jest/globals";
import { outscale } from "../../../../../sdk";
import { currentAuthority, type Pair } from "../../../../support/pki/certificates";
import { deployOnce } from "../account-stack";

let visitor: Pair;
let caPem: string;
beforeAll(async () => {
    const authority = await currentAuthority();
    [caPem, visitor] = [authority.certificatePem, await authority.issue("visitor")];
});

/** Retires the default rules, so that the visitor depends on one rule. Without `rule`, it leaves that one out. */
const program = (rule?: Partial<outscale.ApiAccessRuleArgs>) => () => {
    const protect = [{ name: "visitor", certificatePem: visitor.certificatePem, authorityPems: [caPem] }];
    const clientCertificates = [visitor];
    const { caId } = new outscale.Ca("gate", { caPem, clientCertificates });
    const dependsOn = new outscale.ApiAccessRule("kept", { ipRanges: ["192.0.2.1"], clientCertificates });
    if (rule === undefined) return;
    const gate = new outscale.ApiAccessRule(
        "gate",
        { caIds: [caId], protect, clientCertificates, ...rule },
        { dependsOn },
    );
    for (const [name, range] of Object.entries({ world: "0.0.0.0/0", cockpit: "46.231.144.177/32" }))
        new outscale.RetiredApiAccessRule(
            name,
            { ipRanges: [range], proof: gate.id, clientCertificates, protect },
            { retainOnDelete: true },
        );
};
const openStack = deployOnce(program({}));

it.each([
    [
        "delete the rule",
        undefined,
        /refused: delete the rule aar-\w{32} .*declare the resource again, leave visitor out of `protect`, run `pulumi up`, then remove it/,
    ],
    [
        "narrow it to other names",
        { cns: ["somebody else"] },
        /refused: change the rule aar-\w{32} .*certificate somebody else/,
    ],
    ["narrow it to an address", { ipRanges: ["192.0.2.9"] }, /refused: change the rule aar-\w{32} /],
])("refuses to %s", async (_what, rule, reason) => {
    const message = await (await openStack()).expectRefusal(program(rule));
    expect(message).toContain("This change would lock out visitor. It was not made.\n");
    expect(message).toContain("What would remain:  192.0.2.1 (project/stack kept)\n");
    expect(message).toMatch(/\n +To fix it: {10}keep [^]*\n +If you mean it: {5}\S/);
    expect(message.replaceAll(/\s+/g, " ")).toMatch(reason);
});

it("deletes the rule once a deployment has emptied its `protect`, unless Pulumi gets in by it", async () => {
    const stack = await openStack();
    await stack.expectRefusal(program());
    await stack.up(program({ protect: [] }));
    await expect(stack.up(program())).rejects.toThrow("would lock out Pulumi itself");
    stack.sourceAddress = "192.0.2.1";
    await stack.up(program());
    expect(stack.account.rules().map(({ IpRanges }) => IpRanges)).toEqual([["192.0.2.1"]]);
});

it("does not give an adopted rule its original criteria back if those lock somebody out", async () => {
    const stack = await openStack();
    const caIds = stack.account.cas().map(({ CaId }) => CaId);
    const found = { caIds, cns: [], ipRanges: ["192.0.2.9"], description: "by hand" };
    stack.resources = stack.resources.map((resource) =>
        resource.name === "gate" && resource.type.endsWith(":ApiAccessRule")
            ? { ...resource, outputs: { ...resource.outputs, found } }
            : resource,
    );
    expect(await stack.expectRefusal(program())).toMatch(/would lock out visitor[^]*change the rule/);
});
