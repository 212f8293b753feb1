/** A change that might lock out Pulumi itself is tried first, and undone if it does. */
import { afterEach, describe, expect, it, jest } from "@jest/globals";
import { deleteRuleSafely, updateRuleSafely } from "../../../../../provider/outscale/rule/safe-changes";
import { PackageProviders } from "../../../../../sdk/testing/providers/package-providers";
import { EC, OFFICE } from "../../../../support/outscale/account-program";
import {
    accessOf,
    newAccount,
    NOW,
    OUTSIDE,
    putRule,
    setRules,
    startProcess,
} from "../../../../support/outscale/outscale";
import { AccountStack, mfa, openDeployed } from "../../../../unit/provider/outscale/account-stack";

const NOBODY = { current: [], previous: [] };
const admitOnly = (range: string) => ({ caIds: [], cns: [], ipRanges: [range], description: "" });

/** One rule admits Pulumi. The account enforces each change nine seconds late, and only waiting moves its clock. */
function openLaggingAccount() {
    let time = NOW.getTime();
    const now = () => new Date(time);
    const account = newAccount({ clock: now, enforcementLagMs: 9_000 });
    const [id = ""] = setRules(account, [{ ipRanges: ["203.0.113.0/24"] }, { ipRanges: [OFFICE] }]);
    const process = startProcess(account, { now });
    const sleep = (ms: number): Promise<void> => {
        time += ms;
        return Promise.resolve();
    };
    return { account, id, context: { ...process.context, sleep }, changes: process.changes };
}

describe("a change of the rule that admits Pulumi", () => {
    it.each(["narrowed", "deleted"])("is undone if Pulumi is refused once the rule is %s", async (how) => {
        const { account, id, context } = openLaggingAccount();
        const before = accessOf(account);
        const change =
            how === "deleted"
                ? deleteRuleSafely(id, NOBODY, context)
                : updateRuleSafely(id, NOBODY, admitOnly("192.0.2.1"), context);
        await expect(change).rejects.toMatchObject({
            code: "Lockout",
            problem: expect.stringContaining("would lock out Pulumi itself"),
        });
        expect(accessOf(account)).toEqual(before);
        expect(account.admits({ sourceAddress: OUTSIDE })).toBe(true);
    });

    it("is made if Pulumi still gets in, and the trial leaves nothing behind", async () => {
        const { account, id, context } = openLaggingAccount();
        putRule(account, { ipRanges: [OUTSIDE] });
        await deleteRuleSafely(id, NOBODY, context);
        expect(accessOf(account)).toMatchObject({
            rules: [{ IpRanges: [OFFICE] }, { IpRanges: [OUTSIDE] }],
            cas: [],
        });
    });

    it("needs no trial if it keeps every address", async () => {
        const { id, context, changes } = openLaggingAccount();
        await updateRuleSafely(id, NOBODY, admitOnly("203.0.0.0/16"), context);
        expect(changes()).toEqual(["UpdateApiAccessRule"]);
    });
});

describe("AccountMfa", () => {
    const officeOnly = mfa({
        rules: { office: { ipRanges: [OFFICE] } },
        protect: [{ client: "operator", sourceIp: OFFICE }],
        keepCockpitRule: true,
    });

    it("leaves the account open if its rules do not admit Pulumi's address", async () => {
        const stack = new AccountStack();
        const defaultRules = stack.account.rules();
        await expect(stack.up(officeOnly)).rejects.toThrow(/would lock out Pulumi itself.*Set `operator`/);
        expect(stack.account.rules().slice(0, 2)).toEqual(defaultRules);
        expect([stack.account.cas().length, stack.account.rules().length]).toEqual([1, 4]);
    });

    it("keeps the dropped rule by which Pulumi gets in", async () => {
        const stack = await openDeployed();
        const rule = stack.account.ruleDescribed("certificate-1");
        await expect(stack.up(officeOnly)).rejects.toThrow("would lock out Pulumi itself");
        expect(stack.account.rules()).toContainEqual(rule);
    });

    it("removes what the trial of a killed run left behind", async () => {
        const stack = await openDeployed();
        const before = accessOf(stack.account);
        putRule(stack.account, {
            ipRanges: ["192.0.2.1"],
            description: "Portcullis: temporary, while a change is tried",
        });
        await stack.up();
        expect(accessOf(stack.account)).toEqual(before);
    });
});

/** Fixes the order of two resources that Pulumi deploys in parallel. */
function deployInOrder(first: string, second: string): void {
    const apply = Reflect.get(PackageProviders.prototype, "apply");
    let release: () => void;
    const firstDone = new Promise<void>((resolve) => (release = resolve));
    jest.spyOn(PackageProviders.prototype, "apply").mockImplementation(async function (
        this: PackageProviders,
        token,
        resource,
        old,
    ) {
        if (resource.name === second) await firstDone;
        const result = await apply.call(this, token, resource, old);
        if (resource.name === first) release();
        return result;
    });
}

describe("a rotation, while the account does not yet admit Pulumi's new certificate,", () => {
    afterEach(() => void jest.restoreAllMocks());

    it.each([
        ["adds a client", ["ada", "ci", "operator"]],
        ["removes a client", ["operator"]],
        ["removes the operator", ["ci"]],
    ])("%s without a trial", async (_what, names) => {
        const stack = await openDeployed();
        const program = mfa({
            authority: { ...EC, generation: 2 },
            clients: Object.fromEntries(names.map((name) => [name, EC])),
        });
        deployInOrder("account-rule-certificate-1", "account-ca-2");
        await stack.up(program);
        expect(stack.calls.filter((call) => !call.startsWith("Read"))).toEqual([
            "UpdateApiAccessRule",
            "CreateCa",
            "CreateApiAccessRule",
        ]);
        expect(stack.listAdmitted()).toEqual(names);
    });
});
