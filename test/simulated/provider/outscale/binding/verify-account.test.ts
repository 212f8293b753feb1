/** A stack knows its account, and no command reads or changes another one. */
import { describe, expect, it } from "@jest/globals";
import { OutscaleAccount } from "../../../../../emulators/outscale";
import { deriveAccountId } from "../../../../../emulators/outscale/calls/accounts";
import { outscale, Provider } from "../../../../../sdk";
import { deploy } from "../../../../../sdk/testing";
import { EC, OFFICE } from "../../../../support/outscale/account-program";
import { rejection, setRules, startProcess } from "../../../../support/outscale/outscale";
import { allow } from "../../../../support/outscale/rights";
import { useEnvironment } from "../../../../unit/cleanup";
import { connectTo, mfa, openDeployed } from "../../../../unit/provider/outscale/account-stack";
import { NO_CREDENTIALS, ProviderProcess } from "../../../../unit/provider/outscale/provider-process";

const setVariable = useEnvironment();
const getId = (account: OutscaleAccount): string => deriveAccountId(account.snapshot());
const nameBoth = (own: OutscaleAccount, other: OutscaleAccount) =>
    new RegExp(`account ${getId(own)}, but .* the account ${getId(other)}`);

/** Returns a key that may manage rules and authorities, but may not read the account's id. */
function createLimitedKey(account: OutscaleAccount): string {
    account.execute("CreateUser", { UserName: "ci" }, { sourceAddress: OFFICE });
    allow(account, "ci", "api:*Ca", "api:ReadCas", "api:*ApiAccessRule*", "api:ReadApiAccessPolicy");
    account.execute("CreateAccessKey", { UserName: "ci" }, { sourceAddress: OFFICE });
    return account.snapshot().keys.at(-1)?.AccessKeyId ?? "";
}

describe("another account's credentials", () => {
    it.each([
        ["account-plan", mfa(), []],
        ["office", () => new outscale.ApiAccessRule("office", { ipRanges: [OFFICE] }), []],
        // The other account lacks the lost authority, which must not count as a reason to create it again.
        ["account-authority-1", mfa(), ["account-authority-1"]],
    ])("are refused by %s, if it makes the deployment's first call", async (name, program, lost) => {
        const [stack, account] = [await openDeployed(), new OutscaleAccount()];
        stack.forget(...lost);
        const message = await stack.expectRefusal(program, { account });
        expect(message).toMatch(nameBoth(stack.account, account));
        expect([message.split(":")[0], stack.calls]).toEqual([name, ["ReadAccounts"]]);
    });

    it("are refused by a preview, also if that account is closed", async () => {
        const [stack, other] = [await openDeployed(), new OutscaleAccount()];
        const steps = await stack.listSteps();
        const preview = () => stack.startProvider(connectTo(other)).preview(steps);
        await expect(preview()).rejects.toThrow(nameBoth(stack.account, other));
        setRules(other, [{ ipRanges: [OFFICE] }]);
        await expect(preview()).rejects.toThrow(
            new RegExp(`${getId(stack.account)}, and .* ${other.accessKey} refuses`),
        );
    });

    it("are refused if a resource loses its explicit provider", async () => {
        const program = (isExplicit: boolean) => () => {
            const provider = new Provider("shop");
            new outscale.ApiAccessRule("office", { ipRanges: [OFFICE] }, isExplicit ? { provider } : {});
        };
        const stack = await deploy(program(true));
        await expect(stack.update(program(false))).rejects.toThrow("This stack belongs to");
    });

    it("are recognised by the stack's objects if the key may not read the account's id", async () => {
        const [stack, account] = [await openDeployed(), new OutscaleAccount()];
        expect(await stack.expectRefusal(mfa(), { account, accessKey: createLimitedKey(account) })).toContain(
            "none of its objects is in the account of the access key",
        );
        await stack.up(mfa({ clients: { operator: EC } }), { accessKey: createLimitedKey(stack.account) });
        expect(stack.find("account-rule-certificate-1").outputs.accountId).toBe(getId(stack.account));
    });
});

