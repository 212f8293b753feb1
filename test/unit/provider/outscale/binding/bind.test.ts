/** Every operation of every resource type in an OUTSCALE account verifies the account before its first call. */
import { describe, expect, it } from "@jest/globals";
import { OutscaleAccount } from "../../../../../emulators/outscale";
import { deriveAccountId } from "../../../../../emulators/outscale/calls/accounts";
import { AccountMfa } from "../../../../../sdk";
import { revealSecrets } from "../../../../../sdk/testing/values";
import { EC } from "../../../../support/outscale/account-program";
import { startProcess } from "../../../../support/outscale/outscale";
import { AccountStack } from "../account-stack";
import { ProviderProcess } from "../provider-process";

const stack = new AccountStack();
const program = () =>
    new AccountMfa("account", {
        authority: EC,
        clients: { operator: EC },
        accessKeys: { ci: { lifetime: "60d" } },
        trustedSession: { maxAccessKeyExpiration: "90d", expire: { [stack.account.accessKey]: "60d" } },
    });
let deployed: Promise<unknown> | undefined;
const ALL = ["diff", "create", "read", "update", "delete"] as const;

describe.each([
    ["account-ca-1", ALL],
    ["account-rule-certificate-1", [...ALL, "import"]],
    // A record makes no call once it exists.
    ["account-default-rule-record", ["diff", "create"]],
    ["account-default-rule", ALL],
    ["account-settled", ALL],
    ["account-key-ci", ALL],
    ["account-keys", ALL],
    ["account-policy", ALL],
] as const)("%s", (name, operations) => {
    it("records its account", async () => {
        await (deployed ??= stack.up(program));
        expect(stack.find(name).outputs.accountId).toBe(deriveAccountId(stack.account.snapshot()));
    });

    it.each([...operations])("refuses to %s with another account's credentials", async (operation) => {
        await (deployed ??= stack.up(program));
        const other = new OutscaleAccount();
        const { context, calls } = startProcess(other);
        // A resource that exists must know its account even if the stack's state cannot be read.
        const isNew = operation === "create" || operation === "import";
        const process = new ProviderProcess(isNew ? stack.resources : [], () => context.client);
        process.declared.hasProgram = true;
        process.declared.markDeployment();
        process.declared.add("outscale:ApiAccessPlan", {
            inputs: { name: "account", rules: [], protect: [] },
            last: {},
        });
        const resource = stack.find(name);
        const provider = process.getProvider(resource);
        const [id, state] = [resource.id, revealSecrets(resource.outputs)];
        const inputs = { ...resource.checkedInputs, description: "changed", tag: "changed" };
        const run = {
            diff: () => provider.diff(id, state, inputs),
            create: () => provider.create(inputs),
            read: () => provider.read(id, state),
            update: () => provider.update(id, state, inputs),
            delete: () => provider.delete(id, state),
            import: () => provider.import(id),
        }[operation];
        const [ownId, otherId] = [stack.account, other].map((account) => deriveAccountId(account.snapshot()));
        await expect(run()).rejects.toThrow(new RegExp(`account ${ownId}, but .* the account ${otherId}`));
        expect(calls.map(({ call }) => call)).toEqual(["ReadAccounts"]);
    });
});

it("reads and changes a rule that names no certificate with the stack's", async () => {
    await (deployed ??= stack.up(program));
    const plan = revealSecrets(stack.find("account-plan").outputs);
    const rule = stack.find("account-rule-certificate-1");
    const startRun = () => {
        const process = stack.startProvider();
        process.declared.hasProgram = true;
        process.declared.markDeployment();
        process.declared.add("outscale:ApiAccessPlan", { inputs: plan, last: plan });
        return process.getProvider(rule);
    };
    const [earlier, provider] = [startRun(), startRun()];
    const own = { ...rule.checkedInputs, ipRanges: ["203.0.113.0/24"], description: "alone" };
    const { id, outs } = await earlier.create(own);
    const alone = { plan: undefined, clientCertificates: [] };
    const [state, inputs] = [
        { ...revealSecrets(outs), ...alone },
        { ...own, ...alone },
    ];
    expect((await provider.diff(id, state, inputs)).changes).toBe(false);
    expect((await provider.read(id, state)).id).toBe(id);
    await provider.update(id, state, { ...inputs, description: "changed" });
    expect(stack.account.ruleDescribed("changed").ApiAccessRuleId).toBe(id);
});
