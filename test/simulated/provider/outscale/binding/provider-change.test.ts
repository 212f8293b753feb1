/** A former provider deletes as the current one would. It has only that provider's answer, and no CLI. */
import { beforeEach, expect, test } from "@jest/globals";
import { deriveAccountId } from "../../../../../emulators/outscale/calls/accounts";
import { NO_PEERS } from "../../../../../provider/engine/peers";
import { prepareDeletion } from "../../../../../provider/outscale/binding/provider-change";
import { getRunState } from "../../../../../provider/outscale/run-state";
import { outscale } from "../../../../../sdk";
import { revealSecrets } from "../../../../../sdk/testing/values";
import { startProcess } from "../../../../support/outscale/outscale";
import { useEnvironment, useTemporaryFolders } from "../../../../unit/cleanup";
import {
    AccountStack,
    deployOnce,
    mfa,
    openDeployed,
} from "../../../../unit/provider/outscale/account-stack";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
const openOtherAccount = deployOnce(mfa());

beforeEach(() => {
    for (const name of ["PATH", "HOME"]) setVariable(name, createFolder());
});

/** Starts the stack's current provider. Its `answer` passes through JSON, as between processes. */
function startCurrent(stack: AccountStack) {
    const current = stack.startProvider();
    let describe: (() => object) | undefined;
    current.declared.peers = {
        offer: (given) => Promise.resolve(void (describe ??= given)),
        ask: () => Promise.resolve([]),
    };
    return Object.assign(current, {
        answer: (): unknown[] => (describe ? [JSON.parse(JSON.stringify(describe()))] : []),
    });
}

/** Returns a current provider that has seen the unchanged program, except for one resource. */
async function declareAll(stack: AccountStack, except = "") {
    const current = startCurrent(stack);
    await current.preview((await stack.listSteps()).filter(({ resource }) => resource.name !== except));
    return current;
}

/** Has a former provider delete a resource, and returns how many rules the account has gained. */
async function deleteThroughFormer(
    stack: AccountStack,
    name: string,
    current: ReturnType<typeof startCurrent>,
    changedOutputs = {},
): Promise<number> {
    const former = stack.startProvider();
    former.declared.peers = { ...NO_PEERS, ask: () => Promise.resolve(current.answer()) };
    getRunState(former).stackState = Promise.resolve([]);
    const stored = stack.find(name);
    const before = stack.account.rules().length;
    await former.destroy([{ ...stored, outputs: { ...stored.outputs, ...changedOutputs } }]);
    return stack.account.rules().length - before;
}

test("a rule that a protected client needs is not deleted", async () => {
    const [stack, name] = [await openDeployed(), "account-rule-certificate-1"];
    await expect(deleteThroughFormer(stack, name, await declareAll(stack, name))).rejects.toThrow(
        /lock out[^]*operator/,
    );
});

test.each(["account-backup-rule", "account-ca-1", "account-default-rule", "account-settled"])(
    "%s changes nothing if another resource has taken its place",
    async (name) => {
        const stack = await openDeployed();
        expect(await deleteThroughFormer(stack, name, await declareAll(stack))).toBe(0);
        expect(stack.listAdmitted()).toEqual(["ci", "operator"]);
    },
);

test("a rule stays if a new resource has reused it, even if the account has its twin", async () => {
    const declare = (name: string) => () =>
        new outscale.ApiAccessRule(name, { ipRanges: ["192.0.2.1/32"], description: "office" });
    const stack = new AccountStack();
    await stack.up(declare("old"));
    const step = (await stack.listSteps(declare("new"))).find(({ resource }) => resource.name === "new");
    if (step === undefined) throw new Error("The program declares no rule.");
    const current = startCurrent(stack);
    const provider = current.getProvider(step.resource);
    await provider.create((await provider.check({}, revealSecrets(step.resource.inputs))).inputs);
    const twin = { IpRanges: ["192.0.2.1/32"], Description: "office" };
    stack.account.execute("CreateApiAccessRule", twin, { sourceAddress: stack.sourceAddress });
    expect(await deleteThroughFormer(stack, "old", current)).toBe(0);
});

test("a retired rule is restored with the other provider's certificate", async () => {
    const [stack, name] = [await openDeployed(), "account-default-rule"];
    expect(await deleteThroughFormer(stack, name, await declareAll(stack, name))).toBe(1);
});

test("a state that cannot show its account relies on the rest of its component", async () => {
    const [stack, name] = [await openDeployed(), "account-default-rule"];
    expect(
        await deleteThroughFormer(stack, name, await declareAll(stack, name), { accountId: undefined }),
    ).toBe(1);
});

test("a provider whose key may not read the account's id counts only if its objects are in the account", async () => {
    const hideAccountId = async (stack: AccountStack) => {
        const current = await declareAll(stack);
        const text = JSON.stringify(current.answer()[0]).replaceAll(
            /"accountId":"\d+"/g,
            '"accountId":"key-1"',
        );
        return Object.assign(current, { answer: (): unknown[] => [JSON.parse(text)] });
    };
    const [stack, name] = [await openDeployed(), "account-default-rule"];
    expect(await deleteThroughFormer(stack, name, await hideAccountId(stack))).toBe(0);
    expect(await deleteThroughFormer(stack, name, await hideAccountId(await openOtherAccount()))).toBe(1);
});

test("the former provider takes the current one's secrets, confirmed lock-outs, and guard of Pulumi's way in", async () => {
    const stack = await openDeployed();
    const current = await declareAll(stack);
    current.declared.secrets.add("hidden");
    Object.assign(getRunState(current), { confirmedLockouts: ["ci"], isWithoutCertificates: true });
    const { context } = startProcess(stack.account, { now: () => new Date() });
    context.declared.peers = { ...NO_PEERS, ask: () => Promise.resolve(current.answer()) };
    const joined = await prepareDeletion("outscale:Ca", { clientCertificates: [] }, context);
    expect(context.declared.secrets).toContain("hidden");
    expect(getRunState(joined ?? context)).toMatchObject({
        confirmedLockouts: ["ci"],
        isWithoutCertificates: true,
    });
});

test("another account's resources do not count, and a move to that account leaves this one alone", async () => {
    const other = await openOtherAccount();
    const current = await declareAll(other);
    expect(await deleteThroughFormer(await openDeployed(), "account-default-rule", current)).toBe(1);
    setVariable("PORTCULLIS_ADOPT_ACCOUNT", deriveAccountId(other.account.snapshot()));
    expect(await deleteThroughFormer(await openDeployed(), "account-default-rule", current)).toBe(0);
});
