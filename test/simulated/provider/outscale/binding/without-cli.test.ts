/** The checks that need the stack's state, when the provider cannot run `pulumi stack export`. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { OutscaleAccount } from "../../../../../emulators/outscale";
import { ACCOUNTS_INPUT, HINTS_INPUT } from "../../../../../provider/engine/engine-names";
import { getRunState } from "../../../../../provider/outscale/run-state";
import { outscale, Provider } from "../../../../../sdk";
import { revealSecrets } from "../../../../../sdk/testing/values";
import { EC } from "../../../../support/outscale/account-program";
import { useEnvironment, useTemporaryFolders } from "../../../../unit/cleanup";
import {
    AccountStack,
    connectTo,
    deployOnce,
    mfa,
    openDeployed,
} from "../../../../unit/provider/outscale/account-stack";
import { NO_CREDENTIALS, type Step } from "../../../../unit/provider/outscale/provider-process";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
const NO_CLI = /`pulumi` is not on PATH[^]*PORTCULLIS_WITHOUT_STATE=1/;
let home: string;

beforeEach(() => {
    home = createFolder();
    setVariable("PATH", home);
    setVariable("HOME", home);
});

function writeCli(script: string, folder = home) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "pulumi"), `#!/bin/sh\n${script}`, { mode: 0o755 });
}

/** Starts a provider that has only what a real one has: the program's inputs, and the CLI. */
function startProvider(stack: AccountStack, connect = connectTo(stack.account)) {
    const provider = stack.startProvider(connect);
    getRunState(provider).stackState = undefined;
    provider.declared.findRunningStack = () => Promise.resolve("prod");
    return provider;
}

const rule = (name: string, opts = {}) =>
    new outscale.ApiAccessRule(name, { ipRanges: [`192.0.2.${name.length}/32`] }, opts);
const openWithRule = deployOnce(() => rule("office"));

function findStep(steps: readonly Step[], name: string) {
    const step = steps.find(({ resource }) => resource.name === name);
    if (step === undefined) throw new Error(`The program declares no "${name}".`);
    return step;
}

/** Creates a rule with an account's keys, and returns the error, if any, and how many rules the account has gained. */
async function createRule(stack: AccountStack, account: OutscaleAccount, change = {}) {
    const { resource } = findStep(await stack.listSteps(() => rule("new")), "new");
    const process = startProvider(stack, connectTo(account));
    const provider = process.getProvider(resource);
    const before = account.rules().length;
    const { inputs } = await provider.check({}, { ...revealSecrets(resource.inputs), ...change });
    const error = await provider.create(inputs).then(() => "", String);
    const printed = process.printed.replace(/^Who gets in .*\n\+ .*\n/m, "");
    return { error, added: account.rules().length - before, printed };
}
const CREATED = { error: "", added: 1, printed: "" };
const refused = (reason: RegExp) => ({ error: expect.stringMatching(reason), added: 0, printed: "" });

