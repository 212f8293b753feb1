/** A rule outside AccountMfa has the same guard, and rows of its own. */
import { describe, expect, it } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { outscale } from "../../../../../sdk";
import { OFFICE } from "../../../../support/outscale/account-program";
import { canCall } from "../../../../support/outscale/cockpit";
import { OUTSIDE } from "../../../../support/outscale/outscale";
import { AccountStack, mfa, openDeployed } from "../../../../unit/provider/outscale/account-stack";

const rules =
    (runner: pulumi.Input<string> | undefined, office = OFFICE) =>
    () => [
        new outscale.ApiAccessRule("office", { ipRanges: [office] }),
        runner && new outscale.ApiAccessRule("runner", { ipRanges: [runner] }),
    ];

async function openClosed(runner: pulumi.Input<string> = "203.0.113.0/24"): Promise<AccountStack> {
    const stack = new AccountStack();
    await stack.up(rules(runner));
    stack.account.changeRules((all) => all.slice(2));
    return stack;
}

describe("the rule by which Pulumi gets in", () => {
    it.each(["203.0.113.128/25", undefined])("cannot become %s", async (range) => {
        expect(await (await openClosed()).expectRefusal(rules(range))).toContain(
            `no rule admits its address, ${OUTSIDE}`,
        );
    });

    it("is kept by the preview, unless a new rule takes the address over", async () => {
        const stack = await openClosed();
        const narrowed = rules("203.0.113.128/25");
        await expect(stack.preview(narrowed)).rejects.toThrow(`no rule admits its address, ${OUTSIDE}`);
        const moved = () => [new outscale.ApiAccessRule("second", { ipRanges: [OUTSIDE] }), narrowed()];
        expect((await stack.preview(moved)).printed).toContain("- 203.0.113.0/24");
        expect((await stack.preview(rules("203.0.113.0/25"))).printed).toContain("keeps 203.0.113.0/25");
    });

    it("gains nobody by a new name, but for the ranges that it adds", async () => {
        const stack = await openClosed();
        const renamed =
            (...added: string[]) =>
            () => [
                rules(undefined)(),
                new outscale.ApiAccessRule("ci", { ipRanges: ["203.0.113.0/24", ...added] }),
            ];
        expect((await stack.preview(renamed("192.0.2.0/24"))).printed.match(/^\+.*/gm)).toEqual([
            "+ 192.0.2.0/24: with an access key alone (ci)",
        ]);
        expect(await stack.up(renamed())).toContain("by this rule: no change");
        expect(canCall(stack.account, OUTSIDE)).toBe(true);
    });

    it("outlasts a destroy", async () => {
        const stack = await openClosed();
        await expect(stack.startProvider().destroy()).rejects.toThrow("would lock out Pulumi itself");
        expect(canCall(stack.account, OUTSIDE)).toBe(true);
    });

    it("can be narrowed around it, and another rule in any way, without a CA", async () => {
        const stack = await openClosed();
        const printed = await stack.up(rules("203.0.113.0/25", "192.0.2.1"));
        expect(printed).toContain(`- ${OFFICE}: with an access key alone (office)`);
        expect([OUTSIDE, "203.0.113.200", OFFICE].map((address) => canCall(stack.account, address))).toEqual([
            true,
            false,
            false,
        ]);
        expect(stack.calls.filter((call) => /Cas?$/.test(call))).toEqual([]);
        expect(await stack.up(rules("203.0.113.0/25", "192.0.2.1"))).toBe("");
    });

    it("keeps a secret range out of its rows", async () => {
        const stack = await openClosed(pulumi.secret("203.0.113.0/24"));
        expect(stack.printed).toContain("(runner)");
        expect(stack.printed + (await stack.up(rules(pulumi.secret("203.0.113.0/25"))))).not.toContain(
            "203.0.113.0/",
        );
    });
});

describe("a rule beside AccountMfa", () => {
    const beside = (args: outscale.ApiAccessRuleArgs) => () =>
        new outscale.ApiAccessRule("tools", args, { dependsOn: mfa()() as pulumi.Resource });

    it("has a row if it opens the account again", async () => {
        const { printed } = await (
            await openDeployed()
        ).preview(beside({ ipRanges: ["0.0.0.0/0"], plan: "account" }));
        expect(printed).toContain("+ everybody (0.0.0.0/0): with an access key alone (tools)");
    });

    it("can be changed in the closed account although it names no plan, as after an import", async () => {
        const stack = await openDeployed();
        await stack.up(beside({ ipRanges: ["192.0.2.0/24"], plan: "account" }));
        const { outputs, checkedInputs } = stack.find("tools");
        for (const stored of [outputs, checkedInputs]) Reflect.deleteProperty(stored ?? {}, "plan");
        await stack.up(beside({ ipRanges: ["192.0.2.0/25"] }));
        expect(stack.account.ruleDescribed("tools").IpRanges).toEqual(["192.0.2.0/25"]);
    });
});
