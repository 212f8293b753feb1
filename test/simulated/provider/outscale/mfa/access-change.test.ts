/** What AccountMfa's previews, deployments and refreshes say about access is true. */
import { describe, expect, it } from "@jest/globals";
import { readAccountName } from "../../../../../provider/outscale/stored-access/account-name";
import { exportResources } from "../../../../../sdk/testing/state";
import { EC } from "../../../../support/outscale/account-program";
import { putRule } from "../../../../support/outscale/outscale";
import { AccountStack, mfa, openDeployed } from "../../../../unit/provider/outscale/account-stack";
import { NO_CREDENTIALS } from "../../../../unit/provider/outscale/provider-process";

const WITHOUT_CI = { clients: { operator: EC } };
const LOSES = "\n- ";

/** Returns whether a refresh finds no change, and whether the preview after it finds none. */
async function checkDrift(stack: AccountStack, program = mfa()): Promise<boolean[]> {
    const refreshed = await stack.startProvider().refresh();
    stack.resources = refreshed.resources;
    return [refreshed, await stack.preview(program)].map(({ changed }) => changed.length === 0);
}

describe("the drift checks", () => {
    it("pass on an account that never had Cockpit's rule", async () => {
        const stack = new AccountStack();
        stack.account.changeRules((rules) =>
            rules.filter(({ Description }) => !Description.includes("Cockpit")),
        );
        await stack.up();
        expect(await checkDrift(stack)).toEqual([true, true]);
    });

    it("fail for an unknown rule, and name it, also after a deployment", async () => {
        const stack = await openDeployed();
        const id = putRule(stack.account, { ipRanges: ["192.0.2.77/32"], description: "by hand" });
        expect(await checkDrift(stack)).toEqual([false, false]);
        expect((await stack.preview()).printed).toMatch(new RegExp(`knownRules.:\\s+${id} "by hand"`));
        expect(await stack.up()).toMatch(new RegExp(`does not manage.*${id}`));
        expect(await checkDrift(stack)).toEqual([false, false]);
    });

    it("pass for a rule in `knownRules`, until it is widened", async () => {
        const stack = await openDeployed();
        const id = putRule(stack.account, { ipRanges: ["192.0.2.77/32"] });
        const program = mfa({ knownRules: [id] });
        stack.resources = (await stack.startProvider().refresh()).resources;
        await stack.up(program);
        expect(await checkDrift(stack, program)).toEqual([true, true]);
        stack.account.changeRules((rules) =>
            rules.map((rule) =>
                rule.ApiAccessRuleId === id ? { ...rule, IpRanges: ["192.0.0.0/8"] } : rule,
            ),
        );
        expect(await checkDrift(stack, program)).toEqual([false, false]);
    });
});

describe("the table of who gets in", () => {
    it("names the account and the region in the first preview, and the state's account without credentials", async () => {
        const heading = /^Who gets in at the account: .*\n {2}\(account (\d{12}), region eu-west-2\)\n- /m;
        expect((await new AccountStack().preview()).printed).toMatch(heading);
        const stack = await openDeployed();
        const [, id] = heading.exec((await stack.preview(mfa(WITHOUT_CI))).printed) ?? [];
        const { printed } = await stack.preview(mfa(WITHOUT_CI), NO_CREDENTIALS);
        expect(printed).toContain(`(account ${id} according to the state)`);
        expect(readAccountName(exportResources(stack.resources))).toEqual({ id, region: "eu-west-2" });
    });

    it("names a client who leaves until that has happened, with and without credentials", async () => {
        const [stack, program] = [await openDeployed(), mfa(WITHOUT_CI)];
        const losesClient = /- ci: with/;
        await expect(stack.up(program, { failingCall: "UpdateApiAccessRule" })).rejects.toThrow(
            "UpdateApiAccessRule",
        );
        expect(stack.printed).not.toContain(LOSES);
        const steps = await stack.listSteps(program);
        for (const connect of [undefined, NO_CREDENTIALS])
            expect((await stack.startProvider(connect).preview(steps)).printed).toMatch(losesClient);
        expect(await stack.up(program)).toMatch(losesClient);
        expect((await openDeployed()).listAdmitted(stack.account)).toEqual(["operator"]);
        expect((await stack.preview(program)).printed).not.toContain("Who gets in");
    });

    it("says that the earlier certificate of a client who returns works again", async () => {
        const stack = await openDeployed();
        await stack.up(mfa(WITHOUT_CI));
        for (const printed of [(await stack.preview()).printed, await stack.up()])
            expect(printed).toMatch(/from before their removal:\s+ci\s+until/);
        expect((await openDeployed()).listAdmitted(stack.account)).toEqual(["ci", "operator"]);
    });

    it("keeps naming a client who has left under `onlyClients: false`", async () => {
        const [stack, program] = [await openDeployed(), mfa({ ...WITHOUT_CI, onlyClients: false })];
        await stack.up(program);
        const { printed } = await stack.preview(program);
        expect(printed).not.toContain(LOSES);
        expect(printed).toMatch(/but still admitted:\n\s+ci\s+until/);
        expect((await openDeployed()).listAdmitted(stack.account)).toEqual(["ci", "operator"]);
    });

    it("does not count as lost what a wider rule, or somebody else's, still admits", async () => {
        const stack = await openDeployed();
        const wider = await stack.preview(mfa({ backupIpRanges: ["198.51.100.0/24"] }));
        expect(wider.printed).toMatch(/\+ 198\.51\.100\.0\/24/);
        const id = putRule(stack.account, { ipRanges: ["198.51.100.0/24"] });
        const covered = await stack.preview(mfa({ backupIpRanges: ["192.0.2.10/32"] }));
        expect(covered.printed).toMatch(new RegExp(`also grant access:\\n\\s+${id}`));
        expect(wider.printed + covered.printed).not.toContain(LOSES);
    });

    it.each([
        ["the first deployment", undefined, { keepCockpitRule: true }, /Who gets in[^]*\n\+ Cockpit/],
        ["an update", { keepDefaultRule: true }, { keepDefaultRule: true }, /Who gets in[^]*\n\+ everybody/],
    ])("shows a rule's return after %s deleted it, and stopped", async (_title, earlier, keep, gain) => {
        const stack = new AccountStack();
        if (earlier) await stack.up(mfa(earlier));
        const outputs = earlier ? stack.find("account").outputs : {};
        await stack.up();
        stack.forget("account-settled");
        stack.resources = stack.resources.map((each) =>
            each.name === "account" ? { ...each, outputs } : each,
        );
        // Without credentials or a finished deployment, a preview compares with a new account.
        for (const connect of earlier ? [undefined, NO_CREDENTIALS] : [undefined])
            expect((await stack.preview(mfa(keep), connect)).printed).toMatch(gain);
        expect(await stack.up(mfa(keep))).toMatch(gain);
    });

    it("announces a destroy that opens the account, and that the rule goes again even if it is listed as known", async () => {
        const stack = await openDeployed();
        const [process, targets] = [stack.startProvider(), ["account-cockpit-rule", "account-settled"]];
        await process.destroy(targets.map((name) => stack.find(name)));
        stack.forget(...targets);
        expect(process.printed).toMatch(/This run restores access for:\s+everybody/);
        const knownRules = [stack.account.ruleDescribed("Allows all IPv4 domain").ApiAccessRuleId];
        expect(await stack.up(mfa({ knownRules }))).toMatch(/- everybody/);
        expect(stack.listAdmitted()).toEqual(["ci", "operator"]);
    });
});