describe("a new resource", () => {
    it("is created in a new stack's account and in a deployed stack's, and in no other", async () => {
        const stack = await openWithRule();
        expect(await createRule(new AccountStack(), new OutscaleAccount())).toEqual(CREATED);
        expect(await createRule(stack, new OutscaleAccount())).toEqual(refused(/This stack belongs to/));
        expect(await createRule(stack, stack.account)).toEqual(CREATED);
    });

    it("finds the account of a stack of 0.2.0 by its objects", async () => {
        const stack = await openWithRule();
        stack.omitProperties("accountId");
        expect(await createRule(stack, new OutscaleAccount())).toEqual(refused(/none of its objects/));
        expect(await createRule(stack, stack.account)).toEqual(CREATED);
    });

    it("does not take a profile's key for a sign of the stack's account", async () => {
        const [stack, other] = [await openWithRule(), new OutscaleAccount()];
        stack.omitProperties("accountId");
        const office = stack.find("office");
        const rename = (text: string) => text.replace("ApiAccessRule", "SdkProfile");
        const profile = {
            ...office,
            urn: rename(office.urn),
            type: rename(office.type),
            outputs: { accessKeyId: other.accessKey },
        };
        stack.resources = [...stack.resources, profile];
        expect(await createRule(stack, other)).toEqual(refused(/none of its objects/));
    });

    it("needs the CLI only if the stack has another account, and several providers that may own it", async () => {
        const stack = new AccountStack();
        await stack.up(() => [rule("office"), new Provider("shop")]);
        expect(await createRule(stack, new OutscaleAccount())).toEqual(refused(NO_CLI));
        expect(await createRule(stack, stack.account)).toEqual(CREATED);
        // Once the rule is the other provider's, the default one is new, and may have any account.
        const provider = `${stack.find("shop").urn}::id`;
        stack.resources = stack.resources.map((each) => ({ ...each, provider }));
        expect(await createRule(stack, new OutscaleAccount())).toEqual(CREATED);
    });

    it("in another language is refused with the cause, and each way on works", async () => {
        const create = () =>
            createRule(new AccountStack(), new OutscaleAccount(), { [ACCOUNTS_INPUT]: undefined });
        expect(await create()).toEqual(refused(NO_CLI));
        const installed = join(home, ".pulumi", "bin");
        writeCli("echo 'a secret'; echo 'error: 403 Forbidden' >&2; exit 1", installed);
        expect(await create()).toEqual(refused(/failed: error: 403 Forbidden\n/));
        writeCli("echo 'a secret'", installed);
        expect(await create()).toEqual(refused(/failed: it printed no state\.\n/));
        setVariable("PORTCULLIS_WITHOUT_STATE", "1");
        expect(await create()).toEqual({ ...CREATED, printed: expect.stringMatching(/^warning: /) });
        setVariable("PORTCULLIS_WITHOUT_STATE", undefined);
        writeCli(`echo '{"deployment":{}}'`);
        expect(await create()).toEqual(CREATED);
    });

    it("is sent a summary that has no secrets, and does not grow with the stack", async () => {
        const summarize = async (count: number) => {
            const stack = new AccountStack();
            stack.account.execute(
                "CreateUser",
                { UserName: "hidden" },
                { sourceAddress: stack.sourceAddress },
            );
            await stack.up(() => {
                new outscale.AccessKey("key", { userName: pulumi.secret("hidden") });
                for (let index = 0; index < count; index++) rule(`rule-${100 + index}`);
            });
            return String(
                findStep(await stack.listSteps(() => new outscale.AccessKey("new", {})), "new").resource
                    .inputs[ACCOUNTS_INPUT],
            );
        };
        const [small, large] = [await summarize(6), await summarize(12)];
        expect(large).toHaveLength(small.length);
        expect(large).toContain("accessKeyId");
        expect(large).not.toMatch(/hidden|secretKey/);
    });
});

describe("AccountMfa", () => {
    it("previews a new stack, an unchanged one, and a client who leaves", async () => {
        const preview = async (stack: AccountStack, program = mfa()) =>
            startProvider(stack).preview(await stack.listSteps(program));
        expect((await preview(await openDeployed())).changed).toEqual([]);
        expect((await preview(new AccountStack())).printed).toContain("+ operator, ci");
        const withoutCi = mfa({ clients: { operator: EC } });
        expect((await preview(await openDeployed(), withoutCi)).printed).toContain("- ci");
    });

    it("refuses a rename without an alias, also without credentials", async () => {
        const stack = await openDeployed();
        const steps = await stack.listSteps(mfa({}, {}, "main"));
        for (const connect of [undefined, NO_CREDENTIALS])
            await expect(startProvider(stack, connect).preview(steps)).rejects.toThrow('{ name: "account" }');
    });

    it("asks the account about a rename in a stack with several providers, and refuses if it cannot", async () => {
        const stack = new AccountStack();
        await stack.up(() => [mfa()(), new Provider("shop")]);
        const steps = await stack.listSteps(mfa({}, {}, "main"));
        await expect(startProvider(stack).preview(steps)).rejects.toThrow('{ name: "account" }');
        await expect(startProvider(stack, NO_CREDENTIALS).preview(steps)).rejects.toThrow(NO_CLI);
    });

    it("hands over a leaver's certificate, but no private key except Pulumi's own", async () => {
        const stack = await openDeployed();
        const { resource } = findStep(
            await stack.listSteps(mfa({ clients: { operator: EC } })),
            "account-plan",
        );
        const { deployed } = revealSecrets(resource.inputs)[HINTS_INPUT] as { deployed: string };
        const { certificatePem, privateKeyPem } = stack.getCredentials("ci");
        expect(deployed).toContain(JSON.stringify(certificatePem));
        expect(deployed).not.toContain(JSON.stringify(privateKeyPem));
    });
});

it("a deletion needs no export, whatever providers the program has", async () => {
    const stack = await openWithRule();
    const provider = startProvider(stack);
    const steps = await stack.listSteps(() => [rule("new"), rule("b", { provider: new Provider("shop") })]);
    await provider.preview([findStep(steps, "new")]);
    const before = stack.account.rules().length;
    await provider.destroy();
    expect(stack.account.rules()).toHaveLength(before - 1);
});