describe("PORTCULLIS_ADOPT_ACCOUNT", () => {
    it("moves the stack only to the account that it names, and leaves the former one as it is", async () => {
        const [stack, account] = [await openDeployed(), new OutscaleAccount()];
        const former = stack.account.snapshot();
        setVariable("PORTCULLIS_ADOPT_ACCOUNT", "123456789012");
        const message = await stack.expectRefusal(mfa(), { account });
        setVariable("PORTCULLIS_ADOPT_ACCOUNT", /PORTCULLIS_ADOPT_ACCOUNT=(\S+) in/.exec(message)?.[1]);
        await stack.up(mfa(), { account });
        expect(stack.listAdmitted(account)).toEqual(["ci", "operator"]);
        expect(stack.account.snapshot()).toBe(former);
        const recordedIds = stack.resources.flatMap(({ outputs }) => outputs.accountId ?? []);
        expect(new Set(recordedIds)).toEqual(new Set([getId(account)]));
    });

    it.each(["refresh", "destroy"] as const)(
        "does not apply to a %s, which would lose the stack's keys",
        async (command) => {
            const [stack, other] = [await openDeployed(), new OutscaleAccount()];
            const { context, calls } = startProcess(other);
            setVariable("PORTCULLIS_ADOPT_ACCOUNT", getId(other));
            await expect(stack.startProvider(() => context.client)[command]()).rejects.toThrow(
                nameBoth(stack.account, other),
            );
            expect(calls.map(({ call }) => call)).toEqual(["ReadAccounts"]);
        },
    );
});

describe("a stack that has recorded no account", () => {
    it("only learns the one that has its objects", async () => {
        const [stack, account] = [await openDeployed(), new OutscaleAccount()];
        stack.omitProperties("accountId", "lastDeployment");
        const [reason, before] = [
            `none of its objects is in the account ${getId(account)}`,
            account.snapshot(),
        ];
        for (const command of ["refresh", "destroy"] as const)
            await expect(stack.startProvider(connectTo(account))[command]()).rejects.toThrow(reason);
        expect(account.snapshot()).toBe(before);
        expect(await stack.expectRefusal(mfa(), { account })).toContain(reason);
        await stack.up();
        expect(await stack.expectRefusal(mfa(), { account })).toMatch(nameBoth(stack.account, account));
    });

    it("restores no rule if nothing shows which account it is", async () => {
        const [stack, other] = [await openDeployed(), new OutscaleAccount({ defaultRules: "world-only" })];
        stack.omitProperties("accountId");
        const before = other.snapshot();
        const destroyed = new ProviderProcess([], connectTo(other)).destroy([
            stack.find("account-cockpit-rule"),
        ]);
        await expect(destroyed).rejects.toThrow("has not recorded which account");
        expect(other.snapshot()).toBe(before);
    });
});

describe("the stack's own account", () => {
    it("is not needed for a preview, which stops calling it after one rejected key", async () => {
        const stack = await openDeployed();
        const steps = await stack.listSteps();
        expect((await stack.startProvider(NO_CREDENTIALS).preview(steps)).changed).toEqual([]);
        const { context, calls } = startProcess(stack.account);
        stack.account.restore({ ...stack.account.snapshot(), keys: [] });
        const { printed } = await stack.startProvider(() => context.client).preview(steps);
        expect(printed).toContain("The live account was not checked");
        expect(calls).toHaveLength(1);
    });

    it("is set up again after it has lost everything", async () => {
        const stack = await openDeployed();
        stack.account.restore({ ...stack.account.snapshot(), cas: [], rules: new OutscaleAccount().rules() });
        await stack.up();
        expect((await openDeployed()).listAdmitted(stack.account)).toEqual(["ci", "operator"]);
    });

    it("refuses a refresh of one rule without the plan's certificate, and the error names the target to add", async () => {
        const stack = await openDeployed();
        const process = new ProviderProcess([stack.find("account-backup-rule")], connectTo(stack.account));
        expect((await rejection(process.refresh())).message).toContain("`--target '**-plan'`");
    });
});
